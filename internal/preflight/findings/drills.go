package findings

import (
	"fmt"
	"slices"
	"time"

	"migrator/internal/config"
)

// twoTries is how long a broker may try to reach a controller whose address is gone,
// by default twice socket.connection.setup.timeout.ms and a fifth.
const twoTries = 25 * time.Second

var vanishingControllers = row{Row{Code: "MIG389", Severity: Warn, Title: "The crash drill may exceed its time limit.",
	Why: "Brokers wait for a killed controller whose IP address has disappeared, so the drill fails and the soak cannot complete.", Reference: "Kafka 3.9 documentation, socket.connection.setup.timeout.ms"}, checkVanishingControllers}

// checkVanishingControllers: a killed container takes its address along. Nobody refuses
// the brokers' connections then, and each try ends by its time alone.
func checkVanishingControllers(l *look) {
	d := l.s.Migration.Drill
	if !slices.Contains(d.Kinds, "crash") || d.MaxUnavailable >= twoTries {
		return
	}
	var nodes []config.Node
	for _, n := range l.controllerNodes() {
		// A container that Compose has not created yet cannot be inspected, and has its own address by default.
		m, _ := l.s.Machines[n.ID].Managed.Get()
		if n.Access.IsPod() || m.Container == nil && n.Composed() || m.Container != nil && m.Container.OwnAddress {
			nodes = append(nodes, n)
		}
	}
	if len(nodes) > 0 {
		l.about(nodes...).found(nodeNames(nodes), fmt.Sprintf("these containers have their own IP addresses, and drill.max_unavailable is %s", d.MaxUnavailable),
			fmt.Sprintf("Set drill: {phase: %s, max_unavailable: 30s} in migrations.yaml, or set socket.connection.setup.timeout.ms=3000 on the brokers.", d.Phase))
	}
}
