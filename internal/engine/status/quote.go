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
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
)

const (
	// errorLead is how long before the first sign of a problem its cause may have been logged.
	errorLead = 45 * time.Second
	// errorRepeats is how often Kafka repeats an error that persists, at the least.
	errorRepeats = time.Minute
)

// withKafkasError puts the first new error before migrator's own explanation of a problem.
func (p Problem) withKafkasError(in *Input) Problem {
	step, open := in.State.OpenStep()
	ofStep := p.ID == StepBlocked && in.block().Step != "" || p.ID == StepSlow
	failedStep := open && ofStep || slices.Contains(step.Done, string(p.ID))
	ofCanary := p.ID == CanaryCannotWrite || p.fails(in, gates.QuotesCanary)
	logged := (p.traits | p.kind.traits).has(quotesLog) || p.fails(in, gates.QuotesLog)
	hasQuotes := logged || failedStep || ofCanary
	if p.Recovering || !hasQuotes {
		return p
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
	var quotes []string
	if canary, _ := in.Snapshot.CanaryStats.Get(); ofCanary && canary.LastError.Last.After(since) {
		quotes = append(quotes, "the canary got “"+truncateReason(canary.LastError.Text)+"”")
	}
	for _, e := range newErrors(in, nodes, since) {
		if !strings.Contains(p.Cause, e.Text) {
			quotes = append(quotes, fmt.Sprintf("%s logged “%s”", nodeList(*in, []int32{e.node}), truncateReason(e.Text)))
		}
	}
	if len(quotes) == 0 {
		return p
	}
	p.Cause = humanize.Sentences(strings.Join(quotes, "; "), humanize.Capitalize(p.Cause))
	if !p.Transient && (p.disrupts || p.ID == NodeDown) { // the next start would meet the same error
		p.Action = "If the quoted error has a lasting cause, such as a permission or a disk, fix that first. " + p.Action
	}
	return p
}

type nodeError struct {
	facts.LoggedError
	node int32
}

// newErrors returns the first new error. If it has passed, the first one that persists or has ended
// its process follows: either can be the cause.
func newErrors(in *Input, nodes []int32, since time.Time) []nodeError {
	var all []nodeError
	lastError := map[int32]time.Time{}
	for _, id := range nodes {
		logged, _ := in.Snapshot.Errors[id].Get()
		for _, e := range logged {
			if e.First.After(since) {
				all, lastError[id] = append(all, nodeError{e, id}), phases.Latest(lastError[id], e.Last)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b nodeError) int { return a.First.Compare(b.First) })
	lasting := slices.IndexFunc(all, func(e nodeError) bool {
		running, _ := in.Snapshot.Running[e.node].Get()
		ended := !running && lastError[e.node].Sub(e.Last) < noticeAfter
		persists := e.Last.Sub(e.First) > noticeAfter && in.Snapshot.Errors[e.node].Begun().Sub(e.Last) < errorRepeats
		return ended || persists
	})
	if lasting > 0 && all[lasting].Text != all[0].Text {
		return []nodeError{all[0], all[lasting]}
	}
	return all[:min(len(all), 1)]
}
