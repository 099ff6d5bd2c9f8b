package main

import (
	"cmp"
	"fmt"
	"io"
	"strconv"

	"github.com/spf13/cobra"

	"migrator/internal/base/atomicfile"
	"migrator/internal/config"
	"migrator/internal/preflight/readiness"
)

func preflightFleet(cmd *cobra.Command, migrations []config.Migration, reports []string, asJSON bool) error {
	p, err := process(cmd)
	if err != nil {
		return err
	}
	log := newLog(cmd, p.LogLevel)
	checking := startActivity(cmd.ErrOrStderr(), fmt.Sprintf("Checking %d clusters", len(migrations)))
	report, err := readiness.Check(cmd.Context(), migrations, log)
	checking.stop()
	if err != nil {
		return err
	}
	if asJSON {
		err = printJSON(cmd.OutOrStdout(), report)
	} else {
		err = printReadiness(cmd.OutOrStdout(), report)
	}
	if err == nil {
		err = writeReadiness(reports, report)
	}
	if err != nil || report.Passed {
		return err
	}
	return &answered{code: exitRefused}
}

func writeReadiness(paths []string, report readiness.Report) error {
	for _, path := range paths {
		if err := atomicfile.WriteFunc(path, 0o644, func(w io.Writer) error { return readiness.Writer(path)(w, report) }); err != nil {
			return fmt.Errorf("--report %s: %w", path, err)
		}
	}
	return nil
}

func printReadiness(w io.Writer, r readiness.Report) error {
	rows := [][]string{{"WAVE", "CLUSTER", "VERDICT", "PHASE", "BLOCKERS", "WARNINGS", "FIRST BLOCKER"}}
	for _, c := range r.Clusters {
		rows = append(rows, []string{strconv.Itoa(c.Wave), c.Name, c.Verdict, cmp.Or(c.Phase, "unknown"), strconv.Itoa(len(c.Blockers)), strconv.Itoa(len(c.Warnings)), cmp.Or(c.Summary(), "-")})
	}
	if err := printTable(w, rows); err != nil {
		return err
	}
	_, err := fmt.Fprintf(w, "\nReady for the next plan: %d of %d. For the details of a cluster, run `migrator preflight NAME`.\n", r.Ready, len(r.Clusters))
	return err
}
