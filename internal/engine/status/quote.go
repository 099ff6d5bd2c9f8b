package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

const (
	// errorLead is how long before the first sign of a problem its cause may have been logged.
	errorLead = 45 * time.Second
	// errorRepeats is how often Kafka repeats an error that persists, at the least.
	errorRepeats = time.Minute
)

// withKafkasError puts the first new error before migrator's own explanation of a problem.
func withKafkasError(in *Input, p Problem) string {
	step, open := in.State.OpenStep()
	_, isGate := gates.Describe(string(p.ID))
	failedStep := open && (p.ID == StepBlocked && in.State.Blocked.Step != "" || p.ID == StepSlow || isGate && slices.Contains(step.Done, string(p.ID)))
	ofCanary := p.ID == CanaryCannotWrite || p.fails(in, gates.CanaryHealthy, gates.ClientsServed, gates.MetadataWrite)
	if p.Recovering || !p.quotes && !failedStep && !ofCanary && !p.fails(in, gates.NoControllerFault, gates.SomeoneActs) {
		return p.Cause
	}
	since := cmp.Or(p.Since, failingSince(in, p.Gates), in.Now).Add(-errorLead)
	nodes := p.Nodes
	if failedStep {
		since, nodes = in.State.Run.OpenedAt, slices.Concat(nodes, step.Batch)
	}
	if p.ID != NodeDown { // a node exits for its own reason
		holder, _ := in.Snapshot.Holder.Get()
		nodes = slices.Concat(nodes, cluster.IDs(in.Inventory.Controllers), []int32{holder.ID})
	}
	quote := ""
	if id, e, found := firstNewError(in, nodes, since); found && !strings.Contains(p.Cause, e.Text) {
		quote = fmt.Sprintf("%s logged “%s”", nodeList(*in, []int32{id}), truncateReason(e.Text))
	}
	if canary, _ := in.Snapshot.CanaryStats.Get(); ofCanary && canary.LastError.Last.After(since) {
		quote = strings.TrimSuffix("the canary got “"+truncateReason(canary.LastError.Text)+"”; "+quote, "; ")
	}
	if quote == "" {
		return p.Cause
	}
	return humanize.Sentences(quote, humanize.Capitalize(p.Cause))
}

// firstNewError prefers an error that persists or has ended its process, because a starting node
// logs some that pass.
func firstNewError(in *Input, nodes []int32, since time.Time) (node int32, first facts.LoggedError, found bool) {
	firstMatters := false
	for _, id := range nodes {
		logged, _ := in.Snapshot.Errors[id].Get()
		running, _ := in.Snapshot.Running[id].Get()
		for _, e := range logged {
			recurs := e.Last.Sub(e.First) > noticeAfter && in.Snapshot.Errors[id].Begun().Sub(e.Last) < errorRepeats
			matters := recurs || !running
			better := !found || matters && !firstMatters || matters == firstMatters && e.First.Before(first.First)
			if better && e.First.After(since) {
				node, first, found, firstMatters = id, e, true, matters
			}
		}
	}
	return node, first, found
}
