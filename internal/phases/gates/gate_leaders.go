package gates

import (
	"slices"

	"migrator/internal/base/humanize"
)

const PreferredLed = "preferred-leaders" // after the election that follows a roll

var preferredLedGate = availability(PreferredLed, "MIG196", "Preferred leaders lead again where the cluster had them.",
	"Some partitions are not led by their preferred broker.", judgePreferredLed)

// judgePreferredLed looks at what the election has done: a request that Kafka
// refuses, or half of it, leaves brokers with more leaders than they had.
func judgePreferredLed(l *look) {
	l.todo = "The service elects again, up to ten times. If the leaders stay where they are, run kafka-leader-election.sh --election-type PREFERRED --all-topic-partitions and read what it says, or accept the partitions by name: their brokers carry more load, and nothing else is wrong."
	if l.v.Step == nil { // an election has no batch, so needStep would want too much
		l.unsure("no step is open or next")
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
		case !p.HasLeader, len(p.Replicas) == 0, p.Leader == p.Replicas[0], left[name]:
		case !slices.Contains(p.ISR, p.Replicas[0]):
			away++
		default:
			l.bad(name, "%s is led by broker %d, although its preferred leader %d is in sync", name, p.Leader, p.Replicas[0])
		}
	}
	l.pass("every partition that had its preferred leader before the plan has it again")
	if away > 0 {
		l.note("%s another leader, since the preferred one is not in sync", humanize.Count(away, "partition has", "partitions have"))
	}
}
