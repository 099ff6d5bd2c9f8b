package orchestrate

import (
	"slices"
	"time"

	"migrator/internal/kafka/facts"
)

// batchProgress follows the nodes of the open step since its last action. Each achievement counts
// once, so that a flapping replica or a crash loop cannot keep a stuck step alive.
type batchProgress struct {
	nodes    []int32 // empty: the step concerns the whole cluster
	since    time.Time
	rejoined map[replica]bool // of the replicas that were out of the ISR
	loaded   map[int32]int    // the most logs and segments that a process of the node has loaded
	loadedAt time.Time
}

type replica struct {
	topic             string
	partition, broker int32
}

// follow starts over when the step has other nodes or has acted on them again.
func (p *progress) follow(batch []int32, lastEffect time.Time) {
	if !slices.Equal(p.batch.nodes, batch) || !p.batch.since.Equal(lastEffect) {
		p.batch = batchProgress{nodes: batch, since: lastEffect, rejoined: map[replica]bool{}, loaded: map[int32]int{}}
		p.minBacklog = nil
	}
}

func (b *batchProgress) covers(id int32) bool {
	return len(b.nodes) == 0 || slices.Contains(b.nodes, id)
}

// seeISR reports whether a replica of the batch has rejoined its ISR for the first time.
func (b *batchProgress) seeISR(s facts.Snapshot) (progressed bool) {
	m, _ := s.Metadata.Get()
	for i := range m.Partitions {
		p := &m.Partitions[i]
		for _, id := range p.Replicas {
			if !b.covers(id) || slices.Contains(p.Move.Get().Adding, id) {
				continue
			}
			r, inISR := replica{p.Topic, p.Partition, id}, slices.Contains(p.ISR, id)
			if rejoined, wasOut := b.rejoined[r]; !rejoined && inISR == wasOut {
				b.rejoined[r], progressed = inISR, progressed || inISR
			}
		}
	}
	return progressed
}

// seeLoading reports whether a node of the batch has loaded or recovered more than before.
func (b *batchProgress) seeLoading(s facts.Snapshot, now time.Time) (progressed bool) {
	for _, id := range b.nodes {
		lines, _ := s.Lines[id].Get()
		if n := lines.Loading.Logs + lines.Loading.Segments; n > b.loaded[id] {
			b.loaded[id], b.loadedAt, progressed = n, now, true
		}
	}
	return progressed
}
