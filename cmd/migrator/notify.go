package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/server/notify"
)

func newNotifyCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "notify",
		Short: "test notifications",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return usagef("notify needs a subcommand, such as: migrator service notify test NAME")
		},
	}
	cmd.AddCommand(newNotifyTestCommand())
	return cmd
}

func newNotifyTestCommand() *cobra.Command {
	var path string
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "test [NAME] [--config FILE]",
		Short: "send a test notification of each kind to every receiver",
		Long: `Sends one test notification of each kind to every receiver under notify in
migrations.yaml, and prints each response. Test alerts are resolved immediately, but
PagerDuty may page the on-call engineer before that. The service does not need to be
running. Exits 1 if a notification was not delivered.`,
		Example: "  migrator service notify test payments --config migrations.yaml",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			m, err := loadMigration(cmd, path, args)
			if err != nil {
				return err
			}
			if len(m.Notify.Receivers) == 0 {
				return usagef("%s has no receivers: add them under notify.receivers in its migrations.yaml", m.Name)
			}
			return sendTestMessages(cmd, m, asJSON)
		},
	}
	configFlag(cmd, &path)
	jsonFlag(cmd, &asJSON)
	return cmd
}

// sendTestMessages sends the test notifications and prints each response as it arrives.
func sendTestMessages(cmd *cobra.Command, m config.Migration, asJSON bool) error {
	width := 0
	for _, r := range m.Notify.Receivers {
		width = max(width, len(r.Name))
	}
	all, failed := []notify.TestResult{}, 0
	var printErr error
	ctx, stop := untilInterrupted(cmd) // Ctrl-C must not leave a test incident open
	defer stop()
	notify.Try(ctx, m, func(t notify.TestResult) {
		all = append(all, t)
		response := t.Answer
		if t.Error != "" {
			failed++
			response = "not delivered: " + t.Error
		}
		if !asJSON && printErr == nil {
			_, printErr = fmt.Fprintf(cmd.OutOrStdout(), "%-*s  %-17s  %s\n", width, t.Receiver, t.Kind, sanitize.Line(response))
		}
	}, func(receiver string, pause time.Duration) {
		fmt.Fprintf(cmd.ErrOrStderr(), "receiver %s did not accept the notification; retrying in %s\n", receiver, pause.Round(time.Second))
	})
	if asJSON {
		printErr = printJSON(cmd.OutOrStdout(), all)
	}
	if printErr != nil || failed == 0 {
		return printErr
	}
	return &answered{code: exitFailed, text: fmt.Sprintf("%d of %d notifications were not delivered", failed, len(all))}
}
