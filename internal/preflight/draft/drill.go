package draft

import (
	"time"

	"migrator/internal/kafka/zksync"
)

// Estimates are what clients would experience.
type Estimates struct {
	Failover time.Duration // without a controller, in a drill in load
}

func (c Cluster) drill(line func(string, ...any)) {
	const early = "load also tests a failover while a revert takes only one rolling restart"
	var limit string
	if c.Pods != nil {
		limit = ", max_unavailable: 30s"
		line("    # A killed pod's address disappears, so the brokers wait for a timeout in a drill.")
	}
	if c.Estimates != nil && c.Estimates.Failover >= zksync.Noticeable {
		line("    drill: {phase: dual-write%s}  # a drill in %s, but would leave the brokers without a controller for about %s", limit, early, c.Estimates.Failover.Round(time.Second))
		return
	}
	line("    drill: {phase: [load, dual-write]%s}  # the drill in %s", limit, early)
}
