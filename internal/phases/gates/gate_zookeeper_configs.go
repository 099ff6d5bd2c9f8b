package gates

import (
	"cmp"
	"slices"
	"strings"

	"migrator/internal/base/sanitize"
)

// ZooKeeperConfigs holds the steps after which a broker would read topic configs from ZooKeeper.
const ZooKeeperConfigs = "zookeeper-configs"

var zooKeeperConfigsGate = availability(ZooKeeperConfigs, "MIG501", "A broker in ZooKeeper mode accepts every topic config.",
	"A topic config prevents brokers from starting in ZooKeeper mode.", judgeZooKeeperConfigs, QuorumFormed).
	with(Profile{ManualCheck: "`kafka-configs.sh --describe --entity-type topics` shows neither " + copyDisable + "=true nor " + deleteOnDisable + "=true"})

// A KRaft controller accepts these topic configs (KIP-950), and dual write copies them. A broker in
// ZooKeeper mode then exits at startup, even if the topic is not tiered.
const (
	copyDisable     = "remote.log.copy.disable"
	deleteOnDisable = "remote.log.delete.on.disable"
)

var kraftOnlyAdvice = advice{"Only KRaft supports " + copyDisable + " and " + deleteOnDisable + ". A broker that starts in ZooKeeper mode or migration mode would exit.",
	"Remove the config with `kafka-configs.sh --bootstrap-server HOST:PORT --alter --topic TOPIC --delete-config CONFIG`; a tiered topic then resumes its uploads. If MirrorMaker copies it, add it to config.properties.exclude."}

func judgeZooKeeperConfigs(l *look) {
	l.todo = kraftOnlyAdvice
	l.pass("%s", cmp.Or(l.checkKRaftOnlyConfigs(), "no topic has a config that only KRaft supports"))
}

// checkKRaftOnlyConfigs returns the reason if the check does not apply.
func (l *look) checkKRaftOnlyConfigs() string {
	// Before the takeover, Kafka rejects these configs. After the controllers have stopped, nobody can remove them.
	if why := l.nothingToDrain(); why != "" {
		return why
	}
	lg, _ := use(l, "metadata log", l.v.Snapshot.Log)
	var found []string
	for topic, configs := range lg.Image.TopicConfigs {
		for _, key := range []string{copyDisable, deleteOnDisable} {
			if strings.EqualFold(strings.TrimSpace(configs[key]), "true") {
				found = append(found, "topic "+sanitize.Line(topic)+" has "+key+"=true")
			}
		}
	}
	slices.Sort(found)
	for _, text := range found {
		if len(l.problems) == 0 {
			l.todo = kraftOnlyAdvice
		}
		l.bad(text, "%s, with which no broker can start in ZooKeeper mode", text)
	}
	return ""
}
