package phases

import (
	"slices"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
)

// Keys of the gate sets that Decide asks for.
const (
	WatchSet = "watch"
	SoakSet  = "soak"
	// RevertSet is shown from load on and holds no step back: a broker that could
	// not go back to ZooKeeper must be known long before finalize asks.
	RevertSet = "revert"
)

// DoneKey is the set for leaving a phase.
func DoneKey(p cluster.Phase) string { return "done/" + string(p) }

// EnterKey is the set before the plan of that name is offered.
func EnterKey(name string) string { return "enter/" + name }

// StepKey is the set before or after a step: when is "before" or "done".
func StepKey(id, when string) string { return "step/" + id + "/" + when }

// Sets lists what must be judged now: the guards of every round, and what the
// open or next step, or the offered plan, needs. All of it, every time.
func Sets(s record.State, snap facts.Snapshot, inv cluster.Inventory, ahead Ahead, needGood int) []gates.Set {
	sets := []gates.Set{{Key: WatchSet, Blocks: "everything", Need: 1, Gates: watchGates(s)}}
	if s.Phase.Index() >= cluster.Load.Index() && s.Phase != cluster.Finalize {
		sets = append(sets, gates.Set{Key: RevertSet, Blocks: "a safe way back", Gates: []string{gates.WayBack}, Need: 1})
	}
	if s.Run == nil {
		return append(sets, offerSets(s, needGood)...)
	}
	if step, ok := s.OpenStep(); ok {
		sets = append(sets, gates.Set{Key: StepKey(step.ID, "done"), Blocks: "the end of step " + step.ID, Gates: doneOf(step), Need: needOf(step, needGood)})
		if awaitsBefore(s, step) {
			sets = append(sets, gates.Set{Key: StepKey(step.ID, "before"), Blocks: "step " + step.ID, Gates: beforeOf(s, step), Need: 1})
		}
	} else if next := NextStep(s, snap, inv, ahead); next.Step != nil {
		sets = append(sets, gates.Set{Key: StepKey(next.Step.ID, "before"), Blocks: "step " + next.Step.ID, Gates: next.Before, Need: 1})
	}
	if soaking(s) {
		sets = append(sets, gates.Set{Key: SoakSet, Blocks: "the soak clock", Gates: catalog.Soak(), Need: needGood})
	}
	return sets
}

// needOf is one good poll where no controller is left and each further one would only
// make that time longer: nobody changes either store then, and the transaction looks
// once more for itself. So it is after steps that disturb no node: what follows has gates of its own.
func needOf(step plan.Step, needGood int) int {
	if slices.Contains([]plan.StepKind{plan.StopControllers, plan.Compare, plan.Znodes, plan.Check, plan.CanaryTopic, plan.Backup, plan.Elect}, step.Kind) {
		return 1
	}
	return needGood
}

func watchGates(s record.State) []string {
	watch := []string{gates.ClusterID, gates.OneDriver, gates.Inventory, gates.FilesOurs}
	if s.Phase != cluster.Finalize {
		watch = append(watch, gates.ControllerFree, gates.SomeoneActs, gates.MigrationOurs)
	}
	if s.Phase.Index() >= cluster.Load.Index() && s.Phase != cluster.Finalize {
		watch = append(watch, gates.FlagGuard, gates.OldKinds)
	}
	return watch
}

func offerSets(s record.State, needGood int) []gates.Set {
	here, ok := catalog.At(s.Phase)
	if !ok {
		here, _ = catalog.At(cluster.Initial)
	}
	if s.Onward { // that was proven, and ZooKeeper may be off by now
		here.Done = slices.DeleteFunc(here.Done, func(g string) bool { return g == gates.MigrationStill })
	}
	sets := []gates.Set{{Key: DoneKey(here.Phase), Blocks: "leaving " + string(here.Phase), Gates: here.Done, Need: needGood}}
	enter := func(p catalog.Plan, list []string) {
		sets = append(sets, gates.Set{Key: EnterKey(p.Name), Blocks: "the plan " + p.Name, Gates: list, Need: needGood})
	}
	if s.Adopt {
		p, _ := catalog.To(here.Phase)
		enter(p, catalog.AdoptEnter())
		return sets
	}
	next, _ := catalog.Next(here.Phase)
	for _, p := range catalog.All() {
		if !p.OnDemand && !p.Journey && !s.Onward && (p.To == here.Phase || p.To == next) && !s.Did(p.Name) {
			enter(p, p.Enter)
		}
	}
	return sets
}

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
		return Upcoming{Step: &all[i], Before: all[i].Before}
	}
	var left []*plan.Step
	for ; i < len(all) && all[i].Kind == plan.Roll; i++ {
		if s.Pending(all[i]) {
			left = append(left, &all[i])
		}
	}
	holder, why := planner.RoleHolder(left[0].Rule, snap, inv)
	if why != "" && len(left) > 1 {
		return Upcoming{Why: why}
	}
	free := slices.DeleteFunc(slices.Clone(left), func(st *plan.Step) bool { return holder != nil && slices.Contains(st.Batch, *holder) })
	if urgent := frozenFirst(left, free, snap); urgent != nil {
		return Upcoming{Step: urgent, Before: beforeOf(s, *urgent)}
	}
	if len(free) == 0 {
		free = left
	}
	later := others(s, free)
	if i := slices.IndexFunc(later, func(st *plan.Step) bool { return st.ID == ahead.Step }); i >= 0 {
		return Upcoming{Step: later[i], Before: beforeOf(s, *later[i]), Why: ahead.Why}
	}
	next := Upcoming{Step: free[0], Before: beforeOf(s, *free[0]), Others: later}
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
		return p.HasLeader && len(p.ISR) < len(p.Replicas) && slices.Contains(st.Batch, p.Leader)
	})
}

// beforeOf are the gates before a step. The last batch of load also wants every
// other broker ready: the copy begins as soon as it registers.
func beforeOf(s record.State, step plan.Step) []string {
	if step.Kind != plan.Roll || s.Run.Plan.Phase != cluster.Load {
		return step.Before
	}
	for _, other := range s.Run.Plan.Steps {
		if other.Kind == plan.Roll && other.ID != step.ID && s.Pending(other) {
			return step.Before
		}
	}
	return append(slices.Clone(step.Before), gates.OthersReady)
}

// doneOf are the gates after a step. What keeps brokers waiting in a roll or in
// the copy may stand in a controller's log alone; plans do not name that gate, so
// that those of earlier releases are judged by it too.
func doneOf(step plan.Step) []string {
	if step.Kind == plan.Copy || step.Kind == plan.Roll && step.Mode != cluster.ZK {
		return append(slices.Clone(step.Done), gates.NoControllerFault)
	}
	return step.Done
}
