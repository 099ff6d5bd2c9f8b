package gates

import (
	"fmt"
	"strings"

	"migrator/internal/configgen"
	"migrator/internal/kafka/facts"
)

const SettingsPlanned = "settings-planned"

var settingsPlannedGate = safety(SettingsPlanned, "MIG158", "The effective configs of the batch match its properties files.",
	"A restarted broker has configs that differ from the plan.", judgeSettingsPlanned, ModeReached)

// judgeSettingsPlanned compares what brokers say they run with to the planned
// file, of which a person gave us only a copy: the file on the node may be
// another one. What is dynamic, secret or from a config provider cannot be compared.
func judgeSettingsPlanned(l *look) {
	l.todo = "The node was started with a different properties file, or something overrides the file. Install the planned file and restart the node."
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
				if text := otherwise(doc, s); text != "" {
					l.bad("", "%s: %s", n.Name(), text)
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
