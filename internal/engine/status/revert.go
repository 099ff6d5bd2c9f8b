package status

import (
	"slices"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// Availability indicates whether a revert can start now and would succeed.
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
	if r.Temporary {
		return "Not right now"
	}
	return map[Availability]string{RevertAvailable: "Available", RevertAfterStep: "After this step", RevertInProgress: "In progress", RevertOnHold: "On hold",
		RevertUnsafe: "Not safe", RevertUnknown: "Unknown", RevertUnavailable: "Not available"}[r.Availability]
}

// Discouraged reports whether an operator must read the note before approving a revert.
func (r Revert) Discouraged() bool {
	return r.Availability == RevertOnHold || r.Availability == RevertUnsafe
}

// judged combines the available routes with the problems that block them.
func (r Revert) judged(in *Input, problems []Problem) Revert {
	// While finalize runs, an unknown route may be one that has just closed.
	finalizing := in.State.Phase == cluster.Finalize || in.State.Finalizing()
	r = r.withAvailability(in, problems, finalizing)
	if !finalizing || in.State.Onward {
		return r
	}
	const lastChance = "finalize has begun, and becomes irreversible when a restarted controller is elected, even during a pause"
	switch r.Availability {
	case RevertAvailable:
		r.Note = "only for the moment: " + lastChance
		if down := unreachable(in, in.Inventory.Controllers); len(down) > 0 && len(problems) > 0 { // the revert restarts controllers
			r.Availability, r.Note = RevertOnHold, "bring "+nodeList(*in, down)+" back first. Do not restart the active controller: an election can make finalize irreversible"
		} else if slices.ContainsFunc(problems, func(p Problem) bool { return p.mayHoldRevert() && !p.Transient }) {
			r.Note = "each of its restarts waits for its gates. Decide soon: " + lastChance
		}
	case RevertOnHold:
		r.Note = "it cannot run now. Do not count on it later, because the next election can make finalize irreversible"
	case RevertUnknown:
		r.Note = "treat it as no longer possible: finalize is restarting the controllers, and any election now can be the point of no return"
	default:
	}
	return r
}

func (r Revert) withAvailability(in *Input, problems []Problem, finalizing bool) Revert {
	step, stepping := activeStep(in)
	run := in.State.Run
	exists := r.Possible || r.Software != ""
	expected := exists || r.Unknown && !finalizing
	if in.reverts() {
		mode := map[string]string{string(cluster.Initial): " (ZooKeeper mode)", string(cluster.Load): " (migration mode)"}[run.Plan.Goal()]
		if r.Availability, r.Note = RevertInProgress, "to "+run.Plan.Goal()+mode; in.State.Blocked != nil {
			r.Note += "; it is blocked and needs your action"
		}
		return r
	}
	znode, read := in.Snapshot.Migration.Get()
	noControllers := read && !znode.Present && in.Course.Adoption == nil
	firstAttempt := in.State.Phase == cluster.Initial && in.State.Reached == "" && in.State.Attempt == 1
	if in.State.Phase == "" && in.Snapshot.Ended() {
		r.Availability, r.Note = RevertUnavailable, "the migration is past the point of no return"
		return r
	}
	if idle := r.Software == "" && run == nil; noControllers && firstAttempt && idle {
		r.Availability, r.Note = RevertUnavailable, "the migration has not begun"
		return r
	}
	if r.Possible && r.Safe != nil && !*r.Safe {
		r.Availability, r.Note = RevertUnsafe, truncateReason(r.Why)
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
	if expected && inheritsDivergence(in) {
		r.Availability, r.Safe = RevertUnsafe, new(false)
		r.Note = "ZooKeeper was missing metadata changes before the service restarted, and no recovery is confirmed yet"
		return r
	}
	plannedElection := stepping && (step.Kind == plan.DrillStep || anyController(in, step.Batch)) && !slices.ContainsFunc(problems, Problem.mayHoldRevert)
	if expected && r.needsQuorum(in) && len(in.Snapshot.Quorum) > 0 && !in.leader.Known() && !plannedElection {
		r.Availability, r.Note = RevertOnHold, "it needs an active controller, and migrator sees none at the moment"
		return r
	}
	if in.Decision.Offer != nil && in.Decision.Offer.Called() == string(cluster.Finalize) {
		r.Note = "until you approve finalize"
	}
	if len(problems) > 0 && problems[0].mayHoldRevert() && !(len(problems) == 1 && awaitsOnlyRetry(in)) && (in.State.Phase != cluster.Initial || run != nil && run.Plan.Phase == cluster.Load) {
		r.Note = "each of its restarts waits for its gates"
	}
	switch {
	case expected && in.State.Removing(), expected && stepping && !inSoakStep(in) && (len(in.Busy)+len(in.State.StoppedByUs()) > 0 || !exists && len(problems) == 0):
		if r.Availability = RevertAfterStep; finalizing && !in.State.Onward {
			r.Availability = RevertUnknown // this restart may be the point of no return
		}
	case r.Software != "":
		r.Availability, r.Note = RevertAvailable, "to Kafka "+r.Software
	case exists:
		r.Availability = RevertAvailable
	case expected:
		r.Availability, r.Temporary, r.Note = RevertUnknown, !finalizing, "nothing is finalized, but migrator must first read ZooKeeper and every node again"
		if silent := unreachable(in, in.Inventory.Brokers); len(silent) > 0 {
			r.Note = "nothing is finalized, but " + nodeList(*in, silent) + " must respond first"
		} else if age := in.Snapshot.Begun.Sub(in.Snapshot.Holder.Begun()); in.Snapshot.Holder.Known() && age >= noticeAfter {
			r.Note = "nothing is finalized, but migrator's last read of ZooKeeper is " + formatDuration(age) + " old, and it needs a new one"
		}
	case r.Unknown || !in.Seen || in.State.Phase == "":
		r.Availability, r.Note = RevertUnknown, "migrator cannot tell until all nodes can be read"
	default:
		r.Availability, r.Note = RevertUnavailable, r.Why
	}
	return r
}

func (r Revert) obstacle(in *Input, p Problem) (Availability, string) {
	switch {
	case p.ID == quotaStale:
		return "", ""
	case p.ID == MigrationBroken || p.ID == gates.OneDriver:
		return RevertOnHold, "this service cannot change the cluster"
	case p.ID == ZooKeeperUnavailable:
		return RevertOnHold, "restore ZooKeeper first"
	case p.ID == QuorumUnavailable && r.needsQuorum(in):
		return RevertOnHold, "restore the controller quorum first"
	case p.ID == DualWriteStopped || p.ID == MetadataDiverged || slices.Contains(p.Gates, gates.Parity) && diverged(in):
		return RevertUnsafe, "ZooKeeper is missing metadata changes"
	case r.needsQuorum(in) && slices.Contains(p.Gates, gates.DualWrite) && failing(in, gates.DualWrite):
		return RevertOnHold, "it cannot finish until dual write works again"
	case r.needsQuorum(in) && slices.Contains(p.Gates, gates.NoControllerFault):
		return RevertOnHold, "fix the controllers first"
	default:
		return "", ""
	}
}

func (r Revert) needsQuorum(in *Input) bool {
	return r.NeedsQuorum || in.State.Did(string(cluster.Load)) || in.State.Phase.Index() > cluster.Load.Index()
}

// mayHoldRevert is false for a problem that is over, and for one whose remedy is the revert.
func (p Problem) mayHoldRevert() bool {
	if slices.Contains([]ConditionID{ApplicationStopped, gates.CriticalApplications, gates.NoZKCommits}, p.ID) {
		return false
	}
	return p.rank < background && !p.Recovering && p.ID != soakReset && p.ID != quotaStale && (p.Command == nil || !slices.Contains([]string{"revert", "journal"}, p.Command.Verb))
}
