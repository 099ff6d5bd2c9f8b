package facts

import (
	"maps"
	"slices"
)

// TopicIDs are the IDs that one topic has in each place. An empty ID means that the place has none.
type TopicIDs struct {
	Topic  string
	Stored string   // in its znode
	Served string   // in the brokers' Metadata response, which has it from the controller's memory
	OnDisk []string // the distinct IDs in its replicas' partition.metadata
}

// InUse are the distinct IDs that the brokers use.
func (t TopicIDs) InUse() []string {
	ids := slices.DeleteFunc(append(slices.Clone(t.OnDisk), t.Served), func(id string) bool { return id == "" })
	slices.Sort(ids)
	return slices.Compact(ids)
}

// Lost returns the ID that all brokers use and that the znode does not have. The next
// controller would take the znode's ID, or invent one, and the replicas would reject it.
// An ID in the znode is replaced only if both the controller and the disks contradict it.
func (t TopicIDs) Lost() (id string, ok bool) {
	ids := t.InUse()
	if len(ids) != 1 || ids[0] == t.Stored || t.Stored != "" && (t.Served == "" || len(t.OnDisk) == 0) {
		return "", false
	}
	return ids[0], true
}

// TopicIDs are the IDs of the topics that have one.
func (m Metadata) TopicIDs() map[string]string {
	out := map[string]string{}
	for _, p := range m.Partitions {
		if id := p.ID(); id != "" {
			out[p.Topic] = id
		}
	}
	return out
}

// WithoutID lists the topics whose znode has no ID, by name.
func (z ZKTopics) WithoutID(md Metadata) []TopicIDs {
	var out []TopicIDs
	var served map[string]string
	for _, name := range slices.Sorted(maps.Keys(z.Topics)) {
		if z.Topics[name].HasID {
			continue
		}
		if served == nil {
			served = md.TopicIDs()
		}
		out = append(out, TopicIDs{Topic: name, Served: served[name]})
	}
	return out
}
