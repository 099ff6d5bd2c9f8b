package record

import (
	"fmt"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// Kind names what a journal entry records. The set is closed: a journal with
// another kind was written by a newer version and is refused.
type Kind string

const (
	KindBound     Kind = "bound"     // the name belongs to this cluster id
	KindAdopted   Kind = "adopted"   // a cluster found past initial was taken over
	KindMoved     Kind = "moved"     // the recorded phase followed the facts
	KindApproved  Kind = "approved"  // a plan was approved and starts
	KindOpened    Kind = "opened"    // a step began; its baseline
	KindIntent    Kind = "intent"    // an action is about to happen
	KindOutcome   Kind = "outcome"   // it ended
	KindStepDone  Kind = "step-done" // its gates passed
	KindPlanDone  Kind = "plan-done"
	KindPlanVoid  Kind = "plan-void" // configuration no longer fits the approved plan
	KindBlocked   Kind = "blocked"
	KindLifted    Kind = "lifted" // the gate that blocked passes again
	KindRetried   Kind = "retried"
	KindPaused    Kind = "paused"
	KindResumed   Kind = "resumed"
	KindAccepted  Kind = "accepted"   // a person accepted an availability gate, or that a broker is lost
	KindReturned  Kind = "returned"   // a lost broker runs again
	KindSoak      Kind = "soak"       // the soak clock with all that it compares with
	KindSoakClock Kind = "soak-clock" // it went on, or stands
	KindDrill     Kind = "drill"      // a drill's figures
	KindCanary    Kind = "canary"     // what one run of our client saw, replacing its earlier entry
	KindFinished  Kind = "finished"
	KindRehearsed Kind = "rehearsed" // a green rehearsal was registered
	KindAgreed    Kind = "agreed"    // the first of two people approved a plan
	KindLapsed    Kind = "lapsed"    // that plan has changed: its first approval counts no more
	KindOnward    Kind = "onward"    // the migration is proven whole, and a journey has plans after it
	KindSkipped   Kind = "skipped"   // a person does without an optional plan
	KindRelisted  Kind = "relisted"  // a file names other controllers now, those of migrations.yaml

	KindScheduled   Kind = "scheduled"   // a plan was approved, and starts later
	KindUnscheduled Kind = "unscheduled" // that approval no longer counts
	KindWatched     Kind = "watched"     // the leader, brokers and elections that a scheduled finalize is compared with

	KindRaised  Kind = "raised"  // a condition began
	KindCleared Kind = "cleared" // it ended

	KindListed Kind = "listed" // migrations.yaml has a new broker that is not running
	KindRepair Kind = "repair" // a write outside a plan is about to be made, or has been approved

	KindOverrideEnded Kind = "override-ended" // its fault is over, or an operator withdrew it
	KindEdited        Kind = "edited"         // an operator accepted changed properties files
	KindTraffic       Kind = "traffic"        // the state of the applications, replacing the earlier entry
)

// Kinds lists every kind.
func Kinds() []Kind {
	return []Kind{KindBound, KindAdopted, KindMoved, KindApproved, KindOpened, KindIntent, KindOutcome, KindStepDone, KindPlanDone,
		KindPlanVoid, KindBlocked, KindLifted, KindRetried, KindPaused, KindResumed, KindAccepted, KindReturned, KindSoak, KindSoakClock, KindDrill, KindCanary, KindFinished, KindRehearsed, KindAgreed, KindLapsed, KindOnward, KindSkipped, KindRelisted,
		KindScheduled, KindUnscheduled, KindWatched, KindRaised, KindCleared, KindListed, KindRepair, KindOverrideEnded, KindEdited, KindTraffic}
}

// Event is one journal entry as the fold sees it.
type Event struct {
	Seq     uint64
	Time    time.Time
	Attempt int
	Actor   string
	Kind    Kind
	Body    Body
}

// Body is the entry's content; beside From exactly the field of its kind is set.
type Body struct {
	// From is the address of the person whose name is the entry's actor, where
	// people are known by tokens of their own.
	From      string           `json:"from,omitempty"`
	Grant     string           `json:"grant,omitempty"`     // identifies the credential of an approval
	Fleet     bool             `json:"fleet,omitempty"`     // a pause or a withdrawal for a whole wave or fleet
	RevertTo  cluster.Phase    `json:"revert_to,omitempty"` // a pause for a revert to this target
	Bound     *Bound           `json:"bound,omitempty"`
	Moved     *Moved           `json:"moved,omitempty"`
	Approved  *Approved        `json:"approved,omitempty"`
	Opened    *Opened          `json:"opened,omitempty"`
	Intent    *Intent          `json:"intent,omitempty"`
	Outcome   *Outcome         `json:"outcome,omitempty"`
	StepDone  *StepDone        `json:"step_done,omitempty"`
	Plan      *PlanRef         `json:"plan,omitempty"`
	Blocked   *Blocked         `json:"blocked,omitempty"`
	Retried   *Retried         `json:"retried,omitempty"`
	Accepted  *Accepted        `json:"accepted,omitempty"`
	Edits     []Edit           `json:"edits,omitempty"`
	Relisted  *Relisted        `json:"relisted,omitempty"`
	Returned  *Returned        `json:"returned,omitempty"`
	Soak      *Soak            `json:"soak,omitempty"`
	SoakClock *SoakClock       `json:"soak_clock,omitempty"`
	Drill     *facts.Drill     `json:"drill,omitempty"`
	Canary    *Canary          `json:"canary,omitempty"`
	Rehearsed *gates.Rehearsal `json:"rehearsed,omitempty"`
	Agreed    *Agreed          `json:"agreed,omitempty"`
	Lapsed    *Lapsed          `json:"lapsed,omitempty"`

	Scheduled   *Scheduled   `json:"scheduled,omitempty"`
	Unscheduled *Unscheduled `json:"unscheduled,omitempty"`
	Watched     *Soak        `json:"watched,omitempty"`
	Condition   *Condition   `json:"condition,omitempty"`
	Listed      *int32       `json:"listed,omitempty"`
	Repair      *Repair      `json:"repair,omitempty"`

	OverrideEnded *OverrideEnded `json:"override_ended,omitempty"`
	Traffic       *Traffic       `json:"traffic,omitempty"`
}

// Repair describes a write outside a plan.
type Repair struct {
	Partitions string `json:"partitions"` // abbreviated, for the history
	// ScramGuards lists the mechanisms for which the guard users are created.
	ScramGuards string `json:"scram_guards,omitempty"`
	// TokensFrom is the metadata log offset from which changed delegation tokens get notifications. Earlier ones have them.
	TokensFrom int64 `json:"tokens_from,omitempty"`
	// Rebalance is a preferred leader election in place of Kafka's automatic one.
	Rebalance bool `json:"rebalance,omitempty"`
	// LimitRemoved is the broker whose connection limit has been removed. The intent of its stop has announced that.
	LimitRemoved *int32 `json:"limit_removed,omitempty"`
	// Cleanup is the changes.ID of a deletion in ZooKeeper.
	Cleanup string `json:"cleanup,omitempty"`
	// Allowed lists the changes.ID of the repairs that an operator has approved for this attempt.
	Allowed string `json:"allowed,omitempty"`
	// Configs lists the entities and keys that are copied from ZooKeeper to the metadata log, without values.
	Configs string `json:"configs,omitempty"`
	// TopicIDs and Configs have one entry for the approval, and one with the Result.
	TopicIDs string `json:"topic_ids,omitempty"`
	Digest   string `json:"digest,omitempty"`
	Result   string `json:"result,omitempty"`
}

// Bound ties the migration's name to a cluster.
type Bound struct {
	ClusterID string `json:"cluster_id"`
}

// Moved records a change of phase with what the facts showed.
type Moved struct {
	From cluster.Phase `json:"from"` // empty at the first
	To   cluster.Phase `json:"to"`
	Why  string        `json:"why"`
}

// Approved starts a plan. Short is the ISR size of each partition that was not
// full before (0: offline); NotPreferred the partitions not led by their
// preferred replica, which the roll leaves alone afterwards.
type Approved struct {
	Plan         plan.Plan        `json:"plan"`
	Confirmed    string           `json:"confirmed"` // the name typed, if any
	Short        map[string]int   `json:"short"`
	NotPreferred []string         `json:"not_preferred"`
	Files        map[int32]string `json:"files"` // SHA-256 of every node's file as re-read at approval
	Verdicts     []Seen           `json:"verdicts"`
	// First is the approval before this one, where two are needed.
	First *Agreement `json:"first,omitempty"`
	// ForeignOffset: /migration had an offset that this quorum cannot have written.
	ForeignOffset bool      `json:"foreign_offset,omitempty"`
	Rendering     Rendering `json:"rendering,omitzero"`
}

// Rendering lets a later release tell a changed migrations.yaml from a change in its own files.
type Rendering struct {
	Revision int    `json:"revision"`
	Config   string `json:"config"` // SHA-256 of the part of migrations.yaml that goes into files
}

// Seen is a verdict as evidence in the journal.
type Seen struct {
	Gate       string    `json:"gate"`
	Verdict    string    `json:"verdict"`
	Evidence   string    `json:"evidence"`
	Source     string    `json:"source"`
	ObservedAt time.Time `json:"observed_at"`
	// Since is when the gate began to read as it does.
	Since time.Time `json:"since"`
	// Overridden is set if the gate passed only because of an override.
	Overridden bool `json:"overridden,omitempty"`
}

// Opened begins a step: what it must remember to judge itself later.
type Opened struct {
	Step     string         `json:"step"`
	Baseline gates.Baseline `json:"baseline"`
	Verdicts []Seen         `json:"verdicts"`
	// Why it goes before a batch whose turn it was; empty in the plan's order.
	Why string `json:"why,omitempty"`
	// With are the steps that become part of it, in an adaptive rolling restart.
	With []string `json:"with,omitempty"`
}

// Intent precedes every effect.
type Intent struct {
	Step   string `json:"step"`
	Action string `json:"action"`
	Try    int    `json:"try"`
	// Restore marks a start that brings back a node after another action of its batch failed.
	Restore bool `json:"restore,omitempty"`
	// Again belongs to the start of a node that died after an earlier one: where
	// its log ended and how it was registered right before. The gates of the
	// step compare that node with this from then on. So it does with a node that
	// ran when a person was asked to start it.
	Again *gates.Baseline `json:"again,omitempty"`
	Limit *Limit          `json:"limit,omitempty"`
}

// Outcome follows every effect.
type Outcome struct {
	Step   string `json:"step"`
	Action string `json:"action"`
	OK     bool   `json:"ok"`
	Detail string `json:"detail"`
	// Unclean marks a stop without the shutdown line or .kafka_cleanshutdown.
	Unclean bool `json:"unclean,omitempty"`
	// NotBegun: the way to the node broke before anything was begun there.
	NotBegun bool `json:"not_begun,omitempty"`
	// Disconnected: the action failed because the connection to its node did.
	Disconnected bool `json:"disconnected,omitempty"`
	// MayArrive: a stop command may have been sent. It has had no effect so far.
	MayArrive bool `json:"may_arrive,omitempty"`
	// Logged is the error that a node had logged before the stop of its restoration.
	Logged string `json:"logged,omitempty"`
	// Probed: found done after a restart of the service, not performed again.
	Probed bool `json:"probed,omitempty"`
	// Blob is the SHA-256 of saved content (znodes).
	Blob string `json:"blob,omitempty"`
	// Records are what the canary read back.
	Records *Records `json:"records,omitempty"`
}

// Records are those that were acknowledged, and what became of them.
type Records struct {
	Acked    uint64 `json:"acknowledged"`
	ReadBack uint64 `json:"read_back"`
	Lost     uint64 `json:"lost"`
}

func (r Records) String() string {
	return fmt.Sprintf("%d acknowledged, %d read back, %d lost", r.Acked, r.ReadBack, r.Lost)
}

// StepDone ends a step with the verdicts that allowed it.
type StepDone struct {
	Step     string `json:"step"`
	Verdicts []Seen `json:"verdicts"`
	// Compared is the offset in /migration that the step compare has verified; 0 if it had none.
	Compared *int64     `json:"compared,omitempty"`
	Load     *BatchLoad `json:"load,omitempty"`
	// StaleQuotas are the znodes in which the step compare has found removed quotas.
	StaleQuotas []string `json:"stale_quotas,omitempty"`
}

// PlanRef names a plan; Why says why it ended where that is not plain.
type PlanRef struct {
	Of     string        `json:"of,omitempty"` // as plan.Plan has it
	Phase  cluster.Phase `json:"phase"`
	Digest string        `json:"digest"`
	Why    string        `json:"why,omitempty"`
	// Abandoned: an operator voided the plan, which also ends its block.
	Abandoned bool `json:"abandoned,omitempty"`
	// Cleanup is in this entry so that a crash before its approval cannot lose it.
	Cleanup *plan.Plan `json:"cleanup,omitempty"`
}

// Blocked lasts until a retry, a revert, or what Gate or Ends names.
type Blocked struct {
	Step string `json:"step"`
	What string `json:"what"`
	ToDo string `json:"to_do"`
	// Gate that blocks; the block ends by itself when it passes again.
	Gate string `json:"gate,omitempty"`
	// Headline says it in a dozen words, Why gives the cause.
	Headline string `json:"headline,omitempty"`
	Why      string `json:"why,omitempty"`
	// Action is ToDo without its explanation, if that is part of Why.
	Action string `json:"action,omitempty"`
	// TimedOut is set if the step waited in vain, and none of its actions failed.
	TimedOut bool `json:"timed_out,omitempty"`
	// Awaited is the gate that the step timed out on.
	Awaited gates.Reason `json:"awaited,omitzero"`
	// Exited are the start actions whose processes exited.
	Exited []string `json:"exited,omitempty"`
	// Restored are the nodes whose restoration has caused the block.
	Restored []int32 `json:"restored,omitempty"`
	Ends     Ending  `json:"ends,omitempty"`
}

// Retried goes on at the first action not done.
type Retried struct {
	// Starts are start actions of the open step that succeeded and whose nodes
	// are known not to run any more: looked at as in doubt, then performed again.
	Starts []string `json:"starts,omitempty"`
	// Why the service goes on by itself; empty when a person asked.
	Why string `json:"why,omitempty"`
}

// Accepted is a person's word for an availability gate and these subjects.
type Accepted struct {
	Gate     string   `json:"gate"`
	Subjects []string `json:"subjects"`
	Reason   string   `json:"reason"`
	// Lost are brokers that the person named as lost; until they run again
	// nothing waits for them.
	Lost []int32 `json:"lost,omitempty"`
	// OutOfSync are the brokers that were missing from the ISRs of the subjects.
	OutOfSync []int32 `json:"out_of_sync,omitempty"`
}

// Relisted is a node's file after a recovery of the quorum.
type Relisted struct {
	Node   int32  `json:"node"`
	SHA256 string `json:"sha256"`
}

// Returned names a broker that was accepted as lost and runs again.
type Returned struct {
	Node int32 `json:"node"`
	// Late is true if the running plan keeps leaving the broker out.
	Late bool `json:"late,omitempty"`
}

// Soak is the clock of a soak, written as it begins, begins anew and is whole. A
// restart of the service goes on from it without counting the time it was blind.
type Soak struct {
	Phase       cluster.Phase `json:"phase"`
	Required    time.Duration `json:"required"`
	Elapsed     time.Duration `json:"elapsed"`
	Running     bool          `json:"running"`
	HasLeader   bool          `json:"has_leader"`
	Leader      int32         `json:"leader"`
	LeaderEpoch int32         `json:"leader_epoch"`
	// Incarnations of the brokers as the present span began.
	Incarnations     map[int32]string `json:"incarnations,omitempty"`
	RestartedBecause string           `json:"restarted_because,omitempty"`
	PausedBecause    string           `json:"paused_because,omitempty"`
	// Interruption is the restart or election for which this entry was written, if the soak goes on.
	Interruption string `json:"interruption,omitempty"`
	// ResetBy and PausedBy are the first gates of RestartedBecause and PausedBecause.
	ResetBy  gates.Reason `json:"reset_by,omitzero"`
	PausedBy gates.Reason `json:"paused_by,omitzero"`
	// Elections are the newest ones that no drill caused.
	Elections []time.Time `json:"elections,omitempty"`
}

// SoakClock is what changes of a Soak while nothing happens. It is small: hundreds
// are written in a week, and the incarnations of all brokers stay where they are.
type SoakClock struct {
	Elapsed       time.Duration `json:"elapsed"`
	PausedBecause string        `json:"paused_because,omitempty"`
	PausedBy      gates.Reason  `json:"paused_by,omitzero"`
}

// Canary is what one run of our own client saw so far. A run ends with the
// service; the totals of a migration are the sum over its runs.
type Canary struct {
	Run string `json:"run"`
	facts.Client
}
