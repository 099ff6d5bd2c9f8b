package planner

import (
	"fmt"
	"maps"
	"slices"

	"migrator/internal/configgen"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// addImpact names the partitions that the steps of one rolling restart make unavailable.
func (b *Builder) addImpact(steps []plan.Step) (err error) {
	b.exposed, b.minISR = nil, b.changedMinISR(steps) // each rolling restart has its own files
	for i := range steps {
		steps[i].MinISR = b.minISR
		if steps[i].Impact, err = b.impact(steps[i].Batch); err != nil {
			return err
		}
	}
	return nil
}

// changedMinISR returns plan.Step.MinISR. A partition's leader decides, and it may have either value.
func (b *Builder) changedMinISR(steps []plan.Step) int {
	values := map[int]bool{}
	effective, _ := b.In.Snapshot.MinISR.Get()
	for topic, fromFile := range b.In.Snapshot.MinISRFromFile {
		if fromFile {
			values[effective[topic]] = true
		}
	}
	for _, step := range steps {
		for _, id := range step.Batch {
			file, rendered := b.Contents[step.Writes(id)]
			if current, _ := b.In.Snapshot.Files[id].Get(); !rendered {
				file = current.Content
			}
			values[configgen.MinISR(file)] = true
		}
	}
	if len(values) < 2 {
		return 0
	}
	return slices.Max(slices.Collect(maps.Keys(values)))
}

// impact lists partitions that no ISR could keep available while a single node
// of the batch restarts: one replica, or min.insync.replicas of all of them.
func (b *Builder) impact(batch []int32) ([]string, error) {
	if b.exposed == nil {
		if inv := b.In.Migration.Inventory(); len(inv.Brokers) == 1 && len(inv.Lost) == 0 {
			return b.allPartitions()
		}
		all, err := exposures(b.In.Snapshot, b.minISR)
		if err != nil {
			return nil, err
		}
		b.exposed = all
	}
	var out []string
	for _, id := range batch {
		if topic, unknown := b.exposed.unknown[id]; unknown {
			return nil, fmt.Errorf("min.insync.replicas of topic %s is unknown", topic)
		}
		out = append(out, b.exposed.partitions[id]...)
	}
	slices.Sort(out)
	return slices.Compact(out), nil
}

// allPartitions is the impact of restarting the only broker. A revert is also planned while that
// broker is down and cannot list them.
func (b *Builder) allPartitions() ([]string, error) {
	m, f := b.In.Migration, b.In.Snapshot.Partitions()
	partitions, known := f.Get()
	if !known && !(b.Back && gates.OnlyBrokerDown(b.In.Snapshot, m.Inventory())) {
		return nil, fmt.Errorf("the partition state is unknown: %s", f.Cause())
	}
	var out []string
	for _, p := range partitions {
		out = append(out, fmt.Sprintf("%s-%d", p.Topic, p.Partition))
	}
	if !m.Canary.Off && !b.Back { // an earlier step of this plan may create its topic
		out = append(out, m.Canary.Topic+"-0")
	}
	slices.Sort(out)
	return slices.Compact(out), nil
}

// exposed is what the restart of each broker makes unavailable. A plan of a
// thousand batches goes over all partitions once.
type exposed struct {
	partitions map[int32][]string
	unknown    map[int32]string // a topic on the broker whose min.insync.replicas is not known
}

func exposures(snap facts.Snapshot, fromFiles int) (*exposed, error) {
	partitions, ok := snap.Partitions().Get()
	if !ok {
		return nil, fmt.Errorf("the partition state is unknown: %s", snap.Partitions().Cause())
	}
	if !snap.MinISR.Known() {
		return nil, fmt.Errorf("min.insync.replicas is unknown: %s", snap.MinISR.Cause())
	}
	out := exposed{partitions: map[int32][]string{}, unknown: map[int32]string{}}
	for _, p := range partitions {
		need, known := snap.MinISRDuring(p.Topic, fromFiles)
		if known && p.SurvivesRestart(need) {
			continue
		}
		name := fmt.Sprintf("%s-%d", p.Topic, p.Partition)
		for _, id := range p.Replicas {
			if known {
				out.partitions[id] = append(out.partitions[id], name)
			} else {
				out.unknown[id] = p.Topic
			}
		}
	}
	return &out, nil
}
