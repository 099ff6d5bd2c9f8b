package status

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// laggingBrokers leaves out the brokers of a restart that is on time.
func laggingBrokers(in *Input, _ []Problem) []Problem {
	p := in.lagging()
	step, stepping := activeStep(in)
	_, _, slow := checkSlowStep(*in, step)
	restartOnTime := stepping && step.Kind == plan.Roll && !slow
	planned := restartOnTime && !p.needsOperator && len(lists.Without(p.Nodes, step.Batch)) == 0
	if p.ID == "" || planned {
		return nil
	}
	stall := clientStallOf(*in)
	writesWait := in.CanaryRunning && stall != nil && *stall >= clientsWait.Seconds()/2
	if writesWait && p.Transient {
		p.Cause = humanize.Sentences(p.Cause, "The canary's writes have been waiting for "+Lasting(*stall)+".")
		p.Action = "No action is needed yet, but keep watching and restart nothing. migrator says what to do if writes wait for " + formatDuration(clientsWait) + "."
	} else {
		p.Cause = humanize.Sentences(p.Cause, canaryWrites(in))
	}
	return []Problem{p}
}

// lagging scans all partitions, so it does that only once.
func (in *Input) lagging() Problem {
	if in.lag == nil {
		in.lag = new(describeLagging(*in))
	}
	return *in.lag
}

// describeLagging counts partitions and names brokers, if they block a step or would block the
// offered plan.
func describeLagging(in Input) Problem {
	held, waited := failingISRGates(in)
	if len(held) == 0 && in.Decision.Verb != phases.Ask {
		return Problem{}
	}
	short, behind, frozen := underReplicated(in)
	if len(behind) == 0 {
		return Problem{}
	}
	names := nodeList(in, behind)
	// With several brokers, each may lead the partitions that the others miss.
	outOfISR := humanize.Plural(len(behind), nodesAre(&in, behind), "Replicas on "+names+" are") + " out of the ISR."
	c := Problem{ID: lagging, causeID: "lagging", Nodes: behind, Gates: held, Headline: "Waiting for " + names + " to rejoin the ISR.",
		Cause: humanize.Count(short, "under-replicated partition", "under-replicated partitions"), Action: "No action is needed yet. Replicas catch up automatically, and migrator reports it if they take more than a minute."}
	backlog, shrinking := describeCatchUp(in)
	c.Cause += backlog
	// After an override, another gate begins to wait for the same replicas.
	overridden := slices.ContainsFunc(in.State.Accepted, func(a gates.Acceptance) bool { return gates.ProfileOf(a.Gate).Has(gates.AboutISR) })
	slow := waited > minSlowDuration || overridden || anyGate(held, gates.Overdue)
	explained := shrinking || stillLoading(&in) || delayedBySync(&in)
	timedOut := in.State.Blocked != nil && in.State.Blocked.TimedOut
	overdue := slow && !explained || timedOut
	if len(held) == 0 {
		c.Headline, c.causeID = outOfISR, ""
	}
	if shrinking {
		c.Action = "Wait. A step does not time out while the backlog of its brokers shrinks."
	}
	if len(held) == 0 {
		c = c.running("Give the replicas a minute to catch up. If they take longer, look for replica fetcher, disk or network errors with %s.", logsAct(&in, behind[0]))
	}
	if overdue {
		c = c.running("Look for replica fetcher, disk or network errors with %s.", logsAct(&in, behind[0]))
		after := ""
		if waited > minSlowDuration {
			after = " after " + formatDuration(waited)
		}
		c.Headline = fmt.Sprintf("%s %s not rejoined the ISR%s.", humanize.Capitalize(names), humanize.Plural(len(behind), "has", "have"), after)
	}
	if step, _ := in.State.OpenStep(); len(step.Batch) > 0 && len(lists.Without(behind, step.Batch)) > 0 {
		c.Cause += " (this step does not restart " + nodeList(in, lists.Without(behind, step.Batch)) + ")"
	}
	down := slices.DeleteFunc(unreachable(&in, in.Inventory.Brokers), func(id int32) bool {
		return !slices.Contains(behind, id) || outageKindOf(&in, id) == beingRestarted
	})
	if c.Transient = !overdue && len(down) == 0; len(down) > 0 {
		c = c.remediedLike(describeNodes(&in, down))
	}
	holdsRestart := anyGate(held, gates.ProtectsWrites)
	if holdsRestart {
		c.Cause += ", so another restart now would stop writes"
	}
	if len(frozen) == 0 {
		return c
	}
	c.Cause += "; a Kafka bug keeps " + nodeList(in, frozen) + " from changing any ISR until a restart"
	switch remedy, ok := c.withFrozenISRRemedy(&in); {
	case ok:
		if c = remedy; !overdue {
			c.Headline = outOfISR
		}
	case holdsRestart || len(down) > 0: // another cause also blocks the restart, and its advice comes first
	case overdue:
		c = c.restartingFrozenLeader(&in, frozen[0])
	default:
		c.Action = "No action is needed yet. migrator restarts such a broker first if that is safe."
	}
	return c
}

// describeCatchUp continues the count of under-replicated partitions.
func describeCatchUp(in Input) (text string, shrinking bool) {
	c, ok := in.Snapshot.CatchUp.Get()
	if !ok || c.BytesLeft == 0 {
		return "", false
	}
	text = " with " + humanize.Bytes(float64(c.BytesLeft)) + " to copy"
	switch rate := c.BytesPerSecond; {
	case rate == nil:
		return text, false
	case *rate >= 1:
		return text + " at " + humanize.Bytes(*rate) + "/s, about " + formatDuration(max(catchUpTime(in), time.Second)), true
	case *rate <= -1:
		return text + ", growing by " + humanize.Bytes(-*rate) + "/s", false
	}
	return text + ", not shrinking", false
}

// failingISRGates also returns for how long the first of them has failed.
func failingISRGates(in Input) (names []string, waited time.Duration) {
	for _, v := range in.Judgement.Verdicts {
		if v.Result != gates.Fail || !v.Profile().Has(gates.AboutISR) || !matters(in, v) {
			continue
		}
		if names = append(names, v.Gate); !v.Since.IsZero() {
			waited = max(waited, in.Now.Sub(v.Since))
		}
	}
	return names, waited
}

// underReplicated counts such partitions, and lists the brokers that are out of their ISRs
// and the leaders that cannot take them back.
func underReplicated(in Input) (count int, behind, frozen []int32) {
	partitions, _ := in.Snapshot.Partitions().Get()
	missing, stuck := map[int32]bool{}, map[int32]bool{}
	for _, p := range partitions {
		awaited := slices.DeleteFunc(p.OutOfSync(), func(id int32) bool { return in.State.Nodes[id].Lost })
		if !p.UnderReplicated() || len(awaited) == 0 {
			continue
		}
		count++
		if hasFrozenISR(&in, p) {
			stuck[p.Leader] = true
		}
		for _, id := range awaited {
			missing[id] = true
		}
	}
	return count, slices.Sorted(maps.Keys(missing)), slices.Sorted(maps.Keys(stuck))
}
