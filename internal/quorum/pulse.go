package quorum

import (
	"time"

	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

// Patience is how long a high watermark may stand still. It outlasts an election after a crash, which takes 2 to 5 seconds.
const Patience = 10 * time.Second

// Pulse follows the high watermark over the service's snapshots.
type Pulse struct {
	first, moved time.Time
	last, before facts.Quorum
}

// See takes in the next snapshot.
func (p Pulse) See(s facts.Snapshot, controllers []cluster.Node) Pulse {
	if p.first.IsZero() {
		p.first = s.Begun
	}
	if leader, ok := s.Leader(controllers).Get(); ok && leader.HasHighWatermark {
		if p.last.HasHighWatermark && leader.HighWatermark > p.last.HighWatermark {
			p.moved, p.before = s.Begun, p.last
		}
		p.last = leader.Quorum
	}
	return p
}

// Judge is the verdict on the snapshot that was seen last.
func (p Pulse) Judge(s facts.Snapshot, controllers []cluster.Node) Summary {
	return p.Health(s, controllers).Summary
}

// Health is Judge with the state of each controller.
func (p Pulse) Health(s facts.Snapshot, controllers []cluster.Node) Health {
	o := Observation{Moves: !p.moved.IsZero() && s.Begun.Sub(p.moved) < Patience, Before: p.before}
	for _, n := range controllers {
		c := Controller{ID: n.ID, Address: configgen.HostPort(n), Rack: n.Rack, Voter: true, Reach: Silent}
		running, known := s.Running[n.ID].Get()
		switch answer, answers := s.Quorum[n.ID].Get(); {
		case answers:
			c.Reach, c.Answer = Answers, answer
		case known && running:
			c.Reach = Denied // or hung: a snapshot does not tell them apart
		case known:
			c.Reach = Refused
		}
		o.Controllers = append(o.Controllers, c)
	}
	h := Judge(o)
	if (h.Verdict == Wedged || h.Verdict == TwoLeaders) && (o.Moves || s.Begun.Sub(p.first) < Patience) {
		h.Conclude(Unknown, "Waiting for a leader to commit metadata.")
	}
	return h
}
