package lab_test

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/quorum"
	"migrator/internal/recovery"
)

// twoSites has controllers 3001 and 3002 with brokers 1 and 4 at site A, and controller
// 3003 with brokers 2 and 3 at site B.
type twoSites struct {
	*kraft
	// shared are the topics with replicas at both sites, by min.insync.replicas.
	shared map[string][][]int32
}

var siteA, siteB = []int32{3001, 3002, 1, 4}, []int32{3003, 2, 3}

// clientAt connects through some brokers only.
func (k *kraft) clientAt(brokers []int32, opts ...kgo.Opt) *kgo.Client {
	var seeds []string
	for _, id := range brokers {
		seeds = append(seeds, k.Bootstrap()[id-1])
	}
	client, err := kgo.NewClient(append(opts, kgo.SeedBrokers(seeds...), kgo.MetadataMinAge(100*time.Millisecond), awaitNewTopics, kgo.RecordPartitioner(kgo.ManualPartitioner()))...)
	k.must(err)
	k.t.Cleanup(client.Close)
	return client
}

func (k *kraft) createAssigned(client *kgo.Client, name, minISR string, assignment [][]int32) {
	topic := assignedTopic(name, assignment...)
	topic.Configs = []kmsg.CreateTopicsRequestTopicConfig{{Name: "min.insync.replicas", Value: &minISR}}
	poll(k.ctx, k.t, "the topic "+name+" is created", func() bool {
		resp, err := (&kmsg.CreateTopicsRequest{TimeoutMillis: 5000, Topics: []kmsg.CreateTopicsRequestTopic{topic}}).RequestWith(k.ctx, client.SeedBrokers()[0])
		return err == nil && (resp.Topics[0].ErrorCode == 0 || resp.Topics[0].ErrorCode == kerr.TopicAlreadyExists.Code)
	})
}

// servedBy is the metadata of one broker: leader, leader epoch and ISR by partition.
func (k *kraft) servedBy(client *kgo.Client) map[string]kmsg.MetadataResponseTopicPartition {
	out := map[string]kmsg.MetadataResponseTopicPartition{}
	resp, err := kmsg.NewPtrMetadataRequest().RequestWith(k.ctx, client.SeedBrokers()[0])
	if err != nil {
		return nil
	}
	for _, topic := range resp.Topics {
		for _, p := range topic.Partitions {
			out[fmt.Sprintf("%s-%d", *topic.Topic, p.Partition)] = p
		}
	}
	return out
}

func (s twoSites) eachShared(do func(topic string, partition int32, replicas []int32)) {
	for topic, assignment := range s.shared {
		for i, replicas := range assignment {
			do(topic, int32(i), replicas)
		}
	}
}

// awaitShared waits until a broker shows every shared partition as wanted.
func (s twoSites) awaitShared(broker int32, what string, wanted func(kmsg.MetadataResponseTopicPartition) bool) {
	client := s.clientAt([]int32{broker})
	poll(s.ctx, s.t, what, func() bool {
		served, all := s.servedBy(client), true
		s.eachShared(func(topic string, partition int32, _ []int32) {
			p, known := served[fmt.Sprintf("%s-%d", topic, partition)]
			all = all && known && wanted(p)
		})
		return all
	})
}

// write produces one record to each shared partition, and returns the values.
func (s twoSites) write(ctx context.Context, client *kgo.Client, label string) (values []string, err error) {
	var records []*kgo.Record
	s.eachShared(func(topic string, partition int32, _ []int32) {
		values = append(values, fmt.Sprintf("%s %s-%d", label, topic, partition))
		records = append(records, &kgo.Record{Topic: topic, Partition: partition, Value: []byte(values[len(values)-1])})
	})
	return values, client.ProduceSync(ctx, records...).FirstErr()
}

func (s twoSites) writeSome(client *kgo.Client, label string, n int) (producerID int64) {
	for i := range n {
		_, err := s.write(s.ctx, client, fmt.Sprint(label, i))
		s.must(err)
	}
	producerID, _, err := client.ProducerID(s.ctx)
	s.must(err)
	return producerID
}

// keepWriting produces at site B. The function returns what was acknowledged.
func (s twoSites) keepWriting(client *kgo.Client) (stop func() []string) {
	ctx, cancel := context.WithCancel(s.ctx)
	var acked []string
	var done sync.WaitGroup
	done.Go(func() {
		for i := 0; sleep.For(ctx, 200*time.Millisecond) == nil; i++ {
			if values, err := s.write(s.ctx, client, fmt.Sprint("after", i)); err == nil {
				acked = append(acked, values...)
			}
		}
	})
	s.t.Cleanup(cancel)
	return func() []string {
		cancel()
		done.Wait()
		return acked
	}
}

// readUnder makes a broker the leader of all that it replicates, and reads every record.
func (s twoSites) readUnder(leader int32) map[string]bool {
	admin := kadm.NewClient(s.clientAt([]int32{2, 3}))
	var order kadm.AlterPartitionAssignmentsReq
	s.eachShared(func(topic string, partition int32, replicas []int32) {
		if i := slices.Index(replicas, leader); i >= 0 {
			order.Assign(topic, partition, slices.Concat([]int32{leader}, replicas[:i], replicas[i+1:]))
		}
	})
	_, err := admin.AlterPartitionAssignments(s.ctx, order)
	s.must(err)
	s.awaitShared(leader, fmt.Sprint("broker ", leader, " leads"), func(p kmsg.MetadataResponseTopicPartition) bool {
		if p.Leader == leader || !slices.Contains(p.Replicas, leader) {
			return true
		}
		_, _ = admin.ElectLeaders(s.ctx, kadm.ElectPreferredReplica, nil) // it is repeated until it shows
		return false
	})
	reader := s.clientAt([]int32{leader}, kgo.ConsumeTopics(slices.Collect(maps.Keys(s.shared))...))
	defer reader.Close()
	last, err := s.write(s.ctx, reader, fmt.Sprint("end", leader))
	s.must(err)
	read := map[string]bool{}
	for slices.ContainsFunc(last, func(value string) bool { return !read[value] }) {
		reader.PollFetches(s.ctx).EachRecord(func(r *kgo.Record) { read[string(r.Value)] = true })
		s.must(s.ctx.Err())
	}
	return read
}

func (k *kraft) newestSnapshot(id int32) kraftlog.Position {
	entries, _ := os.ReadDir(filepath.Join(k.DataDir(id), kraftlog.Folder))
	var names []string
	for _, e := range entries {
		names = append(names, e.Name())
	}
	at, _ := kraftlog.NewestSnapshot(names)
	return at
}

// Site B is cut off, site A keeps running and is then lost, and the quorum is recovered at B.
// Broker 1 returns through `quorum rejoin`, and broker 4 starts with its host.
func TestQuorumReturn_BrokersOfTheLostSiteLoseNothing(t *testing.T) {
	nightly(t)
	t.Parallel()
	for _, shape := range []kraftShape{
		{version: "3.9.2", extra: frequentSnapshots()}, {version: "4.4.0", dynamic: true},
		{version: "4.4.0", extra: frequentSnapshots()}, {version: "3.9.2", dynamic: true},
	} {
		snapshots := shape.extra != nil
		shape.voters, shape.moreBrokers = 3, 2
		shape.extra = append(shape.extra, "replica.lag.time.max.ms=10000")
		t.Run(shape.String(), func(t *testing.T) {
			t.Parallel()
			s := twoSites{startKRaft(t, shape), map[string][][]int32{"1": {{2, 1, 3}, {3, 4, 2}, {1, 2, 3}}, "2": {{2, 3, 1, 4}, {1, 4, 2, 3}}}}
			// If the active controller froze, site A's brokers could be fenced as well.
			if s.votersLeaderFirst()[0] == 3003 {
				s.each(s.Stop, 3003)
				s.each(s.Start, 3003)
				s.waitForVerdict(quorum.Healthy)
			}
			atB := s.clientAt([]int32{2, 3})
			for minISR, assignment := range s.shared {
				s.createAssigned(atB, minISR, minISR, assignment)
			}
			s.createAssigned(atB, "only-at-a", "1", [][]int32{{1}})
			s.writeSome(atB, "before", 3)

			lostID := s.forkAtSiteA(snapshots)
			s.loseDisks(siteA...)
			s.each(s.Resume, siteB...)
			s.waitForVerdict(quorum.Lost)
			p := s.plan(s.args("recover"))
			s.expect(p.RaiseEpochs, "the plan to raise the leader epochs")
			s.apply(p)
			s.awaitShared(2, "site B leads", func(p kmsg.MetadataResponseTopicPartition) bool {
				return len(p.ISR) == 2 && p.LeaderEpoch >= kraftlog.LeaderEpochMargin
			})
			stop := s.keepWriting(atB)
			if id := s.newProducerBlock(); id <= lostID+1000 {
				t.Errorf("producer ID %d after the recovery; site A had reached %d", id, lostID)
			}
			s.writeSome(atB, "filler", 30) // past the offsets that site A has reached

			s.restoreDisks(siteA...)
			s.each(s.Start, 4)
			s.each(s.Ready, 4)
			s.rejoinSiteA(snapshots)
			s.each(s.Start, 1)
			s.awaitShared(2, "every replica is in sync", func(p kmsg.MetadataResponseTopicPartition) bool { return len(p.ISR) == len(p.Replicas) })
			acked := stop()
			for _, leader := range []int32{1, 4} {
				read := s.readUnder(leader)
				missing := slices.DeleteFunc(slices.Clone(acked), func(value string) bool { return read[value] })
				if t.Logf("figure: %d of %d records missing under broker %d", len(missing), len(acked), leader); len(missing) > 0 || len(acked) == 0 || read["dropped0 1-0"] {
					t.Errorf("missing: %v; a record of the dropped history is served: %t", missing, read["dropped0 1-0"])
				}
			}
			s.keepsWhatForked()
			s.allServeTheSame()
			// A failed check for forks shows only as advice beyond that for the verdict.
			final := s.status(0, quorum.Healthy)
			s.expect(len(final.ForkedBrokers) == 0 && len(final.Advice) == len(final.ToDo([]string{"payments"}, config.Migration{})), "a complete check that finds no fork")
		})
	}
}

// rejoinSiteA follows the advice of status while broker 1 is stopped and broker 4 is running.
func (s twoSites) rejoinSiteA(snapshots bool) {
	status := s.status(10, quorum.Degraded)
	stopped, found := status.fork(1)
	s.expect(found && !stopped.Running, "a fork on the stopped broker 1")
	if snapshots {
		running, _ := status.fork(4)
		topicOrPartition := regexp.MustCompile(`ghost|only-at-a|\b[12]-\d\b`)
		s.expect(running.Running && topicOrPartition.MatchString(running.Evidence), "broker 4 to serve forked metadata")
	}
	p := s.plan(s.advised(status, "rejoin"))
	changes := p.held(1).Changes
	s.expect(p.step(recovery.SetForkAside, 1) >= 0 && anyEntryHas(changes, "/1-0"), "the plan to set aside partition 1-0 of broker 1")
	s.expect(slices.ContainsFunc(p.Held, func(h recovery.Held) bool { return anyEntryHas(h.Changes, "ghost", "min.insync.replicas") }), "the plan to list the dropped topic")
	s.heal(p)
	s.expect(!s.isRunning(1), "the plan to leave the start of broker 1 to the operator")
}

// forkAtSiteA cuts site B off and lets site A keep running. It returns the last producer ID there.
func (s twoSites) forkAtSiteA(snapshots bool) int64 {
	atA := s.clientAt([]int32{1, 4})
	s.must(atA.ProduceSync(s.ctx, &kgo.Record{Topic: "only-at-a", Value: []byte("kept")}).FirstErr())
	s.each(s.Pause, siteB...)
	s.awaitShared(1, "site A leads", func(p kmsg.MetadataResponseTopicPartition) bool {
		return !slices.Contains(p.ISR, 2) && !slices.Contains(p.ISR, 3)
	})
	atA = s.clientAt([]int32{1, 4})
	s.createAssigned(atA, "ghost", "1", [][]int32{{1, 4}})
	id := s.writeSome(atA, "dropped", 20)
	before := map[int32]kraftlog.Position{1: s.newestSnapshot(1), 4: s.newestSnapshot(4)}
	poll(s.ctx, s.t, "the brokers of site A have a snapshot of the fork", func() bool {
		return !snapshots || s.newestSnapshot(1) != before[1] && s.newestSnapshot(4) != before[4]
	})
	return id
}

// newProducerBlock uses up the blocks of producer IDs that a broker has fetched in advance.
func (s twoSites) newProducerBlock() (id int64) {
	broker := s.clientAt([]int32{2}).SeedBrokers()[0]
	for given := 0; given <= 2000; s.must(s.ctx.Err()) {
		if resp, err := kmsg.NewPtrInitProducerIDRequest().RequestWith(s.ctx, broker); err == nil && resp.ErrorCode == 0 {
			id, given = resp.ProducerID, given+1
		}
	}
	return id
}

// keepsWhatForked wants site A's own records on disk, and the only replica in place.
func (s twoSites) keepsWhatForked() {
	for _, dir := range []string{"1-0", "1-2", "2-0", "2-1"} {
		segments, _ := filepath.Glob(filepath.Join(s.DataDir(1), dir+".*-stray", "*.log"))
		if len(segments) != 1 {
			s.t.Errorf("%s was not set aside: %v", dir, segments)
		}
	}
	reader := s.clientAt([]int32{1}, kgo.ConsumeTopics("only-at-a"))
	if records := reader.PollRecords(s.ctx, 1).Records(); len(records) != 1 || string(records[0].Value) != "kept" {
		s.t.Errorf("the last replica of only-at-a holds %v", records)
	}
}

func (s twoSites) allServeTheSame() {
	var clients []*kgo.Client
	for _, id := range s.BrokerIDs() {
		clients = append(clients, s.clientAt([]int32{id}))
	}
	poll(s.ctx, s.t, "all brokers serve the same metadata", func() bool {
		first := s.servedBy(clients[0])
		_, ghost := first["ghost-0"]
		return len(first) > 0 && !ghost && !slices.ContainsFunc(clients, func(c *kgo.Client) bool {
			return !maps.EqualFunc(first, s.servedBy(c), func(a, b kmsg.MetadataResponseTopicPartition) bool {
				return a.Leader == b.Leader && a.LeaderEpoch == b.LeaderEpoch && slices.Equal(a.ISR, b.ISR)
			})
		})
	})
}
