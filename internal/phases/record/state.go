// Package record is what the journal of a migration says: its kinds of entries, and
// the state that they fold into. Replaying it is the recovery. Pure.
package record

import (
	"maps"
	"slices"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// State is the fold of a migration's journal and nothing more: replaying the
// journal is the recovery.
type State struct {
	Seq       uint64
	ClusterID string
	Started   time.Time
	Progress
	Pause
	Approvals
	Revert
	Soaks
	Incidents

	Run       *Run       // the approved plan under way
	Suspended *Suspended // set while a node plan runs
	// Cleanup undoes the preparations of an abandoned plan, and has not started yet.
	Cleanup *plan.Plan
	Blocked *BlockedState
	Healed  bool // the last block has ended by itself, and no plan was approved since

	Nodes Nodes
	// Unpinned is what a file was before its protocol version was written into it, both by SHA-256.
	Unpinned map[string]string
	// LogLevels is the blob with the levels of the brokers' request loggers, until they are restored.
	LogLevels string
	// CanaryTopic: created by us in this attempt and not deleted since.
	CanaryTopic bool
	Canary      map[string]Canary // by run

	// Decisions and Results are the most recent ones, oldest first.
	Decisions []Decision
	Results   []PlanResult
	Reverts   int // how many were approved, in any attempt

	Short    map[string]int
	Accepted []gates.Acceptance
	// Allowed are the repairs that an operator has approved, as changes.ID.
	Allowed []string
	// TokensNotified is the offset before the newest Repair.TokensFrom of this attempt.
	TokensNotified int64
	// Rehearsals that were registered, in any attempt.
	Rehearsals []gates.Rehearsal
	Took       map[plan.StepKind][]time.Duration
}

// Progress is how far the current attempt has come.
type Progress struct {
	Attempt   int
	Phase     cluster.Phase // empty until first located
	PhaseAt   time.Time
	Completed map[string]Completed // plans done in this attempt, by name
	// Reached is the phase of the furthest plan approved in this attempt: what a
	// voided plan already did is no drift.
	Reached cluster.Phase
	// Turns are what was changed in this attempt.
	Turns []plan.Turn
	// Adopt: the first phase seen was past initial; somebody else began this migration.
	Adopt bool
	// Onward: the migration itself has ended, and ZooKeeper counts no more.
	Onward   bool
	Finished bool
}

// Run is the plan under way.
type Run struct {
	// Relisted: files that the plan is still to write were made for other controllers.
	Relisted bool
	// Rewritten: the plan has written a file.
	Rewritten bool
	// UncleanStops counts the stops of this plan that were not clean.
	UncleanStops int
	// Settled are brokers that another plan has removed or has brought into this plan's mode, and
	// those that returned too late for their steps.
	Settled  []int32
	Restored *Restored
	// RetriedAt is the time of the last retry.
	RetriedAt time.Time
	// Revived is set once an operator has had a node of this plan started again.
	Revived bool
	// Logged is the first Outcome.Logged of the plan.
	Logged string
	// Loads are those of the finished adaptive batches.
	Loads []BatchLoad
	// Approvers and NotAfter describe the approval, which is checked again while the plan is Uncommitted.
	Approvers []Approver
	NotAfter  time.Time

	Plan         plan.Plan
	Approved     time.Time
	Actor        string
	NotPreferred []string
	Rendering    Rendering
	Done         map[string]time.Time // steps
	Open         string               // id of the open step, empty between steps
	OpenedAt     time.Time
	OpenedWhy    string               // why the open step went before a batch whose turn it was
	OpenedAtOf   map[string]time.Time // of every step begun
	Baseline     gates.Baseline
	Actions      map[string]ActionState // of the open step
	LastEffect   time.Time
	ResumedAt    time.Time // last retry: progress counts from here
	Spared       int       // actions of the open step that the service tried again by itself, since nothing was begun
	// UncleanToo: a person went on after an unclean stop. What stops every node so, such
	// as a container's limit, is not to ask for each of them.
	UncleanToo bool
	// Unanswered are the stops of the open step that may still take effect, and since when.
	Unanswered map[string]time.Time
	// Compared is the offset in /migration at the end of the step compare; nil before that.
	Compared    *int64
	StaleQuotas []string // see StepDone
	// Cursors are the newest server log positions that any step of the plan has recorded.
	Cursors map[int32]string
}

// Completed is the end of a plan: the phase that it leads to, and when.
type Completed struct {
	To      cluster.Phase
	At      time.Time
	Skipped bool // a person did without it
}

// BlockedState is the block with its time.
type BlockedState struct {
	Blocked
	At time.Time
	// Replaces is true if the migration was blocked already.
	Replaces bool
}

// New is the state before the first entry.
func New() State {
	return State{Progress: Progress{Attempt: 1, Completed: map[string]Completed{}}, Revert: Revert{Down: map[int32]bool{}}, Nodes: Nodes{},
		Unpinned: map[string]string{}, Short: map[string]int{}, Canary: map[string]Canary{}, Took: map[plan.StepKind][]time.Duration{}}
}

// Clone copies the state so that Apply never changes its argument.
func (s State) clone() State {
	s.Completed = maps.Clone(s.Completed)
	s.Nodes = maps.Clone(s.Nodes)
	s.Short = maps.Clone(s.Short)
	s.Accepted, s.Allowed = slices.Clone(s.Accepted), slices.Clone(s.Allowed)
	s.Rehearsals = slices.Clone(s.Rehearsals)
	s.Decisions, s.Results = slices.Clone(s.Decisions), slices.Clone(s.Results)
	s.Drills = slices.Clone(s.Drills)
	s.Canary = maps.Clone(s.Canary)
	s.Down = maps.Clone(s.Down)
	s.Took, s.Dismissed = maps.Clone(s.Took), maps.Clone(s.Dismissed)
	s.Unpinned = maps.Clone(s.Unpinned)
	if s.Run != nil {
		r := *s.Run
		r.Settled, r.Loads, r.StaleQuotas = slices.Clone(r.Settled), slices.Clone(r.Loads), slices.Clone(r.StaleQuotas)
		r.Done = maps.Clone(r.Done)
		r.OpenedAtOf = maps.Clone(r.OpenedAtOf)
		r.Actions = maps.Clone(r.Actions)
		r.Unanswered = maps.Clone(r.Unanswered)
		s.Run = &r
	}
	return s
}

// Expected is the SHA-256 each file must have: while a plan runs, of every file
// it was approved with; at rest, of those we wrote. A broker that no plan
// touched yet belongs to its operator, who may edit it between plans.
func (s State) Expected() map[int32]string {
	files := s.Nodes.Files()
	if s.Run == nil {
		maps.DeleteFunc(files, func(id int32, _ string) bool { return !s.Nodes[id].Wrote })
	}
	if m := s.Member(); m != nil && !s.Run.Rewritten {
		files[m.Node] = m.Found
	}
	return files
}

// Provisioned reports that the migration has begun. Until then, preflight checks the cluster.
func (s State) Provisioned() bool {
	return s.Phase != cluster.Initial || s.Did(string(cluster.Initial))
}

// Runs reports whether a plan with one of the roles is running.
func (s State) Runs(roles ...plan.Role) bool { return s.Run != nil && s.Run.Plan.Is(roles...) }

// OpenStep returns the open step.
func (s State) OpenStep() (plan.Step, bool) {
	if s.Run == nil || s.Run.Open == "" {
		return plan.Step{}, false
	}
	return s.Run.Plan.Step(s.Run.Open)
}

// Stopped are all nodes that the approved plan holds down now: those of the
// open batch, and controllers that a revert stopped for good.
func (s State) Stopped() []int32 {
	down := map[int32]bool{}
	maps.Copy(down, s.Down)
	for _, id := range s.StoppedByUs() {
		down[id] = true
	}
	return slices.Sorted(maps.Keys(down))
}

// StoppedByUs are nodes of the open step that a stop of ours took down and
// that no later start brought back: they must come back whatever happens.
func (s State) StoppedByUs() []int32 {
	step, ok := s.OpenStep()
	if !ok || step.Kind.StopsForGood() || slices.Contains(step.Before, gates.BrokerGone) { // that broker was down before
		return nil
	}
	down := map[int32]bool{}
	for _, a := range step.Actions {
		st := s.Run.Actions[a.ID]
		switch {
		case a.Node == nil || s.skips(step, *a.Node):
		case a.Kind == plan.Stop && a.Manual && !st.Succeeded(): // as long as nobody was seen to stop it
		case a.Kind == plan.Stop && (st.Succeeded() || st.Uncertain()) && !st.Begun.IsZero():
			down[*a.Node] = true
		case a.Kind == plan.Start && st.Succeeded():
			delete(down, *a.Node)
		}
	}
	return slices.Sorted(maps.Keys(down))
}

// CanaryTotals sums what our client saw over all its runs of this attempt.
func (s State) CanaryTotals() facts.Client {
	var sum facts.Client
	for _, c := range s.Canary {
		sum = sum.And(c.Client)
	}
	return sum
}

// Rolled are the nodes that steps other than this one have restarted, and
// those that such steps restart later.
func (s State) Rolled(this plan.Step) (earlier, later []int32) {
	for _, step := range s.Run.Plan.Steps {
		switch {
		case step.Kind != plan.Roll || step.ID == this.ID || s.Skipped(step):
		case s.Pending(step):
			later = append(later, step.Batch...)
		default:
			earlier = append(earlier, step.Batch...)
		}
	}
	if s.Restarting() && s.Suspended.Run != nil {
		for _, step := range s.Suspended.Run.Plan.Steps {
			if step.Kind == plan.Roll && !s.Suspended.Run.OpenedAtOf[step.ID].IsZero() {
				earlier = append(earlier, step.Batch...)
			}
		}
	}
	return earlier, later
}

// Starts are those of the open step that succeeded, of nodes that are not lost.
func (s State) Starts() []plan.Action {
	step, ok := s.OpenStep()
	if !ok {
		return nil
	}
	return slices.DeleteFunc(s.Work(step), func(a plan.Action) bool {
		return a.Kind != plan.Start || a.Node == nil || !s.Run.Actions[a.ID].Succeeded()
	})
}

// HookedNodes are nodes whose hook before_node ran and whose after_node has not
// succeeded since, sorted.
func (s State) HookedNodes() []int32 { return s.Nodes.Where(func(n Node) bool { return n.Hooked }) }

// TookSeconds returns the measured durations of each kind of step, for a plan's estimates.
func (s State) TookSeconds() map[plan.StepKind][]float64 {
	out := map[plan.StepKind][]float64{}
	for kind, list := range s.Took {
		for _, d := range list {
			out[kind] = append(out[kind], d.Seconds())
		}
	}
	return out
}

// RehearsedRestart is the time of a broker's restart in the rehearsal that was registered last, or 0.
func (s State) RehearsedRestart() time.Duration {
	if len(s.Rehearsals) == 0 {
		return 0
	}
	return time.Duration(s.Rehearsals[len(s.Rehearsals)-1].RestartSeconds * float64(time.Second))
}
