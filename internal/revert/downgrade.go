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

// ChooseSoftware determines whether the nodes can be reverted to their previous Kafka version.
func ChooseSoftware(c upgrade.Cluster) Choice {
	series := catalog.Downgrade(c.State.Phase).Installs
	choice := Choice{Route: S, To: plan.FormerSoftware, Why: "to Kafka " + c.Migration.Before(series)}
	choice.Refused, choice.Unknown = c.DowngradeBlocker(series)
	// The snapshot may not reflect the latest changes of a running plan yet.
	if run := c.State.Run; run != nil && choice.Refused == "" && !run.Plan.Revert {
		if spec, _ := catalog.Named(run.Plan.Called()); spec.Confirm || !spec.Journey {
			choice.Refused = "the plan " + spec.Name + " has started"
		}
	}
	return choice
}

// routeToSoftware also needs the version of each node.
func routeToSoftware(in Inputs) Choice {
	c := upgrade.Cluster{Migration: in.Migration, State: in.State, Snapshot: in.Snapshot}
	choice := ChooseSoftware(c)
	if choice.Refused != "" {
		return choice
	}
	for _, n := range c.Rolled(in.Plan.Installs) {
		running, known := in.Snapshot.Running[n.ID].Get()
		mayRun := running || !known
		if !in.State.Nodes[n.ID].Installed && !in.Snapshot.API[n.ID].Known() && mayRun {
			choice.Refused, choice.Unknown = fmt.Sprintf("the version of %s is unknown: %s", n.Name(), in.Snapshot.API[n.ID].Cause()), true
			break
		}
	}
	return choice
}

// software builds the plan that reinstalls the previous Kafka version.
func software(in Inputs, choice Choice) (planner.Built, Choice, error) {
	b := backBuilder{Builder: &planner.Builder{In: in.Inputs, Contents: map[string][]byte{}, Back: true}, in: in}
	for _, s := range in.Plan.Steps {
		step := b.Step
		if s.Kind == plan.Roll {
			step = func(s catalog.Step) error { return b.Roll(s, b.unpinProtocol) }
		}
		if err := step(s); err != nil {
			return planner.Built{}, choice, fmt.Errorf("revert to the previous Kafka version: %w", err)
		}
	}
	b.Freeze()
	sealed, err := b.Sealed()
	return planner.Built{Plan: sealed, Contents: b.Contents}, choice, err
}

// unpinProtocol returns a node's properties file as it was before the software plan pinned the
// protocol version. Any other file is left unchanged, because it also works with the previous
// version.
func (b *backBuilder) unpinProtocol(n config.Node, _ cluster.Mode) (before, after string, diff plan.Diff, err error) {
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
