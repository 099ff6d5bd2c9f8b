package findings

import (
	"fmt"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/configgen"
	"migrator/internal/kafka/configdef"
	"migrator/internal/phases/gates"
)

var unreadableValues = row{Row{Code: "MIG244", Severity: Block, Kind: gates.Safety, BreaksRestart: true, Title: "A topic or broker config has a value that Kafka cannot parse.",
	Why:       "Each controller that becomes active resigns with NumberFormatException, so the cluster has no stable controller.",
	Reference: "Kafka 3.9 QuorumController, ConfigDef"}, checkUnreadableValues}

// checkUnreadableValues: brokers in ZooKeeper mode keep a value that Kafka cannot read
// and go on with the one before. The next controller reads it anew, and gives up.
func checkUnreadableValues(l *look) {
	for _, kind := range []string{"topics", "brokers"} {
		scope := map[string]configdef.Scope{"topics": configdef.Topic, "brokers": configdef.Broker}[kind]
		for _, e := range l.entities(kind) {
			for _, key := range sortedKeys(e.values) {
				value := e.values[key]
				s, known := configdef.Find(scope, key)
				if !known || strings.Contains(value, "${") {
					continue
				}
				if why := s.Unreadable(value); why != "" {
					l.found(e.path, fmt.Sprintf("%s=%q: %s", key, sanitize.Line(configgen.Redact(key, value)), why), l.valueRemedy(e, s, value))
				}
			}
		}
	}
}

// valueRemedy avoids kafka-configs.sh where it fails: the tool first describes the configs,
// and a ZooKeeper-mode broker can describe only a value that it can parse after trimming.
func (l *look) valueRemedy(e entity, s configdef.Setting, value string) string {
	if l.s.copied() || s.Validate(strings.TrimSpace(value)) == "" {
		return s.Mend(l.bootstrap(), e.kind, e.name, value)
	}
	return noRestartYet + e.editRemedy("Write the intended value of "+s.Key+" into the znode. Remove the key only if the default is safe.")
}

// alter begins a command that changes settings of one entity, or of all by default.
func (l *look) alter(kind, name string) string {
	return configdef.Alter(l.bootstrap(), kind, name)
}

func (l *look) bootstrap() string { return strings.Join(l.s.Migration.Kafka.Bootstrap, ",") }
