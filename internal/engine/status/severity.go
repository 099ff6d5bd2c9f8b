package status

import (
	"slices"
	"strings"
	"time"
)

// Severity is how the cluster is, whatever migrator is doing.
type Severity string

const (
	SeverityNone     Severity = "none"
	SeverityWarning  Severity = "warning"
	SeverityCritical Severity = "critical"
)

// Severities lists them, the mildest first.
func Severities() []Severity { return []Severity{SeverityNone, SeverityWarning, SeverityCritical} }

// ConditionID names a kind of trouble. Alerts and scripts match on it, so it never changes.
type ConditionID string

const (
	MigrationBroken      ConditionID = "migration-broken"
	SectionInterrupted   ConditionID = "section-interrupted"
	QuorumUnavailable    ConditionID = "quorum-unavailable"
	ZooKeeperUnavailable ConditionID = "zookeeper-unavailable"
	PartitionsOffline    ConditionID = "partitions-offline"
	UnderMinISR          ConditionID = "under-min-isr"
	CanaryCannotWrite    ConditionID = "canary-cannot-write"
	BrokersUnavailable   ConditionID = "brokers-unavailable"
	DualWriteStopped     ConditionID = "dual-write-stopped"
	MetadataDiverged     ConditionID = "metadata-diverged"
	SafetyAlarm          ConditionID = "safety-alarm"
	NodeDown             ConditionID = "node-down"
	ZooKeeperDown        ConditionID = "zookeeper-down"
	StepSlow             ConditionID = "step-slow"
	SoakStalled          ConditionID = "soak-stalled"
	MirrorBehind         ConditionID = "mirror-behind"
)

// ConditionIDs lists them in the order in which a status reports them: critical before
// warning, and a cause before its effects.
func ConditionIDs() []ConditionID {
	return []ConditionID{MigrationBroken, SectionInterrupted, QuorumUnavailable, ZooKeeperUnavailable, BrokersUnavailable, PartitionsOffline, UnderMinISR,
		CanaryCannotWrite, DualWriteStopped, MetadataDiverged, SafetyAlarm, NodeDown, ZooKeeperDown, StepSlow, SoakStalled, MirrorBehind}
}

// Severity is fixed for each kind of condition.
func (id ConditionID) Severity() Severity {
	switch id {
	case NodeDown, ZooKeeperDown, StepSlow, SoakStalled, MirrorBehind:
		return SeverityWarning
	default:
		return SeverityCritical
	}
}

// Condition is one thing that is wrong and that the current step does not do on purpose.
type Condition struct {
	ID       ConditionID `json:"id"`
	Severity Severity    `json:"severity"`
	Headline string      `json:"headline"`
	Cause    string      `json:"cause"`
	Action   string      `json:"action"`
	Nodes    []int32     `json:"nodes"`
	Since    time.Time   `json:"since"`
}

// Critical says that the cluster, or migrator's hold on it, needs an operator now.
func (s Status) Critical() bool { return s.Severity == SeverityCritical }

// OtherConditions are those that the story does not already state.
func (s Status) OtherConditions() []Condition {
	return slices.DeleteFunc(slices.Clone(s.Conditions), func(c Condition) bool {
		switch {
		case strings.EqualFold(c.Headline, strings.TrimPrefix(s.Story.Headline, reverting)):
			return true
		case c.ID == StepSlow: // the story says why, unless it is about an outage
			return !s.Critical() && s.Story.State == StoryWaiting
		case c.ID == SoakStalled:
			return strings.HasPrefix(s.Story.Headline, "The soak ")
		default:
			first := s.Conditions[0]
			return c.ID == NodeDown && first.Headline == s.Story.Headline && slices.Equal(first.Nodes, c.Nodes)
		}
	})
}

// assess sets the severity, and lets a condition lead a story that says less.
func (s *Status) assess(in Input) {
	s.Severity, s.Conditions = SeverityNone, in.Monitor.conditions()
	if in.Broken != "" {
		s.Conditions = slices.Insert(s.Conditions, 0, in.journalFailure().condition())
	}
	if len(s.Conditions) == 0 {
		return
	}
	c := s.Conditions[0]
	s.Severity = c.Severity
	// A block, a manual action and a pending revert keep their text: each may be the cure.
	_, manual := errandNow(s.Manual)
	switch {
	case manual || in.State.RevertPending():
	case s.Story.State == StoryStopped:
		if outranksBlock(in, s.Conditions) {
			s.Story.Headline, s.Story.Why, s.Story.More = c.Headline, c.Cause+"; the migration is blocked", 0
			if s.Story.ToDo = c.Action; in.State.Blocked.Gate == "" { // a gate's block ends when the gate passes
				s.Story.ToDo = thenRetry(in, c.Action)
			}
		}
	case s.Critical():
		s.Story.Headline, s.Story.Why, s.Story.ToDo = c.Headline, c.Cause, c.Action
		s.Story.Act, s.Story.More = nil, 0 // the other conditions are listed instead
	case s.Story.ToDo == nothing && !s.Pausing && c.ID != ZooKeeperDown && c.ID != MirrorBehind:
		s.Story.Headline, s.Story.Why, s.Story.ToDo = c.Headline, c.Cause, c.Action
	}
}
