package readiness

import (
	_ "embed"
	"encoding/csv"
	"encoding/json"
	"html/template"
	"io"
	"path/filepath"
	"strconv"
	"strings"

	"migrator/internal/preflight"
)

// Writer returns the writer of the format that a file's extension names, or nil.
func Writer(path string) func(io.Writer, Report) error {
	return map[string]func(io.Writer, Report) error{".html": writeHTML, ".csv": writeCSV, ".json": writeJSON}[strings.ToLower(filepath.Ext(path))]
}

func writeJSON(w io.Writer, r Report) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	return e.Encode(r)
}

//go:embed report.html.tmpl
var page string

func writeHTML(w io.Writer, r Report) error {
	t, err := template.New("report").Funcs(template.FuncMap{"title": title, "join": strings.Join}).Parse(page)
	if err != nil {
		return err
	}
	return t.Execute(w, r)
}

func writeCSV(w io.Writer, r Report) error {
	rows := [][]string{{"cluster", "wave", "verdict", "cluster_id", "phase", "kafka_version", "brokers", "blockers", "warnings", "blocker_details", "warning_details"}}
	for _, c := range r.Clusters {
		rows = append(rows, []string{text(c.Name), strconv.Itoa(c.Wave), c.Verdict, text(c.ClusterID), c.Phase, text(c.KafkaVersion), strconv.Itoa(c.Brokers),
			strconv.Itoa(len(c.Blockers)), strconv.Itoa(len(c.Warnings)), text(c.Error + details(c.Blockers)), text(details(c.Warnings))})
	}
	return writeRows(w, rows)
}

func writeRows(w io.Writer, rows [][]string) error {
	out := csv.NewWriter(w)
	out.UseCRLF = true
	return out.WriteAll(rows)
}

func details(findings []preflight.Finding) string {
	var lines []string
	for _, f := range findings {
		lines = append(lines, title(f)+" "+f.Evidence)
	}
	return strings.Join(lines, "\n")
}

// text keeps a spreadsheet from reading a cell as a formula or a number.
func text(cell string) string {
	_, notNumber := strconv.ParseFloat(cell, 64)
	if notNumber == nil || strings.IndexAny(strings.TrimLeft(cell, " "), "=+-@\t\r\n") == 0 {
		return "'" + cell
	}
	return cell
}
