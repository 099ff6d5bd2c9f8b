package simcluster

import (
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

// DropBrokerUpdates keeps a topic's last change from the brokers in migration mode until they or the
// controller start again, as an exception in dual write does. It reports false if there is no such broker.
func (c *Cluster) DropBrokerUpdates() (dropped bool) {
	defer c.hold()()
	for _, n := range c.brokers() {
		if c.writesBoth() && n.inMode(cluster.ZKMigrating) {
			n.proc.staleSince, n.proc.staleEpoch, dropped = c.now, c.quorum.epoch, true
		}
	}
	return dropped
}

// probeFacts are what each responding broker lacks.
func (c *Cluster) probeFacts(s *facts.Snapshot, begun time.Time) {
	s.Probes = map[int32]facts.Fact[facts.Probe]{}
	log, _ := s.Log.Get()
	if holder, _ := s.Holder.Get(); !log.Rules() && !s.Ended() && (!holder.Present || holder.KRaft()) {
		return
	}
	for _, n := range c.brokers() {
		if !s.API[n.ID].Known() {
			continue
		}
		var probe facts.Probe
		if since := n.proc.staleSince; !since.IsZero() && n.proc.staleEpoch == c.quorum.epoch && log.Rules() {
			probe.Lacks = append(probe.Lacks, facts.Lack{Kind: facts.LacksMetadata, Name: c.topicNames()[0], Since: since})
		}
		if since := n.proc.lostLogins; !since.IsZero() {
			probe.Lacks = append(probe.Lacks, facts.Lack{Kind: facts.LacksLogin, Name: "app-0", Mechanism: scramMechanism, Since: since})
		}
		s.Probes[n.ID] = facts.Known(probe, "metadata and logins of "+n.Name(), begun)
	}
}
