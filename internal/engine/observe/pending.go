package observe

import (
	"context"
	"slices"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

// dateDeletions lets gates distinguish a stuck deletion from one that has just started.
func (o *Observer) dateDeletions(ctx context.Context, s *facts.Snapshot) {
	topics, _ := s.Deleting.Get()
	if len(topics) == 0 {
		return
	}
	set := func(s *facts.Snapshot, f facts.Fact[map[string]time.Time]) { s.DeletingSince = f }
	o.collect(ctx, s, []read{question(o, "creation time of the znodes under /admin/delete_topics", set, func(ctx context.Context) (map[string]time.Time, error) {
		return o.sources.zk.deletingSince(ctx, topics)
	})})
}

// markReassignments completes the Metadata response, in which a replica that is being added
// looks like one that has fallen out of the ISR.
func markReassignments(s *facts.Snapshot) {
	running, _ := s.Reassigning.Get()
	md, ok := s.Metadata.Get()
	if !ok || len(running) == 0 {
		return
	}
	type key struct {
		topic     string
		partition int32
	}
	byPartition := make(map[key]facts.Reassignment, len(running))
	for _, r := range running {
		byPartition[key{r.Topic, r.Partition}] = r
	}
	md.Partitions = slices.Clone(md.Partitions)
	for i := range md.Partitions {
		p := &md.Partitions[i]
		r := byPartition[key{p.Topic, p.Partition}]
		p.Move = kraftlog.NewMove(r.Adding, r.Removing)
	}
	s.Metadata = facts.Known(md, s.Metadata.Source(), s.Metadata.Begun())
}
