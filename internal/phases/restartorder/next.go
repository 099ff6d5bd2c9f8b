package restartorder

import (
	"slices"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// Upcoming is the next step of the plan.
type Upcoming struct {
	Step   *plan.Step // nil: there is none, or Why says why it cannot be named yet
	Before []string
	Why    string // also why it goes first out of its turn, or no other one does
	// Others are the batches that may go while this one waits, in the plan's order.
	Others []*plan.Step
}

// NextStep is the first unfinished step; within a roll, the first unfinished
// batch that does not hold the role the rule names, read from this snapshot, or
// the one that goes ahead of it.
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
	holder, why := RoleHolder(left[0].Rule, snap, inv)
	if why != "" && len(left) > 1 {
		return Upcoming{Why: why}
	}
	free := slices.DeleteFunc(slices.Clone(left), func(st *plan.Step) bool { return holder != nil && slices.Contains(st.Batch, *holder) })
	if urgent := frozenFirst(left, free, snap); urgent != nil {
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

// frozenFirst is the batch that no other one may go before; nil when there is none.
func frozenFirst(left, free []*plan.Step, snap facts.Snapshot) *plan.Step {
	if i := slices.IndexFunc(left, func(st *plan.Step) bool { return keepsWaiting(*st, snap) }); i >= 0 {
		return left[i] // the holder too: one more failover is the lesser evil
	}
	if i := slices.IndexFunc(free, func(st *plan.Step) bool { return cutOff(*st, snap) }); i >= 0 {
		return free[i]
	}
	return nil
}

// cutOff: a broker of the batch can no longer reach the controller. While it
// runs, no replica comes back into the ISR of what it leads, so it goes first.
func cutOff(st plan.Step, snap facts.Snapshot) bool {
	return slices.ContainsFunc(st.Batch, func(id int32) bool {
		l, ok := snap.Lines[id].Get()
		return ok && len(l.DeadChannels) > 0
	})
}

// keepsWaiting: such a broker leads a partition that already lacks a replica.
// Before it no other one may go that has a replica there.
func keepsWaiting(st plan.Step, snap facts.Snapshot) bool {
	if !cutOff(st, snap) {
		return false
	}
	partitions, _ := snap.Partitions().Get()
	return slices.ContainsFunc(partitions, func(p facts.Partition) bool {
		return p.HasLeader && p.UnderReplicated() && slices.Contains(st.Batch, p.Leader)
	})
}

// GatesBefore are the gates before a step. The last batch of a roll in ZooKeeper mode has the
// controller, whose successor reads the znodes. That of load also wants every
// other broker ready: the copy begins as soon as it registers.
func GatesBefore(s record.State, step plan.Step) []string {
	if step.Kind == plan.DrillStep { // not in the plan, so that approved digests stay valid
		return append(slices.Clone(step.Before), gates.NoOtherDown)
	}
	if step.Kind != plan.Roll || s.Member() != nil {
		return step.Before
	}
	for _, other := range s.Run.Plan.Steps {
		if other.Kind == plan.Roll && other.ID != step.ID && s.Pending(other) {
			return step.Before
		}
	}
	before := slices.Clone(step.Before)
	if step.Rule == plan.ZooKeeperCtlLast && (!s.Run.Plan.Revert || s.Run.Plan.Of != "") { // a revert of the migration has just elected one
		before = append(before, gates.TopicIDsStored)
	}
	if s.Run.Plan.Phase == cluster.Load {
		before = append(before, gates.OthersReady)
	}
	return before
}

// RoleHolder names the node that must come last; nil when a rule does not apply.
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
