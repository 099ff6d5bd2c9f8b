package quorumread

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kafkaread"
	"migrator/internal/quorum"
	"migrator/internal/recovery"
	"migrator/internal/remote/connect"
)

// brokerTimeout is how long brokers get to find a new leader and be unfenced. It outlasts a broker session of 9 seconds.
const brokerTimeout = 20 * time.Second

// checkBrokers adds to an observation of one working leader whether the brokers follow it, and
// whether one has applied records that the leader lacks. With wipeOnly it waits only for the latter.
// It reports false if the leader was lost meanwhile.
func (r *Reader) checkBrokers(ctx context.Context, o *quorum.Observation, wipeOnly bool) bool {
	leader := o.Leaders()[0]
	brokers, err := connect.Brokers(r.cluster.Kafka)
	if err != nil {
		return true // no broker is configured
	}
	defer brokers.Close()
	var first, last quorum.BrokerSample
	var straying []quorum.Broker
	for range sleep.PollFor(ctx, sampleInterval, brokerTimeout) {
		s, ok := r.sampleBrokers(ctx, brokers, leader, wipeOnly)
		if !ok {
			return false
		}
		if first.Applied == nil {
			first = s
		}
		id, ahead := s.Ahead()
		// After a recovery, a broker that is ahead has forked; the quorum was not wiped.
		ahead = ahead && !recovery.IsRecoveredEpoch(s.Leader.Epoch)
		// A deposed leader lags behind the brokers too, but it commits nothing.
		if ahead && last.Applied[id] > s.Leader.HighWatermark && hasAdvanced(last.Leader, s.Leader) {
			if ahead = false; r.clusterID(ctx, leader) == s.ClusterID {
				o.Dropped = fmt.Sprintf("broker %d has applied the metadata log up to offset %d, which is beyond the leader's high watermark", id, s.Applied[id])
				return true
			}
		}
		if !wipeOnly {
			o.Brokers = s.Brokers(o.Before.HighWatermark, first)
			straying = quorum.Straying(o.Brokers)
		}
		// Do not wait again for the brokers that the last check already waited for.
		settled := !ahead && (len(straying) == 0 || slices.Equal(straying, r.straying))
		if last = s; settled {
			break
		}
	}
	r.straying = straying
	return true
}

func (r *Reader) sampleBrokers(ctx context.Context, brokers *kafkaread.Brokers, leader quorum.Controller, wipeOnly bool) (s quorum.BrokerSample, ok bool) {
	limited, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	metadata, err := brokers.Unfenced(limited)
	var answered []int32
	s.ClusterID = metadata.ClusterID
	s.Applied, answered = askApplied(ctx, brokers, metadata.Brokers)
	if !wipeOnly {
		s.Silent = r.runningBrokers(ctx, answered)
	}
	now := quorum.Controller{ID: leader.ID, Address: leader.Address}
	if r.queryController(ctx, &now); !now.Answer.IsLeader {
		return s, false
	}
	s.Leader = now.Answer
	if err == nil && !wipeOnly {
		s.Offline = offline(ctx, brokers, metadata.Brokers, s.Leader)
	}
	return s, true
}

// askApplied asks brokers how far they have applied the metadata log. Those in ZooKeeper mode answer without an offset.
func askApplied(ctx context.Context, brokers *kafkaread.Brokers, some []facts.MetadataBroker) (applied map[int32]int64, answered []int32) {
	applied = map[int32]int64{}
	var mu sync.Mutex
	forEachParallel(some, func(_ int, b facts.MetadataBroker) {
		limited, cancel := context.WithTimeout(ctx, requestTimeout)
		defer cancel()
		api, err := brokers.API(limited, b.Host, b.Port)
		if err != nil {
			return
		}
		mu.Lock()
		defer mu.Unlock()
		if answered = append(answered, b.ID); api.HasDescribeQuorum {
			applied[b.ID] = api.Applied
		}
	})
	return applied, answered
}

// offline finds the fenced brokers that matter: all of them if none is unfenced, or else the
// replicas of partitions without a leader. A broker that is starting or stopping is fenced too.
func offline(ctx context.Context, brokers *kafkaread.Brokers, unfenced []facts.MetadataBroker, leader facts.Quorum) []int32 {
	fenced := map[int32]bool{}
	for _, o := range leader.Observers {
		if quorum.Fetches(leader, o.ID) {
			fenced[o.ID] = true
		}
	}
	if len(unfenced) == 0 && len(fenced) > 0 {
		return slices.Collect(maps.Keys(fenced))
	}
	isVoter := func(b facts.MetadataBroker) bool {
		return slices.ContainsFunc(leader.Voters, func(v facts.Replica) bool { return v.ID == b.ID })
	}
	if len(unfenced) == 0 || slices.ContainsFunc(unfenced, isVoter) { // the voters may be brokers too
		for _, v := range leader.Voters {
			fenced[v.ID] = true
		}
	}
	for _, b := range unfenced {
		delete(fenced, b.ID)
	}
	if len(fenced) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, 3*requestTimeout)
	defer cancel()
	metadata, _ := brokers.Metadata(ctx) // without it, no partition is known to be offline
	found := map[int32]bool{}
	for _, p := range metadata.Partitions {
		for _, id := range p.Replicas {
			if !p.HasLeader && fenced[id] {
				found[id] = true
			}
		}
	}
	return slices.Collect(maps.Keys(found))
}

// runningBrokers distinguishes stuck KRaft brokers from stopped ones, among those that did not
// respond.
func (r *Reader) runningBrokers(ctx context.Context, answered []int32) []int32 {
	ctx, cancel := context.WithTimeout(ctx, 3*requestTimeout)
	defer cancel()
	var ids []int32
	for _, m := range r.readHosts(ctx, func(n config.Node) bool {
		return n.Role == cluster.Broker && !slices.Contains(answered, n.ID) && time.Since(r.unreachable[n.ID]) > time.Minute
	}) {
		if m.Unread != "" { // a dead host would slow down every check
			r.unreachable[m.ID] = time.Now()
		} else if m.Running && m.File != nil && len(m.File.List("process.roles")) > 0 {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// clusterID returns "" if the controller does not report a cluster ID.
func (r *Reader) clusterID(ctx context.Context, c quorum.Controller) string {
	client, err := connect.Controller(r.cluster.Quorum, c.Address)
	if err != nil {
		return ""
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	id, _ := client.ClusterID(ctx)
	return id
}
