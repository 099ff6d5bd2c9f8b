package facts

import (
	"slices"

	"migrator/internal/kafka/cluster"
)

// StartCheck is whether a node would start with another Kafka version.
type StartCheck struct {
	Faults []string // each describes a problem, without secrets
	// OldJava is apart from Faults, because old Kafka versions cannot run on the Java that 4.x needs.
	OldJava string
	Skipped string // why all or part of the check is omitted by design
	InImage bool   // the new version is in an image, which cannot be checked before the stop
	NotRun  string // why the check should have run and did not, so that the answer is unknown
}

// Problems are all reasons why the node would not start now.
func (c StartCheck) Problems() []string {
	if c.OldJava == "" {
		return c.Faults
	}
	return slices.Concat([]string{c.OldJava}, c.Faults)
}

// StartCheckDeferred reports whether a node's start check has to wait for its process. Only a
// controller may not have been started yet.
func (s *Snapshot) StartCheckDeferred(id int32, role cluster.Role) bool {
	return role == cluster.Controller && !s.API[id].Known()
}

// LoginCheck is whether a controller can do in ZooKeeper and at each broker what the migration needs.
type LoginCheck struct {
	Tried  bool     // false if nothing on these connections is authenticated or authorized
	Faults []string // each describes a problem, without secrets
	NotRun string   // why the answer is unknown
}
