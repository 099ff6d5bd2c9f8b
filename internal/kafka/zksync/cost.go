// Package zksync predicts and follows the work in which a KRaft controller goes through all of
// ZooKeeper: the metadata migration, and the full sync (SYNC_KRAFT_TO_ZK) that follows it and
// every controller election. Meanwhile, Kafka neither writes changes to ZooKeeper nor sends them
// to the ZooKeeper-mode brokers.
package zksync

import (
	"fmt"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/kafka/facts"
)

// Cost is the cost model. The request counts are those of Kafka 3.9, which sends them one at a
// time. docs/performance.md compares the model with real Kafka.
type Cost struct {
	facts.ZKSize
	Partitions int
}

// Times beyond the round trips, fitted to Kafka 3.9.2.
const (
	overhead     = time.Second // the migration driver polls once a second
	perRequest   = 200 * time.Microsecond
	perPartition = 200 * time.Microsecond // the requests for one topic's partitions are pipelined
	perEntity    = 800 * time.Microsecond // to commit its records to the metadata log
	brokerLoad   = 2 * time.Millisecond   // added to a write while brokers read notifications or shut down
)

// CostOf reports false if the size of the metadata is unknown.
func CostOf(s facts.Snapshot) (Cost, bool) {
	size, known := s.ZKSize.Get()
	partitions, listed := s.Partitions().Get()
	return Cost{size, len(partitions)}, known && listed
}

// reading covers each topic's states and config, each user and its client IDs, and each ACL resource.
func (c Cost) reading() time.Duration {
	return time.Duration(2*c.Topics+2*c.Users+c.ACLResources)*(c.Read+perRequest) + time.Duration(c.Partitions)*perPartition
}

// Migration is the time of the metadata migration alone.
func (c Cost) Migration() time.Duration {
	return overhead + c.reading() + time.Duration(c.Topics+c.Partitions+c.Users+c.ACLResources)*perEntity
}

// Sync is the time of one full sync. Even if nothing has changed, Kafka rewrites each topic's
// assignment and states, and each user with a change notification.
func (c Cost) Sync() time.Duration {
	return overhead + c.reading() + time.Duration(2*c.Topics+3*c.Users)*(c.Write+perRequest) + time.Duration(c.Partitions)*2*perPartition
}

// WithoutController lasts from the start of the metadata migration to the end of the first sync.
func (c Cost) WithoutController() time.Duration {
	return c.Migration() + c.Sync() + time.Duration(c.Users)*brokerLoad
}

// NoticeableStop is the StopDelay from which clients wait longer than for an ordinary leader change.
const NoticeableStop = 2 * time.Second

// StopDelay is how late ZooKeeper-mode brokers learn of new leaders when a broker with this many
// topics stops. The controller first writes each topic to ZooKeeper, and the broker does not wait.
func (c Cost) StopDelay(topics int) time.Duration {
	return (time.Duration(topics) * (c.Write + perRequest + brokerLoad)).Round(time.Second)
}

// MostTopics is the largest number of topics on one broker. The partitions are grouped by topic.
func MostTopics(partitions []facts.Partition) (most int) {
	counts, last := map[int32]int{}, map[int32]string{}
	for _, p := range partitions {
		for _, id := range p.Replicas {
			if last[id] != p.Topic {
				counts[id]++
				last[id], most = p.Topic, max(most, counts[id])
			}
		}
	}
	return most
}

// Writes is how often one sync updates /migration at most, if both stores agree.
func (c Cost) Writes() int { return 2*c.Topics + c.Users }

// Basis names the inputs of the model.
func (c Cost) Basis() string {
	return fmt.Sprintf("topics: %s, partitions: %s, users and clients: %s, ACL resources: %s; ZooKeeper read: %.1f ms, write: %.1f ms",
		humanize.Thousands(c.Topics), humanize.Thousands(c.Partitions), humanize.Thousands(c.Users), humanize.Thousands(c.ACLResources),
		c.Read.Seconds()*1000, c.Write.Seconds()*1000)
}
