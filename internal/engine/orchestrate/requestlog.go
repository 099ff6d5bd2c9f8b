package orchestrate

import (
	"slices"

	"migrator/internal/phases"
	"migrator/internal/phases/plan"
)

// WatchedLogLevels returns the blob with the request loggers' saved levels while the watch for old
// clients has raised them. It is empty at other times, and if another service holds the lock.
func (m *Machine) WatchedLogLevels() string {
	in := m.board.now().input
	step, _ := in.State.OpenStep()
	pending := slices.ContainsFunc(step.Actions, func(a plan.Action) bool { return !in.State.Run.Actions[a.ID].Succeeded() })
	if step.Kind != plan.Watch || pending || new(phases.Lock).See(in.Snapshot).Denied() {
		return ""
	}
	return in.State.LogLevels
}
