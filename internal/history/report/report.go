// Package report renders an evidence pack as a human-readable report. The file report.html and the
// dashboard's Report page are the same document.
package report

import (
	"bytes"
	_ "embed"
	"fmt"
	"html/template"
	"strings"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/history/evidence"
	"migrator/internal/phases/catalog"
)

// Style is the report's stylesheet. It applies only within the report.
//
//go:embed report.css
var Style string

//go:embed report.html.tmpl
var source string

var templates = template.Must(template.New("").Funcs(template.FuncMap{"at": at, "title": catalog.Title, "list": humanize.List,
	"style": func() template.CSS { return template.CSS(Style) }}).Parse(source))

// view is all that the template shows.
type view struct {
	Pack      evidence.Pack
	Subtitle  string
	Result    result
	Figures   []figure
	Chart     *chart
	Incidents []incident // on the first page
	Checks    []check
	Appendix  appendix
}

func newView(p evidence.Pack) view {
	checks, restarts := checksOf(p), restartsOf(p)
	return view{p, subtitle(p), resultOf(p, checks), figuresOf(p, restarts), chartOf(p), leadingIncidents(p), checks, appendixOf(p, restarts)}
}

// Render returns one self-contained HTML file.
func Render(p evidence.Pack) ([]byte, error) { return render("file", p) }

// Fragment returns the report for a page that links Style.
func Fragment(p evidence.Pack) (template.HTML, error) {
	html, err := render("report", p)
	return template.HTML(html), err
}

func render(name string, p evidence.Pack) ([]byte, error) {
	var out bytes.Buffer
	if err := templates.ExecuteTemplate(&out, name, newView(p)); err != nil {
		return nil, fmt.Errorf("render the report: %w", err)
	}
	return out.Bytes(), nil
}

func subtitle(p evidence.Pack) string {
	parts := []string{"Migration report", p.Name, humanize.Count(len(p.Brokers), "broker", "brokers")}
	if p.Rehearsal || p.Outcome != nil {
		parts[0] = "Rehearsal report"
	}
	if p.Partitions != nil {
		parts = append(parts, humanize.Thousands(*p.Partitions)+" partitions")
	}
	version := "Kafka " + p.KafkaVersion
	if now := strings.Join(p.KafkaVersions, " and "); now != "" && now != p.KafkaVersion {
		version = "Kafka " + now + " (was " + p.KafkaVersion + ")"
	}
	return strings.Join(append(parts, version, "as of "+p.Generated.UTC().Format("2 January 2006, 15:04 UTC")), " · ")
}

func at(t time.Time) string { return t.UTC().Format("2 Jan 15:04") }

func duration(d time.Duration) string {
	switch {
	case d < time.Second:
		return fmt.Sprintf("%d ms", d.Milliseconds())
	case d < 10*time.Second:
		return fmt.Sprintf("%.1f s", d.Seconds())
	default:
		return humanize.Age(d)
	}
}

func millis[T int64 | float64](ms T) string { return duration(time.Duration(ms) * time.Millisecond) }

func seconds(s float64) string { return humanize.Age(time.Duration(s * float64(time.Second))) }
