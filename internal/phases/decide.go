// Package phases says where a cluster is (Locate) and the one thing to do next
// (Decide), which gates are judged for it (Sets) and how much of a soak counts
// (Account). Pure.
package phases

import (
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/traffic"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/phases/restartorder"
)

// Verb is what to do now; Decide answers exactly one.
type Verb string

const (
	Wait      Verb = "wait"       // with the reason
	Ask       Verb = "ask"        // a plan is offered
	Open      Verb = "open"       // begin the step
	Act       Verb = "act"        // perform these actions of the open step
	CloseStep Verb = "close-step" // its gates passed
	ClosePlan Verb = "close-plan" // every step is done
	Advance   Verb = "advance"    // record another phase
	Drift     Verb = "drift"      // recorded and located phase disagree
	Block     Verb = "block"      // stop until a person acts
	Lift      Verb = "lift"       // the gate that blocked passes again
	Witness   Verb = "witness"    // a person was seen to have done this action
	Again     Verb = "again"      // perform these starts again, by itself: their nodes died
	Restore   Verb = "restore"    // start the plan node-restore without an approval
	Finish    Verb = "finish"
	Onward    Verb = "onward" // the migration is whole, and plans of a journey follow

	RemoveLimit Verb = "remove-limit" // of Decision.Brokers
)

// Decision is the one thing to do. It performs nothing.
type Decision struct {
	Verb    Verb
	Why     string
	Step    plan.Step
	Actions []plan.Action
	Brokers []int32
	Restore bool // Act: bring nodes back after a failure
	Permit  bool // Act: the actions may be disruptive; without it they only complete what is under way
	To      cluster.Phase
	Offer   *plan.Plan
	Blocked record.Blocked
	// Awaits are the keys of the gate sets that Why is about.
	Awaits []string
	// Observing: not enough has been seen since the service started.
	Observing bool
	// WarmUp is the time until the open batch gets its leaders back.
	WarmUp time.Duration
}

// Situation is all that Decide looks at beside the state.
type Situation struct {
	Migration string // its name, for the commands in advice
	Snapshot  facts.Snapshot
	Judgement gates.Judgement
	Ahead     restartorder.Ahead
	Located   Located
	Inventory cluster.Inventory
	Course    Course
	Edits     map[int32]gates.Edit
	Traffic   traffic.Summary
	// Offer is what was built of the plan that Offered names, or why it could not be.
	Offer    *plan.Plan
	OfferWhy string
	// Restoration is evaluated while a step is open.
	Restoration Restoration
	// Busy names actions being performed right now.
	Busy []string
	// Protected are the brokers whose running stop needs its connection limit.
	Protected []int32
	// Draining: the service is about to stop; only bring the open batch to a safe end.
	Draining bool
	// Progress is when something last moved (offset, recovery, ISR).
	Progress    time.Time
	LogsLoaded  time.Time // the last progress of the batch with its log directories
	StepTimeout time.Duration
	Owed        bool // see OwesPlan
	// Deaths of nodes that the open step started. A node is dead when readings at
	// least PollInterval apart said so and the newest is no older than MaxFactAge.
	Deaths       Deaths
	PollInterval time.Duration
	MaxFactAge   time.Duration
	// Planned are the contents that a person is to write in the open step, by SHA-256.
	Planned map[string][]byte
}

// rule returns its decision, or false if it does not apply.
type rule func(s record.State, in Situation, now time.Time) (Decision, bool)

// rules are in the order of their priority, which docs/development/architecture.md explains.
func rules() []rule {
	return []rule{
		ruleFinished,
		ruleConnectionLimit,
		ruleDiscardedConfigs,
		ruleWorkUnderWay,
		ruleBlocked,
		ruleUnsafeCluster,
		ruleOtherPhase,
		ruleNoOpenStep,
		ruleOpenStep,
	}
}

// Decide returns the decision of the first rule that applies. One of the last two always does.
func Decide(s record.State, in Situation, now time.Time) (d Decision) {
	in.Draining = in.Draining && !s.Section().SpansSteps()
	for _, decide := range rules() {
		var applies bool
		if d, applies = decide(s, in, now); applies {
			break
		}
	}
	return WithoutUnsafeStarts(d, s, in, now)
}

// Latest is the last of some times; the zero time when there is none.
func Latest(ts ...time.Time) time.Time {
	var out time.Time
	for _, t := range ts {
		if t.After(out) {
			out = t
		}
	}
	return out
}
