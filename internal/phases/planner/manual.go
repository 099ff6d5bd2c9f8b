package planner

import (
	"slices"

	"migrator/internal/config"
	"migrator/internal/phases/plan"
)

// byHand marks the actions on manual nodes, which an operator performs.
func (b *Builder) byHand(s plan.Step) plan.Step {
	s.Actions = slices.Clone(s.Actions)
	for i, a := range s.Actions {
		if a.Node == nil {
			continue
		}
		n, ok := b.In.Migration.Node(*a.Node)
		s.Actions[i].Manual = ok && n.Access.IsManual()
	}
	return s
}

// formatOf returns a controller's format command. For a manual node, it defaults to
// kafka-storage.sh.
func formatOf(n config.Node, quorumMode string) []string {
	if len(n.Commands.Format) > 0 || !n.Access.IsManual() {
		return n.Commands.Format
	}
	argv := []string{"kafka-storage.sh", "format", "--cluster-id={cluster_id}", "--release-version={metadata_version}", "--config", n.Properties}
	if quorumMode == "dynamic" {
		argv = append(argv, "--initial-controllers={initial_controllers}")
	}
	return argv
}

func doer(manual bool) string {
	if manual {
		return "an operator"
	}
	return "the service"
}
