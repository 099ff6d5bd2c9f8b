package planner

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// whyNotUndoable explains why no node of a step can be restored. It is empty if the facts decide.
func whyNotUndoable(p plan.Plan, step plan.Step) string {
	switch {
	case step.Kind != plan.Roll, !p.Is(plan.ForwardRole, plan.RevertRole) && p.Of != plan.NodeRestart, p.Adopts():
		return "only a rolling restart of a migration, an upgrade, a revert or node-restart can be undone"
	case catalog.Irreversible(p.Called()):
		return "the plan " + p.Called() + " cannot be undone"
	case p.Revert && p.Of == "" && step.Mode == cluster.ZK:
		return "the previous mode needs the KRaft controllers, which this revert has stopped"
	case slices.ContainsFunc(step.Actions, func(a plan.Action) bool { return a.Manual }):
		return "migrator does not operate manual nodes"
	}
	return ""
}

func (b *Builder) restores(p plan.Plan) bool {
	edited := func(id int32) bool { return b.In.Nodes[id].BeforeEdit != "" }
	return b.In.Migration.Roll.Restores() && slices.ContainsFunc(p.Steps, func(step plan.Step) bool {
		changes := p.Of != plan.NodeRestart || slices.ContainsFunc(step.Batch, edited)
		return changes && whyNotUndoable(p, step) == ""
	})
}

type restoreBuilder struct {
	*Builder
	state  record.State
	failed plan.Step
	stored Contents
}

// BuildRestore makes the plan that gives nodes of the open step their previous file and Kafka version.
func BuildRestore(in Inputs, s record.State, ids []int32, stored Contents) (Built, error) {
	failed, _ := s.OpenStep()
	if why := whyNotUndoable(s.Run.Plan, failed); why != "" {
		return Built{}, errors.New(why)
	}
	if in.Plan, _ = catalog.Named(s.Run.Plan.Called()); len(failed.Installs()) == 0 {
		in.Plan.Installs = ""
	}
	// The hook before_node has run already, and the suspended plan thaws.
	in.Nodes, in.Migration.Hooks.BeforeNode = s.Nodes, nil
	b := restoreBuilder{&Builder{In: in, Contents: map[string][]byte{}, Back: !s.Run.Plan.Revert, only: map[int32]bool{}}, s, failed, stored}
	step, err := b.step(ids)
	if err = cmp.Or(err, b.requireReversible(step)); err != nil {
		return Built{}, err
	}
	b.In.Plan = catalog.Plan{Name: plan.NodeRestore, From: s.Phase, To: s.Phase, OnDemand: true}
	b.Add(step)
	b.keepFiles()
	p, err := b.Sealed()
	p.Restarts = ids
	return Built{Plan: p, Contents: b.Contents}, err
}

func (b restoreBuilder) step(ids []int32) (plan.Step, error) {
	var step plan.Step
	for _, id := range ids {
		n, _ := b.In.Migration.Node(id)
		previous, err := b.previousFile(n)
		if err != nil {
			return step, err
		}
		if b.only[id] = true; step.ID == "" {
			step = catalog.Restore(n.Role, previous.Mode, b.failed.Mode == cluster.KRaft)
			step.ID = fmt.Sprintf("restore-%s-%s", n.Role, dashed(ids))
			step.Sentence = fmt.Sprintf("restore %s %s to the state before step %s", n.Role, humanize.Numbers(ids), b.failed.ID)
		}
		actions, diff, _, _ := b.restart(n, previous.Mode, func(config.Node, cluster.Mode) (string, string, plan.Diff, error) {
			now, _ := b.In.Snapshot.Files[id].Get()
			b.Contents[previous.SHA256] = previous.Content
			return now.SHA256, previous.SHA256, plan.Diff{Node: id, Host: n.Host, Path: n.Properties, Notes: []string{},
				Unified: configgen.Diff(n.Properties, now.Content, previous.Content),
				Reasons: []plan.Reason{{Key: "(whole file)", Op: "restore", Reason: "the previous file, byte for byte", Source: "saved when the plan was approved"}}}, nil
		})
		step.Batch, step.Actions, step.Diffs = append(step.Batch, id), append(step.Actions, actions...), append(step.Diffs, diff)
	}
	step.Impact, step.MinISR = b.failed.Impact, b.failed.MinISR
	b.stage(&step)
	return step, nil
}

// previousFile returns the file from before the failed step, if the node can safely start with it.
func (b restoreBuilder) previousFile(n config.Node) (facts.File, error) {
	snap := b.In.Snapshot
	write := b.failed.Actions[slices.IndexFunc(b.failed.Actions, func(a plan.Action) bool { return a.Kind == plan.Write && *a.Node == n.ID })]
	now, read := snap.Files[n.ID].Fresh(b.state.Run.LastEffect).Get()
	// The log directories of a failing pod are unreadable until it is stopped. The start guard then decides.
	emptied, _ := gates.Emptied(snap, n.ID)
	switch {
	case !read:
		return now, fmt.Errorf("the properties file of %s cannot be read", n.Name())
	case !now.Exists, !slices.Contains([]string{write.After, write.Before, b.state.Nodes[n.ID].BeforeEdit}, now.SHA256):
		return now, fmt.Errorf("the properties file of %s was edited: undo that edit, or write the content that %s prints", n.Name(),
			cmdline.For(b.In.Migration.Name, "migrator node file --node %v", n.ID).Code())
	case emptied: // in a ZooKeeper mode, the broker would start without its records
		return now, fmt.Errorf("a log directory of %s has no meta.properties", n.Name())
	}
	content, err := b.stored(write.Before)
	if err != nil {
		return now, fmt.Errorf("the previous properties file of %s: %w", n.Name(), err)
	}
	if unedited, ran := b.beforeEdit(n, write, content); ran {
		content = unedited
	} else if write.Before == write.After && len(b.failed.Installs()) == 0 {
		return now, fmt.Errorf("%s is not known to have run with the file from before its edit", n.Name())
	}
	file := facts.File{Exists: true, SHA256: Hash(content), Content: content}
	file.Mode, err = configgen.Mode(content, n.Role)
	return file, cmp.Or(err, b.requireDynamicConfigs(n, file))
}

// beforeEdit returns the file that a node was running with, if its step has tried an accepted edit. A
// broker's own configs must confirm that file, because an older one could shorten its retention.
func (b restoreBuilder) beforeEdit(n config.Node, write plan.Action, edited []byte) (file []byte, ran bool) {
	known := b.state.Nodes[n.ID]
	file, err := b.stored(known.BeforeEdit)
	if err != nil || !known.TriesEdit(write) {
		return nil, false
	}
	if n.Role == cluster.Broker {
		return file, b.state.Run.Baseline.InForce.RanWith(n.ID, file, edited)
	}
	pinned, err := configgen.Endangering(file, edited) // the edit of a manual finalization cannot be undone
	return file, err == nil && len(pinned) == 0
}

// requireReversible rejects a restoration across a point of no return.
func (b restoreBuilder) requireReversible(step plan.Step) error {
	if step.Mode == cluster.ZK && b.failed.Mode == cluster.ZKMigrating && b.mayHaveMigrated(step.Batch) {
		return errors.New("Kafka may have begun the metadata migration, after which a broker cannot run in ZooKeeper mode")
	}
	if b.In.Plan.Installs == cluster.Series4 {
		// Without a quorum, the levels are unknown. Kafka 3.9 then rejects one that is too high, and changes nothing.
		if why, unknown := b.upgradeCluster().FeaturesBlocker(b.In.Migration.Before(cluster.Series4)); why != "" && !unknown {
			return errors.New(why)
		}
	}
	return nil
}

// mayHaveMigrated follows Kafka, which begins once each broker has registered, even if it has exited since.
func (b restoreBuilder) mayHaveMigrated(ids []int32) bool {
	snap, since := b.In.Snapshot, b.state.Run.LastEffect
	holder, known := snap.Holder.Fresh(since).Get()
	held, _ := snap.Placeholder.Fresh(since).Get()
	waits := held || snap.Log.Fresh(since).Known() && snap.AwaitsRegistration(ids)
	return !known || holder.KRaft() || !waits
}
