package findings

import (
	"fmt"
	"maps"
	"slices"

	"migrator/internal/config"
)

// Unsettled lists the apparent faults that a healthy topic also shows while Kafka creates, expands
// or deletes it. Only a later read distinguishes them from damage.
type Unsettled struct {
	Topics []TopicZnodes
	Dirs   []BareDirs
}

// TopicZnodes are the paths that a topic can have in ZooKeeper.
type TopicZnodes struct {
	Assignment, DeletionMarker string
	All                        []string
}

// BareDirs are partition directories without partition.metadata in one log directory.
type BareDirs struct {
	Node   config.Node
	LogDir string
	Names  []string
}

// Unsettled returns the parts of the survey that must be read again before it is evaluated.
func (s Survey) Unsettled() Unsettled {
	var out Unsettled
	l := &look{s: &s}
	lookup, idsComeLater := l.replicaDirs(), l.assignsTopicIDs()
	otherIDOnDisk := map[string]bool{}
	l.eachBrokerFolder(false, func(n config.Node, dir string, f Folder) {
		bare := BareDirs{Node: n, LogDir: dir}
		for _, name := range f.Bare {
			// Kafka creates only legal names, and these are safe as patterns for find.
			if !idsComeLater && lookup(n.ID, name).needsTopicID() && legalTopic.MatchString(name) {
				bare.Names = append(bare.Names, name)
			}
		}
		if len(bare.Names) > 0 {
			out.Dirs = append(out.Dirs, bare)
		}
		for name, id := range f.TopicIDs {
			if t := lookup(n.ID, name).topic; t.id != id {
				otherIDOnDisk[t.name] = true
			}
		}
	})
	for _, t := range l.topics() {
		lacksID := t.fault == "" && t.id == "" && !idsComeLater
		lacksState := slices.ContainsFunc(t.partitions, func(p partition) bool { return p.fault != "" })
		if lacksID || lacksState || otherIDOnDisk[t.name] {
			out.Topics = append(out.Topics, znodesOfTopic(t.name, t.partitions))
		}
	}
	tree, _ := l.tree()
	for _, name := range tree.Children("/admin/delete_topics") {
		if _, exists := tree.Get("/brokers/topics/" + name); !exists {
			out.Topics = append(out.Topics, znodesOfTopic(name, nil))
		}
	}
	return out
}

func znodesOfTopic(name string, partitions []partition) TopicZnodes {
	out := TopicZnodes{Assignment: "/brokers/topics/" + name, DeletionMarker: "/admin/delete_topics/" + name}
	out.All = []string{out.Assignment, out.Assignment + "/partitions", "/config/topics/" + name, out.DeletionMarker}
	for _, p := range partitions {
		path := fmt.Sprintf("%s/partitions/%d", out.Assignment, p.number)
		out.All = append(out.All, path, path+"/state")
	}
	return out
}

// Refreshed returns the tree with a later read of some topics. It omits a topic that was deleted
// or recreated meanwhile, because the survey's other facts may describe either incarnation.
func (t Tree) Refreshed(topics []TopicZnodes, later Tree) Tree {
	sameZnode := func(path string) bool {
		before, existed := t.Get(path)
		after, exists := later.Get(path)
		return existed == exists && before.CreatedMs == after.CreatedMs
	}
	nodes := maps.Clone(t.nodes)
	for _, topic := range topics {
		sameTopic := sameZnode(topic.Assignment) && sameZnode(topic.DeletionMarker)
		for _, path := range topic.All {
			if z, exists := later.Get(path); exists && sameTopic {
				nodes[path] = z
			} else {
				delete(nodes, path)
			}
		}
	}
	return NewTree(slices.Collect(maps.Values(nodes)))
}
