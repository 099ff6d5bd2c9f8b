package findings

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
)

// dynamicConfigs returns the dynamic configs of all brokers as input for
// configgen.EffectiveDynamic.
func (l *look) dynamicConfigs() map[string]map[string]*string {
	all := map[string]map[string]*string{}
	for _, e := range l.entities("brokers") {
		all[e.name] = map[string]*string{}
		for key, value := range e.values {
			all[e.name][key] = configgen.Told(key, value)
		}
	}
	return all
}

var dynamicOverrides = row{Row{Code: "MIG235", Severity: Info, Copy: true, Title: "Dynamic configs override values in the brokers' properties files.",
	Why:       "The properties file does not show the effective configs, and a KRaft broker starts with the file alone.",
	Reference: "KIP-226"}, checkDynamicOverrides}

// checkDynamicOverrides reports dynamic configs that override a broker's properties file.
func checkDynamicOverrides(l *look) {
	all := l.dynamicConfigs()
	for _, f := range l.brokerFiles() {
		diffs := l.differences(f, all)
		for _, d := range configgen.Differing(f.doc, configgen.EffectiveDynamic(f.node.ID, all)) {
			reportedElsewhere := slices.ContainsFunc(diffs, func(s configgen.Different) bool { return s.Dynamic && s.Key == d.Key })
			if reportedElsewhere || strings.Contains(d.Value, "${") {
				continue // MIG411 and MIG412 report differences, and MIG239 reports placeholders
			}
			l.found(f.at(d.Key), fmt.Sprintf("the effective value is %s=%s, from %s", d.Key, sanitize.Line(d.Value), d.From),
				"No action is needed. The broker's KRaft properties file gets the effective value, and the plan shows the change.")
		}
	}
}

var dynamicSecrets = row{Row{Code: "MIG236", Severity: Warn, Copy: true, Title: "Listener keystores or credentials are set dynamically.",
	Why:       "A KRaft broker starts with the values from its file and then applies the dynamic values as a change. If Kafka rejects that change, for example for a certificate with a different name, the broker discards all dynamic configs, and migrator stops it.",
	Reference: "KAFKA-17431, KAFKA-18403"}, checkDynamicSecrets}

// checkDynamicSecrets reports dynamic listener secrets, which migrator does not write to the
// properties file. It skips a secret if the file is known to have the same value.
func checkDynamicSecrets(l *look) {
	all, stored := l.dynamicConfigs(), map[string]map[string]string{}
	for _, e := range l.entities("brokers") {
		stored[e.path] = e.values
	}
	for _, f := range l.brokerFiles() {
		for _, d := range configgen.EffectiveDynamic(f.node.ID, all) {
			if d.Secret && configgen.Opens(f.doc, d.Key) && !configgen.SameSecret(f.doc, d.Key, stored[d.From][d.Key]) {
				l.found(f.at(d.Key), d.Key+" is also set in "+d.From+", and the value in the file differs or cannot be compared",
					"Write the effective value into the broker's properties file, including the location and type of any keystore or truststore. A KRaft broker opens its listeners with the values from the file, and switches only if Kafka allows the change.")
			}
		}
	}
}

var dynamicObstacles = row{Row{Code: "MIG240", Severity: Block, Kind: gates.Safety, Title: "A broker cannot start in migration mode or KRaft mode with its dynamic configs.",
	Why:       "It exits at startup, opens a listener without its keystore or credentials, or discards all dynamic configs, including retention.",
	Reference: "KAFKA-17431, Kafka 3.9 DynamicBrokerConfig"}, checkDynamicObstacles}

// checkDynamicObstacles reports dynamic configs that prevent a broker from starting with the file
// that migrator can generate.
func checkDynamicObstacles(l *look) {
	all, listener := l.dynamicConfigs(), l.s.Migration.Quorum.Listener
	q := configgen.Quorum{ListenerName: listener.Name, ListenerProtocol: listener.Protocol}
	for _, f := range l.brokerFiles() {
		for _, o := range configgen.Obstacles(l.withSettings(f), configgen.EffectiveDynamic(f.node.ID, all), q) {
			fix := o.Fix + "."
			if o.Delete {
				fix = o.Fix + ": " + l.alterCommand("brokers", fmt.Sprint(f.node.ID)).With("--delete-config %v", o.Key).String()
			}
			l.found(f.at(o.Key), o.Key+" "+o.Why, fix)
		}
	}
}

// withSettings returns a broker's properties plus its settings from migrations.yaml.
func (l *look) withSettings(f propertiesFile) *configgen.Document {
	doc, err := configgen.Parse(f.file.Content)
	if err != nil {
		return f.doc
	}
	for _, s := range f.node.SettingsIn(cluster.KRaft) {
		// A secret that cannot be resolved yet still counts as set.
		if value, err := s.Text(); err != nil {
			_ = doc.Append(s.Key, "later")
		} else {
			_ = doc.Append(s.Key, value)
		}
	}
	return doc
}
