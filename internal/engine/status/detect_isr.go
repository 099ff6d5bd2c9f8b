package status

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

func findLagging(in *Input) reading {
	return reading{affected: nodeSubjects(in.underReplicated().behind), unknown: !in.Snapshot.Partitions().Known()}
}

// unexpectedLag leaves out the brokers of a restart that is on time.
func unexpectedLag(in *Input) []subject {
	p := in.lagging()
	step, stepping := activeStep(in)
	restartOnTime := stepping && step.Kind == plan.Roll && !stepIsSlow(in)
	if planned := restartOnTime && !p.needsOperator && len(lists.Without(p.Nodes, step.Batch)) == 0; planned {
		return nil
	}
	return nodeSubjects(p.Nodes)
}

func describeLag(in *Input, _ []subject) Problem {
	p, stall := in.lagging(), orZero(in.Snapshot.CanaryStats).Stall
	if writesWait := in.CanaryRunning && stall >= clientsWait/2; writesWait && p.Transient {
		p.Cause = humanize.Sentences(p.Cause, "The canary's writes have been waiting for "+humanize.Age(stall)+".")
		p.Action = "No action is needed yet, but keep watching and restart nothing. migrator says what to do if writes wait for " +
			formatDuration(clientsWait) + "."
	}
	p.Cause = humanize.Sentences(p.Cause, canaryWrites(in))
	return p
}

// lagging counts partitions and names brokers. A short lag that holds no plan is no problem.
func (in *Input) lagging() Problem {
	held := gateNames(lists.Filter(in.verdicts(gates.Fail), func(v gates.Judged) bool { return v.Profile().Has(gates.AboutISR) }))
	holdsPlan := len(held) > 0 || in.Decision.Verb == phases.Ask
	lasts := in.Monitor.first(func(t track) bool { return t.id == lagging }).age(in.Now) >= raiseAfter && !overrides(in, gates.AboutISR)
	if !holdsPlan && !lasts || len(in.underReplicated().behind) == 0 {
		return Problem{}
	}
	short := in.underReplicated()
	behind, names := short.behind, nodeList(*in, short.behind)
	backlog, shrinking := describeCatchUp(*in)
	// With several brokers, each may lead the partitions that the others miss.
	outOfISR := humanize.Plural(len(behind), nodesAre(in, behind), "Replicas on "+names+" are") + " out of the ISR."
	p := Problem{ID: lagging, causeID: textIf(len(held) > 0, "lagging"), Nodes: behind, Gates: held,
		Headline: "Waiting for " + names + " to rejoin the ISR.",
		Cause:    humanize.Count(short.count, "under-replicated partition", "under-replicated partitions") + backlog,
		Action:   "No action is needed yet. Replicas catch up automatically, and migrator reports it if they take more than a minute."}
	if !holdsPlan {
		p.rank = background
	}
	waited := in.Now.Sub(cmp.Or(failingSince(in, held), in.Now))
	overdue := lagOverdue(in, held, waited, shrinking)
	switch {
	case overdue:
		p = p.running("Look for replica fetcher, disk or network errors with %s.", logsAct(in, behind[0])).suspectingUnreadLeaders(in)
		p.Headline = fmt.Sprintf("%s %s not rejoined the ISR%s.", humanize.Capitalize(names), humanize.Plural(len(behind), "has", "have"),
			textIf(waited > minSlowDuration, " after "+formatDuration(waited)))
	case len(held) == 0:
		p.Headline = outOfISR
		p = p.running("Give the replicas a minute to catch up. If they take longer, look for replica fetcher, disk or network errors with %s.",
			logsAct(in, behind[0]))
	case shrinking:
		p.Action = "Wait. A step does not time out while the backlog of its brokers shrinks."
	}
	if step, _ := in.State.OpenStep(); len(step.Batch) > 0 && len(lists.Without(behind, step.Batch)) > 0 {
		p.Cause += " (this step does not restart " + nodeList(*in, lists.Without(behind, step.Batch)) + ")"
	}
	if len(held) > 0 && overrides(in, gates.AboutISR) {
		p.Cause += " (the override does not cover this wait)"
	}
	down := lists.Filter(unreachable(in, in.Inventory.Brokers), func(id int32) bool {
		return slices.Contains(behind, id) && outageKindOf(in, id) != beingRestarted
	})
	if p.Transient = !overdue && len(down) == 0; len(down) > 0 {
		p = p.remediedLike(describeNodes(in, down))
	}
	holdsRestart := anyGate(held, gates.ProtectsWrites)
	if p.Cause += textIf(holdsRestart, ", so another restart now would stop writes"); len(short.frozen) == 0 {
		return p
	}
	p.Cause += "; a Kafka bug keeps " + nodeList(*in, short.frozen) + " from changing any ISR until a restart"
	switch remedy, ok := p.withFrozenISRRemedy(in); {
	case ok:
		if p = remedy; !overdue {
			p.Headline = outOfISR
		}
	case holdsRestart || len(down) > 0: // another cause also blocks the restart, and its advice comes first
	case overdue:
		p = p.restartingFrozenLeader(in, short.frozen[0])
	default:
		p.Action = "No action is needed yet. migrator restarts such a broker first if that is safe."
	}
	return p
}

func lagOverdue(in *Input, held []string, waited time.Duration, shrinking bool) bool {
	// After an override, another gate begins to wait for the same replicas.
	slow := waited > minSlowDuration || overrides(in, gates.AboutISR) || anyGate(held, gates.Overdue)
	explained := shrinking || stillLoading(in) || delayedBySync(in)
	return slow && !explained || in.block().TimedOut
}

// overrides reports an override of a gate with one of the traits.
func overrides(in *Input, t gates.Traits) bool {
	return slices.ContainsFunc(in.State.Accepted, func(a gates.Acceptance) bool { return gates.ProfileOf(a.Gate).Has(t) })
}

// describeCatchUp continues the count of under-replicated partitions.
func describeCatchUp(in Input) (text string, shrinking bool) {
	c := orZero(in.Snapshot.CatchUp)
	text = " with " + humanize.Bytes(float64(c.BytesLeft)) + " to copy"
	switch rate := c.BytesPerSecond; {
	case c.BytesLeft == 0:
		return "", false
	case rate == nil:
		return text, false
	case *rate >= 1:
		return text + " at " + humanize.Bytes(*rate) + "/s, about " + formatDuration(max(catchUpTime(in), time.Second)), true
	case *rate <= -1:
		return text + ", growing by " + humanize.Bytes(-*rate) + "/s", false
	}
	return text + ", not shrinking", false
}

// shortage counts the under-replicated partitions.
type shortage struct {
	count  int
	behind []int32 // the brokers that are out of their ISRs
	frozen []int32 // the leaders that cannot take them back
	unread []int32 // the leaders whose server logs migrator cannot read
}

// underReplicated scans all partitions, so it does that only once.
func (in *Input) underReplicated() shortage {
	if in.short != nil {
		return *in.short
	}
	count, missing, stuck, leaders := 0, map[int32]bool{}, map[int32]bool{}, map[int32]bool{}
	for _, p := range lists.Filter(orZero(in.Snapshot.Partitions()), facts.Partition.UnderReplicated) {
		awaited := slices.DeleteFunc(p.OutOfSync(), func(id int32) bool { return in.State.Nodes[id].Lost })
		if len(awaited) == 0 {
			continue
		}
		if count++; hasFrozenISR(in, p) {
			stuck[p.Leader] = true
		}
		leaders[p.Leader] = true
		maps.Copy(missing, lists.Set(awaited))
	}
	unread := lists.Filter(slices.Sorted(maps.Keys(leaders)), func(id int32) bool { return orZero(in.Snapshot.Lines[id]).Unsupported })
	in.short = &shortage{count, slices.Sorted(maps.Keys(missing)), slices.Sorted(maps.Keys(stuck)), unread}
	return *in.short
}
