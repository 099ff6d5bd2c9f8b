package simcluster

import (
	"maps"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

// Nodes that answer in protocols instead of facts ask here. What is handed out
// nobody changes.

// Answering says which process of a node answers now; 0: none.
func (c *Cluster) Answering(id int32) (serial int) {
	defer c.still()()
	if n := c.nodes[id]; n.serves() {
		return n.proc.serial
	}
	return 0
}

// API is what a node says of itself.
func (c *Cluster) API(id int32) facts.Fact[facts.API] {
	defer c.still()()
	return c.apiFact(c.nodes[id], c.now)
}

// Quorum is what the controllers answer: Quorum and Log of a snapshot.
func (c *Cluster) Quorum() facts.Snapshot {
	defer c.still()()
	c.follow()
	s := facts.Snapshot{Begun: c.now}
	c.quorumFacts(&s, c.now)
	return s
}

// Write moves the high watermark on to an offset: records that say what the
// cluster does in one step may need more room than the step took.
func (c *Cluster) Write(upTo int64) {
	defer c.still()()
	c.quorum.highWatermark = max(c.quorum.highWatermark, upTo)
}

// Topics is what brokers know of topics.
type Topics struct {
	Changes    int // another number, other topics
	Partitions []facts.Partition
	Topics     map[string]kraftlog.Topic
	MinISR     map[string]int
	Configs    map[string]map[string]string
}

// Topics answers what any live broker says.
func (c *Cluster) Topics() Topics {
	defer c.still()()
	d := c.describe()
	return Topics{Changes: d.changes, Partitions: d.partitions, Topics: d.topics, MinISR: d.minISR, Configs: d.configs}
}

// Controller is the broker that rules, 0 where a quorum or nobody does.
func (c *Cluster) Controller() int32 {
	defer c.still()()
	if c.acting() != byZooKeeper {
		return 0
	}
	return c.zk.holder.id
}

// Tree is what ZooKeeper holds.
type Tree struct {
	Writable   bool
	Serving    []bool // each member
	ClusterID  string
	Holder     facts.Holder
	Epoch      int
	Migration  facts.MigrationZnode
	Registered []facts.Registration
	Dynamic    map[string]map[string]*string
	Topics     Stored
}

// Tree answers the znodes of a migration.
func (c *Cluster) Tree() Tree {
	defer c.still()()
	z := &c.zk
	return Tree{Writable: z.writable(), Serving: append([]bool{}, z.members...), ClusterID: c.id, Holder: z.holderView(), Epoch: z.epoch,
		Migration: z.migrationView(), Registered: c.registeredView(), Dynamic: c.dynamic, Topics: Stored{z.topics, c.mirrored}}
}

// Stored are the topics in ZooKeeper at one moment.
type Stored struct {
	topics map[string]*topic // mirror replaces the map and all in it
	mark   int
}

// StoredPartition is a partition's state znode.
type StoredPartition struct {
	Replicas, ISR   []int32
	Leader          int32 // -1: none
	LeaderEpoch     int32
	ControllerEpoch int
	Changes         int32 // its version
}

// Difference hears what changed since an earlier moment.
type Difference struct {
	Gone      func(topic string)
	Topic     func(topic, id string, partitions []StoredPartition, configs map[string]string)
	Partition func(topic string, number int, p StoredPartition)
}

// Since tells what is new since an earlier moment; Topic is called for what is
// new or has other settings, and before Partition.
func (s Stored) Since(old Stored, d Difference) {
	if s.mark == old.mark && len(s.topics) == len(old.topics) {
		return
	}
	for name, t := range old.topics {
		if now := s.topics[name]; now == nil || now.id != t.id {
			d.Gone(name)
		}
	}
	for name, t := range s.topics {
		was := old.topics[name]
		if was == t {
			continue
		}
		if was != nil && was.id != t.id {
			was = nil
		}
		if was == nil || was.marker != t.marker || len(was.partitions) != len(t.partitions) {
			all := make([]StoredPartition, len(t.partitions))
			for i, p := range t.partitions {
				all[i] = p.stored()
			}
			d.Topic(name, t.id, all, t.overrides())
		}
		for i, p := range t.partitions {
			if was == nil || i >= len(was.partitions) || was.partitions[i].changes != p.changes {
				d.Partition(name, i, p.stored())
			}
		}
	}
}

func (p *partition) stored() StoredPartition {
	out := StoredPartition{Replicas: p.replicas, ISR: p.isr, Leader: p.leader, LeaderEpoch: p.epoch, ControllerEpoch: p.elected, Changes: p.changes}
	if p.leader == 0 {
		out.Leader = -1
	}
	return out
}

func (t *topic) overrides() map[string]string {
	if t.marker == "" {
		return t.settings
	}
	out := map[string]string{markerKey: t.marker}
	maps.Copy(out, t.settings)
	return out
}

// Release lets go of /controller, as if somebody had deleted it.
func (c *Cluster) Release() {
	defer c.hold()()
	c.release()
}

// release also ends a thread in the brokers that are to lose it by this.
func (c *Cluster) release() {
	c.zk.holder = nil
	for _, n := range c.brokers() {
		if n.freezes && n.proc != nil {
			n.freezes, n.proc.freezes = false, true
		}
	}
}

// Forget deletes /migration.
func (c *Cluster) Forget() {
	defer c.hold()()
	c.zk.migration = nil
}

// Raise sets /controller_epoch.
func (c *Cluster) Raise(epoch int) {
	defer c.hold()()
	c.zk.epoch = epoch
}

// Now is the cluster's time.
func (c *Cluster) Now() time.Time {
	defer c.still()()
	return c.now
}

// Serving are the brokers that serve, in order.
func (c *Cluster) Serving() []int32 {
	defer c.still()()
	var out []int32
	for _, n := range c.brokers() {
		if n.serves() {
			out = append(out, n.ID)
		}
	}
	return out
}

// Settings are what a broker says it runs with; ok is false when it may not tell.
func (c *Cluster) Settings(id int32) (list []facts.Setting, ok bool) {
	defer c.still()()
	if c.secretive || !c.nodes[id].serves() {
		return nil, false
	}
	list, err := c.inForce(c.nodes[id])
	return list, err == nil
}
