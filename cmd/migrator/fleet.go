package main

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/engine/status"
	"migrator/internal/engine/status/waves"
	"migrator/internal/server/client"
	"migrator/internal/server/statusdoc"
)

// fleetCommand completes a command that is about the whole service.
func fleetCommand(cmd *cobra.Command, run func(c *client.Client, asJSON bool) error) *cobra.Command {
	var asJSON bool
	serverFlag(cmd)
	jsonFlag(cmd, &asJSON)
	cmd.Args = cobra.NoArgs
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if wave, _ := cmd.Flags().GetInt("wave"); cmd.Flags().Changed("wave") && wave < 1 {
			return usagef("--wave %d: waves are numbered from 1", wave)
		}
		c, err := newClient(cmd)
		if err != nil {
			return err
		}
		return run(c, asJSON)
	}
	return cmd
}

func waveFlag(cmd *cobra.Command) *int {
	return cmd.Flags().Int("wave", 0, "only the clusters of this wave")
}

func newFleetStatusCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "status [--wave N] [--search TEXT]", Short: "list the clusters by wave", Example: "  migrator fleet status --search blocked"}
	wave, search := waveFlag(cmd), cmd.Flags().String("search", "", "only clusters with these words in their name, ID, state, phase, Kafka version or hosts")
	return fleetCommand(cmd, func(c *client.Client, asJSON bool) error {
		all, err := c.List(cmd.Context())
		if err != nil {
			return err
		}
		shown, err := waves.Select(all, *wave)
		if err != nil {
			return usagef("%v", err)
		}
		shown = slices.DeleteFunc(slices.Clone(shown), func(s status.Status) bool { return !waves.Matches(s, *search) })
		switch {
		case asJSON:
			return printJSON(cmd.OutOrStdout(), statusdoc.ListOf(shown))
		case len(shown) == 0:
			return printText(cmd.OutOrStdout(), "No cluster matches.\n")
		}
		return printClusters(cmd.OutOrStdout(), shown, all)
	})
}

func newFleetCalendarCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "calendar", Short: "show the plans, change windows and freezes of the next seven days", Example: "  migrator fleet calendar"}
	return fleetCommand(cmd, func(c *client.Client, asJSON bool) error {
		fleet, err := c.Fleet(cmd.Context())
		if err != nil {
			return err
		}
		if asJSON {
			return printJSON(cmd.OutOrStdout(), fleet)
		}
		rows := [][]string{{"DAY", "TIME (UTC)", "WHAT", "CLUSTERS"}}
		for _, day := range fleet.Calendar {
			for _, e := range day.Entries {
				what := string(e.Kind)
				if e.Plan != "" {
					what = "plan " + e.Plan
				}
				rows = append(rows, []string{day.Start.Format("Mon 2006-01-02"), e.Hours(day), what, humanize.List(e.Clusters, maxListed)})
			}
		}
		if len(rows) == 1 {
			return printText(cmd.OutOrStdout(), "The next seven days have no plan, change window or freeze.\n")
		}
		return printTable(cmd.OutOrStdout(), rows)
	})
}

func newFleetReadinessCommand() *cobra.Command {
	var reports reportFiles
	cmd := &cobra.Command{
		Use:   "readiness",
		Short: "show what to fix, and how long the migrations will take",
		Long: `readiness reports from the service's latest polls. Without a service,
"migrator preflight --all" writes this report.`,
		Example: "  migrator fleet readiness --report readiness.html --findings-csv findings.csv",
	}
	reports.flags(cmd)
	exitCode := cmd.Flags().Bool("exit-code", false, "exit 3 if a cluster is blocked or unknown")
	return fleetCommand(cmd, func(c *client.Client, asJSON bool) error {
		if err := reports.validate(); err != nil {
			return err
		}
		report, err := c.Readiness(cmd.Context())
		if err != nil {
			return err
		}
		return showReadiness(cmd, report, reports, asJSON, *exitCode)
	})
}

func newFleetPauseCommand() *cobra.Command {
	return newWaveCommand("pause", "pause all clusters, or one wave",
		"pause holds each selected cluster at its next safe point, also in a revert. A restart or a\ncontroller handover that has begun is completed. A blocked step is not retried automatically\nduring a pause. pause exits 3 unless every cluster has accepted it.")
}

func newFleetResumeCommand() *cobra.Command {
	return newWaveCommand("resume", "resume all clusters, or one wave",
		"resume ends a pause of the fleet or of a wave. A cluster that was paused individually stays\npaused, and the command then exits 3.")
}

func newFleetWithdrawCommand() *cobra.Command {
	return newWaveCommand("withdraw", "cancel the waiting plans of all clusters, or of one wave",
		`withdraw cancels each scheduled plan, each irreversible plan that has not changed its cluster
yet, and each first of two approvals, except that of a revert. It does not stop a running plan
or one that needs no approval: use "migrator fleet pause" for those. withdraw exits 3 if a
cluster rejects it.`)
}

func newWaveCommand(verb, short, long string) *cobra.Command {
	cmd := &cobra.Command{Use: verb + " [--wave N]", Short: short, Long: long, Example: fmt.Sprintf("  migrator fleet %s\n  migrator fleet %[1]s --wave 2", verb)}
	wave := waveFlag(cmd)
	return fleetCommand(cmd, func(c *client.Client, asJSON bool) error {
		return sendToFleet(cmd, c, verb, client.FleetCommand{Wave: *wave}, asJSON)
	})
}

func sendToFleet(cmd *cobra.Command, c *client.Client, verb string, command client.FleetCommand, asJSON bool) error {
	command.Actor = whoAmI()
	results, err := c.CommandFleet(cmd.Context(), verb, command)
	if err != nil {
		return err
	}
	rows := [][]string{{"CLUSTER", "RESULT", "DETAIL"}}
	var failed []string
	for _, r := range results.Clusters {
		if rows = append(rows, []string{r.Name, string(r.Outcome), sanitize.Cause(r.Detail)}); r.Failed() {
			failed = append(failed, r.Name)
		}
	}
	switch {
	case asJSON:
		err = printJSON(cmd.OutOrStdout(), results)
	case len(results.Clusters) == 0:
		err = printText(cmd.OutOrStdout(), "There is no cluster to "+verb+".\n")
	default:
		err = printTable(cmd.OutOrStdout(), rows)
	}
	switch {
	case len(failed) > 0:
		return &answered{code: exitRefused, text: "the command was not accepted by " + humanize.List(failed, maxListed)}
	case slices.ContainsFunc(results.Clusters, func(r waves.Result) bool { return r.Outcome == waves.Pending }):
		return &answered{code: exitWaiting, text: "some plans still need a second approver"}
	}
	return err
}
