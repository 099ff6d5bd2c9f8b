package status

import (
	"slices"
	"strings"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// notReady counts the blocking findings of preflight.
func notReady(in *Input, _ []Problem) []Problem {
	gated := in.State.Run == nil && !in.State.Provisioned()
	headline, state := "Not ready to migrate: ", ""
	if a := in.Course.Adoption; a != nil {
		gated, headline, state = slices.Contains(a.Plan.Enter, gates.Preflight), "Not ready to adopt the migration: ", adoptionState(in)
	}
	survey := orZero(in.Snapshot.Preflight)
	if !gated || len(survey.Blocks) == 0 {
		return nil
	}
	blocks := survey.Causes()
	return []Problem{{causeID: "preflight", needsOperator: true, Gates: gates.BlockingFinding.Gates(),
		Headline: headline + humanize.Count(len(blocks), "blocking finding", "blocking findings") + ".",
		Cause:    lists.Join(". ", strings.TrimSuffix(state, "."), blocks[0].Text),
		Action:   "Run preflight. Each finding includes its remedy.", Command: preflightAct(in)}}
}

// failingGates are the gates that fail although no node or service is known to be down.
func failingGates(in *Input, found []Problem) (out []Problem) {
	caused := slices.ContainsFunc(found, func(p Problem) bool { return p.holds() && p.ID != lagging })
	edit, _ := lists.Find(found, func(p Problem) bool { return p.ID == FileEdited })
	described := slices.Concat(edit.Gates, in.lagging().Gates, lists.Map(in.Traffic.Open(), gates.GateOfIncident))
	for _, v := range in.verdicts(gates.Fail) {
		deletesRecords := v.Profile().Has(gates.Urgent)
		explained := caused && !deletesRecords || slices.Contains(described, v.Gate)
		starting := in.State.Finished && in.Now.Sub(v.Since) < minSlowDuration // after the migration, operators restart nodes as they like
		expected := starting || later(in, v) || underWay(in, v)
		if explained || expected {
			continue
		}
		p := gateProblem(in, v.Verdict)
		if p.ID, p.causeID = ConditionID(v.Gate), v.Gate; deletesRecords {
			p.rank, p.harm = urgent, gates.DataLoss
		}
		p.Hides = gateNames(lists.Filter(in.Judgement.Verdicts, func(other gates.Judged) bool { return other.WaitsFor == v.Gate }))
		out = append(out, p)
	}
	slices.SortStableFunc(out, func(a, b Problem) int { return len(b.Hides) - len(a.Hides) })
	return out
}

// underWay reports whether the open step is expected to fail this gate and is on time.
func underWay(in *Input, v gates.Judged) bool {
	profile := v.Profile()
	inGrace := profile.Grace > 0 && in.Now.Sub(v.Since) <= profile.Grace
	step, ok := in.State.OpenStep()
	begun := slices.ContainsFunc(step.Actions, func(a plan.Action) bool { return !in.State.Run.Actions[a.ID].Begun.IsZero() })
	affectedByStep := slices.Contains(step.Done, v.Gate) || profile.Has(gates.FailsInDrills) || len(in.Busy) > 0
	onlyAfterStep := ok && len(lists.Without(v.Sets, []string{gates.StepKey(step.ID, "done")})) == 0
	_, acting := pendingAction(in, step)
	switch fails := v.Result == gates.Fail; {
	case expectedWhileJoining(in, v), awaitsCanary(in, v), inGrace, drillOnTime(in) && begun && affectedByStep:
		return true
	case !onlyAfterStep, step.Kind.Soaks(): // a soak only watches these gates
		return false
	case step.Kind == plan.Watch:
		seen := orZero(in.Snapshot.OldClients)
		return len(seen.Clients)+len(seen.Blind) == 0
	case step.Kind != plan.Roll: // the effects of an action take a while to show
		justActed := in.Now.Sub(phases.Latest(in.State.Run.OpenedAt, in.State.Run.LastEffect)) <= minSlowDuration
		mayTakeLong := delayedBySync(in) || step.Untimed()
		return acting || justActed || mayTakeLong
	case fails && profile.Has(gates.Permanent):
		return false
	case fails && profile.Has(gates.Urgent):
		return in.Now.Sub(v.Since) < noticeAfter
	default: // a gate says nothing about a start that has not happened
		return acting || !stepIsSlow(in)
	}
}

// waitingFor is the cause of a wait that is no problem yet.
func waitingFor(in Input) string {
	for _, set := range in.Decision.Awaits {
		if v, ok := in.Judgement.Holding(set); ok && v.Result == gates.Unknown {
			return truncateReason(v.Reason().String()) + ". It keeps polling, and reports a problem after " + formatDuration(v.UnknownLimit())
		} else if ok {
			return truncateReason(v.Reason().Summary)
		}
	}
	return truncateReason(in.Decision.Why)
}

// failingSince is when the first of these gates stopped passing; zero if none did.
func failingSince(in *Input, names []string) time.Time {
	held := lists.Filter(in.Judgement.Verdicts, func(v gates.Judged) bool { return v.Result != gates.Pass && slices.Contains(names, v.Gate) })
	return earliest(lists.Map(held, func(v gates.Judged) time.Time { return v.Since }))
}

func faultOf(gate string) string { return gateInfo(gate).Fault }

// verdicts are those with a result, of the gates that matter now.
func (in *Input) verdicts(result gates.Result) []gates.Judged {
	return lists.Filter(in.Judgement.Verdicts, func(v gates.Judged) bool { return v.Result == result && matters(*in, v) })
}

func gateNames(verdicts []gates.Judged) []string {
	return lists.Map(verdicts, func(v gates.Judged) string { return v.Gate })
}

// overriddenGates lists what still fails, although it holds nothing.
func overriddenGates(in *Input, _ []Problem) []Problem {
	return lists.Map(lists.Filter(in.Judgement.Verdicts, func(v gates.Judged) bool { return v.Accepted }), func(v gates.Judged) Problem {
		p, _ := Problem{Headline: v.Headline(), Cause: v.Summary}.aboutBatch(in, v.Gate)
		return Problem{ID: ConditionID(v.Gate), Accepted: true, rank: background, Gates: []string{v.Gate}, Headline: p.Headline, Cause: p.Cause}
	})
}

// pendingAction is the first action that the step has yet to complete before its gates count.
func pendingAction(in *Input, step plan.Step) (plan.Action, bool) {
	if step.ID == "" {
		return plan.Action{}, false
	}
	return lists.Find(in.State.Work(step), func(a plan.Action) bool { return !in.State.Run.Actions[a.ID].Succeeded() })
}
