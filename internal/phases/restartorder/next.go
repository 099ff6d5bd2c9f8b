package restartorder

import (
	"slices"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// Upcoming is the next step of the plan.
type Upcoming struct {
	Step   *plan.Step // nil if no step is left or, with Why set, if it cannot be chosen yet
	Before []string
	Why    string // also explains why the step is out of order, or why no batch overtakes it
	// Others are the batches that may restart while this one waits, in plan order.
	Others []*plan.Step
}

// NextStep returns the first unfinished step. Within a rolling restart, it returns the first
// unfinished batch without the node that must restart last according to this snapshot, or the batch
// that overtakes it.
func NextStep(s record.State, snap facts.Snapshot, inv cluster.Inventory, ahead Ahead) Upcoming {
	if s.Run == nil {
		return Upcoming{}
	}
	all := s.Run.Plan.Steps
	i := slices.IndexFunc(all, s.Pending)
	if i < 0 {
		return Upcoming{}
	}
	if all[i].Kind != plan.Roll {
		return Upcoming{Step: &all[i], Before: GatesBefore(s, all[i])}
	}
	var left []*plan.Step
	for ; i < len(all) && all[i].Kind == plan.Roll; i++ {
		if s.Pending(all[i]) {
			left = append(left, &all[i])
		}
	}
	if i := slices.IndexFunc(left, func(st *plan.Step) bool { return s.Run.Restored != nil && st.ID == s.Run.Restored.Step }); i >= 0 {
		return Upcoming{Step: left[i], Before: GatesBefore(s, *left[i])} // no other node is changed until this one succeeds
	}
	if early := registeredTooEarly(s, left, snap); early != nil {
		return Upcoming{Step: early, Before: GatesBefore(s, *early)}
	}
	holder, why := RoleHolder(left[0].Rule, snap, inv)
	if why != "" && len(left) > 1 {
		return Upcoming{Why: why}
	}
	free := slices.DeleteFunc(slices.Clone(left), func(st *plan.Step) bool { return holder != nil && slices.Contains(st.Batch, *holder) })
	if urgent := urgentBatch(left, free, snap); urgent != nil {
		return Upcoming{Step: urgent, Before: GatesBefore(s, *urgent)}
	}
	if len(free) == 0 {
		free = left
	}
	later := alternatives(s, free)
	if i := slices.IndexFunc(later, func(st *plan.Step) bool { return st.ID == ahead.Step }); i >= 0 {
		return Upcoming{Step: later[i], Before: GatesBefore(s, *later[i]), Why: ahead.Why}
	}
	next := Upcoming{Step: joined(free[0], later, ahead.With), Before: GatesBefore(s, *free[0]), Others: later}
	if ahead.Step == "" {
		next.Why = ahead.Why
	}
	return next
}

// urgentBatch returns the batch that must restart before all others, or nil.
func urgentBatch(left, free []*plan.Step, snap facts.Snapshot) *plan.Step {
	if i := slices.IndexFunc(left, func(st *plan.Step) bool { return blocksISRRecovery(*st, snap) }); i >= 0 {
		return left[i] // even if it contains the controller: an extra failover does less harm
	}
	if i := slices.IndexFunc(free, func(st *plan.Step) bool { return hasDeadChannel(*st, snap) }); i >= 0 {
		return free[i]
	}
	return nil
}

// hasDeadChannel reports whether a broker of the batch can no longer reach the controller. No
// replica can rejoin the ISR of the partitions that it leads, so it restarts first.
func hasDeadChannel(st plan.Step, snap facts.Snapshot) bool {
	return slices.ContainsFunc(st.Batch, func(id int32) bool {
		l, ok := snap.Lines[id].Get()
		return ok && len(l.DeadChannels) > 0
	})
}

// blocksISRRecovery reports whether the batch has a dead controller channel and leads an
// under-replicated partition. No other broker with a replica of that partition may restart before
// it.
func blocksISRRecovery(st plan.Step, snap facts.Snapshot) bool {
	if !hasDeadChannel(st, snap) {
		return false
	}
	partitions, _ := snap.Partitions().Get()
	return slices.ContainsFunc(partitions, func(p facts.Partition) bool {
		return p.HasLeader && p.UnderReplicated() && slices.Contains(st.Batch, p.Leader)
	})
}

// GatesBefore returns the gates that must pass before a step of the running plan.
func GatesBefore(s record.State, step plan.Step) []string {
	if s.Uncommitted() && !step.Harmless() { // the approval may be days old
		step.Before = slices.Concat(step.Before, catalog.Rechecked(s.Run.Plan.Called()))
	}
	var p plan.Plan
	if s.Run != nil {
		p = s.Run.Plan
	}
	return stepGates(p, step, s.Pending)
}

// PlannedGates returns the gates before the step at index i, if the steps run in their order.
func PlannedGates(p plan.Plan, i int) []string {
	return stepGates(p, p.Steps[i], func(other plan.Step) bool {
		return slices.ContainsFunc(p.Steps[i:], func(later plan.Step) bool { return later.ID == other.ID })
	})
}

// stepGates returns a step's own gates, and those that are kept out of the plan so that approved
// digests stay valid. The last batch of a ZooKeeper-mode rolling restart contains the controller,
// whose successor reads the znodes. The last batch of load also requires every other broker to be
// ready, because the metadata migration starts as soon as it registers.
func stepGates(p plan.Plan, step plan.Step, pending func(plan.Step) bool) []string {
	step.Before = withStartupGates(p, step)
	if waitsForDualWrite(step) {
		step.Before = append(slices.Clone(step.Before), gates.Drained)
	}
	if mayDiscardDirectChanges(p, step) {
		step.Before = append(slices.Clone(step.Before), gates.FailoverSafe)
	}
	if step.Kind == plan.DrillStep {
		return append(slices.Clone(step.Before), gates.NoOtherDown)
	}
	if step.TakesOver() { // the hold may have lasted for days
		return append(slices.Clone(step.Before), gates.TopicIDsStored, gates.MetadataFits)
	}
	if step.Kind == plan.StopControllers || step.Kind == plan.Znodes {
		return append(slices.Clone(step.Before), gates.NoKRaftBroker)
	}
	if step.Kind != plan.Roll || p.Member != nil {
		return step.Before
	}
	for _, other := range p.Steps {
		if other.Kind == plan.Roll && other.ID != step.ID && pending(other) {
			return step.Before
		}
	}
	before := slices.Clone(step.Before)
	if step.Rule == plan.ZooKeeperCtlLast && (!p.Is(plan.RevertRole) || p.Of != "") { // a revert of the migration has just elected a controller
		before = append(before, gates.TopicIDsStored)
	}
	if p.Called() == string(cluster.Load) {
		before = append(before, gates.OthersReady)
	}
	if p.Migrates() {
		before = append(before, gates.MetadataFits)
	}
	return before
}

// mayDiscardDirectChanges reports whether a step moves a broker to KRaft mode, or restarts a controller
// before the migration has ended. The gate decides whether that is the active one. A revert's
// permanent stop of all controllers elects none.
func mayDiscardDirectChanges(p plan.Plan, step plan.Step) bool {
	restartsMigrating := step.Mode == cluster.KRaftMigrating && step.Kind != plan.Provision
	restartsController := restartsMigrating || step.Rule == plan.ActiveCtlLast || step.Kind == plan.DrillStep
	entry, _ := catalog.Named(p.Called())
	leavesZooKeeper := step.Kind == plan.Roll && p.Called() == string(cluster.Hybrid)
	return leavesZooKeeper || restartsController && !entry.Journey
}

// withStartupGates returns the step's gates, and those on the metadata that a node loads when it
// starts. ScramReplay never holds a revert or a restoration. The restarts of load precede the takeover,
// so no topic can have a KRaft-only config yet.
func withStartupGates(p plan.Plan, step plan.Step) []string {
	readsZooKeeper := step.Kind == plan.StopControllers || step.Kind == plan.Roll && step.Mode == cluster.ZKMigrating && p.Called() != string(cluster.Load)
	if readsZooKeeper {
		return append(slices.Clone(step.Before), gates.ZooKeeperConfigs)
	}
	replays := step.Kind == plan.DrillStep || step.Kind == plan.Roll && (step.Mode == cluster.KRaft || step.Mode == cluster.KRaftMigrating)
	if !replays || p.Revert || p.Of == plan.NodeRestore {
		return step.Before
	}
	return append(slices.Clone(step.Before), gates.ScramReplay)
}

// RoleHolder returns the node that must restart last, or nil if no rule applies. If the node cannot
// be determined, it returns the reason.
func RoleHolder(rule plan.Rule, snap facts.Snapshot, inv cluster.Inventory) (*int32, string) {
	switch rule {
	case plan.ZooKeeperCtlLast:
		h, ok := snap.Holder.Get()
		if !ok {
			return nil, "the holder of /controller is unknown: " + snap.Holder.Cause()
		}
		if !h.Present {
			return nil, "no node holds /controller"
		}
		return &h.ID, ""
	case plan.ActiveCtlLast:
		f := snap.Leader(inv.Controllers)
		l, ok := f.Get()
		if !ok {
			return nil, "the active controller is unknown: " + f.Cause()
		}
		return &l.ID, ""
	default:
		return nil, ""
	}
}
