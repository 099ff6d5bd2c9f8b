package quorum

import (
	"time"

	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

// Patience is how long the high watermark may stall. It exceeds a leader election after a crash,
// which takes 2 to 5 seconds.
const Patience = 10 * time.Second

// Pulse tracks the high watermark across the service's snapshots.
type Pulse struct {
	startedAt, advancedAt time.Time
	last, before          facts.Quorum
}

// See returns the Pulse updated with the next snapshot.
func (p Pulse) See(s facts.Snapshot, controllers []cluster.Node) Pulse {
	if p.startedAt.IsZero() {
		p.startedAt = s.Begun
	}
	if leader, ok := s.Leader(controllers).Get(); ok && leader.HasHighWatermark {
		if p.last.HasHighWatermark && leader.HighWatermark > p.last.HighWatermark {
			p.advancedAt, p.before = s.Begun, p.last
		}
		p.last = leader.Quorum
	}
	return p
}

// Judge returns the verdict for the snapshot last passed to See.
func (p Pulse) Judge(s facts.Snapshot, controllers []cluster.Node) Summary {
	return p.Health(s, controllers).Summary
}

// Health is like Judge, but includes the state of each controller.
func (p Pulse) Health(s facts.Snapshot, controllers []cluster.Node) Health {
	holder, _ := s.Holder.Get()
	o := Observation{Moves: !p.advancedAt.IsZero() && s.Begun.Sub(p.advancedAt) < Patience, Before: p.before, Unused: Unused("", holder)}
	for _, n := range controllers {
		c := Controller{ID: n.ID, Address: configgen.HostPort(n), Rack: n.Rack, Voter: true, Reach: Silent}
		running, known := s.Running[n.ID].Get()
		switch answer, responded := s.Quorum[n.ID].Get(); {
		case responded:
			c.Reach, c.Answer = Answers, answer
		case known && running:
			c.Reach = Denied // or hung: a snapshot cannot distinguish the two
		case known:
			c.Reach = Refused
		}
		o.Controllers = append(o.Controllers, c)
	}
	h := Judge(o)
	if (h.Verdict == Wedged || h.Verdict == TwoLeaders) && (o.Moves || s.Begun.Sub(p.startedAt) < Patience) {
		h.Conclude(Unknown, "Waiting for a leader to commit metadata.")
	}
	return h
}
