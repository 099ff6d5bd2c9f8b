// Package nodectl runs the commands of one node: it starts, stops and kills the node, waits for its
// process, and applies the guards that precede these commands. The engine's executor and the steps
// of a quorum recovery both use it.
package nodectl

import "time"

const (
	// PollInterval is the pause between two queries of a node.
	PollInterval = 200 * time.Millisecond
	// QueryLimit bounds one read-only command.
	QueryLimit = 5 * time.Second
	// StartLimit is how long a process may take to appear. The gates check that it serves.
	StartLimit = 30 * time.Second
	// UnseenLimit bounds a command whose outcome stays unknown, because the connection keeps failing.
	UnseenLimit = 2 * time.Minute
	// DoubtLimit is how long a lost command must show no effect before it counts as not delivered.
	DoubtLimit = 10 * time.Second
	// DefaultPermitLifetime applies if gates.max_fact_age is not set.
	DefaultPermitLifetime = 15 * time.Second
)
