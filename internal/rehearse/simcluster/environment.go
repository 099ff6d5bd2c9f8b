package simcluster

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"time"

	"migrator/internal/kafka/cluster"
)

// environment is the interference that lasts until Restore.
type environment struct {
	oversized   string // the topic of SetOversizedConfig
	oversizedAt time.Time
	kraftOnly   *topic // the topic of SetKRaftOnlyConfig
	nextStop    Fate
	trace       requestTrace
	creating    bool      // clients create topics, and dual write is slow
	nextWrite   time.Time // of the slow dual write
	created     int
	electionsTo time.Time
	timeoutsTo  time.Time
	unmounted   unmountedDisk
}

// unmountedDisk is the data that UnmountLastReplica has taken from a broker.
type unmountedDisk struct {
	id    int32
	meta  meta
	since time.Time
	found bool // a stop command has found the broker dead
}

// slowWrite is the interval between the writes of a slow dual write.
const slowWrite = 15 * time.Second

// Bystander returns a serving node of a role that is not excluded, preferring one that is
// not the active controller. It returns 0 if there is none.
func (c *Cluster) Bystander(role cluster.Role, excluded []int32) int32 {
	defer c.still()()
	var found int32
	for _, n := range c.byRole[role] {
		if n.serves() && !n.proc.stopping && !slices.Contains(excluded, n.ID) && (found == 0 || n.ID != c.quorum.leader) {
			found = n.ID
		}
	}
	return found
}

// StopByHand stops a node cleanly without migrator. It reports whether the node was running.
func (c *Cluster) StopByHand(id int32) bool {
	defer c.hold()()
	n := c.nodes[id]
	if n.proc == nil || n.proc.stopping {
		return false
	}
	n.stopCommand(c)
	n.crashed, c.rules.lastFault, c.rules.hurt = true, c.now, c.now
	return true
}

// StartByHand starts the first stopped node without migrator. It reports whether there was one.
func (c *Cluster) StartByHand() bool {
	defer c.hold()()
	for _, cfg := range c.cfg.Nodes {
		if n := c.nodes[cfg.ID]; n.proc == nil && n.meta != nil && n.file != nil {
			n.startCommand(c)
			n.proc.byHand = true
			return true
		}
	}
	return false
}

// RemoveFlag is configuration management that removes zookeeper.metadata.migration.enable from
// the file of every controller except the active one, and may restart those that run.
// It reports whether a file had the flag.
func (c *Cluster) RemoveFlag(restart bool) (removed bool) {
	defer c.hold()()
	for _, n := range c.controllers() {
		if n.ID == c.quorum.leader || n.file == nil || n.file.mode != cluster.KRaftMigrating {
			continue
		}
		if n.file != n.edited {
			n.unedited = n.file
		}
		n.file = newContent(bytes.ReplaceAll(n.file.data, []byte("zookeeper.metadata.migration.enable=true"), nil), n.Role)
		n.edited, n.flagRemoved, removed = n.file, c.now, true
		if restart && n.serves() && !n.proc.stopping {
			n.end(c, true)
			n.bootInstantly(c)
			n.proc.byHand = true
		}
	}
	c.rules.lastFault = c.now
	return removed
}

// UnmountLastReplica takes every other broker out of the ISRs that a broker is in, and kills that
// broker without its data. It reports whether the broker was the last in-sync replica of a partition.
func (c *Cluster) UnmountLastReplica(id int32) bool {
	defer c.hold()()
	n := c.nodes[id]
	if !n.broker() || n.meta == nil || c.env.unmounted.id != 0 || c.acting() == byNobody {
		return false
	}
	for _, name := range c.topicNames() {
		t := c.topics[name]
		for _, p := range t.partitions {
			if slices.Contains(p.isr, id) {
				c.wrote(t, p)
				p.isr, p.leader = []int32{id}, id
				p.epoch++
			}
		}
	}
	if c.lastReplicaOf(id) == "" {
		return false
	}
	c.env.unmounted, n.meta = unmountedDisk{id: id, meta: *n.meta, since: c.now}, nil
	c.crash(n, false)
	return true
}

// CreateTopicsSlowly lets clients create a topic every other second, while dual write
// reaches ZooKeeper only now and then.
func (c *Cluster) CreateTopicsSlowly() {
	defer c.hold()()
	if !c.env.creating {
		c.env.creating, c.env.nextWrite = true, c.now.Add(slowWrite)
		c.in(0, (*Cluster).createNextTopic)
	}
}

func (c *Cluster) createNextTopic() {
	const most = 8 // every topic makes each poll more expensive
	if !c.env.creating || c.env.created == most {
		return
	}
	if c.acting() == byQuorum && !slices.ContainsFunc(c.brokers(), func(n *node) bool { return !n.serves() }) {
		c.env.created++
		c.makeTopic(Topic{Name: fmt.Sprint("created-", c.env.created), Partitions: 1, Replicas: 3, MinISR: 2})
		c.quorum.record()
	}
	c.in(2*time.Second, (*Cluster).createNextTopic)
}

// writeIsDelayed reports whether a slow dual write skips this opportunity.
func (c *Cluster) writeIsDelayed() bool {
	if !c.env.creating {
		return false
	}
	if c.now.Before(c.env.nextWrite) {
		return true
	}
	c.env.nextWrite = c.now.Add(slowWrite)
	return false
}

// RepeatElections makes the active controller resign every eight seconds for some time.
func (c *Cluster) RepeatElections(d time.Duration) {
	defer c.hold()()
	c.env.electionsTo = c.now.Add(d)
	c.in(0, (*Cluster).resign)
}

func (c *Cluster) resign() {
	if c.now.Before(c.env.electionsTo) {
		c.quorum.leader, c.quorum.leading, c.quorum.orderly = 0, nil, true
		c.in(8*time.Second, (*Cluster).resign)
	}
}

// AcceptEdits keeps Restore from undoing the edits so far, because an approved plan builds on them.
func (c *Cluster) AcceptEdits() {
	defer c.hold()()
	for _, n := range c.nodes {
		n.edited = nil
	}
}

// Restore ends all interference as a careful operator would: it restores edited files, starts
// failed nodes, and restarts nodes that were started by hand with an outdated file. It never
// starts a node that migrator has stopped, and stops controllers that a revert has retired.
func (c *Cluster) Restore() {
	defer c.hold()()
	if disk := c.env.unmounted; disk.id != 0 {
		c.nodes[disk.id].meta = &disk.meta
	}
	if t := c.env.kraftOnly; t != nil {
		c.setTopic(t, kraftOnlyKey, "false")
	}
	c.env, c.driver.loses = environment{created: c.env.created, trace: c.env.trace}, false
	for _, cfg := range c.cfg.Nodes {
		n := c.nodes[cfg.ID]
		if n.edited != nil && n.file == n.edited {
			n.file = n.unedited
		}
		n.flagRemoved, n.diskHidden = time.Time{}, false
		n.stopsIn, n.tolerates = 0, nil
		switch byHand := n.proc != nil && n.proc.byHand; {
		case c.audit.retired[n.ID]:
			if byHand && len(c.audit.retired) == len(c.controllers()) { // until then, the revert needs its quorum
				n.stopCommand(c)
			}
		case n.crashed && n.proc == nil:
			n.startCommand(c)
			n.proc.byHand = true
		case (byHand || n.proc != nil && n.proc.flagless) && !n.proc.stopping && !bytes.Equal(n.proc.file, n.file.data):
			n.end(c, true)
			n.bootInstantly(c)
			n.proc.byHand = true
		}
	}
}

// BackUpQuorum returns a function for use after a revert. It leaves the cluster as if the controllers
// and /migration had been restored from this moment, had claimed /controller, and were stopped again.
func (c *Cluster) BackUpQuorum() (restore func()) {
	old := c.Orphan()
	return func() {
		defer c.hold()()
		for _, n := range c.controllers() {
			n.meta, n.aside = old.nodes[n.ID].meta, old.nodes[n.ID].aside
		}
		c.quorum, c.zk.holder, c.zk.migration = old.quorum, old.zk.holder, old.zk.migration
		c.quorum.leader, c.quorum.leading = 0, nil
	}
}

// FinalizeByHand follows Kafka's guide for one controller: it removes the migration flag and zookeeper.connect, and restarts it.
func (c *Cluster) FinalizeByHand(id int32) {
	defer c.hold()()
	n := c.nodes[id]
	data := regexp.MustCompile(`(?m)^zookeeper\.(metadata\.migration\.enable|connect)=.*\n`).ReplaceAll(n.file.data, nil)
	n.file, n.flagRemoved, c.rules.lastFault = newContent(data, n.Role), c.now, c.now
	n.end(c, true)
	n.bootInstantly(c)
	n.proc.byHand = true
}
