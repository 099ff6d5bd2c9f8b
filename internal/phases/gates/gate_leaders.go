package gates

import (
	"slices"

	"migrator/internal/base/humanize"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
)

const PreferredLed = "preferred-leaders" // after the election that follows a roll

var preferredLedGate = availability(PreferredLed, "MIG196", "Partitions that had their preferred leader before the plan have it again.",
	"Some partitions do not have their preferred leader.", judgePreferredLed)

// judgePreferredLed looks at what the election has done: a request that Kafka
// refuses, or half of it, leaves brokers with more leaders than they had.
func judgePreferredLed(l *look) {
	l.todo = advice{"The service repeats the election up to ten times.",
		"If the leaders do not move, run kafka-leader-election.sh --election-type PREFERRED --all-topic-partitions and check its output. You can also override the gate for these partitions; the only effect is uneven load."}
	if l.v.Step == nil { // an election has no batch, so needStep would want too much
		l.unsure("there is no current or next step")
		return
	}
	partitions, ok := l.partitions()
	if !ok {
		return
	}
	left := make(map[string]bool, len(l.v.Step.NotPreferred))
	for _, name := range l.v.Step.NotPreferred {
		left[name] = true
	}
	away := 0
	for _, p := range partitions {
		name := partitionName(p.Topic, p.Partition)
		switch {
		case !ledByAnother(p), left[name]:
		case !slices.Contains(p.ISR, p.Replicas[0]):
			away++
		case l.v.Memory.unelected != nil && !l.v.Memory.unelected[name]:
		default:
			l.bad(name, "%s is led by broker %d, although its preferred leader %d is in the ISR", name, p.Leader, p.Replicas[0])
		}
	}
	l.pass("every partition that had its preferred leader before the plan has it again")
	if away > 0 {
		l.note("%s another leader, because the preferred leader is not in the ISR", humanize.Count(away, "partition has", "partitions have"))
	}
}

func ledByAnother(p facts.Partition) bool {
	return p.HasLeader && len(p.Replicas) > 0 && p.Leader != p.Replicas[0]
}

// observeUnelected keeps the partitions that have lacked their preferred leader throughout an
// election step. One that loses it later, as by a reassignment, is no result of the restarts.
func observeUnelected(old map[string]bool, v *View, shared *round) map[string]bool {
	if v.Step == nil || v.Step.Kind != plan.Elect || !v.Step.Opened {
		return nil
	}
	partitions, ok := (&look{v: v, round: shared}).partitions()
	if !ok {
		return old
	}
	next := map[string]bool{}
	for _, p := range partitions {
		if !ledByAnother(p) {
			continue
		}
		if name := partitionName(p.Topic, p.Partition); old == nil || old[name] {
			next[name] = true
		}
	}
	return next
}
