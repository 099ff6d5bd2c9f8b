package orchestrate

import (
	"slices"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/record"
)

// override journals the override of a gate, for the subjects that fail now.
func (c *commander) override(r request) error {
	v, _ := c.eval.Judgement.Verdict(r.Accept)
	accepted := record.Accepted{Gate: r.Accept, Subjects: v.Subjects, Reason: r.Reason,
		OutOfSync: gates.OutOfSyncBrokers(v.Verdict, c.eval.Snapshot)}
	return c.note(r, record.KindAccepted, record.Body{Accepted: &accepted})
}

func (c *commander) withdrawOverride(r request) error {
	c.run.revocable.Revoke("an override was withdrawn")
	return c.note(r, record.KindOverrideEnded, record.Body{OverrideEnded: &record.OverrideEnded{Gate: r.Accept}})
}

// expireOverrides journals the end of each override whose fault is over, so that the next fault
// needs a new decision even after a restart of the service.
func (x *runner) expireOverrides() {
	s := x.rec.state
	if len(s.Accepted) == 0 || !x.eval.lock.Owned(s, x.eval.Judgement) {
		return
	}
	step, _ := s.OpenStep()
	frozen := x.eval.hasFrozenLeader()
	for _, a := range s.Accepted {
		// After its step, a broker that is out of an ISR is a new fault, unless a leader cannot take it back.
		restarted := func(id int32) bool {
			return slices.Contains(step.Batch, id) || frozen && s.Nodes[id].Restarted.After(a.At)
		}
		if ended := a.Outdated(x.eval.Snapshot, x.eval.Judgement, x.rec.inv, restarted); len(ended) > 0 {
			x.rec.append(record.KindOverrideEnded, service, record.Body{OverrideEnded: &record.OverrideEnded{Gate: a.Gate, Seq: a.Seq, Subjects: ended}})
		}
	}
	x.eval.judge()
}

// hasFrozenLeader reports whether a broker cannot change its ISRs, or could not when its step began.
func (e *evaluator) hasFrozenLeader() bool {
	run := e.rec.state.Run
	return run != nil && slices.ContainsFunc(e.rec.inv.Brokers, func(n cluster.Node) bool {
		lines, _ := e.Snapshot.Lines[n.ID].Get()
		return lines.FreezesISR() || facts.Lines{DeadChannels: run.Baseline.DeadChannels[n.ID]}.FreezesISR()
	})
}
