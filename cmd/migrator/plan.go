package main

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"migrator/internal/config"
	"migrator/internal/engine/dryrun"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/schedule"
	"migrator/internal/preflight"
	"migrator/internal/preflight/survey"
)

func newPlanCommand() *cobra.Command {
	var path, phase string
	var asJSON bool
	var b book
	var j upgradeFlags
	cmd := &cobra.Command{
		Use:   "plan [NAME] [--config FILE] [--phase PHASE | --revert load|initial|software | --journey] [--runbook [--out DIR]]",
		Short: "show the next plan: its steps, property diffs, estimated time and digest",
		Long: `plan reads the cluster and prints the next plan. It changes nothing. For the same cluster
state and configuration, the digest equals that of the service. Only the service knows which
soaks and drills have passed, how long restarts take, and whether a revert has changed the
digests. If it responds, plan therefore prints the plan that it offers.

Identical steps and diffs are printed once, and the summary warns of a node whose diff differs
from the majority. plan exits 3 if a gate or a preflight finding blocks the next plan.

--journey prints all remaining plans, with their restarts and estimated times. With the
software key in migrations.yaml, it includes the upgrades, for both routes.

--revert prints the revert plan. The service's journal has the brokers' original files.
Without the journal, plan uses the copy stored next to each properties file, or renders the
file if there is no copy, so the digest can differ from that of the service.

--runbook prints the plan as a manual procedure, for use when the service is down. --out
also writes the complete new properties files. These can contain secrets; the runbook
does not.`,
		Example: `  migrator plan
  migrator plan payments --journey --restart 90s
  migrator plan payments --config migrations.yaml --phase hybrid --json
  migrator plan payments --config migrations.yaml --revert initial --runbook --out back > back.md`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			m, err := loadToRender(cmd, path, args)
			if err != nil {
				return err
			}
			want := cluster.Phase(phase)
			if row, _ := catalog.Named(phase); phase != "" && want.Index() < 0 && (!row.Journey || row.OnDemand || !m.Journey()) {
				return usagef("--phase %q: specify one of %v", phase, cluster.Phases())
			}
			if err := cmp.Or(b.check(phase, asJSON), j.check(cmd)); err != nil {
				return err
			}
			p, err := process(cmd)
			if err != nil {
				return err
			}
			reading := startActivity(cmd.ErrOrStderr(), "Reading the cluster")
			s, err := dryrun.Look(cmd.Context(), m, want, b.kept(m), newQuietLog(cmd, p.LogLevel))
			if err == nil && s.Next.Name == string(cluster.Load) && b.revert == "" {
				s.Snapshot.Monitoring = survey.Monitoring(cmd.Context(), m, s.Snapshot)
			}
			reading.stop()
			if err != nil {
				return err
			}
			if j.wanted {
				return j.print(cmd.Context(), cmd.OutOrStdout(), s, m, asJSON)
			}
			built, err := b.build(s, m)
			if err != nil {
				return &answered{code: exitRefused, text: fmt.Sprintf("no plan for %s: %v", m.Name, err)}
			}
			if b.runbook {
				return b.print(cmd.OutOrStdout(), built, s, m)
			}
			service := serviceOf(cmd, m.Name, s.ClusterID)
			built.Plan = built.Plan.After(service.Reverts)
			shown := status.Planned(built.Plan, phases.NeedsApproval(m, built.Plan))
			shown.Timing = schedule.Describe(m.Windows, built.Plan, time.Now())
			withoutService(m).Summarize(shown, time.Now())
			isNext := phase == "" && !built.Plan.Revert
			if isNext {
				shown = preferOffered(cmd, service, shown)
			}
			isBuilt := shown.Digest == built.Plan.Digest
			if isBuilt {
				shown.Choices = planner.Choices(planner.Inputs{Migration: m, Snapshot: s.Snapshot}, built.Plan)
			}
			if asJSON {
				err = printJSON(cmd.OutOrStdout(), planDoc{shown})
			} else {
				err = printPlan(cmd.OutOrStdout(), m.Name, shown, isSet(cmd, "all"))
			}
			if err != nil || !isNext || !isBuilt {
				return err // no finding blocks a preview of a later plan, a revert, or what the service offers
			}
			return checkCanStart(cmd, s, m, path)
		},
	}
	configFlag(cmd, &path)
	jsonFlag(cmd, &asJSON)
	cmd.Flags().StringVar(&phase, "phase", "", "show the plan of this phase instead of the next plan; during an upgrade, also a plan name")
	allFlag(cmd)
	serverFlag(cmd)
	b.flags(cmd)
	j.flags(cmd)
	return orSimulated(cmd, showSimulatedPlan)
}

// checkCanStart applies what the service would before it offers the plan: the gates, and
// the findings if the plan is gated on them.
func checkCanStart(cmd *cobra.Command, s dryrun.Seen, m config.Migration, configPath string) error {
	report := preflight.Of(s, m)
	if slices.Contains(s.Next.Enter, gates.Preflight) {
		checking := startActivity(cmd.ErrOrStderr(), "Running preflight")
		var err error
		report, err = preflight.Check(cmd.Context(), s, m, checking.counter("znodes found so far"))
		checking.stop()
		if err != nil {
			return err
		}
	}
	if report.Passed {
		return nil
	}
	text := "this plan cannot start yet:"
	for _, f := range grouped(report)[groupBlocking] {
		text += "\n  " + f.Code + " " + f.Headline()
	}
	details := status.Status{Name: m.Name, ConfigPath: configPath}.PreflightCommand()
	return &answered{code: exitRefused, text: text + "\nFor the remedies, run: " + details}
}
