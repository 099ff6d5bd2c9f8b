package facts

import "time"

// Probe is what one broker lacks of a sample of the metadata that the controller has acknowledged.
type Probe struct{ Lacks []Lack }

// LackKind names an outcome that every broker must have.
type LackKind string

const (
	LacksMetadata   LackKind = "metadata"
	LacksController LackKind = "controller"
	LacksLogin      LackKind = "login"
	// LacksACL is an ACL that the broker lacks, or still has after its deletion.
	LacksACL LackKind = "acl"
)

// Lack is one thing that a broker does not have. A change takes a moment to arrive, so a new
// lack is no fault yet.
type Lack struct {
	Kind LackKind
	// Name is a topic, a user, an ACL, or the active controller.
	Name string
	// Mechanism is that of a SCRAM credential.
	Mechanism string `json:",omitempty"`
	// Since is when the first of the consecutive probes that found it began.
	Since time.Time
}

// LoggedError is the root cause of an error in a node's server log, without secrets. The times are
// by migrator's clock.
type LoggedError struct {
	Text        string
	First, Last time.Time
}

// IdleProbeGap is the time between two probes of a broker while no node is about to be stopped.
// Each response lists all brokers, so the traffic would otherwise grow with the square of their number.
func IdleProbeGap(brokers int) time.Duration {
	return time.Duration(brokers*brokers) * 150 * time.Microsecond
}
