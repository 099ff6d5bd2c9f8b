package revert

import (
	"fmt"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/upgrade"
)

// ChooseSoftware answers whether the nodes can get their former software back.
func ChooseSoftware(c upgrade.Cluster) Choice {
	series := catalog.Downgrade(c.State.Phase).Installs
	choice := Choice{Route: S, To: plan.FormerSoftware, Why: "to Kafka " + c.Migration.Before(series)}
	choice.Refused, choice.Unknown = c.DowngradeBlocker(series)
	// The facts may not show yet what such a plan has just done.
	if run := c.State.Run; run != nil && choice.Refused == "" && !run.Plan.Revert {
		if row, _ := catalog.Named(run.Plan.Called()); row.Confirm || !row.Journey {
			choice.Refused = "the plan " + row.Name + " has started"
		}
	}
	return choice
}

// software makes the plan that puts it back.
func software(in Inputs) (planner.Built, Choice, error) {
	c := upgrade.Cluster{Migration: in.Migration, State: in.State, Snapshot: in.Snapshot}
	choice := ChooseSoftware(c)
	if choice.Refused != "" {
		return planner.Built{}, choice, fmt.Errorf("revert to the previous Kafka version: %s", choice.Refused)
	}
	for _, n := range c.Rolled(in.Plan.Installs) {
		running, known := in.Snapshot.Running[n.ID].Get()
		if _, ours := in.State.Software[n.ID]; !ours && !in.Snapshot.API[n.ID].Known() && (running || !known) {
			choice.Unknown = true
			return planner.Built{}, choice, fmt.Errorf("revert to the previous Kafka version: the version of %s is unknown: %s", n.Name(), in.Snapshot.API[n.ID].Cause())
		}
	}
	b := backBuilder{Builder: &planner.Builder{In: in.Inputs, Contents: map[string][]byte{}, Back: true}, in: in}
	for _, s := range in.Plan.Steps {
		step := b.Step
		if s.Kind == plan.Roll {
			step = func(s catalog.Step) error { return b.Roll(s, b.unpinned) }
		}
		if err := step(s); err != nil {
			return planner.Built{}, choice, fmt.Errorf("revert to the previous Kafka version: %w", err)
		}
	}
	b.Freeze()
	sealed, err := b.Sealed()
	return planner.Built{Plan: sealed, Contents: b.Contents}, choice, err
}

// unpinned is a node's file without the protocol version that the plan software wrote
// into it. Any other file stays: it suits the former software too.
func (b *backBuilder) unpinned(n config.Node, _ cluster.Mode) (before, after string, diff plan.Diff, err error) {
	before, after, diff, err = b.Edited(n, "")
	original := b.in.State.Unpinned[before]
	if err != nil || original == "" {
		return before, after, diff, err
	}
	if b.Contents[original], err = b.in.Content(original); err != nil {
		return "", "", plan.Diff{}, fmt.Errorf("saved properties file of %s: %w", n.Name(), err)
	}
	diff.Unified = configgen.Diff(n.Properties, b.Contents[before], b.Contents[original])
	diff.Reasons = []plan.Reason{{Key: "(whole file)", Op: "restore", Reason: "the previous file, byte for byte", Source: "saved when the forward plan was approved"}}
	return before, original, diff, nil
}
