package gates

import (
	"fmt"
	"testing"

	"migrator/internal/kafka/facts"
)

var beforeBatch = []string{NoOtherDown, QuorumHeadroom, ISRWithout, ISRFull, NoReassign, BatchFile, SettingsKnown}

// apart is a cluster where orders-1 lies on brokers 2 and 3 only.
func apart() View {
	v := rolling(moment)
	v.Snapshot.Settings, v.Snapshot.LogDirs = map[int32]facts.Fact[[]facts.Setting]{}, map[int32]facts.Fact[[]string]{}
	for _, id := range brokerIDs() {
		v.Expected[id] = "zk-file"
		v.Snapshot.Settings[id] = known([]facts.Setting{{Name: "broker.id"}}, moment)
		v.Snapshot.LogDirs[id] = known([]string{"/data"}, moment)
	}
	partition(&v, 1, func(p *facts.Partition) { p.Replicas, p.ISR, p.Leader = []int32{2, 3}, []int32{2, 3}, 2 })
	return v
}

// What lets a batch go first is what its own step would be judged by.
func TestABatchIsTriedByTheGatesOfItsStep(t *testing.T) {
	edits := map[string]func(*View){
		"nothing is wrong":          func(*View) {},
		"a replica is behind":       isr(1, 2),
		"it is behind on all":       isr(0, 1, 2),
		"a broker does not run":     func(v *View) { v.Snapshot.Running[2] = known(false, moment) },
		"partitions are unknown":    func(v *View) { v.Snapshot.Metadata, v.Snapshot.Log = unknown[facts.Metadata](), unknown[facts.Log]() },
		"a reassignment runs":       reassigning([]int32{1, 2, 3}, nil, []int32{3}, 1, 2, 3),
		"a file was edited":         func(v *View) { setAt(v.Snapshot.Files, 3, func(f *facts.File) { f.SHA256 = "edited" }) },
		"settings were not asked":   func(v *View) { delete(v.Snapshot.Settings, 1) },
		"a node is in no inventory": func(v *View) { v.Settings.Inventory.Brokers = v.Settings.Inventory.Brokers[:2] },
	}
	passes := 0
	for name, edit := range edits {
		v := apart()
		edit(&v)
		tryout := Try(v)
		for _, batch := range [][]int32{{1}, {2}, {3}, {1, 2}} {
			step := *v.Step
			step.Batch = batch
			missed := tryout.FirstUnmet(step, beforeBatch)
			v.Step = &step
			j, _ := Judge(Memory{}, v, []Set{{Key: "before", Gates: beforeBatch, Need: 1}})
			if passed := j.Set("before").Passed(); passed != (missed == "") {
				t.Errorf("%s: batch %v misses %q, its step passes: %t", name, batch, missed, passed)
			} else if passed {
				passes++
			}
			if verdict, _ := j.Verdict(missed); missed != "" && verdict.Result == Pass {
				t.Errorf("%s: batch %v misses %s, which passes", name, batch, missed)
			}
		}
	}
	if passes == 0 {
		t.Error("no batch ever passed")
	}
}

func TestWhatWasAcceptedForOneBatchLetsNoOtherOneGoFirst(t *testing.T) {
	v := apart()
	both(isr(1, 2), accept(ISRFull, "orders-1"), accept(ISRWithout, "orders-1"))(&v)
	v.Step.Batch = []int32{3}
	if j, _ := Judge(Memory{}, v, []Set{{Key: "before", Gates: beforeBatch, Need: 1}}); !j.Set("before").Passed() {
		t.Fatalf("its own step does not pass: %+v", j.Verdicts[0])
	}
	if missed := Try(v).FirstUnmet(*v.Step, beforeBatch); missed != ISRFull {
		t.Errorf("misses %q, want %s", missed, ISRFull)
	}
}

// BenchmarkAThousandBatchesTried is what a round costs while a batch waits and no
// other one can go, in a cluster of 200,000 partitions.
func BenchmarkAThousandBatchesTried(b *testing.B) {
	const brokers, partitions = 1000, 200_000
	v := rolling(moment)
	v.Settings.Inventory.Brokers = nil
	md, minISR := facts.Metadata{}, map[string]int{}
	for id := range int32(brokers) {
		n := inventory().Brokers[0]
		n.ID = id
		v.Settings.Inventory.Brokers = append(v.Settings.Inventory.Brokers, n)
		md.Brokers = append(md.Brokers, facts.MetadataBroker{ID: id})
		v.Snapshot.Running[id] = facts.Known(true, fmt.Sprintf("command on %d", id), moment)
		v.Expected[id] = "zk-file"
		v.Snapshot.Files[id] = known(facts.File{Exists: true, SHA256: "zk-file"}, moment)
	}
	for i := range partitions {
		topic, first := fmt.Sprintf("t%d", i/100), int32(i%brokers)
		minISR[topic] = 2
		all := []int32{first, (first + 1) % brokers, (first + 2) % brokers}
		p := facts.Partition{Topic: topic, Partition: int32(i % 100), HasLeader: true, Leader: first, Replicas: all, ISR: all}
		if i >= partitions-brokers {
			p.ISR = all[:2] // so every broker has one that lacks a replica
		}
		md.Partitions = append(md.Partitions, p)
	}
	v.Snapshot.Metadata, v.Snapshot.MinISR, v.Snapshot.Log = known(md, moment), known(minISR, moment), unknown[facts.Log]()
	for b.Loop() {
		tryout, step := Try(v), *v.Step
		for id := range int32(brokers) {
			step.Batch = []int32{id}
			if missed := tryout.FirstUnmet(step, []string{NoOtherDown, ISRWithout, ISRFull, NoReassign, BatchFile}); missed != ISRFull {
				b.Fatalf("batch %d misses %q", id, missed)
			}
		}
	}
}
