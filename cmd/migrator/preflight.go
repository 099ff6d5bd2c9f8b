package main

import (
	"github.com/spf13/cobra"

	"migrator/internal/base/junit"
	"migrator/internal/preflight"
)

func newPreflightCommand() *cobra.Command {
	var path, report string
	var asJSON, all bool
	cmd := &cobra.Command{
		Use:   "preflight [NAME] [--config FILE]",
		Short: "check a cluster for problems that would stall the migration or lose data",
		Long: `preflight reads the cluster, and evaluates the gates of the next plan and all findings
("migrator findings" lists them). It changes nothing. It exits 3 if a check blocks, or if
a check that could block cannot be evaluated. It does not check whether another service
holds the cluster's lock.`,
		Example: "  migrator preflight\n  migrator preflight payments --config migrations.yaml --json\n  migrator preflight payments --config migrations.yaml --junit preflight.xml",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			m, err := loadToRender(cmd, path, args)
			if err != nil {
				return err
			}
			p, err := process(cmd)
			if err != nil {
				return err
			}
			checking := startActivity(cmd.ErrOrStderr(), "Checking the cluster")
			doc, err := preflight.Run(cmd.Context(), m, newLog(cmd, p.LogLevel), checking.counter("znodes found so far"))
			checking.stop()
			if err != nil {
				return err
			}
			if report != "" {
				if err := junit.Write(report, junitSuite(doc)); err != nil {
					return err
				}
			}
			if asJSON {
				err = printJSON(cmd.OutOrStdout(), doc)
			} else {
				err = printFindings(cmd.OutOrStdout(), doc, all)
			}
			if err != nil || doc.Passed {
				return err
			}
			return &answered{code: exitRefused}
		},
	}
	configFlag(cmd, &path)
	jsonFlag(cmd, &asJSON)
	pathVar(cmd.Flags(), &report, "junit", "", "also write the checks to this file as JUnit XML")
	cmd.Flags().BoolVar(&all, "all", false, "also show the checks that pass")
	return cmd
}
