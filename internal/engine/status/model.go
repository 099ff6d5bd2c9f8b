// Package status is the one read model: CLI, API and page show it and compute
// nothing of their own. Build is pure.
package status

import (
	"slices"
	"time"

	"migrator/internal/base/lists"
	"migrator/internal/config"
	"migrator/internal/engine/commands"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/diffgroup"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
	"migrator/internal/phases/schedule"
	"migrator/internal/quorum"
)

// RunStatus is what the orchestrator does now.
type RunStatus string

const (
	Observing     RunStatus = "observing"
	Waiting       RunStatus = "waiting"
	NeedsApproval RunStatus = "needs-approval"
	Executing     RunStatus = "executing"
	Paused        RunStatus = "paused"
	Blocked       RunStatus = "blocked"
	Reverting     RunStatus = "reverting"
	Finished      RunStatus = "finished"
)

// Status is one migration as people and scripts see it. Absent is null.
type Status struct {
	Name          string             `json:"name"`
	ConfigPath    string             `json:"config_path,omitempty"`   // the file or directory that the service loaded
	KafkaVersion  string             `json:"kafka_version,omitempty"` // kafka.version; during an upgrade, see the nodes
	Simulated     bool               `json:"simulated,omitempty"`     // a cluster of `migrator demo`
	ClusterID     *string            `json:"cluster_id"`
	Phase         *cluster.Phase     `json:"phase"`
	PhaseComplete bool               `json:"phase_complete"`
	RunStatus     RunStatus          `json:"run_status"`
	Pausing       bool               `json:"pausing,omitempty"`     // a pause was accepted, and takes effect after the open step
	Pause         *Pause             `json:"pause,omitempty"`       // also while it has not taken effect, or the migration is blocked
	Reversed      bool               `json:"reversed,omitempty"`    // the last plan was a revert, or was abandoned or withdrawn
	Abandonable   bool               `json:"abandonable,omitempty"` // the running plan is held at a step that has changed nothing
	Uncommitted   bool               `json:"uncommitted,omitempty"` // the running plan is irreversible, but has not changed the cluster yet
	Severity      Severity           `json:"severity"`
	Problems      []Problem          `json:"problems"`                   // the worst harm to clients first
	Remedies      []Remedy           `json:"remedies,omitempty"`         // of all problems, in the order in which to apply them
	Armed         string             `json:"armed,omitempty"`            // what is approved, scheduled or paused, and by whom
	Incidents     []record.Condition `json:"recent_incidents,omitempty"` // conditions that ended in the last day, newest first
	LoadDrill     string             `json:"-"`                          // the cost of a drill in load, if one can start
	Detail        string             `json:"detail"`                     // the current decision, in terms of steps and gates
	Since         *time.Time         `json:"since"`
	Story         Story              `json:"story"`
	ETASeconds    *float64           `json:"eta_seconds"`
	Overdue       bool               `json:"eta_overdue,omitempty"` // the running plan has overrun its estimate, so ETASeconds is null
	Attempt       int                `json:"attempt"`
	Reverts       int                `json:"reverts,omitempty"` // how many were approved
	Step          *StepView          `json:"step"`              // the open one
	Manual        []Errand           `json:"manual"`            // what a person is to do in the open step
	Gates         []Gate             `json:"gates"`
	Overrides     []Override         `json:"overrides,omitempty"`
	Nodes         []Node             `json:"nodes"`
	ZooKeeper     []ZooKeeperServer  `json:"zookeeper,omitempty"` // while the migration needs it
	Partitions    *int               `json:"partitions,omitempty"`
	CatchUp       *facts.CatchUp     `json:"catch_up,omitempty"` // while a plan runs and a live broker is out of an ISR
	Metadata      Metadata           `json:"metadata"`
	ProduceWait   *float64           `json:"produce_wait_seconds,omitempty"` // the canary's longest in the last seconds
	Quorum        *quorum.Summary    `json:"quorum"`                         // null while the cluster does not depend on one
	Applications  *Applications      `json:"applications,omitempty"`
	Soak          *Soak              `json:"soak"`
	Drill         *Drill             `json:"drill"`
	Revert        Revert             `json:"revert"`
	Epochs        *Epochs            `json:"epochs"`
	Window        *Window            `json:"controllerless_window"` // null: there was none
	Canary        *facts.Felt        `json:"canary"`
	ClientStall   *float64           `json:"client_stall_seconds"` // for how long our own client has not been able to write
	PlannedStall  bool               `json:"-"`                    // the approved plan announced that stall
	Plan          *Plan              `json:"plan"`                 // offered or running
	Journey       []Leg              `json:"journey,omitempty"`    // every plan of the way, where nodes have software
	Approvals     *Approvals         `json:"approvals"`            // null: no plan waits for two people
	After         []string           `json:"after,omitempty"`      // the migrations that it follows
	Scheduled     *Scheduled         `json:"scheduled,omitempty"`
	Canceled      *Canceled          `json:"canceled,omitempty"` // until the next approval
	Hold          *schedule.Hold     `json:"hold,omitempty"`
	Blocked       *Reason            `json:"blocked"`
	ObservedAt    *time.Time         `json:"observed_at"`
	Seq           uint64             `json:"seq"` // last journal entry

	// CommandTable says which commands the service accepts now.
	CommandTable commands.Table `json:"commands"`
	// RecentPlans are the plans that were approved or have ended last, oldest first.
	RecentPlans []record.PlanResult `json:"recent_plans,omitempty"`
	// QuorumUnused is set while the brokers do not depend on the KRaft controllers.
	QuorumUnused bool `json:"quorum_unused,omitempty"`
	// Windows are the change windows in effect, or nil.
	Windows *config.Windows `json:"-"`
	// Ended are conditions that flapped, and whose end the journal does not have yet.
	Ended []record.Condition `json:"-"`
	// Edition tells what one service published apart: the same number, the same status.
	// 0 is of no service.
	Edition uint64 `json:"-"`
}

// Reason is a blocked state: what is so, where, what to do.
type Reason struct {
	What string    `json:"what"`
	ToDo string    `json:"to_do"`
	At   time.Time `json:"at"`
	Gate string    `json:"gate,omitempty"` // the block ends when this gate passes again
	Step string    `json:"step,omitempty"` // the ID of the step that failed or timed out
	// Journal: it takes no entries, or the migration is broken, so this service can do nothing.
	Journal bool `json:"journal,omitempty"`
	// Automatic: the block ends without a retry once its cause is fixed.
	Automatic bool `json:"automatic,omitempty"`
}

// Gate is one judged gate.
type Gate struct {
	Name       string     `json:"name"`
	Kind       string     `json:"kind"`
	Verdict    string     `json:"verdict"` // pass | fail | unknown
	Evidence   string     `json:"evidence"`
	ToDo       string     `json:"to_do"`
	Since      *time.Time `json:"since"`
	Source     string     `json:"source"`
	ObservedAt *time.Time `json:"observed_at"`
	Blocks     []string   `json:"blocks"`
	Subjects   []string   `json:"subjects"`
	Accepted   bool       `json:"accepted"`
	Pending    bool       `json:"pending,omitempty"` // it does not pass yet, as is normal during the current step
	Later      bool       `json:"later"`             // only a plan after the next one needs it
}

// Node is one node: how it runs, how it should.
type Node struct {
	ID          int32          `json:"id"`
	Role        cluster.Role   `json:"role"`
	Host        string         `json:"host"`
	Rack        string         `json:"rack"`
	Mode        *cluster.Mode  `json:"mode"`
	WantedMode  *cluster.Mode  `json:"wanted_mode"`
	Kafka       string         `json:"kafka,omitempty"` // on a journey: the series that it runs, such as 3.9 or 4.x
	Registered  *bool          `json:"registered"`
	Lag         *int64         `json:"lag"` // records behind the metadata log's high watermark
	Replicas    *Replicas      `json:"replicas,omitempty"`
	ISRFull     *bool          `json:"isr_full"`
	LastRestart *time.Time     `json:"last_restart"`
	Leader      bool           `json:"leader"` // active controller, or holder of /controller
	Running     *bool          `json:"running"`
	Unknown     string         `json:"unknown"`           // why mode is unknown
	Lost        bool           `json:"lost"`              // a person accepted it as lost: nothing waits for it until it runs again
	Absent      record.Absence `json:"absent,omitempty"`  // set with Lost, if the broker was not added yet or was removed
	Restore     string         `json:"restore,omitempty"` // somebody changed its file: where the service offers what it was
	Idle        bool           `json:"idle"`              // it need not run now: not set up yet, being restarted, or stopped for good

	// RestartPending is set from an accepted edit until migrator has restarted the node.
	RestartPending bool `json:"restart_pending,omitempty"`

	CanaryLatencyMS float64 `json:"canary_latency_ms,omitempty"` // of its last produce requests to this broker
}

// Replicas counts the partition replicas of a broker.
type Replicas struct {
	InSync int `json:"in_sync"`
	Total  int `json:"total"`
}

// BrokersIn are the ids of the brokers that are known to run in a mode, ascending.
func (s Status) BrokersIn(mode cluster.Mode) []int32 {
	found := lists.Filter(s.Nodes, func(n Node) bool { return n.Role == cluster.Broker && n.Mode != nil && *n.Mode == mode })
	return slices.Sorted(slices.Values(lists.Map(found, func(n Node) int32 { return n.ID })))
}

// Soak is the required healthy time.
type Soak struct {
	Phase            cluster.Phase `json:"phase"`
	RequiredSeconds  float64       `json:"required_seconds"`
	ElapsedSeconds   float64       `json:"elapsed_seconds"`
	RestartedBecause *string       `json:"restarted_because"`
	PausedBecause    *string       `json:"paused_because"`
	ResetBy          gates.Reason  `json:"reset_by,omitzero"`
	PausedBy         gates.Reason  `json:"paused_by,omitzero"`
}

// Drill is the failover drill of this attempt. Verdict: pass | fail | pending.
type Drill struct {
	Verdict string        `json:"verdict"`
	Runs    []facts.Drill `json:"runs"`
}

// Revert says whether the way back exists now.
type Revert struct {
	Availability Availability    `json:"availability"`
	Note         string          `json:"note,omitempty"`
	Problem      ConditionID     `json:"problem,omitempty"`   // that puts it on hold or makes it unsafe
	Temporary    bool            `json:"temporary,omitempty"` // unknown, but nothing has made the migration irreversible
	Targets      []cluster.Phase `json:"targets,omitempty"`

	Why string `json:"why"`
	// Possible, Unknown and Safe are the inputs of Availability. Only the service has them.
	Possible bool  `json:"-"`
	Unknown  bool  `json:"-"` // not known at this moment, such as while a node restarts
	Safe     *bool `json:"-"`
	// NeedsQuorum: the metadata is in KRaft, so a revert waits for a working controller quorum.
	NeedsQuorum bool `json:"needs_quorum,omitempty"`
	// Software is the version of Kafka that `revert --to software` leads back to now.
	Software string `json:"software,omitempty"`
}

// WayBackOpen says whether one could go back now; known is false where the facts do not
// say, such as while a node restarts.
func (s Status) WayBackOpen() (open, known bool) {
	switch r := s.Revert; {
	case s.ObservedAt == nil || s.Phase == nil:
		return false, false
	case r.Discouraged() || r.Availability == RevertUnavailable:
		return false, true
	case r.Unknown || r.Availability == RevertUnknown:
		return false, false
	default:
		return r.Possible && (r.Safe == nil || *r.Safe), true
	}
}

// Epochs is the epoch margin (KAFKA-20488): /controller_epoch + 1 - the largest epoch a
// later ZooKeeper controller must beat; below 0 a way back needs one more step.
type Epochs struct {
	ZooKeeper int  `json:"zookeeper"`
	KRaft     *int `json:"kraft"`
	Margin    *int `json:"margin"`
}

// Plan is the offered or running plan.
type Plan struct {
	Name     string         `json:"name"` // in the list of plans: load, back-to-load, drill
	Phase    cluster.Phase  `json:"phase"`
	Digest   string         `json:"digest"`
	Running  bool           `json:"running"`
	Revert   bool           `json:"revert"`
	Approval bool           `json:"needs_approval"`
	Timing   string         `json:"timing,omitempty"` // its change window, and what happens if it overruns
	Hold     *schedule.Hold `json:"hold,omitempty"`   // why an approval now would only schedule it
	Steps    []StepView     `json:"steps"`
	// Basis is set in a rejection that asks to review the plan, and is sent back with its approval.
	Basis string `json:"basis,omitempty"`
	// Restores is true if a node that exits after its change gets its previous state back.
	Restores bool `json:"restores,omitempty"`
	// BeyondGuide names the changes that Kafka's documentation does not prescribe.
	BeyondGuide []string `json:"beyond_guide"`
	// Choices are set only by `migrator plan`.
	Choices []planner.Choice `json:"batch_choices,omitempty"`
	// Summary is what an operator reads before an approval.
	Summary *PlanSummary `json:"summary,omitempty"`
	// ExpectedSeconds is the duration of the whole plan with its soak, without waits that have no estimate.
	ExpectedSeconds float64 `json:"expected_seconds"`
	// Controllers tell the roles of the nodes in the steps.
	Controllers []int32         `json:"controllers,omitempty"`
	Waits       []plan.StepKind `json:"-"`
	SoakSeconds float64         `json:"soak_seconds,omitempty"`
	// Suspends is the phase that waits for a running plan for one broker.
	Suspends cluster.Phase `json:"-"`
}

// RoleOf returns the role of a node in the plan.
func (p Plan) RoleOf(id int32) cluster.Role {
	if slices.Contains(p.Controllers, id) {
		return cluster.Controller
	}
	return cluster.Broker
}

// NameBatch names the nodes of a step, or counts them.
func (p Plan) NameBatch(ids []int32) string { return p.RoleOf(ids[0]).NameNodes(ids) }

// DiffGroups groups the nodes that get the same change.
func (p Plan) DiffGroups() diffgroup.Index {
	return diffgroup.New(lists.Map(p.Steps, func(s StepView) plan.Step { return s.Step }))
}

// StepView is one step for people: the plan's step with how far it is.
type StepView struct {
	plan.Step
	State    string     `json:"state"` // planned | waiting | running | done | failed
	Opened   *time.Time `json:"opened"`
	Finished *time.Time `json:"finished"`
	Actions  []Action   `json:"progress"`
	Doing    string     `json:"doing,omitempty"` // the open one: what it does or waits for right now
}

// StoppedNode reports that the step has stopped a node, so that a pause waits for its restart.
func (s StepView) StoppedNode() bool {
	return slices.ContainsFunc(s.Step.Actions, func(a plan.Action) bool {
		return a.Kind == plan.Stop && slices.ContainsFunc(s.Actions, func(p Action) bool { return p.ID == a.ID && p.State == "done" })
	})
}

// Action is one action's progress. State: planned | running | in-doubt | done | failed.
type Action struct {
	ID    string     `json:"id"`
	State string     `json:"state"`
	Begun *time.Time `json:"begun"`
	Ended *time.Time `json:"ended"`
	Error string     `json:"error"`
}
