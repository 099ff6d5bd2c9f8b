package gates

import (
	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/facts"
)

// NoReassign holds a restart while a reassignment could make it unsafe.
const NoReassign = "no-reassignment"

var noReassignGate = availability(NoReassign, "MIG145", "No partition reassignment makes the next restart unsafe.",
	"A partition reassignment makes the next restart unsafe.", needsBroker(judgeNoReassign))

// judgeNoReassign lets most reassignments run: the controllers are 3.9, which has the fix for
// KAFKA-16120, and Kafka carries a reassignment through the migration and through a revert.
// The ISR gates check today's replicas; this one checks those that remain afterward.
func judgeNoReassign(l *look) {
	l.todo = advice{action: "If the reassignment finished while the batch is down, the partition would fall below min.insync.replicas. Wait for it to finish, or cancel it with kafka-reassign-partitions.sh --cancel."}
	running, ok := use(l, "reassignments in progress", l.v.Snapshot.Reassigning)
	if !ok {
		return
	}
	if len(running) == 0 {
		l.pass("no reassignment is in progress")
		return
	}
	if step := l.v.Step; step != nil && len(step.Batch) > 0 {
		hosted, _ := l.hosted()
		for _, p := range hosted {
			l.checkTarget(p)
		}
	}
	names := make([]string, 0, len(running))
	for _, r := range running {
		names = append(names, partitionName(r.Topic, r.Partition))
	}
	l.pass("%s in progress and can continue: %s", humanize.Count(len(names), "reassignment is", "reassignments are"), listed(names, ", "))
}

func (l *look) checkTarget(p *facts.Partition) {
	removing := p.Move.Get().Removing
	if len(removing) == 0 {
		return
	}
	target := lists.Without(p.Replicas, removing)
	left := len(l.without(target))
	if left == len(target) {
		return
	}
	_, ok := useAged(l, "effective min.insync.replicas", l.v.Snapshot.MinISR, minISRRule(l.v))
	need, known := l.v.Snapshot.MinISRDuring(p.Topic, l.v.Step.MinISR)
	switch name := partitionName(p.Topic, p.Partition); {
	case !ok:
	case !known:
		l.unsure("effective min.insync.replicas of topic %s", sanitize.Line(p.Topic))
	case left < need:
		l.bad(name, "%s is being reassigned to %s, which leaves %d without the batch, but min.insync.replicas is %d", name, idList(target), left, need)
	}
}
