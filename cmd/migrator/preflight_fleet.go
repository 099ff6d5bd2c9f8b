package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"migrator/internal/base/atomicfile"
	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/preflight/readiness"
)

func preflightFleet(cmd *cobra.Command, migrations []config.Migration, reports reportFiles, asJSON bool) error {
	p, err := process(cmd)
	if err != nil {
		return err
	}
	log := newQuietLog(cmd, p.LogLevel)
	checking := startActivity(cmd.ErrOrStderr(), fmt.Sprintf("Checking %d clusters", len(migrations)))
	report, err := readiness.Check(cmd.Context(), migrations, log)
	checking.stop()
	if err != nil {
		return err
	}
	return showReadiness(cmd, report, reports, asJSON, true)
}

func showReadiness(cmd *cobra.Command, report readiness.Report, reports reportFiles, asJSON, exitCode bool) (err error) {
	if asJSON {
		err = printJSON(cmd.OutOrStdout(), report)
	} else {
		err = printReadiness(cmd.OutOrStdout(), report)
	}
	if err == nil {
		err = reports.write(report)
	}
	if err != nil || report.Passed || !exitCode {
		return err
	}
	return &answered{code: exitRefused}
}

// reportFiles are where a readiness report is also written.
type reportFiles struct {
	byExtension []string
	findings    string
}

func (f *reportFiles) flags(cmd *cobra.Command) {
	cmd.Flags().StringArrayVar(&f.byExtension, "report", nil, "also write a readiness report to this .html, .csv or .json `file`; may be repeated")
	pathVar(cmd.Flags(), &f.findings, "findings-csv", "", "also write a CSV file with one row for each finding")
}

func (f *reportFiles) validate() error {
	for _, file := range f.byExtension {
		if readiness.Writer(file) == nil {
			return usagef("--report %s: the file name must end in .html, .csv or .json", file)
		}
		if filepath.Clean(file) == filepath.Clean(f.findings) {
			return usagef("--report and --findings-csv both name %s: specify different files", file)
		}
	}
	return nil
}

func (f *reportFiles) write(report readiness.Report) (err error) {
	save := func(flag, path string, write func(io.Writer, readiness.Report) error) {
		if failed := atomicfile.WriteFunc(path, 0o644, func(w io.Writer) error { return write(w, report) }); failed != nil {
			err = errors.Join(err, fmt.Errorf("%s %s: %w", flag, path, failed))
		}
	}
	for _, path := range f.byExtension {
		save("--report", path, readiness.Writer(path))
	}
	if f.findings != "" {
		save("--findings-csv", f.findings, readiness.WriteFindingsCSV)
	}
	return err
}

func printReadiness(w io.Writer, r readiness.Report) error {
	out := newScreen(w)
	out.styled(bold, "%s\n\n", r.Headline())
	for _, fix := range r.Fixes {
		if fix.Blocks {
			out.styled(alarm, "BLOCK ")
		} else {
			out.styled(notice, "WARN  ")
		}
		out.printf("%s (%s)\n      in %s\n", fix.Headline(), fix.ID, humanize.List(fix.Clusters(), maxListed))
		if action := fix.Action(); fix.Blocks && action != "" {
			out.printf("      what to do: %s\n", action)
		}
	}
	if len(r.Fixes) > 0 {
		out.printf("For the details of a cluster, run `migrator preflight NAME`.\n\n")
	}
	rows := [][]string{{"WAVE", "CLUSTER", "VERDICT", "PHASE", "TIME LEFT", "FIX FIRST"}}
	for _, c := range r.Clusters {
		rows = append(rows, []string{strconv.Itoa(c.Wave), c.Name, c.Verdict, cmp.Or(c.Phase, "unknown"), c.Estimate.Duration(), sanitize.Line(cmp.Or(c.Summary(), "-"))})
	}
	return errors.Join(out.flush(), printTable(w, rows), printText(w, "\n"+strings.Join(r.Outlook(), "\n")+"\n"))
}
