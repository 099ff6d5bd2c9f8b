package simcluster

import (
	"maps"
	"strings"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

func zkFact[T any](c *Cluster, v T, path string, begun time.Time) facts.Fact[T] {
	if !c.zk.writable() {
		return facts.Unknown[T]("connection loss", path, begun)
	}
	return facts.Known(v, path, begun)
}

func (c *Cluster) zooKeeperFacts(s *facts.Snapshot, begun time.Time) {
	z := &c.zk
	s.ClusterID = zkFact(c, c.id, "/cluster/id", begun)
	s.Holder = zkFact(c, z.holderView(), "/controller", begun)
	s.ZKEpoch = zkFact(c, facts.ZKEpoch{Present: true, Value: z.epoch}, "/controller_epoch", begun)
	s.Migration = zkFact(c, z.migrationView(), "/migration", begun)
	s.Registered = zkFact(c, c.registeredView(), "/brokers/ids", begun)
	s.Writable = zkFact(c, true, "our znode", begun)
	s.Dynamic = zkFact(c, maps.Clone(c.dynamic), "/config/brokers", begun)
	s.Refused = zkFact(c, []string{}, "writes", begun)
	s.ZKSize = zkFact(c, c.cost().ZKSize, "count of znodes", begun)
	s.Notices = zkFact(c, 0, "/config/changes", begun)
	s.Driver = zkFact(c, facts.Driver{Held: true}, "our znode", begun)
	s.Preflight = zkFact(c, c.preflight, "survey", begun)
	logins := map[int32]facts.LoginCheck{}
	for _, n := range c.controllers() {
		logins[n.ID] = n.logins
	}
	s.Logins = facts.Known(logins, "login check", begun)
	s.Sessions = facts.Known(z.guests, "cons", begun)
	s.Deleting = zkFact(c, []string{}, "/admin/delete_topics", begun)
	s.Placeholder = zkFact(c, z.held, cluster.HoldZnode, begun)
	s.ZKGuards = zkFact(c, z.guardMechanisms(), "/config/users", begun)
	marker := map[string]string{}
	if t := z.topics[c.cfg.Canary.Topic]; t != nil && t.marker != "" {
		marker[markerKey] = t.marker
	}
	s.ZKMarker = zkFact(c, marker, "/config/topics", begun)
	members := []facts.ZKMember{}
	for i, address := range strings.Split(zooKeeperAddress, ",") {
		serving := z.members[i] && z.writable()
		members = append(members, facts.ZKMember{Address: address, Serving: &serving, Down: !z.members[i]})
	}
	s.Ensemble = facts.Known(members, "ruok", begun)
}

func (z *zookeeper) holderView() facts.Holder {
	if z.holder == nil {
		return facts.Holder{}
	}
	return facts.Holder{Present: true, ID: z.holder.id, KRaftEpoch: z.holder.epoch, Ephemeral: z.holder.owner != nil}
}

func (z *zookeeper) migrationView() facts.MigrationZnode {
	m := z.migration
	if m == nil {
		return facts.MigrationZnode{}
	}
	return facts.MigrationZnode{Present: true, ControllerID: m.controller, ControllerEpoch: m.epoch, Offset: m.offset, OffsetEpoch: m.offsetEpoch, Version: m.version}
}

func (c *Cluster) registeredView() []facts.Registration {
	out := []facts.Registration{}
	for _, n := range c.brokers() {
		if r, ok := c.zk.ids[n.ID]; ok {
			out = append(out, facts.Registration{ID: n.ID, Host: n.Host, Port: 9092, Rack: n.Rack, Czxid: r.czxid, Endpoints: "PLAINTEXT://" + n.advertisedHost() + ":9092"})
		}
	}
	return out
}

// scanTopics is ZooKeeper's whole view of the topics.
func (c *Cluster) scanTopics(begun time.Time) facts.Fact[facts.ZKTopics] {
	out := facts.ZKTopics{Offset: c.zk.migrationView().Offset, Topics: map[string]facts.ZKTopic{}, Settings: facts.Known(kraftlog.Settings{}, "scan of /config and /kafka-acl", begun)}
	c.addSettings(&out)
	out.BeforeMigration = c.zk.migration != nil && out.Offset == nil
	for name, t := range c.zk.topics {
		v := facts.ZKTopic{ID: t.id, HasID: true, Partitions: map[int32]facts.ZKPartition{}}
		if name == c.zk.withoutID {
			v.ID, v.HasID = "", false
		}
		for i, p := range t.partitions {
			leader := p.leader
			if leader == 0 {
				leader = -1
			}
			v.Partitions[int32(i)] = facts.ZKPartition{Replicas: p.replicas, HasState: name != c.driver.sync.stateless, ISR: p.isr, Leader: leader,
				LeaderEpoch: p.epoch, ControllerEpoch: int32(p.elected)}
		}
		out.Topics[name] = v
	}
	return zkFact(c, out, "scan of /brokers/topics", begun)
}
