package status

import (
	"fmt"
	"slices"

	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/planner"
	"migrator/internal/quorum"
)

// describeAdoption summarizes the offer of the plan adopt. That plan is the remedy for the
// cluster's problems, so they are no reason to wait.
func describeAdoption(in Input, restarts string, out Story) Story {
	a := in.Course.Adoption
	out.Headline = fmt.Sprintf("Ready to adopt the migration in phase %s. No node needs a correction.", in.State.Phase)
	if restarts != "" {
		out.Headline = fmt.Sprintf("Ready to adopt the migration in phase %s and correct its configs: %s.", in.State.Phase, restarts)
	}
	if stopped := a.Nodes(func(c planner.Correction) bool { return c.Stopped }); len(stopped) > 0 {
		out.Headline = fmt.Sprintf("Ready to start %s with corrected configs. The adoption follows.", nodeList(in, stopped))
	}
	out.Why = adoptionState(&in)
	return out
}

// adoptionState says where a manual migration is, what it waits for, and whether clients are exposed.
func adoptionState(in *Input) string {
	state := in.Located.Why
	if open := in.Course.Adoption.Nodes(planner.Correction.AllowsEveryone); len(open) > 0 && in.Snapshot.Migrated() {
		state = humanize.Sentences("ACLs are not enforced: the brokers' authorizer is missing on "+nodeList(*in, open), state)
	}
	keys := lists.FlatMap(in.Course.Adoption.Corrections, func(c planner.Correction) []string { return c.Keys })
	if slices.Sort(keys); len(keys) > 0 {
		state = humanize.Sentences(state, "Configs to correct: "+sanitize.Line(humanize.List(slices.Compact(keys), 8)))
	}
	ownSets := []string{phases.DoneKey(in.State.Phase), phases.EnterKey(string(cluster.Load))}
	for _, gate := range gates.StalledMigration.Gates() {
		v, _ := in.Judgement.Verdict(gate)
		if v.Result == gates.Fail && slices.ContainsFunc(v.Sets, func(set string) bool { return slices.Contains(ownSets, set) }) {
			return humanize.Sentences(state, "The migration is waiting, because "+truncateReason(v.Reason().Summary))
		}
	}
	return state
}

// halfReverted replaces the problems of a stopped quorum, because their remedy would delete topics.
func halfReverted(in *Input, _ []Problem) []Problem {
	unattended := in.State.Run == nil && len(in.State.Down) == 0 && !in.State.Finished
	stopped := !slices.ContainsFunc(in.Inventory.Controllers, func(n cluster.Node) bool { return in.Snapshot.API[n.ID].Known() })
	rolledBack := in.Snapshot.HalfReverted() && in.Snapshot.UnderWay(in.Inventory.Brokers)
	if !unattended || !stopped || !rolledBack {
		return nil
	}
	return []Problem{Problem{causeID: "quorum", rank: halting, needsOperator: true, Explains: []ConditionID{QuorumUnavailable, NodeDown},
		Headline: "A manual rollback is incomplete.", Cause: quorum.SupersededReason}.
		running("Do not start a controller. Complete the rollback with %s.", revertAct(in, cluster.Initial))}
}

// awaitsCorrection reports a broker that an adoption will start with another file.
func awaitsCorrection(in *Input, id int32) bool {
	a := in.Course.Adoption
	return a != nil && slices.Contains(a.Nodes(planner.Correction.Differs), id)
}
