package demo

import (
	"cmp"
	"fmt"

	"migrator/internal/base/cmdline"
	"migrator/internal/engine/status"
	kafka "migrator/internal/kafka/cluster"
	"migrator/internal/phases/planner"
	"migrator/internal/preflight"
)

// Inspection contains the data that preflight and plan show for a simulated cluster.
// They read a real cluster directly, but this one exists only in the demo's memory.
type Inspection struct {
	Status    status.Status
	Preflight preflight.Report
	Routes    []planner.Route
	Target    string // the Kafka version at the end of the routes
}

// Inspect returns an Inspection.
func (d *Demo) Inspect(name string) any {
	c := d.cluster(name)
	m, _ := d.Service.Config(name)
	s, snapshot := c.machine.Status(), c.machine.Facts()
	seen := preflight.SeenByService(s, snapshot)
	return Inspection{Status: s, Preflight: preflight.Observed(m, s, snapshot), Routes: seen.Routes(m, m.Roll.RestartTime), Target: cmp.Or(m.Installs(kafka.Series4), m.Bridge())}
}

func (c *cluster) startCommand(id int32) []string {
	return []string{"migrator", "demo", "start", c.name, "--node", fmt.Sprint(id)}
}

// Start does what an operator would do on the host of a crashed node.
func (d *Demo) Start(name string, id int32) error {
	c := d.cluster(name)
	if !c.sim.Crashed(id) {
		return fmt.Errorf("%s has no crashed node %d: %s shows what to do", name, id, cmdline.For(name, "migrator status").Code())
	}
	c.sim.Repair(id)
	return nil
}
