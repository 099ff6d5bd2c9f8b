package lab_test

import (
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/engine/observe"
	"migrator/internal/kafka/facts"
	"migrator/internal/rehearse/lab"
)

func TestMissedDeletion_LeavesNoPartitionForTheGates(t *testing.T) {
	nightly(t)
	t.Parallel()
	ctx, cancel := within(t.Context(), 3*time.Minute)
	defer cancel()
	c := startCluster(t, lab.Options{Brokers: 3, Controllers: 3})
	o := openObserver(t, migrationOf(t, c))
	ask := func(broker int32, req kmsg.Request) kmsg.Response {
		t.Helper()
		client, err := kgo.NewClient(kgo.SeedBrokers(c.Bootstrap()[broker-1]))
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		resp, err := client.SeedBrokers()[0].Request(ctx, req)
		if err != nil {
			t.Fatal(err)
		}
		return resp
	}
	caches := func(broker int32) bool {
		return len(ask(broker, kmsg.NewPtrMetadataRequest()).(*kmsg.MetadataResponse).Topics) > 0
	}
	// viaController repeats a request, which a controller rejects while it is being elected.
	viaController := func(what string, brokers int, req kmsg.Request, done func() bool) {
		awaitRound(ctx, t, o, observe.Want{}, what, func(s facts.Snapshot) bool {
			holder, _ := s.Holder.Get()
			registered, _ := s.Registered.Get()
			if len(registered) != brokers || !holder.Present || !s.API[holder.ID].Known() {
				return false
			}
			ask(holder.ID, req)
			return done()
		})
	}
	viaController("the topic is created", 3, &kmsg.CreateTopicsRequest{TimeoutMillis: 10_000, Topics: []kmsg.CreateTopicsRequestTopic{{Topic: "gone",
		NumPartitions: -1, ReplicationFactor: -1, ReplicaAssignment: []kmsg.CreateTopicsRequestTopicReplicaAssignment{{Replicas: []int32{2, 3}}}}}},
		func() bool { return caches(1) && caches(2) })

	pid := nodePID(c, "1")
	thaw := func() { _ = syscall.Kill(pid, syscall.SIGCONT) } // a failure shows as a timeout below
	if pid <= 0 || syscall.Kill(pid, syscall.SIGSTOP) != nil {
		t.Fatalf("cannot freeze broker 1 (process %d)", pid)
	}
	defer thaw()
	viaController("the topic is deleted without broker 1", 2, &kmsg.DeleteTopicsRequest{TimeoutMillis: 10_000, Topics: []kmsg.DeleteTopicsRequestTopic{{Topic: new("gone")}}},
		func() bool { return !caches(2) })
	thaw()

	awaitRound(ctx, t, o, observe.Want{}, "broker 1 is back", func(s facts.Snapshot) bool {
		registered, _ := s.Registered.Get()
		return len(registered) == 3 && s.API[1].Known()
	})
	// A new observer begins with the first broker.
	awaitRound(ctx, t, openObserver(t, migrationOf(t, c)), observe.Want{}, "broker 1's metadata without the topic", func(s facts.Snapshot) bool {
		md, known := s.Metadata.Get()
		return known && md.From == c.Bootstrap()[0] && len(md.Partitions) == 0
	})
	if !caches(1) {
		t.Error("Kafka has corrected broker 1's cache itself, so this test proves nothing")
	}
}
