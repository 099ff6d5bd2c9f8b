package gates

import (
	"slices"
	"testing"
	"time"

	"migrator/internal/kafka/facts"
)

// tiered is a roll in which every replica has loaded its remote log metadata.
func tiered(now time.Time) View {
	v, loaded := rolling(now), facts.RemoteLogs{}
	partitions, _ := v.Snapshot.Partitions().Get()
	for _, p := range partitions {
		for _, id := range p.Replicas {
			loaded[facts.ReplicaKey{PartitionKey: p.Key(), Broker: id}] = true
		}
	}
	v.Snapshot.RemoteLogs = known(loaded, now)
	return v
}

func TestRemoteLogsLoaded_ChecksTheBatch(t *testing.T) {
	edit := func(inBatch bool, apply func(facts.RemoteLogs, facts.ReplicaKey)) func(*View) {
		return func(v *View) {
			loaded, _ := v.Snapshot.RemoteLogs.Get()
			for key := range loaded {
				if slices.Contains(v.Step.Batch, key.Broker) == inBatch {
					apply(loaded, key)
				}
			}
		}
	}
	unload := func(l facts.RemoteLogs, key facts.ReplicaKey) { l[key] = false }
	omit := func(l facts.RemoteLogs, key facts.ReplicaKey) { delete(l, key) }
	run(t, []row{
		{name: "not loaded", from: tiered, edit: edit(true, unload), gate: RemoteLogsLoaded, want: Fail},
		{name: "no answer", from: tiered, edit: edit(true, omit), gate: RemoteLogsLoaded, want: Unknown},
		{name: "another broker", from: tiered, edit: edit(false, unload), gate: RemoteLogsLoaded, want: Pass},
	})
}
