package restartorder

import (
	"slices"

	"migrator/internal/kafka/facts"
)

// leaderShare limits the partitions that a broker leads during a batch, relative to those for which
// it is the preferred leader. Kafka's rack-aware assignment moves all leaders of a rack to the next
// rack. The limit is therefore the ratio that the largest batch causes with three racks and an even
// assignment, which is 1.3 for the default.
func leaderShare(maxBatch, brokers int) float64 {
	return max(1.3, 1+3*float64(maxBatch)/float64(brokers))
}

// Layout determines which brokers can restart together.
type Layout struct {
	maxBatch           int
	racks              map[int32]string
	hosted             map[int32][]*facts.Partition
	leaders, preferred map[int32]int
}

// NewLayout indexes the partitions by broker. racks has an entry for every broker.
func NewLayout(partitions []facts.Partition, racks map[int32]string, maxBatch int) Layout {
	l := Layout{maxBatch: maxBatch, racks: racks, hosted: map[int32][]*facts.Partition{}, leaders: map[int32]int{}, preferred: map[int32]int{}}
	for i := range partitions {
		p := &partitions[i]
		for _, id := range p.Replicas {
			l.hosted[id] = append(l.hosted[id], p)
		}
		if p.HasLeader && len(p.Replicas) > 0 {
			l.leaders[p.Leader]++
			l.preferred[p.Replicas[0]]++
		}
	}
	return l
}

// fill returns a batch of the first broker and of those that fit, in their order. They are in
// one rack, and no partition has two replicas among them.
func (l Layout) fill(brokers []int32, limit int, ready func(int32) bool) (batch []int32) {
	sharing, gained := map[int32]bool{}, map[int32]int{}
	for _, id := range brokers {
		if sharing[id] || l.racks[id] != l.racks[brokers[0]] {
			continue
		}
		moves := l.successors(id)
		if len(batch) > 0 && (l.overloads(gained, moves) || !ready(id)) {
			continue
		}
		if batch = append(batch, id); len(batch) >= limit {
			break
		}
		for to, n := range moves {
			gained[to] += n
		}
		for _, p := range l.hosted[id] {
			for _, replica := range p.Replicas {
				sharing[replica] = true
			}
		}
	}
	return batch
}

// successors counts who takes over a broker's partitions: Kafka elects the first replica that remains in the ISR.
func (l Layout) successors(id int32) map[int32]int {
	out := map[int32]int{}
	for _, p := range l.hosted[id] {
		if !p.HasLeader || p.Leader != id {
			continue
		}
		if i := slices.IndexFunc(p.Replicas, func(r int32) bool { return r != id && slices.Contains(p.ISR, r) }); i >= 0 {
			out[p.Replicas[i]]++
		}
	}
	return out
}

// overloads ignores a broker that takes over from only one other: no smaller batch would spare it.
func (l Layout) overloads(gained, moves map[int32]int) bool {
	for to, n := range moves {
		if gained[to] > 0 && float64(l.leaders[to]+gained[to]+n) > leaderShare(l.maxBatch, len(l.racks))*float64(l.preferred[to]) {
			return true
		}
	}
	return false
}

// Forecast returns the batches of an adaptive rolling restart in which every batch stays near its baseline.
func (l Layout) Forecast(brokers []int32) (batches [][]int32) {
	left := slices.Clone(brokers)
	for limit := 1; len(left) > 0; {
		batch := l.fill(left, limit, func(int32) bool { return true })
		left = slices.DeleteFunc(left, func(id int32) bool { return slices.Contains(batch, id) })
		batches, limit = append(batches, batch), doubled(limit, len(batch), l.maxBatch)
	}
	return batches
}
