package findings

import (
	"encoding/json"
	"fmt"
	"path"
	"strings"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/sanitize"
	"migrator/internal/configgen"
	"migrator/internal/kafka/configdef"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/phases/gates"
)

var unreadableValues = row{Row{Code: "MIG244", Severity: Block, Kind: gates.Safety, BreaksRestart: true, Title: "A topic or broker config has a value that Kafka cannot parse.",
	Why:       "Each controller that becomes active resigns with NumberFormatException, so the cluster has no stable controller.",
	Reference: "Kafka 3.9 QuorumController, ConfigDef"}, checkUnreadableValues}

// checkUnreadableValues reports dynamic configs that Kafka cannot parse. ZooKeeper-mode brokers
// store such a value but keep using the previous one. The next controller parses it again and
// resigns.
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

// alterCommand returns the start of a command that changes the configs of one entity or the
// defaults for all.
func (l *look) alterCommand(kind, name string) cmdline.Command {
	return configdef.Alter(l.bootstrap(), kind, name)
}

func (l *look) bootstrap() string { return strings.Join(l.s.Migration.Kafka.Bootstrap, ",") }

var oversizedValues = row{Row{Code: "MIG247", Severity: Block, Kind: gates.Safety, Copy: true, Gate: gates.MetadataFits, Title: "A config or ACL is too long for a metadata record.",
	Why:       "Each active controller exits during the metadata migration, so the cluster has no controller.",
	Reference: "Kafka 3.9 ConfigRecord, AccessControlEntryRecord"}, checkOversizedValues}

func checkOversizedValues(l *look) {
	seen := func(what string, size int) string {
		return fmt.Sprintf("%s has %d bytes, but the limit is %d", what, size, kraftlog.MaxStringBytes)
	}
	for _, e := range l.entities("topics", "brokers", "users", "clients") {
		for _, key := range sortedKeys(e.values) {
			// kafka-configs.sh fails, because no broker can describe such a value.
			if size, fits := kraftlog.LongestString(e.name, key, e.values[key]); !fits {
				l.found(e.path, seen(sanitize.Line(key), size), e.editRemedy("Shorten or remove the value in the znode. A list of throttled replicas can be `*`, and is unused without a reassignment."))
			}
		}
	}
	l.rules(func(z Znode) {
		var stored struct{ ACLs []rule }
		_ = json.Unmarshal(z.Data, &stored) // MIG261 reports a znode that cannot be parsed
		for _, r := range stored.ACLs {
			if size, fits := kraftlog.LongestString(path.Base(z.Path), r.Principal, r.Host); !fits {
				l.found(z.Path, seen("a name in an ACL", size), "Remove that ACL from the znode. "+inShell(zkCommand{verb: "get", path: z.Path}, zkCommand{"set", z.Path, "'JSON'"})+" JSON is the corrected content.")
			}
		}
	})
}
