package quorum

import (
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

// Unused reports whether the brokers are known not to depend on the quorum. An argument that is
// unknown has its zero value.
func Unused(phase cluster.Phase, holder facts.Holder) bool {
	return phase == cluster.Initial || holder.Present && !holder.KRaft()
}

// Impact is the effect of a quorum that does not commit, as a clause.
func Impact(unused bool) string {
	if unused {
		return "brokers do not use the quorum yet, but the migration cannot continue"
	}
	return "leader elections and metadata changes have stopped"
}

func (o Observation) describeImpact() string {
	if o.Unused {
		return "The " + Impact(true) + "."
	}
	return "Producers and consumers keep working with the current partition leaders, but " + Impact(false) + "."
}
