package phases

import (
	"slices"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/config"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// LimitFor returns the connection limit that must precede a permitted stop, or nil. A stop goes
// without one only if its plan has announced the loss.
func LimitFor(m config.Migration, step plan.Step, stop plan.Action, snap facts.Snapshot) *record.Limit {
	writes, _ := snap.Writes.Get()
	unprotected := m.FollowsGuide() || writes.LimitRefused != "" && step.RisksAcksOne
	if unprotected || len(snap.LosesAtStop(*stop.Node)) == 0 {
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
