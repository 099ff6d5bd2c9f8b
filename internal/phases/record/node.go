package record

import (
	"cmp"
	"slices"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// Node is what the journal says about one node. Files are named by SHA-256.
type Node struct {
	// File is the properties file that the node must have. Wrote is true if it is migrator's.
	File  string
	Wrote bool
	// Original and Migrating are a broker's files in ZooKeeper mode and in migration mode, for a revert.
	// A controller has Migrating after finalize has written its file.
	Original, Migrating string
	// Reverted keeps both after a revert, as a model for a KRaft broker that appears later.
	Reverted *plan.Member
	// BeforeEdit is the file before an accepted edit, until the node has restarted.
	BeforeEdit string
	// Unedited and Edited are the node's files without and with its last accepted edits. EditUndone is true
	// from the restoration that has returned to the former until the next write.
	Unedited, Edited Edit
	EditUndone       bool

	// Software is the version that migrator has installed. It is empty while an installation has
	// begun without success, which Installed tells from none at all.
	Software  string
	Installed bool

	// Archives are where reverts have moved a controller's log directories since its last start, newest first.
	Archives []string

	Restarted time.Time // by migrator
	// Unverified is the identity of a broker whose restart has not passed its gates.
	Unverified gates.Identity
	// Hooked is true from the hook before_node until after_node succeeds.
	Hooked bool
	Limit  NodeLimit

	// Lost excludes a broker until it runs again. Absent gives the reason, unless an operator has declared it lost.
	Lost   bool
	Absent Absence
	// Returned is true for a broker that was lost, until a plan writes its file.
	Returned bool
}

// Nodes has the record of each node by its ID. A node that the journal does not mention has the zero record.
type Nodes map[int32]Node

func (ns Nodes) update(id int32, change func(*Node)) {
	n := ns[id]
	change(&n)
	ns[id] = n
}

// Where lists the nodes that satisfy a condition, sorted.
func (ns Nodes) Where(condition func(Node) bool) (ids []int32) {
	for id, n := range ns {
		if condition(n) {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// Any reports whether a node satisfies a condition.
func (ns Nodes) Any(condition func(Node) bool) bool {
	for _, n := range ns {
		if condition(n) {
			return true
		}
	}
	return false
}

func project[V any](ns Nodes, field func(Node) (V, bool)) map[int32]V {
	out := map[int32]V{}
	for id, n := range ns {
		if v, set := field(n); set {
			out[id] = v
		}
	}
	return out
}

// Files returns each recorded properties file.
func (ns Nodes) Files() map[int32]string {
	return project(ns, func(n Node) (string, bool) { return n.File, n.File != "" })
}

// Software returns the version of each node on which an installation has begun.
func (ns Nodes) Software() map[int32]string {
	return project(ns, func(n Node) (string, bool) { return n.Software, n.Installed })
}

// Restarts returns the time of each node's last start by migrator.
func (ns Nodes) Restarts() map[int32]time.Time {
	return project(ns, func(n Node) (time.Time, bool) { return n.Restarted, !n.Restarted.IsZero() })
}

// begin records that an action on the node has been sent.
func (n *Node) begin(a plan.Action, identity gates.Identity) {
	switch {
	case a.Kind == plan.BeforeNode:
		n.Hooked = true
	case a.Kind == plan.Install:
		n.Software, n.Installed = "", true
	case a.Kind == plan.Start && len(identity.Values) > 0:
		n.Unverified = identity
	}
}

// keepForRevert records the files that a revert needs, after a write in the given mode.
func (n *Node) keepForRevert(a plan.Action, mode cluster.Mode, reverting bool) {
	switch {
	case mode == cluster.ZK:
		if n.Migrating != "" {
			n.Reverted = &plan.Member{Node: *a.Node, Original: a.After, Migrating: n.Migrating}
		}
		n.Original, n.Migrating, n.Wrote = "", "", false
	case mode == cluster.KRaftMigrating: // finalize records the file that it replaces
		n.Migrating = ""
	case reverting:
	case mode == cluster.ZKMigrating:
		n.Original, n.Migrating = cmp.Or(n.Original, a.Before), a.After
	case mode == cluster.KRaft:
		n.Migrating = cmp.Or(n.Migrating, a.Before)
	}
}

func (n *Node) include() { n.Lost, n.Absent = false, "" }

func (n *Node) disown() { n.Wrote = false }
