package simcluster

import (
	"maps"
	"slices"
)

// What follows is what clients change through brokers. Each says whether anybody
// rules the cluster who can take it.

// CreateTopic makes a topic with settings of its own; one that is there stays as it is.
func (c *Cluster) CreateTopic(spec Topic, settings map[string]string) (made, ruled bool) {
	defer c.hold()()
	if c.acting() == byNobody || c.topics[spec.Name] != nil {
		return false, c.acting() != byNobody
	}
	c.makeTopic(spec)
	c.topics[spec.Name].settings = settings
	return true, true
}

// DeleteTopic deletes one if it is there.
func (c *Cluster) DeleteTopic(name string) (ruled bool) {
	defer c.hold()()
	if c.acting() == byNobody {
		return false
	}
	delete(c.topics, name)
	c.names = nil
	c.changes++
	c.logChange(name)
	return true
}

// SetTopic changes a setting of a topic.
func (c *Cluster) SetTopic(name, key, value string) (there, ruled bool) {
	defer c.hold()()
	t := c.topics[name]
	if c.acting() == byNobody || t == nil {
		return t != nil, c.acting() != byNobody
	}
	if key == markerKey {
		t.marker = value
	} else {
		t.settings = maps.Clone(t.settings)
		t.settings[key] = value
	}
	c.changed(t)
	if c.acting() == byQuorum {
		c.quorum.record()
	}
	return true, true
}

// Election is what became of one partition's.
type Election int

const (
	Moved  Election = iota // it has its preferred leader now
	Had                    // it had it before, or is gone
	Away                   // that replica is not in sync
	Nobody                 // rules who could elect
)

// Elect gives partitions, by topic, their preferred leaders, all at one moment.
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
	first := p.replicas[0]
	switch {
	case p.leader == first:
		return Had
	case !slices.Contains(p.isr, first) || !c.willing(first, by):
		return Away
	}
	c.wrote(t, p)
	p.leader = first
	p.epoch++
	return Moved
}

// Takes says whether a broker leads a partition, and whether all in sync replicas
// would take a record.
func (c *Cluster) Takes(name string, number, broker int32) (epoch int32, leads, enough bool) {
	defer c.still()()
	t := c.topics[name]
	if t == nil || int(number) >= len(t.partitions) {
		return 0, false, false
	}
	p := t.partitions[number]
	return p.epoch, p.leader == broker, c.takes(p, t.minISR)
}
