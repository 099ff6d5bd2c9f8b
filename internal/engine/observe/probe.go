package observe

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kafkaread"
)

const (
	probeEvery = 5 * time.Second
	// probeSoon applies to a broker that a gate may be waiting for.
	probeSoon = time.Second
)

// prober checks outcomes on every broker, whatever could have spoiled them.
type prober struct {
	topics, users sampler
	expected      expected
	aclsDue       time.Time
	last          map[int32]facts.Fact[facts.Probe]
	scram         map[int32]facts.Fact[facts.ScramUsers]
}

type probeAnswer struct {
	view kafkaread.TopicView
	// These are nil if the broker was not asked for them.
	logins facts.ScramUsers
	acls   map[string]bool
}

// probeBrokers asks the responding brokers that are due, and keeps the last result of the others.
func (o *Observer) probeBrokers(ctx context.Context, s *facts.Snapshot, r *round, want Want) {
	holder, _ := s.Holder.Get()
	brokerControls := holder.Present && !holder.KRaft() && r.names.Known() && s.Deleting.Known()
	if !want.Probes || !brokerControls && !logRules(s) {
		o.prober = prober{} // the next controller may have another store
		return
	}
	p, brokers := &o.prober, o.m.Inventory().Brokers
	if s.Begun.Sub(p.expected.at).Abs() >= probeEvery {
		p.sample(s, r, len(brokers))
	}
	s.Probes, s.Scram = map[int32]facts.Fact[facts.Probe]{}, map[int32]facts.Fact[facts.ScramUsers]{}
	var reads []read
	for _, n := range brokers {
		mode, responds := s.Mode(n).Get()
		if !responds {
			continue
		}
		last := p.last[n.ID]
		probe, _ := last.Get()
		awaited := len(probe.Lacks) > 0 || slices.Contains(want.Restarting, n.ID)
		rests := want.Idle && !awaited && !isDue(n.Name(), facts.IdleProbeGap(len(brokers)), last.Begun(), s.Begun)
		outdated := !last.Known() || last.Begun().Before(p.expected.at) && !rests
		if outdated || awaited && s.Begun.Sub(last.Begun()) >= probeSoon {
			reads = append(reads, o.probeRead(s, n, mode, r))
		} else {
			s.Probes[n.ID], s.Scram[n.ID] = last, p.scram[n.ID]
		}
	}
	o.collect(ctx, s, reads)
	p.last, p.scram = s.Probes, s.Scram
}

func (o *Observer) probeRead(s *facts.Snapshot, n cluster.Node, mode cluster.Mode, r *round) read {
	sample := o.prober.expected
	file, _ := s.Files[n.ID].Get()
	set := func(s *facts.Snapshot, f facts.Fact[probeAnswer]) { o.noteProbe(s, n, f) }
	return o.atBroker(r, n, question(o, "metadata and logins of "+n.Name(), set, func(ctx context.Context) (a probeAnswer, err error) {
		address, err := o.brokerAddress(n)
		if err == nil {
			a.view, err = o.sources.brokers.topicsAt(ctx, address, slices.Collect(maps.Keys(sample.topics)))
		}
		// In a ZooKeeper mode, the broker would only read the znodes, which the gate parity compares.
		if err == nil && mode == cluster.KRaft && len(sample.logins) > 0 {
			a.logins, err = o.sources.brokers.scram(ctx, address, slices.Collect(maps.Keys(sample.logins)))
		}
		if err == nil && sample.acls != nil && configgen.EnforcesMigratedACLs(file.Content) {
			a.acls, err = o.sources.brokers.aclsAt(ctx, address)
		}
		return a, err
	}))
}

// noteProbe dates each lack by the earlier probes.
func (o *Observer) noteProbe(s *facts.Snapshot, n cluster.Node, f facts.Fact[probeAnswer]) {
	answer, known := f.Get()
	if !known {
		s.Probes[n.ID] = facts.Unknown[facts.Probe](f.Cause(), f.Source(), f.Begun())
		return
	}
	since := map[facts.Lack]time.Time{}
	earlier, _ := o.prober.last[n.ID].Get()
	for _, lack := range earlier.Lacks {
		since[facts.Lack{Kind: lack.Kind, Name: lack.Name, Mechanism: lack.Mechanism}] = lack.Since
	}
	probe, outdated := facts.Probe{Lacks: o.prober.expected.lacks(answer)}, false
	for i, lack := range probe.Lacks {
		probe.Lacks[i].Since = cmp.Or(since[lack], f.Begun())
		outdated = outdated || f.Begun().Sub(probe.Lacks[i].Since) >= probeEvery
	}
	if address, _ := o.brokerAddress(n); outdated { // its answers would hold the plan that repairs it
		o.sources.brokers.avoid(address)
	}
	s.Probes[n.ID], s.Scram[n.ID] = facts.Known(probe, f.Source(), f.Begun()), facts.Known(answer.logins, f.Source(), f.Begun())
}
