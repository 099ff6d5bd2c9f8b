package recovery

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/upgrade"
)

// ServiceStopped is the confirmation for a cluster that a service may manage. The checks
// for a running service cannot see one on another host once ZooKeeper is gone.
const ServiceStopped = "the service is stopped"

// EmergencyNote describes what --emergency overrides.
const EmergencyNote = "EMERGENCY OVERRIDE: gates.command is skipped, failing hooks are ignored, and a running service does not block the plan. The checks that protect data still apply."

// WithPolicy adds the hooks and gates of migrations.yaml to a plan, and seals it again.
func WithPolicy(p Plan, m config.Migration, emergency bool) Plan {
	if len(p.Steps) == 0 {
		return p
	}
	if !m.QuorumOnly && !slices.Contains(p.Sentences, ServiceStopped) {
		p.Sentences = append(p.Sentences, ServiceStopped)
	}
	p.LastPlan = m.QuorumOnly || p.state == cluster.StatePostMigration && (m.Installs(cluster.Series4) == "" || p.metadataLevel > upgrade.BridgeLevel)
	if len(m.Hooks.Freeze) > 0 {
		p.Steps = slices.Insert(slices.Clone(p.Steps), 0, Step{Kind: Freeze, Text: "run the freeze hook"})
	}
	if len(m.Hooks.Thaw) > 0 && p.Aborts == "" { // after an abort, the next recovery thaws
		p.Steps = append(p.Steps, Step{Kind: Thaw, Text: fmt.Sprintf("run the thaw hook with MIGRATOR_LAST_PLAN=%t", p.LastPlan)})
	}
	var around []string
	for _, c := range []struct {
		name string
		set  bool
	}{{"gates.command", len(m.Gates.Command) > 0 && !emergency}, {"hooks.before_node", len(m.Hooks.BeforeNode) > 0}, {"hooks.after_node", len(m.Hooks.AfterNode) > 0}} {
		if c.set {
			around = append(around, c.name)
		}
	}
	if len(around) > 0 {
		p.Price = append(p.Price, "Each rolling restart of a broker runs "+strings.Join(around, ", ")+". Controller steps do not.")
	}
	if m.Approvals > 1 {
		p.Price = append(p.Price, "`approvals: 2` does not apply: one operator approves this plan.")
	}
	if p.Emergency = emergency; emergency {
		p.Sentences = slices.DeleteFunc(slices.Clone(p.Sentences), func(s string) bool { return s == ServiceStopped })
		p.Price = append(p.Price, EmergencyNote)
	}
	p.computeDigest()
	return p
}
