package planner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/base/sanitize"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/restartorder"
)

// describeAcksOne says whether a restart protects records with acks=1, and otherwise what it loses.
func (b *Builder) describeAcksOne(s *plan.Step) {
	snap := b.In.Snapshot
	if !restartorder.DelaysLeaderChanges(*s, snap) {
		return
	}
	found := b.acksOneExposure()
	migrates := b.In.Plan.Name == string(cluster.Hybrid) && found.severalBrokers
	if !migrates && !slices.ContainsFunc(s.Batch, func(id int32) bool { return found.leaders[id] }) {
		return
	}
	writes, sampled := snap.Writes.Get()
	why := b.whyUnprotected(*s, writes.LimitRefused)
	if s.LimitsConnections = why == ""; s.LimitsConnections && !found.rebalances {
		return
	}
	why = cmp.Or(why, "the controllers lack "+configgen.SuspendedRebalancing+", and move leaders without disconnecting them")
	topics := found.topics
	// A refused limit must not block a stop when such a producer starts later.
	s.RisksAcksOne = !sampled || len(topics) > 0 || writes.LimitRefused != ""
	if slices.ContainsFunc(b.Steps, func(earlier plan.Step) bool { return earlier.RisksAcksOne == s.RisksAcksOne && len(earlier.Batch) > 0 }) {
		return
	}
	affected := "All recent writes of this cluster were idempotent, so it has no such producer now."
	if !sampled {
		affected = "Whether this cluster has such producers is unknown."
	} else if len(topics) > 0 {
		affected = "These topics may have such producers: " + humanize.List(topics, maxLocations) + "."
	}
	loss := "up to a few seconds"
	if delay := restartorder.StopDelay(*s, snap); delay > 0 {
		loss = "up to " + humanize.Span(delay)
	}
	warn(s, "When a leader moves to a KRaft-mode broker, producers with acks=1 lose %s of their records, because %s. %s", loss, why, affected)
}

func (b *Builder) whyUnprotected(s plan.Step, refusal string) string {
	switch {
	case b.In.Migration.FollowsGuide():
		return "the procedure documented does not disconnect them first"
	case slices.ContainsFunc(s.Actions, func(a plan.Action) bool { return a.Manual }):
		return "migrator cannot disconnect them just before a manual stop"
	case refusal != "":
		return fmt.Sprintf("the controller rejects the connection limit that disconnects them first (%s)", refusal)
	}
	return ""
}

// controllersRebalance is true for controllers that migrator has not provisioned with the procedure tuned.
func (b *Builder) controllersRebalance() bool {
	return slices.ContainsFunc(b.In.Migration.Inventory().Controllers, func(n cluster.Node) bool {
		file, _ := b.In.Snapshot.Files[n.ID].Get()
		return file.Exists && configgen.Rebalances(file.Content) && configgen.RebalanceInterval(file.Content, nil) == 0
	})
}

// acksOneExposure is the same for all steps of a plan, and needs a pass over all partitions.
type acksOneExposure struct {
	topics                     []string
	leaders                    map[int32]bool // whose stop can lose records
	rebalances, severalBrokers bool
}

func (b *Builder) acksOneExposure() *acksOneExposure {
	if b.acksOne != nil {
		return b.acksOne
	}
	snap, topics := &b.In.Snapshot, map[string]bool{}
	b.acksOne = &acksOneExposure{leaders: map[int32]bool{}, rebalances: b.controllersRebalance(),
		severalBrokers: len(b.In.Migration.Inventory().Brokers) > 1}
	partitions, _ := snap.Partitions().Get()
	for _, p := range partitions {
		if snap.MayHaveAcksOne(p) {
			topics[p.Topic] = true
			loses := func(successor int32) bool { return snap.LosesOnMove(p, successor) }
			b.acksOne.leaders[p.Leader] = b.acksOne.leaders[p.Leader] || slices.ContainsFunc(p.ISR, loses)
		}
	}
	b.acksOne.topics = lists.Map(slices.Sorted(maps.Keys(topics)), sanitize.Line)
	return b.acksOne
}
