package main

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"

	"migrator/internal/engine/status"
	"migrator/internal/engine/status/summary"
	"migrator/internal/engine/status/waves"
)

// printFleet prints one line for each migration, by wave.
func printFleet(w io.Writer, all []status.Status) error {
	return printClusters(w, all, all)
}

// printClusters ends with the clusters that hold others, even if they are not among those shown.
func printClusters(w io.Writer, shown, all []status.Status) error {
	shown, wave := slices.Clone(shown), status.Waves(all)
	slices.SortStableFunc(shown, func(a, b status.Status) int { return wave[a.Name] - wave[b.Name] })
	rows := [][]string{{"WAVE", "CLUSTER", "STATE", "PROGRESS", "STARTS"}}
	for _, s := range shown {
		label, _ := s.Label()
		if s.Severity == status.SeverityWarning {
			label += " (warning)"
		}
		if s.Pause != nil && s.State() != status.StatePaused {
			label += " (pause requested)"
		}
		rows = append(rows, []string{strconv.Itoa(wave[s.Name]), s.Name, label, summary.Progress(s), cmp.Or(s.Starts(), "-")})
	}
	if wave == nil {
		for i := range rows {
			rows[i] = rows[i][1:]
		}
	}
	if err := printTable(w, rows); err != nil {
		return err
	}
	var holders strings.Builder
	for _, h := range waves.Holders(all) {
		fmt.Fprintf(&holders, "\n%s %s\n", h.Name, h.Text())
	}
	return printText(w, holders.String())
}

func printTable(w io.Writer, rows [][]string) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, row := range rows {
		fmt.Fprintln(table, strings.Join(row, "\t"))
	}
	return table.Flush()
}

// needingOperator omits the migrations that need no detail beyond their table row.
func needingOperator(all []status.Status) []status.Status {
	return slices.DeleteFunc(slices.Clone(all), func(s status.Status) bool {
		healthy := len(s.Conditions()) == 0 && s.Story.Problem == ""
		return healthy && s.Story.State != status.StoryStopped && s.Story.State != status.StoryYourTurn
	})
}
