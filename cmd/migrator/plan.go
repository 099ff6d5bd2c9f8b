package main

import (
	"cmp"
	"fmt"

	"github.com/spf13/cobra"

	"migrator/internal/engine/dryrun"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/catalog"
)

func newPlanCommand() *cobra.Command {
	var path, phase string
	var asJSON bool
	var b book
	var j upgradeFlags
	cmd := &cobra.Command{
		Use:   "plan [NAME] [--config FILE] [--phase PHASE | --revert load|initial|software | --journey] [--runbook [--out DIR]]",
		Short: "show the next plan: steps, changes of every file, expected time, digest",
		Long: `plan looks at the cluster, changes nothing, and prints the plan that comes next by
the facts alone. The digest is that of the service for the same facts and
configuration; what only the service knows (a soak or drill that passed before)
can make its plan another one.

--journey prints the whole way to Kafka 4.x of a cluster whose nodes have software: every
plan with its restarts and its time, by both routes.

--revert prints the way back. Which files the brokers had at first the service's journal
knows best: without it the copies kept beside each broker's file are taken, or, where
there is none, the file is rendered. Its digest can be another one.

--runbook prints the same plan as a procedure to follow by hand, with the service
dead; --out writes the whole new files beside it. They may hold secrets, which the
runbook itself does not show.`,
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
				return usagef("--phase %q: say one of %v", phase, cluster.Phases())
			}
			if err := cmp.Or(b.check(phase, asJSON), j.check(cmd)); err != nil {
				return err
			}
			p, err := process(cmd)
			if err != nil {
				return err
			}
			s, err := dryrun.Look(cmd.Context(), m, want, b.kept(m), newLog(cmd, p.LogLevel))
			if err != nil {
				return err
			}
			if j.wanted {
				return j.print(cmd.OutOrStdout(), s, m, asJSON)
			}
			built, err := b.build(s, m)
			if err != nil {
				return &answered{code: exitRefused, text: fmt.Sprintf("no plan for %s: %v", m.Name, err)}
			}
			if b.runbook {
				return b.print(cmd.OutOrStdout(), built, s, m)
			}
			if phase == "" && built.Plan.Phase == cluster.DualWrite {
				fmt.Fprintln(cmd.ErrOrStderr(), "only the service knows whether soak and drills have passed: --phase finalize shows the plan after them")
			}
			shown := status.Planned(built.Plan, phases.NeedsApproval(m, built.Plan))
			if asJSON {
				return printJSON(cmd.OutOrStdout(), planDoc{shown})
			}
			return printPlan(cmd.OutOrStdout(), m.Name, shown)
		},
	}
	configFlag(cmd, &path)
	jsonFlag(cmd, &asJSON)
	cmd.Flags().StringVar(&phase, "phase", "", "whose plan, instead of the next one; on a journey also a plan's name")
	b.flags(cmd)
	j.flags(cmd)
	return cmd
}
