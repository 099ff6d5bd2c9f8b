package simcluster

import (
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"migrator/internal/engine/execute"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
	"migrator/internal/zkread"
)

// This file maps the state of the cluster to znodes, and a write of a znode back to that state.

const topicsZnode = "/brokers/topics"

type znode struct {
	data     []byte
	version  int32
	children int
	owner    *Life // of an ephemeral znode
	session  int64
	created  time.Time
}

// ControllerZnode is the content of /controller.
func ControllerZnode(h facts.Holder) []byte {
	return fmt.Appendf(nil, `{"version":2,"brokerid":%d,"timestamp":"1","kraftControllerEpoch":%d}`, h.ID, orUnset(h.KRaftEpoch))
}

// MigrationZnode is the content of /migration.
func MigrationZnode(m facts.MigrationZnode) []byte {
	return fmt.Appendf(nil, `{"version":0,"kraft_controller_id":%d,"kraft_controller_epoch":%d,"kraft_metadata_offset":%d,"kraft_metadata_epoch":%d}`,
		orUnset(m.ControllerID), orUnset(m.ControllerEpoch), orUnset(m.Offset), orUnset(m.OffsetEpoch))
}

func orUnset[T int32 | int64](v *T) T {
	if v == nil {
		return -1
	}
	return *v
}

// TopicZnode is the content of a topic's znode. id may be empty.
func TopicZnode(id string, partitions []StoredPartition) []byte {
	replicas := make(map[string][]int32, len(partitions))
	for i, p := range partitions {
		replicas[strconv.Itoa(i)] = p.Replicas
	}
	fields := map[string]any{"version": 3, "topic_id": id, "partitions": replicas, "adding_replicas": struct{}{}, "removing_replicas": struct{}{}}
	if id == "" {
		delete(fields, "topic_id")
	}
	data, _ := json.Marshal(fields) // these types always encode
	return data
}

// Znode is the content of the partition's state znode.
func (p StoredPartition) Znode() []byte {
	isr, _ := json.Marshal(p.ISR) // integers always encode
	return fmt.Appendf(nil, `{"controller_epoch":%d,"leader":%d,"version":1,"leader_epoch":%d,"isr":%s}`, p.ControllerEpoch, p.Leader, p.LeaderEpoch, isr)
}

// topicPath is a znode at or below that of a topic.
type topicPath struct {
	*topic
	depth     int // 0 for the topic's own znode, and stateDepth for a partition's state
	partition int
}

const stateDepth = 3

func (z *zookeeper) topicAt(name string) (at topicPath) {
	if rest, ok := strings.CutPrefix(name, topicsZnode+"/"); ok {
		parts := strings.Split(rest, "/")
		at.topic, at.depth = z.topics[parts[0]], len(parts)-1
		if at.depth == stateDepth {
			at.partition, _ = strconv.Atoi(parts[2]) // zkread.StatePath has written it
		}
	}
	return at
}

// storedID is the topic's ID as its znode has it.
func (z *zookeeper) storedID(t *topic) string {
	if t.name == z.withoutID {
		return ""
	}
	return t.id
}

func (c *Cluster) znodeAt(name string) (_ znode, exists bool) {
	z := &c.zk
	switch at := z.topicAt(name); {
	case name == "/controller":
		return znode{data: ControllerZnode(z.holderView())}, z.holder != nil
	case name == "/controller_epoch":
		return znode{data: []byte(strconv.Itoa(z.epoch)), version: int32(z.epoch)}, true
	case name == "/migration":
		return znode{data: MigrationZnode(z.migrationView()), version: z.migrationView().Version}, z.migration != nil
	case name == cluster.HoldZnode:
		return znode{data: []byte(cluster.HoldData)}, z.held
	case name == staleQuotaZnode, name == topicsZnode:
		return znode{}, true
	case name == tokenChangesZnode:
		return znode{}, !z.tokens.denied
	case name == noticesZnode:
		return znode{children: len(z.childrenOf(name))}, true
	case at.topic == nil:
		n, exists := z.others[name]
		return n, exists && (n.owner == nil || n.owner.sessionID() == n.session)
	case at.depth == 0:
		return znode{data: TopicZnode(z.storedID(at.topic), at.topic.stored())}, true
	default:
		p := at.partitions[at.partition]
		return znode{data: p.stored().Znode(), version: z.versionOf(p)}, at.name != c.driver.sync.stateless
	}
}

func (z *zookeeper) childrenOf(parent string) (names []string) {
	for name := range z.others {
		if path.Dir(name) == parent {
			names = append(names, path.Base(name))
		}
	}
	return names
}

// versionOf is the version of a partition's state znode, which each full sync rewrites.
func (z *zookeeper) versionOf(stored *partition) int32 { return stored.writes + z.syncs }

// putZnode applies a create or a set whose conditions hold.
func (c *Cluster) putZnode(name string, n znode) {
	z := &c.zk
	switch at := z.topicAt(name); {
	case name == "/controller_epoch":
		z.epoch, _ = strconv.Atoi(string(n.data)) // the audit of the revert rejects a zero
	case name == cluster.HoldZnode:
		if z.held = true; c.driver.copying {
			c.rules.disaster("Kafka migrates the placeholder topic of the hold")
		}
	case name == staleQuotaZnode:
		z.staleQuota = false
	case path.Dir(name) == tokenChangesZnode:
		z.notifyToken(string(n.data))
	case at.topic == nil:
		z.others[name] = n
	case at.depth == 0 && strings.Contains(string(n.data), `"topic_id":"`+at.id+`"`):
		z.withoutID = ""
	case at.depth == 0:
		c.rules.disaster(fmt.Sprintf("the znode of topic %s gets another ID: %s", at.name, n.data))
	case at.depth == stateDepth && at.name == c.driver.sync.stateless:
		c.driver.sync.stateless = ""
	case at.depth == stateDepth:
		var state struct {
			LeaderEpoch int32 `json:"leader_epoch"`
		}
		_ = json.Unmarshal(n.data, &state) // a zero epoch shows as a difference between the stores
		changed := at.topic.clone()        // snapshots share the stored topics
		changed.partitions[at.partition].epoch, changed.partitions[at.partition].writes = state.LeaderEpoch, n.version-z.syncs
		z.topics = maps.Clone(z.topics)
		z.topics[at.name] = changed
	}
}

// deleteZnode applies a deletion whose conditions hold.
func (l *Life) deleteZnode(t execute.Task, name string) {
	switch c := l.c; name {
	case "/controller":
		l.auditHandover(t)
		c.release()
	case "/migration":
		l.disrupts(t, nil)
		c.rules.deletesZnodes(c, t.Step.ID+" "+t.Action.ID)
		c.zk.migration = nil
	case cluster.HoldZnode:
		l.disrupts(t, nil)
		if c.zk.held = false; t.Action.Kind == plan.ReleaseTakeover {
			c.auditRelease(t.Action.ID)
		}
	default:
		delete(c.zk.others, name)
	}
}

// auditHandover checks what a ZooKeeper-mode controller needs when it gets /controller back.
func (l *Life) auditHandover(t execute.Task) {
	c, z := l.c, &l.c.zk
	if slices.ContainsFunc(c.controllers(), func(n *node) bool { return n.proc != nil }) {
		c.rules.disaster("/controller is deleted while a KRaft controller runs")
	}
	if z.staleQuota {
		c.rules.disaster("the revert has brought back a removed quota")
	}
	if z.held {
		c.rules.disaster("the revert leaves the placeholder topic behind")
	}
	for name, topic := range z.topics {
		for i, p := range topic.partitions {
			if p.elected > z.epoch+1 {
				c.rules.disaster(fmt.Sprintf("the brokers would reject the next controller's elections of %s (KAFKA-20488)", zkread.StatePath(name, int32(i))))
			}
			// Only an epoch that migrator could read counts.
			if t.Kept != nil && name != c.driver.sync.stateless && z.versionOf(p) < t.Kept.Topics[name].Partitions[int32(i)].PartitionEpoch {
				c.rules.disaster(fmt.Sprintf("the brokers know a higher partition epoch than the version of %s", zkread.StatePath(name, int32(i))))
			}
		}
	}
}

// loadStates is the first work of a ZooKeeper-mode controller after a revert. A leader whose partition
// epoch is behind the znode's version cannot expand its ISR before it gets a higher leader epoch.
func (c *Cluster) loadStates() {
	for name, t := range c.topics {
		stored := c.zk.topics[name]
		if stored == nil || stored.id != t.id {
			continue
		}
		for i, p := range t.partitions {
			state := stored.partitions[i]
			if state.epoch > p.epoch {
				c.wrote(t, p)
				p.epoch = state.epoch
			} else {
				p.outdated = len(p.isr) < len(p.replicas) && c.zk.versionOf(state) > p.changes
			}
		}
	}
}

const noticesZnode = "/config/changes"

// notifyOfConfigChange creates the notification that accompanies a change of a topic's configs.
func (c *Cluster) notifyOfConfigChange(topic string) {
	name := fmt.Sprintf("%s/config_change_%010d", noticesZnode, c.zk.next())
	c.zk.others[name] = znode{data: fmt.Appendf(nil, `{"version":2,"entity_path":"topics/%s"}`, topic)}
}
