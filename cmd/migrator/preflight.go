package main

import (
	"io"
	"time"

	"github.com/spf13/cobra"

	"migrator/internal/base/junit"
	"migrator/internal/config/secrets"
	"migrator/internal/preflight"
	"migrator/internal/preflight/readiness"
)

func newPreflightCommand() *cobra.Command {
	var path, report string
	var asJSON, all bool
	var reports reportFiles
	cmd := &cobra.Command{
		Use:   "preflight [NAME] [--config FILE]",
		Short: "check a cluster for problems that would stall the migration or lose data",
		Long: `preflight reads the cluster, and evaluates the gates of the next plan and all findings
("migrator findings" lists them). It exits 3 if a check blocks, or if a check that could
block cannot be evaluated. It does not check whether another service holds the cluster's
lock. It does not change Kafka or ZooKeeper. With Kubernetes or Compose, it creates
temporary pods, Secrets or containers.

If the file has several migrations, --all without NAME checks each one, and prints what to
fix and how long the migrations take. It exits 3 unless all are ready. --report also writes
that readiness report to a file.`,
		Example: "  migrator preflight\n  migrator preflight payments --config migrations.yaml --json\n  migrator preflight payments --config migrations.yaml --junit preflight.xml\n  migrator preflight --all --report readiness.html --report readiness.csv",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := reports.validate(); err != nil {
				return err
			}
			file, name, err := loadNamed(cmd, path, args)
			if err != nil {
				return err
			}
			if all && name == "" && len(file.Migrations) > 1 {
				if report != "" {
					return usagef("--junit describes one cluster: specify its name, or use --report")
				}
				return preflightFleet(cmd, file.Migrations, reports, asJSON)
			}
			m, err := pickCluster(cmd, file, name, false)
			if err != nil {
				return err
			} else if m.QuorumOnly {
				return nothingToMigrate(m)
			}
			_ = secrets.Fill(cmd.Context(), m) // the check that needs a missing secret reports it
			p, err := process(cmd)
			if err != nil {
				return err
			}
			checking := startActivity(cmd.ErrOrStderr(), "Checking the cluster")
			doc, err := preflight.Run(cmd.Context(), m, newQuietLog(cmd, p.LogLevel), checking.counter("znodes found so far"))
			checking.stop()
			if err != nil {
				return err
			}
			if report != "" {
				if err := junit.Write(report, junitSuite(doc)); err != nil {
					return err
				}
			}
			if err := reports.write(readiness.Of([]readiness.Result{{Migration: m, Report: doc}}, time.Now())); err != nil {
				return err
			}
			return showPreflight(cmd.OutOrStdout(), doc, asJSON, all)
		},
	}
	configFlag(cmd, &path)
	jsonFlag(cmd, &asJSON)
	pathVar(cmd.Flags(), &report, "junit", "", "also write the checks to this file as JUnit XML")
	cmd.Flags().BoolVar(&all, "all", false, "check every migration; for one migration, also show the checks that pass")
	reports.flags(cmd)
	return orSimulated(cmd, showSimulatedPreflight)
}

func showPreflight(w io.Writer, doc preflight.Report, asJSON, all bool) (err error) {
	if asJSON {
		err = printJSON(w, doc)
	} else {
		err = printFindings(w, doc, all)
	}
	if err != nil || doc.Passed {
		return err
	}
	return &answered{code: exitRefused}
}
