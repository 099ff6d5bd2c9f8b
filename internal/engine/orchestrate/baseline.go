package orchestrate

import (
	"fmt"
	"slices"

	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/record"
)

// maxLeaderSamples limits the partitions whose leader elections are verified after a restart.
const maxLeaderSamples = 200

func (e *evaluator) baseline(batch []int32) gates.Baseline {
	b := gates.Baseline{Czxid: map[int32]int64{}, Incarnation: map[int32]string{}, DeadChannels: map[int32][]string{}}
	if regs, ok := e.Snapshot.Registered.Get(); ok {
		for _, r := range regs {
			if slices.Contains(batch, r.ID) {
				b.Czxid[r.ID] = r.Czxid
			}
		}
	}
	if h, ok := e.Snapshot.Holder.Get(); ok {
		b.BrokerControls = h.Present && !h.KRaft()
	}
	if l, ok := e.Snapshot.Log.Get(); ok {
		hw := l.HighWatermark
		b.HighWatermark = &hw
		for _, id := range batch {
			if br, ok := l.Image.Brokers[id]; ok {
				b.Incarnation[id] = br.Incarnation
			}
			if c, ok := l.Image.Controllers[id]; ok {
				b.Incarnation[id] = c.Incarnation
			}
		}
	}
	for _, id := range batch {
		if running, known := e.Snapshot.Running[id].Get(); known && !running {
			b.Down = append(b.Down, id)
		}
		if lines, _ := e.Snapshot.Lines[id].Get(); len(lines.DeadChannels) > 0 {
			b.DeadChannels[id] = lines.DeadChannels
		}
	}
	if partitions, ok := e.Snapshot.Partitions().Get(); ok {
		b.Led = sampleLedPartitions(partitions, batch)
	}
	return b
}

// sampleLedPartitions returns an evenly spaced sample of the partitions that have their leader in
// the batch and another in-sync replica.
func sampleLedPartitions(partitions []facts.Partition, batch []int32) []gates.Led {
	var all []gates.Led
	for _, p := range partitions {
		if p.HasLeader && len(p.ISR) > 1 && slices.Contains(batch, p.Leader) {
			all = append(all, gates.Led{Topic: p.Topic, Partition: p.Partition, Node: p.Leader, Epoch: p.LeaderEpoch, TopicID: p.ID()})
		}
	}
	if len(all) <= maxLeaderSamples {
		return all
	}
	out := make([]gates.Led, 0, maxLeaderSamples)
	for i := range maxLeaderSamples {
		out = append(out, all[i*len(all)/maxLeaderSamples])
	}
	return out
}

// seenVerdicts returns the verdicts of one gate set in their journal format.
func (e *evaluator) seenVerdicts(key string) []record.Seen {
	out := []record.Seen{}
	for _, v := range e.Judgement.Verdicts {
		if slices.Contains(v.Sets, key) {
			out = append(out, record.Seen{Gate: v.Gate, Verdict: v.Result.String(), Evidence: v.Evidence, Source: v.Source, ObservedAt: v.ObservedAt, Since: v.Since, Overridden: v.Accepted})
		}
	}
	return out
}

// dataBaseline returns the partitions that are under-replicated, offline or without their preferred
// leader before a plan starts. Only regressions from this baseline count against the plan.
func dataBaseline(s facts.Snapshot, revert bool) (underReplicated map[string]int, notPreferred []string) {
	underReplicated, notPreferred = map[string]int{}, []string{}
	// A crashed broker stays in the ISR until its session expires. A revert begins with that
	// broker, so it must not wait for it to rejoin.
	exited := func(id int32) bool {
		running, known := s.Running[id].Get()
		return revert && known && !running && !s.API[id].Known()
	}
	partitions, _ := s.Partitions().Get()
	for _, p := range partitions {
		name := fmt.Sprintf("%s-%d", p.Topic, p.Partition)
		if slices.ContainsFunc(p.ISR, exited) {
			p.ISR = p.ISRWithout(exited)
		}
		switch {
		case !p.HasLeader:
			underReplicated[name] = 0
		case p.UnderReplicated():
			underReplicated[name] = len(p.ISR)
		}
		if len(p.Replicas) > 0 && (!p.HasLeader || p.Leader != p.Replicas[0]) {
			notPreferred = append(notPreferred, name)
		}
	}
	return underReplicated, notPreferred
}
