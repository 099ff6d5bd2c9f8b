package findings

import (
	"slices"

	"migrator/internal/configgen"
)

// keysWithOwnFinding returns the keys in configgen.Differences that have a dedicated finding.
func keysWithOwnFinding() []string { return []string{"zookeeper.session.timeout.ms"} }

var shorterSessions = row{Row{Code: "MIG349", Severity: Warn, Copy: true, Title: "The broker session timeout is shorter in KRaft mode.",
	Why: "A broker pause that ZooKeeper tolerated gets the broker fenced in KRaft mode, and its partitions change leaders.", Reference: "Kafka 3.9 documentation, broker.session.timeout.ms"}, checkShorterSessions}

// checkShorterSessions needs no znodes: the key is never dynamic.
func checkShorterSessions(l *look) {
	l.reportDifferences(nil, func(d configgen.Different) bool { return slices.Contains(keysWithOwnFinding(), d.Key) })
}

var changedSemantics = row{Row{Code: "MIG411", Severity: Info, Copy: true, Title: "A broker config behaves differently after the migration.",
	Why: "A different node reads it, it is ignored, or its meaning changes.", Reference: "Kafka 3.9 KafkaConfig, ControllerServer, BrokerServer"}, checkChangedSemantics}

// checkChangedSemantics reports configs whose meaning changes after a restart or in KRaft mode.
func checkChangedSemantics(l *look) {
	l.reportDifferences(l.dynamicConfigs(), func(d configgen.Different) bool { return !d.Lost && !slices.Contains(keysWithOwnFinding(), d.Key) })
}

var losesEffect = row{Row{Code: "MIG412", Severity: Warn, Copy: true, Title: "A broker config stops having an effect during the migration.",
	Why: "The behavior that it enables stops during the rolling restart, without a log message.", Reference: "Kafka 3.9 KafkaConfig, ControllerServer, BrokerServer"}, checkLosesEffect}

// checkLosesEffect reports configs that are effective now but stop working during the migration.
func checkLosesEffect(l *look) {
	l.reportDifferences(l.dynamicConfigs(), func(d configgen.Different) bool { return d.Lost && !slices.Contains(keysWithOwnFinding(), d.Key) })
}

// reportDifferences reports the selected differences for each broker, in the same wording as the
// notes of a plan.
func (l *look) reportDifferences(dynamic map[string]map[string]*string, include func(configgen.Different) bool) {
	for _, f := range l.zooKeeperBrokers() {
		for _, d := range l.differences(f, dynamic) {
			if include(d) {
				l.found(f.at(d.Key), d.Now+": "+d.Says, d.Remedy()+".")
			}
		}
	}
}

func (l *look) differences(f propertiesFile, dynamic map[string]map[string]*string) []configgen.Different {
	return configgen.DifferencesOf(l.withSettings(f), configgen.EffectiveDynamic(f.node.ID, dynamic), l.s.Migration.ControllerKeys())
}
