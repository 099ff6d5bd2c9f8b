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
)

// printFleet prints one line for each migration, by wave.
func printFleet(w io.Writer, all []status.Status) error {
	return printClusters(w, all, status.Waves(all))
}

func printClusters(w io.Writer, all []status.Status, waves map[string]int) error {
	all = slices.Clone(all)
	slices.SortStableFunc(all, func(a, b status.Status) int { return waves[a.Name] - waves[b.Name] })
	rows := [][]string{{"WAVE", "CLUSTER", "STATE", "PROGRESS", "STARTS"}}
	for _, s := range all {
		label, _ := s.Label()
		if s.Severity == status.SeverityWarning {
			label += " (warning)"
		}
		if s.Pause != nil && s.State() != status.StatePaused {
			label += " (pause requested)"
		}
		rows = append(rows, []string{strconv.Itoa(waves[s.Name]), s.Name, label, summary.Progress(s), cmp.Or(s.Starts(), "-")})
	}
	if waves == nil {
		for i := range rows {
			rows[i] = rows[i][1:]
		}
	}
	return printTable(w, rows)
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
		return len(s.Conditions) == 0 && s.Story.Problem == "" && s.Story.State != status.StoryStopped && s.Story.State != status.StoryYourTurn
	})
}
