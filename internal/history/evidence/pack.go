// Package evidence makes the pack that shows afterwards what was done to a
// cluster, when, on whose word, and what was seen: purely from the journal.
package evidence

import (
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/traffic"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// Pack is evidence.json. Absent is null.
type Pack struct {
	Name         string     `json:"name"`
	Rehearsal    bool       `json:"rehearsal"` // migrations.yaml says that the cluster is one to rehearse on
	KafkaVersion string     `json:"kafka_version"`
	ClusterID    string     `json:"cluster_id"`
	Started      *time.Time `json:"started"`
	Finished     *time.Time `json:"finished"` // null: not finished when the pack was made
	Attempt      int        `json:"attempt"`
	Phases       []Phase    `json:"phases"`
	Plans        []Plan     `json:"plans"`
	Steps        []Step     `json:"steps"`
	Rolls        []Roll     `json:"rolls"`
	Windows      []Window   `json:"controllerless_windows"`
	Drill        Drill      `json:"drill"`
	Voided       []Voided   `json:"voided,omitempty"`
	Soak         *Soak      `json:"soak"`
	Canary       facts.Felt `json:"canary"`
	// Applications is nil if none was watched.
	Applications *traffic.Summary `json:"applications,omitempty"`
	Accepted     []Accepted       `json:"accepted"`
	Waivers      []Waiver         `json:"waivers"`
	Blocked      []Blocked        `json:"blocked"`
	Incidents    []Incident       `json:"incidents"`
	Files        []FileSums       `json:"files"`
	Shape        plan.Shape       `json:"shape"`      // what was changed on the way forward
	Rehearsals   []Rehearsed      `json:"rehearsals"` // that were registered for this migration
	ToolVersion  string           `json:"tool_version"`

	Simulated     bool      `json:"simulated,omitempty"` // by `migrator demo`
	Generated     time.Time `json:"generated,omitzero"`
	Brokers       []int32   `json:"brokers,omitempty"`
	Partitions    *int      `json:"partitions,omitempty"`
	KafkaVersions []string  `json:"kafka_versions,omitempty"` // of the brokers now
	ProduceWaits  []Wait    `json:"produce_waits,omitempty"`
	Outcome       *Outcome  `json:"rehearsal_outcome,omitempty"`
}

// Phase is one stay in a phase.
type Phase struct {
	Phase   cluster.Phase `json:"phase"`
	Entered time.Time     `json:"entered"`
	Left    *time.Time    `json:"left"`
	Why     string        `json:"why"` // what the facts showed
}

// Plan is one approval.
type Plan struct {
	Name       string        `json:"name"` // in the list of plans
	Phase      cluster.Phase `json:"phase"`
	Revert     bool          `json:"revert"` // a way back: Phase is where it ends
	Digest     string        `json:"digest"`
	ApprovedBy string        `json:"approved_by"`
	ApprovedAt time.Time     `json:"approved_at"`
	Confirmed  string        `json:"confirmed"` // the name that was typed
	Ended      *time.Time    `json:"ended"`
	Void       string        `json:"void"` // why it ended before it was done
	Verdicts   []Verdict     `json:"verdicts"`
	Attempt    int           `json:"attempt"`
	Planned    []Planned     `json:"planned"`
}

// Planned is a step as it was approved, opened or not.
type Planned struct {
	ID       string        `json:"id"`
	Kind     plan.StepKind `json:"kind"`
	Sentence string        `json:"sentence"`
}

// FileSums is a node's file before our first write of it, and after the last.
type FileSums struct {
	Node   int32  `json:"node"`
	Path   string `json:"path"`
	Before string `json:"before"` // SHA-256; empty: there was none
	After  string `json:"after"`
}

// Step is one step of an approved plan, once it was opened.
type Step struct {
	Plan     cluster.Phase `json:"plan"`
	Digest   string        `json:"digest"`
	ID       string        `json:"id"`
	Kind     plan.StepKind `json:"kind"`
	Sentence string        `json:"sentence"`
	Batch    []int32       `json:"batch"`
	Opened   time.Time     `json:"opened"`
	Done     *time.Time    `json:"done"`
	Actions  []Action      `json:"actions"`
	Before   []Verdict     `json:"verdicts_before"`
	After    []Verdict     `json:"verdicts_after"`
	Diffs    []plan.Diff   `json:"diffs"` // redacted
}

// Action is one effect with every try.
type Action struct {
	ID       string          `json:"id"`
	Kind     plan.ActionKind `json:"kind"`
	Node     *int32          `json:"node"`
	Attempts int             `json:"attempts"`
	Tries    []Try           `json:"tries"`
}

// Try is one intent and its outcome; null outcome: it was in doubt.
type Try struct {
	Intent  time.Time       `json:"intent"`
	Outcome *time.Time      `json:"outcome"`
	OK      *bool           `json:"ok"`
	Detail  string          `json:"detail"`
	Records *record.Records `json:"records,omitempty"` // of the canary, read back
	Probed  bool            `json:"found_done"`        // seen done after a restart of the service, not repeated
	Exited  bool            `json:"exited,omitempty"`  // the start command succeeded, but the process exited
	Restore bool            `json:"restore"`
}

// Verdict is a gate as it was judged at that moment.
type Verdict struct {
	Gate       string    `json:"gate"`
	Verdict    string    `json:"verdict"`
	Evidence   string    `json:"evidence"`
	Source     string    `json:"source"`
	ObservedAt time.Time `json:"observed_at"`
	Since      time.Time `json:"since"` // when it began to read so
	Overridden bool      `json:"overridden,omitempty"`
}

// Drill is every drill of the present attempt.
type Drill struct {
	Kinds []string      `json:"kinds,omitempty"` // that must pass
	Runs  []facts.Drill `json:"runs"`
	// LoadCounts is set if finalize accepts the drills of load.
	LoadCounts bool `json:"load_counts,omitempty"`
}

// Voided is the end of a revert, or an adoption, after which earlier results no longer count for finalize.
type Voided struct {
	At     time.Time `json:"at"`
	Soak   bool      `json:"soak"`
	Drills bool      `json:"drills"`
}

// Soak is the last state of the soak clock.
type Soak struct {
	Phase            cluster.Phase  `json:"phase"`
	RequiredSeconds  float64        `json:"required_seconds"`
	ElapsedSeconds   float64        `json:"elapsed_seconds"`
	RestartedBecause *string        `json:"restarted_because"`
	Interruptions    []Interruption `json:"interruptions,omitempty"` // of the latest soak
}

// Interruption is a broker restart or an election that paused the soak without resetting it.
type Interruption struct {
	At      time.Time `json:"at"`
	Because string    `json:"because"`
}

// Accepted is a person's word for an availability gate.
type Accepted struct {
	At       time.Time `json:"at"`
	By       string    `json:"by"`
	Gate     string    `json:"gate"`
	Subjects []string  `json:"subjects"`
	Reason   string    `json:"reason"`
	Attempt  int       `json:"attempt,omitempty"`
}

// Blocked is one stop that waited for a person.
type Blocked struct {
	At       time.Time  `json:"at"`
	Headline string     `json:"headline,omitempty"`
	What     string     `json:"what"`
	ToDo     string     `json:"to_do"`
	Until    *time.Time `json:"until"`
	By       string     `json:"by"` // who lifted it
	// Waived: an operator has overridden a gate, or declared a broker lost, while it lasted.
	Waived bool `json:"waived,omitempty"`
	// Repeated: the previous block has returned after a retry.
	Repeated bool `json:"repeated,omitempty"`
}

// Rehearsed is one rehearsal that was registered.
type Rehearsed struct {
	At time.Time `json:"at"`
	By string    `json:"by"`
	gates.Rehearsal
}

// Waiver is a warning of preflight that migrations.yaml accepts, as it stood
// when the pack was made.
type Waiver struct {
	Code   string `json:"code"`
	Reason string `json:"reason"`
}
