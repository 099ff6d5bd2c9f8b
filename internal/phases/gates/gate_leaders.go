package gates

import (
	"slices"

	"migrator/internal/base/humanize"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
)

const PreferredLed = "preferred-leaders" // checked after the election that follows a rolling restart

var preferredLedGate = availability(PreferredLed, "MIG196", "Partitions that had their preferred leader before the plan have it again.",
	"Some partitions do not have their preferred leader.", judgePreferredLed)

// judgePreferredLed checks the result of the election. If Kafka rejects all or part of the request,
// some brokers lead more partitions than before.
func judgePreferredLed(l *look) {
	l.todo = advice{"The service repeats the election up to ten times.",
		"If the leaders do not move, run kafka-leader-election.sh --election-type PREFERRED --topic TOPIC --partition NUMBER for one of them, and check its output. Do not elect all leaders at once: during dual write, that can lose records with acks=1. You can also override the gate for these partitions; the only effect is uneven load."}
	if l.v.Step == nil { // needStep requires a batch, and an election has none
		l.unsure("there is no current or next step")
		return
	}
	partitions, ok := l.partitions()
	if !ok {
		return
	}
	exempt := make(map[string]bool, len(l.v.Step.NotPreferred))
	for _, name := range l.v.Step.NotPreferred {
		exempt[name] = true
	}
	outOfISR := 0
	for _, p := range partitions {
		name := partitionName(p.Topic, p.Partition)
		switch {
		case !hasNonPreferredLeader(p), exempt[name]:
		case !slices.Contains(p.ISR, p.Replicas[0]):
			outOfISR++
		case l.v.Memory.unelected != nil && !l.v.Memory.unelected[name]:
		default:
			l.bad(name, "%s is led by broker %d, although its preferred leader %d is in the ISR", name, p.Leader, p.Replicas[0])
		}
	}
	l.pass("every partition that had its preferred leader before the plan has it again")
	if outOfISR > 0 {
		l.note("%s another leader, because the preferred leader is not in the ISR", humanize.Count(outOfISR, "partition has", "partitions have"))
	}
}

func hasNonPreferredLeader(p facts.Partition) bool {
	return p.HasLeader && len(p.Replicas) > 0 && p.Leader != p.Replicas[0]
}

// observeUnelected tracks the partitions that have lacked their preferred leader throughout an
// election step. A partition that loses it later, for example in a reassignment, did not lose it
// because of the restarts.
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
		if !hasNonPreferredLeader(p) {
			continue
		}
		if name := partitionName(p.Topic, p.Partition); old == nil || old[name] {
			next[name] = true
		}
	}
	return next
}
