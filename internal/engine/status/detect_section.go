package status

import (
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// handoverStall is how long the controller handover may go without a completed action.
const handoverStall = 30 * time.Second

// findInterruptedHandover finds a revert that has stopped KRaft controllers and is not, or was
// not, continued: a block, a lost lock, a voided plan, a restart of the service or an action that
// hangs cut it short.
func findInterruptedHandover(in *Input) reading {
	s := in.State
	holder, known := in.Snapshot.Holder.Get()
	brokerIsController := known && holder.Present && !holder.KRaft()
	brokersFollow := s.Window == nil || !s.Window.Ended.IsZero() || s.Run == nil
	if brokerIsController && brokersFollow {
		return reading{}
	}
	if s.Section() != plan.HandoverSection {
		_, leads := in.leader.Get()
		return when(len(s.Down) > 0 && holder.KRaft() && !leads)
	}
	// After the znodes are deleted, Kafka's brokers can take a minute to find the new controller.
	znodesMayRemain := !known || holder.KRaft()
	stalled := znodesMayRemain && !phases.Asking(s) && in.Now.Sub(s.Run.LastEffect) > handoverStall
	interrupted := in.Inherited || s.Blocked != nil || in.Broken != ""
	_, mayNotAct := in.Judgement.Failing(gates.HoldsHandover)
	return when(stalled || interrupted || mayNotAct)
}

func failing(in *Input, gate string) bool {
	v, _ := in.Judgement.Verdict(gate)
	return v.Result == gates.Fail
}

func describeInterruptedHandover(in *Input, _ []subject) Problem {
	c := Problem{Nodes: in.stopped, Headline: "The revert is delayed while the cluster has no controller.",
		Cause: "leader elections and metadata changes are stopped until the step follow is done"}
	switch s := in.State; {
	case failing(in, gates.StoresAgree): // nothing writes to ZooKeeper now, so waiting does not help
		v, _ := in.Judgement.Verdict(gates.StoresAgree)
		c.Cause, c.Action = "ZooKeeper is missing changes from the KRaft metadata log: "+truncateReason(v.Summary), v.Action
	case failing(in, gates.NoKRaftBroker):
		v, _ := in.Judgement.Verdict(gates.NoKRaftBroker)
		c.Cause, c.Action = truncateReason(v.Summary), v.Action
	case s.Blocked != nil:
		return c.running("Fix the cause of the block now: %s.", gatesAct(in))
	case !in.reverts():
		return c.running("Run %s now.", revertAct(in, cluster.Initial))
	case s.Paused && s.Section() == plan.NoSection:
		return c.running("Run %s now.", describePaused(*in).Act)
	default:
		return c.running("Keep one service running until it has completed the step follow. %s shows what it is waiting for.", gatesAct(in))
	}
	return c
}
