package simcluster

import (
	"time"

	"migrator/internal/engine/observe"
	"migrator/internal/kafka/facts"
)

// application is the group billing, which reads one record a second from each partition of the
// topic invoices. Each broker leads one partition.
type application struct {
	runs               bool
	hangsOn            int32 // a broker
	hungAt             time.Time
	commitsToZooKeeper bool
}

// StartApplication makes the cluster report its offsets.
func (c *Cluster) StartApplication() {
	defer c.hold()()
	c.app = application{runs: true}
}

// HangApplication stops the commits on one broker's partition, until StartApplication.
func (c *Cluster) HangApplication(broker int32) {
	defer c.hold()()
	c.app.hangsOn, c.app.hungAt = broker, c.now
}

// ApplicationHangs reports whether HangApplication is in effect.
func (c *Cluster) ApplicationHangs() bool {
	defer c.hold()()
	return !c.app.hungAt.IsZero()
}

// CommitToZooKeeper starts the group legacy, which uses version 0 of OffsetCommit.
func (c *Cluster) CommitToZooKeeper() {
	defer c.hold()()
	c.app.commitsToZooKeeper = true
}

func (l *Life) applicationFacts(s *facts.Snapshot, want observe.Want, begun time.Time) {
	const every = 15 * time.Second
	app := l.c.app
	if want.ZKCommits {
		commits := facts.ZKCommits{}
		if app.commitsToZooKeeper {
			commits["legacy"] = begun
		}
		s.ZKCommits = facts.Known(commits, "/consumers", begun)
	}
	if !want.Offsets || !app.runs {
		return
	}
	if s.Offsets = l.last.Offsets; begun.Sub(s.Offsets.Begun()) < every || !s.Metadata.Known() {
		return
	}
	var topic facts.TopicEnds
	var committed []int64
	for _, n := range l.c.cfg.Inventory().Brokers {
		topic.Ends, topic.Leaders = append(topic.Ends, begun.Unix()), append(topic.Leaders, n.ID)
		if n.ID == app.hangsOn && !app.hungAt.IsZero() {
			committed = append(committed, app.hungAt.Unix())
		} else {
			committed = append(committed, begun.Unix())
		}
	}
	s.Offsets = facts.Known(facts.Offsets{Every: every, AllListed: true, Topics: map[string]facts.TopicEnds{"invoices": topic},
		Groups: map[string]facts.GroupOffsets{"billing": {HasMembers: true, Committed: map[string][]int64{"invoices": committed}}}}, "offsets", begun)
}
