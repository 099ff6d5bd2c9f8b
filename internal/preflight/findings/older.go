package findings

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/configdef"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/planner"
)

// olderBrokers are those that have yet to get Kafka 3.9.
func (l *look) olderBrokers() []propertiesFile {
	if l.s.Migration.Installs(cluster.Bridge) == "" {
		return nil
	}
	return slices.DeleteFunc(l.brokerFiles(), func(f propertiesFile) bool {
		release, _ := l.s.Releases[f.node.ID].Get()
		return release == cluster.Bridge
	})
}

var droppedByBridge = row{Row{Code: "MIG455", Severity: Block, Kind: gates.Availability, Start: true, Title: "A broker relies on a config or a default that Kafka 3.9 no longer has.",
	Why: "The broker starts without an error, but clients lose their connection or their quota.", Reference: "Kafka 2.5 and 3.0 upgrade notes"}, checkDroppedByBridge}

// checkDroppedByBridge goes by the effective configs, which include --override.
func checkDroppedByBridge(l *look) {
	changes := slices.DeleteFunc(configdef.ChangesSince(l.s.Migration.Kafka.Version), func(c configdef.Change) bool {
		return c.Effect != configdef.Blocking && (c.Effect != configdef.Translated || !c.Removed)
	})
	if len(changes) == 0 {
		return
	}
	for _, f := range l.olderBrokers() {
		effective, ok := need(l, f.node.Name()+"'s configs", l.s.Effective[f.node.ID], describable)
		for _, c := range changes {
			i := slices.IndexFunc(effective, func(s facts.Setting) bool { return s.Name == c.Key && s.Source != "default" && !s.Null })
			switch {
			case !ok:
			case c.Removed && i >= 0:
				l.removedConfig(f, c, effective[i].Value)
			case !c.Removed && i < 0 && (c.Key != configdef.TLSVersions || f.servesTLS()):
				l.found(f.at(c.Key), c.String(), "Set "+c.Key+" in the broker's properties file: to the old value if clients need it, or else to the new one.")
			}
		}
	}
}

// staticQuotas are the dynamic quotas that replace the removed defaults.
var staticQuotas = map[string]string{"quota.producer.default": "producer_byte_rate", "quota.consumer.default": "consumer_byte_rate"}

func (l *look) removedConfig(f propertiesFile, c configdef.Change, value string) {
	seen := fmt.Sprintf("%s=%s, which Kafka 3.9 ignores", c.Key, configgen.Redact(c.Key, value))
	_, inFile := f.doc.Value(c.Key)
	switch quota := staticQuotas[c.Key]; {
	case c.Effect == configdef.Translated && inFile && (configgen.Alike(f.value(c.Key), value) || strings.Contains(f.value(c.Key), "${")):
	case c.Effect == configdef.Translated:
		l.found(f.at(c.Key), seen+"; the value is not in the properties file", "Move it from --override or the start script into the properties file. The plan software then translates it.")
	case value == c.Was:
	case quota == "":
		l.found(f.at(c.Key), seen, l.remedy("MIG455"))
	case !slices.ContainsFunc(l.entities("clients"), func(e entity) bool { return e.name == configdef.Default && e.values[quota] != "" }):
		l.found(f.at(c.Key), seen, fmt.Sprintf("Set the same limit as a dynamic default, which takes effect without a restart: %s",
			configdef.Alter(l.bootstrap(), "clients", configdef.Default).With("--add-config %v=%v", quota, value)))
	}
}

// servesTLS reports whether a TLS listener uses the broker-wide protocol versions.
func (f propertiesFile) servesTLS() bool {
	return slices.ContainsFunc(listenerNames(f.value("listeners")), func(name string) bool {
		return strings.HasSuffix(f.protocols()[strings.ToUpper(name)], "SSL") && f.onListener(name, configdef.TLSVersions) == ""
	})
}

var changedByBridge = row{Row{Code: "MIG456", Severity: Info, Start: true, Title: "Kafka 3.9 has different defaults, or needs different listener configs.",
	Why: "The new defaults take effect in the plan software, which also translates the listener configs.", Reference: "Kafka 2.5 to 3.9 upgrade notes"}, checkChangedByBridge}

func checkChangedByBridge(l *look) {
	brokers := l.olderBrokers()
	if len(brokers) == 0 {
		return
	}
	for _, text := range planner.NewDefaults(l.s.Migration, l.s.Snapshot) {
		l.found("Kafka "+l.s.Migration.Installs(cluster.Bridge), text, Remedy("MIG456"))
	}
	for _, c := range configdef.ChangesSince(l.s.Migration.Kafka.Version) {
		for _, f := range brokers {
			if _, set := f.doc.Value(c.Key); set && c.Removed && c.Effect == configdef.Translated {
				l.found(f.at(c.Key), c.Key+" was removed in Kafka 3.0", "No action is needed. The plan software writes listeners and advertised.listeners with the same addresses.")
			}
		}
	}
}
