package gates

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/configgen"
	"migrator/internal/kafka/facts"
)

const SettingsPlanned = "settings-planned"

var settingsPlannedGate = aboutBatch("node", safety(SettingsPlanned, "MIG158", "The effective configs of the batch match its properties files.",
	"has configs that differ from the plan.", judgeSettingsPlanned, ModeReached))

// judgeSettingsPlanned compares what brokers say they run with to the planned
// file, of which a person gave us only a copy: the file on the node may be
// another one. What is dynamic, secret or from a config provider cannot be compared.
func judgeSettingsPlanned(l *look) {
	l.todo = advice{"The node was started with a different properties file, or something overrides the file.",
		"Install the planned file, or correct its delivery, and restart the node."}
	if !l.needStep() {
		return
	}
	for _, n := range l.batch() {
		file, okFile := on(l, n, n.Name()+"'s properties file", l.v.Snapshot.Files)
		list, okSettings := use(l, n.Name()+"'s configs", l.v.Snapshot.Settings[n.ID])
		if !okFile || !okSettings {
			continue
		}
		doc, err := configgen.Parse(file.Content)
		switch {
		case err != nil:
			l.unsure("%s's properties file: %v", n.Name(), err)
		case len(list) == 0:
			l.unsure("%s returned no configs", n.Name())
		default:
			for _, s := range list {
				planned, _ := doc.Value(s.Name)
				if text := otherwise(doc, s); text != "" && !l.moved(n.ID, s.Name, planned, s.Value) {
					l.bad("", "%s: %s", n.Name(), text)
				}
				if l.leftOver(n.ID, doc, s) {
					l.bad("", "%s: %s is still %q, but the planned file does not have it", n.Name(), s.Name, configgen.Redact(s.Name, s.Value))
				}
			}
		}
	}
	l.pass("%s with the configs from the planned files", running(l.v.Step.Batch))
}

// otherwise says how a setting in force differs from the file; "" when it does
// not, or when the two cannot be compared.
func otherwise(doc *configgen.Document, s facts.Setting) string {
	text, inFile := doc.Value(s.Name)
	fromFile := s.Source == "static" || s.Source == "default"
	if !inFile || !fromFile || s.Sensitive || s.Null || strings.Contains(text, "${") || strings.TrimSpace(text) == "" || configgen.Alike(text, s.Value) {
		return ""
	}
	return fmt.Sprintf("the effective %s is %q (planned: %q)", s.Name, configgen.Redact(s.Name, s.Value), configgen.Redact(s.Name, text))
}

// leftOver reports whether a config is still effective although the planned file lacks it.
// Only keys of a mode and keys that the step rewrites count: Kafka reports others as static
// if they have a synonym in the file.
func (l *look) leftOver(id int32, doc *configgen.Document, s facts.Setting) bool {
	if _, inFile := doc.Value(s.Name); inFile || s.Source != "static" || s.Null || s.Name == "broker.id" || s.Name == "node.id" {
		return false
	}
	if configgen.ModeKey(s.Name) {
		// Confluent's image defines an empty zookeeper.connect, which Kafka treats as unset.
		return s.Name != "zookeeper.connect" || strings.TrimSpace(s.Value) != ""
	}
	before := l.v.Step.Baseline.InForce
	return before != nil && slices.Contains(before.Rewritten[s.Name], id)
}

// moved reports whether the two values differ only because the node's pod has a new address.
func (l *look) moved(id int32, key, a, b string) bool {
	return slices.Contains(l.v.Settings.Pods, id) && configgen.Moved(key, a, b)
}
