package gates

import (
	"fmt"

	"migrator/internal/base/cmdline"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

const (
	// BrokersHealthy holds forward progress only, because a restart or a revert may be the repair.
	BrokersHealthy = "brokers-healthy"
	// ScramLoaded is the check of the logins for the batch, before it gets its leaders back.
	ScramLoaded = "scram-loaded"
)

var (
	brokersHealthyGate = availability(BrokersHealthy, "MIG150", "Every running broker reaches the active controller, and has the current metadata and logins.",
		"A running broker lacks metadata, logins or a controller.", judgeBrokersHealthy).
		with(Profile{Traits: Served})
	scramLoadedGate = aboutBatch("broker", availability(ScramLoaded, "MIG198", "The restarted brokers have loaded the SCRAM credentials of the metadata log.",
		"is missing SCRAM credentials.", judgeScramLoaded, Running, NoControllerFault, Restarted, CaughtUp)).
		with(Profile{Traits: Permanent})
)

func judgeBrokersHealthy(l *look) {
	l.todo = advice{"Another restart would move clients to such a broker.", "Follow " + cmdline.For(l.migration(), "migrator status").Code() + "."}
	use(l, "live brokers", l.v.Snapshot.Metadata)
	rule := ageRule{limit: max(l.v.Settings.MaxFactAge, probeMaxAge)}
	if l.v.Idle {
		rule.limit += facts.IdleProbeGap(len(l.brokers()))
	}
	for _, n := range l.brokers() {
		if l.v.Snapshot.API[n.ID].Known() && !l.inBatch(n.ID) {
			useAged(l, "the metadata and logins of "+n.Name(), l.v.Snapshot.Probes[n.ID], rule)
		}
	}
	for _, i := range Impairments(&l.v.Snapshot, l.v.Settings.Inventory) {
		if !i.Brief && !l.inBatch(i.Broker) {
			l.bad(fmt.Sprintf("%s of broker %d", i.Kind, i.Broker), "%s", i.Text)
		}
	}
	l.pass("each running broker follows the active controller, and has the sampled topics, ACLs and credentials")
}

func judgeScramLoaded(l *look) {
	l.todo = advice{"The broker rejects these logins. Kafka can drop all credentials of a mechanism when it replays the deletion of one.", "Restart the broker."}
	if !l.needStep() {
		return
	}
	for _, n := range l.batch() {
		if n.Role != cluster.Broker {
			continue
		}
		use(l, n.Name()+"'s SCRAM credentials", l.v.Snapshot.Probes[n.ID])
		for _, i := range impairmentsOfProbe(n, fresh(l.v, l.v.Snapshot.Probes[n.ID])) {
			switch {
			case i.Kind != facts.LacksLogin:
			case i.Brief:
				l.unsure("%s; checking again", i.Text)
			default:
				l.bad(n.Name(), "%s", i.Text)
				var restart bool
				if l.todo.action, restart = LoginsRemedy(&l.v.Snapshot, i); restart {
					l.restart = &n.ID
				}
			}
		}
	}
	l.pass("the sampled SCRAM credentials are present")
}
