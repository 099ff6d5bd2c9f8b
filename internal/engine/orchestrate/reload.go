package orchestrate

import "migrator/internal/config"

// reloaded is the part of the configuration that a reload replaces.
type reloaded struct {
	windows   *config.Windows
	unapplied string
}

// Reconfigure replaces the change windows. unapplied describes a change to this cluster in
// migrations.yaml that is not in effect; until it is empty, no plan starts without an operator.
func (m *Machine) Reconfigure(windows *config.Windows, unapplied string) {
	m.reloaded.Store(&reloaded{windows, unapplied})
	select {
	case m.reconfigured <- struct{}{}: // a stop that is being prepared must see a new freeze at once
	default:
	}
}

func (e *env) windows() *config.Windows { return e.reloaded.Load().windows }
