package phases

import (
	"slices"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/config"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/phases/restartorder"
)

// LimitFor returns the connection limit that must precede a permitted stop, or nil. A stop goes
// without one only if its plan has announced the loss.
func LimitFor(m config.Migration, step plan.Step, stop plan.Action, snap facts.Snapshot) *record.Limit {
	writes, _ := snap.Writes.Get()
	unprotected := m.FollowsGuide() || writes.LimitRefused != "" && step.RisksAcksOne
	running, known := snap.Running[*stop.Node].Get()
	down := known && !running
	if unprotected || down || len(snap.LosesAtStop(*stop.Node)) == 0 {
		return nil
	}
	log, _ := snap.Log.Get()
	return record.NewLimit(log, *stop.Node)
}

// StrayLimits returns the brokers with a connection limit that no running stop needs. The metadata
// log also shows one that this journal does not know, or whose request arrived after its removal.
func StrayLimits(s record.State, in Situation) []int32 {
	log, _ := in.Snapshot.Log.Get()
	observed := slices.DeleteFunc(log.Limited(), func(id int32) bool { return !in.Snapshot.Log.Begun().After(s.Nodes[id].Limit.Changed) })
	limited := append(observed, s.Nodes.Where(func(n record.Node) bool { return n.Limit.Active })...)
	slices.Sort(limited)
	return lists.Without(slices.Compact(limited), in.Protected)
}

// ruleConnectionLimit precedes all other work, because a broker with the limit serves no client.
// Without an active controller nothing can remove it, and the other rules may bring one back.
func ruleConnectionLimit(s record.State, in Situation, _ time.Time) (Decision, bool) {
	step, _ := s.OpenStep()
	d := Decision{Verb: RemoveLimit, Step: step, Brokers: StrayLimits(s, in)}
	d.Why = "removing the connection limit of broker " + humanize.Numbers(d.Brokers)
	return d, len(d.Brokers) > 0 && in.Snapshot.Log.Known()
}

// limitSets keeps some gates of a stop evaluated while its connection limit takes effect. The limit itself fails the others.
func limitSets(s record.State, step plan.Step) []gates.Set {
	if !slices.ContainsFunc(step.Batch, func(id int32) bool { return s.Nodes[id].Limit.Active }) {
		return nil
	}
	kept := slices.DeleteFunc(slices.Clone(restartorder.GatesBefore(s, step)), func(gate string) bool {
		return gate != gates.NoOtherDown && gate != gates.ScramReplay
	})
	return []gates.Set{{Key: gates.StepKey(step.ID, "limit"), Blocks: "the stop in step " + step.ID, Gates: kept, Need: 1}}
}

// FailsDuringLimit returns a gate that has begun to fail between a connection limit and its stop, or "".
func FailsDuringLimit(step plan.Step, j gates.Judgement) string {
	for _, v := range j.Verdicts {
		if v.Result == gates.Fail && !v.Accepted && slices.Contains(v.Sets, gates.StepKey(step.ID, "limit")) {
			return v.Gate
		}
	}
	return ""
}
