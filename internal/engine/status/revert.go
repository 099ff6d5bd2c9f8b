package status

import (
	"slices"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
)

// Availability says whether a revert can start now, and would succeed.
type Availability string

const (
	RevertAvailable   Availability = "available"
	RevertAfterStep   Availability = "after-step"
	RevertInProgress  Availability = "in-progress"
	RevertOnHold      Availability = "on-hold"
	RevertUnsafe      Availability = "unsafe"
	RevertUnknown     Availability = "unknown"
	RevertUnavailable Availability = "unavailable"
)

// Label is the availability as it is displayed.
func (r Revert) Label() string {
	return map[Availability]string{RevertAvailable: "Available", RevertAfterStep: "After this step", RevertInProgress: "In progress", RevertOnHold: "On hold",
		RevertUnsafe: "Not safe", RevertUnknown: "Unknown", RevertUnavailable: "Not available"}[r.Availability]
}

// Discouraged says that an operator must read the note before approving a revert.
func (r Revert) Discouraged() bool {
	return r.Availability == RevertOnHold || r.Availability == RevertUnsafe
}

// judged combines the routes that exist with the problems that are in their way.
func (r Revert) judged(in *Input, problems []Problem) Revert {
	_, stepping := activeStep(in)
	run := in.State.Run
	exists := r.Possible || r.Software != ""
	// While finalize runs, an unknown route may be one that has just closed.
	finalizing := in.State.Phase == cluster.Finalize || run != nil && run.Plan.Called() == string(cluster.Finalize)
	expected := exists || r.Unknown && !finalizing
	if run != nil && run.Plan.Revert {
		if r.Availability, r.Note = RevertInProgress, "to "+run.Plan.Goal(); in.State.Blocked != nil {
			r.Note += "; it is blocked until the problem is fixed"
		}
		return r
	}
	if znode, read := in.Snapshot.Migration.Get(); read && !znode.Present && in.State.Phase == cluster.Initial && in.State.Reached == "" && in.State.Attempt == 1 && r.Software == "" && run == nil {
		r.Availability, r.Note = RevertUnavailable, "the migration has not begun"
		return r
	}
	if r.Possible && r.Safe != nil && !*r.Safe {
		r.Availability, r.Note = RevertUnsafe, clip(r.Why)
		return r
	}
	for _, p := range problems {
		if availability, note := r.obstacle(in, p); expected && availability != "" && !p.Recovering {
			if r.Availability, r.Note, r.Why, r.Problem = availability, note, note, p.ID; availability == RevertUnsafe {
				r.Safe = new(false)
			}
			return r
		}
	}
	if len(problems) > 0 && problems[0].rank < background && !problems[0].Recovering && in.State.Phase != cluster.Initial {
		r.Note = "it restarts nodes too, and may have to wait for the same problem"
	}
	if finalizing && r.Possible && !in.State.Onward {
		r.Note = "finalize is under way: the next controller election can end the possibility"
	}
	switch {
	case expected && stepping && (len(in.Busy)+len(in.State.StoppedByUs()) > 0 || !exists && len(problems) == 0):
		if r.Availability = RevertAfterStep; finalizing && !in.State.Onward {
			r.Availability = RevertUnknown // this restart may be the point of no return
		}
	case r.Software != "":
		r.Availability, r.Note = RevertAvailable, "to Kafka "+r.Software
	case exists:
		r.Availability = RevertAvailable
	case expected:
		r.Availability, r.Note = RevertUnknown, "not finalized, but planning a revert needs data from every node"
	case r.Unknown || !in.Seen || in.State.Phase == "":
		r.Availability, r.Note = RevertUnknown, "migrator cannot tell until all nodes can be read"
	default:
		r.Availability, r.Note = RevertUnavailable, r.Why
	}
	return r
}

func (r Revert) obstacle(in *Input, p Problem) (Availability, string) {
	switch {
	case p.ID == MigrationBroken || p.ID == gates.OneDriver:
		return RevertOnHold, "this service cannot change the cluster"
	case p.ID == ZooKeeperUnavailable:
		return RevertOnHold, "restore ZooKeeper first"
	case p.ID == QuorumUnavailable && (r.NeedsQuorum || in.State.Did(string(cluster.Load)) || in.State.Phase.Index() > cluster.Load.Index()):
		return RevertOnHold, "restore the controller quorum first"
	case p.ID == DualWriteStopped || p.ID == MetadataDiverged || slices.Contains(p.Gates, gates.Parity) && failing(in, gates.Parity):
		return RevertUnsafe, "ZooKeeper is missing metadata changes"
	default:
		return "", ""
	}
}
