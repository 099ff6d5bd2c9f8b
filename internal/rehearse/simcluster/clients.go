package simcluster

import (
	"maps"
	"slices"
)

// The methods in this file simulate client requests. Those that change metadata report whether the
// cluster has an active controller to apply the change.

// CreateTopic creates a topic with config overrides. An existing topic is not changed.
func (c *Cluster) CreateTopic(spec Topic, configs map[string]string) (created, hasController bool) {
	defer c.hold()()
	if c.acting() == byNobody || c.topics[spec.Name] != nil {
		return false, c.acting() != byNobody
	}
	c.makeTopic(spec)
	c.topics[spec.Name].settings = configs
	return true, true
}

// DeleteTopic deletes a topic if it exists.
func (c *Cluster) DeleteTopic(name string) (hasController bool) {
	defer c.hold()()
	if c.acting() == byNobody {
		return false
	}
	c.deleteTopic(name)
	return true
}

func (c *Cluster) deleteTopic(name string) {
	delete(c.topics, name)
	c.names = nil
	c.changes++
	c.logChange(name)
}

// SetTopic changes a topic config.
func (c *Cluster) SetTopic(name, key, value string) (exists, hasController bool) {
	defer c.hold()()
	t := c.topics[name]
	if c.acting() == byNobody || t == nil {
		return t != nil, c.acting() != byNobody
	}
	c.setTopic(t, key, value)
	return true, true
}

func (c *Cluster) setTopic(t *topic, key, value string) {
	if key == markerKey {
		t.marker = value
	} else {
		settings := map[string]string{} // readers keep the previous map, which may be nil
		maps.Copy(settings, t.settings)
		settings[key] = value
		t.settings = settings
	}
	if c.zk.direct.topic == t.name { // dual write replaces the whole znode
		c.zk.direct = directConfig{}
	}
	c.changed(t)
	if c.acting() == byQuorum {
		c.quorum.record()
	}
}

// Election is the result of a preferred leader election for one partition.
type Election int

const (
	Moved  Election = iota // the preferred replica became the leader
	Had                    // the preferred replica was already the leader, or the partition does not exist
	Away                   // the preferred replica is not in sync
	Nobody                 // there is no active controller
)

// Elect runs preferred leader elections atomically for the given partitions of each topic.
func (c *Cluster) Elect(topics map[string][]int32) map[string][]Election {
	defer c.hold()()
	out := map[string][]Election{}
	for name, numbers := range topics {
		for _, number := range numbers {
			out[name] = append(out[name], c.electOne(c.topics[name], int(number)))
		}
	}
	return out
}

func (c *Cluster) electOne(t *topic, number int) Election {
	by := c.acting()
	if by == byNobody {
		return Nobody
	}
	if t == nil || number >= len(t.partitions) {
		return Had
	}
	p := t.partitions[number]
	preferred := p.replicas[0]
	switch {
	case p.leader == preferred:
		return Had
	case !slices.Contains(p.isr, preferred) || !c.willing(preferred, by):
		return Away
	}
	c.wrote(t, p)
	p.leader = preferred
	p.epoch++
	return Moved
}

// Takes reports whether a broker is the leader of a partition, and whether a write with acks=all
// would succeed.
func (c *Cluster) Takes(name string, number, broker int32) (epoch int32, isLeader, writable bool) {
	defer c.still()()
	t := c.topics[name]
	if t == nil || int(number) >= len(t.partitions) {
		return 0, false, false
	}
	p := t.partitions[number]
	return p.epoch, p.leader == broker, c.takes(p, t.minISR)
}
