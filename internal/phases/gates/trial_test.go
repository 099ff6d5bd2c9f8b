package gates

import (
	"fmt"
	"testing"

	"migrator/internal/kafka/facts"
)

var beforeBatch = []string{NoOtherDown, QuorumHeadroom, ISRWithout, ISRFull, NoReassign, BatchFile, SettingsKnown}

// trialView returns a cluster in which orders-1 has replicas only on brokers 2 and 3.
func trialView() View {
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

// A batch may go first exactly when the gates of its own step would pass.
func TestTrial_AgreesWithTheStepGates(t *testing.T) {
	edits := map[string]func(*View){
		"healthy cluster":                              func(*View) {},
		"replica out of the ISR":                       isr(1, 2),
		"partition on all brokers is under-replicated": isr(0, 1, 2),
		"broker is not running":                        func(v *View) { v.Snapshot.Running[2] = known(false, moment) },
		"partitions are unknown":                       func(v *View) { v.Snapshot.Metadata, v.Snapshot.Log = unknown[facts.Metadata](), unknown[facts.Log]() },
		"reassignment in progress":                     reassigning([]int32{1, 2, 3}, nil, []int32{3}, 1, 2, 3),
		"a file was edited":                            func(v *View) { setAt(v.Snapshot.Files, 3, func(f *facts.File) { f.SHA256 = "edited" }) },
		"configs not polled":                           func(v *View) { delete(v.Snapshot.Settings, 1) },
		"node missing from the inventory":              func(v *View) { v.Settings.Inventory.Brokers = v.Settings.Inventory.Brokers[:2] },
	}
	passes := 0
	for name, edit := range edits {
		v := trialView()
		edit(&v)
		trial := Try(v)
		for _, batch := range [][]int32{{1}, {2}, {3}, {1, 2}} {
			step := *v.Step
			step.Batch = batch
			unmet := trial.FirstUnmet(step, beforeBatch)
			v.Step = &step
			j, _ := Judge(Memory{}, v, []Set{{Key: "before", Gates: beforeBatch, Need: 1}})
			if passed := j.Set("before").Passed(); passed != (unmet == "") {
				t.Errorf("%s: batch %v has unmet gate %q, but step passed = %t", name, batch, unmet, passed)
			} else if passed {
				passes++
			}
			if verdict, _ := j.Verdict(unmet); unmet != "" && verdict.Result == Pass {
				t.Errorf("%s: batch %v has unmet gate %s, but that gate passes", name, batch, unmet)
			}
		}
	}
	if passes == 0 {
		t.Error("no batch ever passed")
	}
}

func TestTrial_IgnoresISROverrides(t *testing.T) {
	v := trialView()
	both(isr(1, 2), accept(ISRFull, "orders-1"), accept(ISRWithout, "orders-1"))(&v)
	v.Step.Batch = []int32{3}
	if j, _ := Judge(Memory{}, v, []Set{{Key: "before", Gates: beforeBatch, Need: 1}}); !j.Set("before").Passed() {
		t.Fatalf("the step's gates do not pass: %+v", j.Verdicts[0])
	}
	if unmet := Try(v).FirstUnmet(*v.Step, beforeBatch); unmet != ISRFull {
		t.Errorf("first unmet gate is %q, want %s", unmet, ISRFull)
	}
}

// BenchmarkTrial_ThousandBatches measures a poll in which every batch is blocked, in a cluster of
// 200,000 partitions.
func BenchmarkTrial_ThousandBatches(b *testing.B) {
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
			p.ISR = all[:2] // gives every broker an under-replicated partition
		}
		md.Partitions = append(md.Partitions, p)
	}
	v.Snapshot.Metadata, v.Snapshot.MinISR, v.Snapshot.Log = known(md, moment), known(minISR, moment), unknown[facts.Log]()
	for b.Loop() {
		trial, step := Try(v), *v.Step
		for id := range int32(brokers) {
			step.Batch = []int32{id}
			if unmet := trial.FirstUnmet(step, []string{NoOtherDown, ISRWithout, ISRFull, NoReassign, BatchFile}); unmet != ISRFull {
				b.Fatalf("batch %d has unmet gate %q", id, unmet)
			}
		}
	}
}
