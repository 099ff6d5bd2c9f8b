package status

import (
	"cmp"
	"slices"

	"migrator/internal/base/lists"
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
	knownUnsafe := r.Possible && r.Safe != nil && !*r.Safe
	expected := r.hasRoute() || r.Unknown && !finalizing
	switch {
	case in.reverts():
		return r.with(RevertInProgress, revertProgress(in))
	case in.restoresInRevert():
		return r.with(RevertInProgress, "it continues after the restoration and a retry")
	case in.State.Phase == "" && in.Snapshot.Ended():
		return r.with(RevertUnavailable, "the migration is past the point of no return")
	case r.Software == "" && in.Commands().NothingBegun():
		return r.with(RevertUnavailable, "the migration has not begun")
	case knownUnsafe:
		return r.with(RevertUnsafe, truncateReason(r.Why))
	case expected:
		if obstructed, ok := r.obstructed(in, problems); ok {
			return obstructed
		}
		return r.unobstructed(in, problems, finalizing)
	case r.Unknown || !in.Seen || in.State.Phase == "":
		return r.with(RevertUnknown, "migrator cannot tell until all nodes can be read")
	default:
		return r.with(RevertUnavailable, r.Why)
	}
}

func (r Revert) with(a Availability, note string) Revert {
	r.Availability, r.Note = a, note
	return r
}

func (r Revert) hasRoute() bool { return r.Possible || r.Software != "" }

func revertProgress(in *Input) string {
	goal := in.State.Run.Plan.Goal()
	note := "to " + goal + map[string]string{string(cluster.Initial): " (ZooKeeper mode)", string(cluster.Load): " (migration mode)"}[goal]
	if in.State.Blocked != nil {
		note += "; it is blocked and needs your action"
	}
	return note
}

// obstructed reports whether the state of the cluster makes the revert unsafe or puts it on hold.
func (r Revert) obstructed(in *Input, problems []Problem) (Revert, bool) {
	if p, ok := lists.Find(problems, func(p Problem) bool { return r.obstacle(in, p) != obstacle{} }); ok {
		o := r.obstacle(in, p)
		r.Why, r.Problem, r.Safe = o.note, p.ID, cmp.Or(pointerIf(false, o.availability == RevertUnsafe), r.Safe)
		return r.with(o.availability, o.note), true
	}
	if inheritsDivergence(in) {
		r.Safe = new(false)
		return r.with(RevertUnsafe, "ZooKeeper was missing metadata changes before the service restarted, and no recovery is confirmed yet"), true
	}
	step, stepping := activeStep(in)
	stopsAController := stepping && (step.Kind == plan.DrillStep || anyController(in, step.Batch))
	plannedElection := stopsAController && !slices.ContainsFunc(problems, Problem.mayHoldRevert)
	if r.needsQuorum(in) && leaderless(in) && !plannedElection {
		return r.with(RevertOnHold, "it needs an active controller, and migrator sees none at the moment"), true
	}
	return r, false
}

func (r Revert) unobstructed(in *Input, problems []Problem, finalizing bool) Revert {
	if revertWaitsForGates(in, problems) {
		r.Note = "each of its restarts waits for its gates"
	} else if offer := in.Decision.Offer; offer != nil && offer.Called() == string(cluster.Finalize) {
		r.Note = "until you approve finalize"
	}
	afterStep := in.State.Removing() || r.waitsForStep(in, problems)
	switch {
	case afterStep && finalizing && !in.State.Onward: // this restart may be the point of no return
		return r.with(RevertUnknown, r.Note)
	case afterStep:
		return r.with(RevertAfterStep, r.Note)
	case r.Software != "":
		return r.with(RevertAvailable, "to Kafka "+r.Software)
	case r.Possible:
		return r.with(RevertAvailable, r.Note)
	default:
		r.Temporary = !finalizing
		return r.with(RevertUnknown, "nothing is finalized, but "+whyRouteUnknown(in))
	}
}

func revertWaitsForGates(in *Input, problems []Problem) bool {
	run := in.State.Run
	held := len(problems) > 0 && problems[0].mayHoldRevert()
	repaired := held && len(problems) == 1 && awaitsOnlyRetry(in)
	restartsBrokers := in.State.Phase != cluster.Initial || run != nil && run.Plan.Phase == cluster.Load
	return held && !repaired && restartsBrokers
}

func (r Revert) waitsForStep(in *Input, problems []Problem) bool {
	if _, stepping := activeStep(in); !stepping || inSoakStep(in) {
		return false
	}
	acting := len(in.Busy)+len(in.State.StoppedByUs()) > 0
	stepHidesRoute := !r.hasRoute() && len(problems) == 0
	return acting || stepHidesRoute
}

func whyRouteUnknown(in *Input) string {
	if silent := unreachable(in, in.Inventory.Brokers); len(silent) > 0 {
		return nodeList(*in, silent) + " must respond first"
	}
	if age := in.Snapshot.Begun.Sub(in.Snapshot.Holder.Begun()); in.Snapshot.Holder.Known() && age >= noticeAfter {
		return "migrator's last read of ZooKeeper is " + formatDuration(age) + " old, and it needs a new one"
	}
	return "migrator must first read ZooKeeper and every node again"
}

func (r Revert) obstacle(in *Input, p Problem) obstacle {
	switch needsQuorum := r.needsQuorum(in); {
	case p.Recovering, p.traits.has(repairedByRevert), p.revert.ofQuorum && !needsQuorum:
		return obstacle{}
	case p.revert != obstacle{}:
		return p.revert
	case slices.Contains(p.Gates, gates.Parity) && diverged(in):
		return missingChanges
	case !needsQuorum:
		return obstacle{}
	case slices.Contains(p.Gates, gates.DualWrite) && failing(in, gates.DualWrite):
		return obstacle{availability: RevertOnHold, note: "it cannot finish until dual write works again"}
	case slices.Contains(p.Gates, gates.NoControllerFault):
		return obstacle{availability: RevertOnHold, note: "fix the controllers first"}
	default:
		return obstacle{}
	}
}

func (r Revert) needsQuorum(in *Input) bool {
	return r.NeedsQuorum || in.State.Did(string(cluster.Load)) || in.State.Phase.Index() > cluster.Load.Index()
}

// mayHoldRevert is false for a problem that is over, and for one whose remedy is the revert.
func (p Problem) mayHoldRevert() bool {
	allowed := p.traits.has(allowsRevert) || gates.ProfileOf(string(p.ID)).Has(gates.AllowsRevert) || p.Command.is("revert", "journal")
	return p.rank < background && !p.Recovering && !allowed
}
