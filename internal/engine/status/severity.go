package status

import (
	"slices"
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
	ClusterUnmanaged     ConditionID = "cluster-unmanaged"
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
	FileEdited           ConditionID = "file-edited"
	ZooKeeperDown        ConditionID = "zookeeper-down"
	StepSlow             ConditionID = "step-slow"
	SoakStalled          ConditionID = "soak-stalled"
	MirrorBehind         ConditionID = "mirror-behind"
	ApplicationStopped   ConditionID = "application-stopped"
	ServiceDown          ConditionID = "service-down"
	BrokerCutOff         ConditionID = "broker-cut-off"
	BrokerMetadataStale  ConditionID = "broker-metadata-stale"
	BrokerLoginsMissing  ConditionID = "broker-logins-missing"
	ChangeDiscarded      ConditionID = "change-discarded"
	Unobserved           ConditionID = "unobserved"
	RepairOffered        ConditionID = "repair-offered"
	StatefulSetChanged   ConditionID = "statefulset-changed"
	ConnectionLimited    ConditionID = "connection-limited"
)

// ConditionIDs lists them in the order in which a status reports them: critical before
// warning, and a cause before its effects.
func ConditionIDs() []ConditionID {
	return []ConditionID{MigrationBroken, ClusterUnmanaged, SectionInterrupted, QuorumUnavailable, ZooKeeperUnavailable, StatefulSetChanged, BrokersUnavailable,
		ConnectionLimited,
		BrokerCutOff, BrokerMetadataStale, BrokerLoginsMissing, PartitionsOffline, UnderMinISR, CanaryCannotWrite, DualWriteStopped, MetadataDiverged, SafetyAlarm,
		NodeDown, RepairOffered, ApplicationStopped, FileEdited, ChangeDiscarded, ZooKeeperDown, Unobserved, StepSlow, SoakStalled, MirrorBehind, ServiceDown}
}

// Severity is fixed for each kind of condition.
func (id ConditionID) Severity() Severity {
	switch id {
	case NodeDown, RepairOffered, ApplicationStopped, FileEdited, ChangeDiscarded, Unobserved, ZooKeeperDown, StepSlow, SoakStalled, MirrorBehind, ServiceDown:
		return SeverityWarning
	default:
		return SeverityCritical
	}
}

// Condition is a problem that has lasted long enough to alert.
type Condition struct {
	ID       ConditionID `json:"id"`
	Severity Severity    `json:"severity"`
	Headline string      `json:"headline"`
	Cause    string      `json:"cause"`
	Action   string      `json:"action"`
	Nodes    []int32     `json:"nodes"`
	Since    time.Time   `json:"since"`
}

// Critical reports whether the cluster, or migrator's control of it, needs an operator now.
func (s Status) Critical() bool { return s.Severity == SeverityCritical }

// or returns the worse of two severities.
func (s Severity) or(other Severity) Severity {
	all := Severities()
	return all[max(slices.Index(all, s), slices.Index(all, other))]
}

// conditionsOf formats the problems that alert, each kind once.
func conditionsOf(problems []Problem) (Severity, []Condition) {
	worst, out := SeverityNone, []Condition{}
	for _, id := range ConditionIDs() {
		if i := slices.IndexFunc(problems, func(p Problem) bool { return p.ID == id && p.Severity != SeverityNone }); i >= 0 {
			p := problems[i]
			worst, out = worst.or(p.Severity), append(out, Condition{id, p.Severity, p.Headline, p.Cause, Advice(p.Action), p.Nodes, p.Since})
		}
	}
	return worst, out
}
