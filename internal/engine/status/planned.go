package status

import (
	"slices"
	"strings"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/phases/gates"
)

// plannedDowntime returns the partitions that are unavailable now, as the approved plan announced.
// A step that blocks or restores has none: its downtime has become an outage.
func plannedDowntime(in *Input) []string {
	step, stepping := activeStep(in)
	if !stepping || in.admitting || in.State.Restoring() {
		return nil
	}
	return step.Impact
}

// canaryDownAsPlanned reports whether planned downtime is the only known reason why the canary cannot write.
func canaryDownAsPlanned(in *Input) bool {
	ofCanary := func(partition string) bool {
		return partition[:max(strings.LastIndexByte(partition, '-'), 0)] == in.Config.Canary.Topic
	}
	return slices.ContainsFunc(plannedDowntime(in), ofCanary) && len(unreachable(in, in.Inventory.Brokers)) == 0
}

// unplannedStall is the part of the canary's current stall that follows any planned downtime.
// A step can end before the canary has reconnected.
func unplannedStall(in *Input) time.Duration {
	if canaryDownAsPlanned(in) {
		return 0
	}
	c, _ := in.Snapshot.CanaryStats.Get()
	if in.State.Blocked != nil || in.Monitor.plannedUntil.IsZero() {
		return c.Stall
	}
	return min(c.Stall, in.Snapshot.Begun.Sub(in.Monitor.plannedUntil))
}

// stallIsPlanned also covers the seconds in which the canary reconnects.
func stallIsPlanned(in *Input) bool {
	until := in.Monitor.plannedUntil
	reconnecting := in.State.Blocked == nil && !until.IsZero() && in.Snapshot.Begun.Sub(until) < clientsWait
	return reconnecting || canaryDownAsPlanned(in)
}

// awaitsCanary reports that a gate fails only until the canary has reconnected.
func awaitsCanary(in *Input, v gates.Judged) bool {
	return v.Profile().Has(gates.NeedsCanaryWrite) && stallIsPlanned(in)
}

// withPlannedDowntime adds the announced client impact to the progress of a restart.
func withPlannedDowntime(in *Input, progress string) string {
	count := len(plannedDowntime(in))
	affected := humanize.Plural(len(in.Inventory.Brokers), "all clients, because this is the only broker", humanize.Count(count, "partition", "partitions"))
	return lists.Join("; ", progress, textIf(count > 0, "planned downtime for "+affected))
}
