package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/quorum"
)

// quorumRequired is false before the controllers are provisioned, once a revert stops
// them, and while the open step takes away the majority of a quorum of one or two.
func quorumRequired(in *Input) bool {
	controllers := in.Inventory.Controllers
	up := lists.Count(controllers, func(n cluster.Node) bool { return expectedUp(in, n) })
	if drilling(in) {
		up--
	}
	return len(in.State.Down) == 0 && up >= quorum.Majority(len(controllers))
}

func findQuorumOutage(in *Input) reading {
	q := in.quorum
	idle := q.Verdict == quorum.Wedged && q.Headroom >= 0 && idlesSilently(in)
	return when(!q.Verdict.Commits() && !idle).while(quorumRequired(in))
}

// idlesSilently reports whether the leader has no-op records disabled, so that its high watermark
// does not advance while the cluster is idle.
func idlesSilently(in *Input) bool {
	doc, err := configgen.Parse(orZero(in.Snapshot.Files[orZero(in.leader).ID]).Content)
	if err != nil {
		return false
	}
	interval, _ := doc.Value("metadata.max.idle.interval.ms")
	return in.leader.Known() && strings.TrimSpace(interval) == "0"
}

// quorumOf is nil before brokers use the quorum, and while a plan has a controller stopped.
func quorumOf(in *Input) *quorum.Summary {
	if !in.Seen || len(in.Snapshot.Quorum) == 0 || in.State.Phase.Index() <= cluster.Initial.Index() || anyController(in, in.stopped) {
		return nil
	}
	return new(in.quorum)
}

func lostMajority(in *Input) []subject {
	q := quorumOf(in)
	return clusterIf(q != nil && q.Recovery != "")
}

// missingVoters goes before the nodes that are down: after a recovery, starting them is the wrong advice.
func missingVoters(in *Input, _ []Problem) []Problem {
	q, all := quorumOf(in), in.Inventory.Controllers
	if q == nil || !q.Verdict.Commits() || q.Configured >= len(all) {
		return nil
	}
	return []Problem{Problem{causeID: "quorum", rank: urgent, Nodes: unreachable(in, all), Gates: gates.MissingVoters.Gates(),
		Headline: "Not every controller is a voter.", Cause: fmt.Sprintf("only %d of %d controllers are voters", q.Configured, len(all))}.running("Do not start a controller manually. Run %s.", quorumAct(in))}
}

const followQuorumAdvice = "Run %s and follow its advice. Do not restart running brokers until the quorum works."

func describeQuorumOutage(in *Input, _ []subject) Problem {
	controllers := in.Inventory.Controllers
	c := Problem{causeID: "quorum", rank: outage, Gates: gates.LostMajority.Gates(), Nodes: unreachable(in, controllers),
		Headline: "The controller quorum is not making progress."}.running(followQuorumAdvice, quorumAct(in))
	if c.revives = c.Nodes; !quorumUnused(in) {
		c.harm = gates.NoController
	}
	up := len(controllers) - len(c.Nodes)
	faults, _ := loggedFaults(in)
	c.Cause = fmt.Sprintf("%d of %d controllers are reachable; %s", up, len(controllers), withoutQuorum(in)) + faults
	switch {
	case up < quorum.Majority(len(controllers)):
		c.Headline = "The controller quorum has no majority: " + nodeList(*in, c.Nodes) + " unreachable."
	case in.quorum.Verdict == quorum.TwoLeaders:
		c.Headline, c.Cause = "Two controllers claim to be the active controller.", "the metadata log may have forked"
	case !slices.ContainsFunc(controllers, func(n cluster.Node) bool { return describedQuorumLately(in, n.ID) }):
		c.Headline = "No controller reports the state of the quorum."
		c.Cause = fmt.Sprintf("%d of %d controllers respond, but their DescribeQuorum fails (%s). Assume that the quorum is down: %s",
			up, len(controllers), truncateReason(cmp.Or(in.Snapshot.Quorum[controllers[0].ID].Cause(), "no recent response")), withoutQuorum(in))
	}
	c.Cause = humanize.Sentences(c.Cause, canaryWrites(in))
	return c
}

// describedQuorumLately ignores an old response, whose high watermark cannot show whether the quorum commits.
func describedQuorumLately(in *Input, id int32) bool {
	answer := in.Snapshot.Quorum[id]
	return answer.Known() && in.Snapshot.Begun.Sub(answer.Begun()) < quorum.Patience
}

// currentLeader brings the cause of a failed drill up to date.
func currentLeader(in *Input) string {
	leader, ok := in.leader.Get()
	return textIf(ok, fmt.Sprintf(". Controller %d is the active controller now", leader.ID))
}

// withoutQuorum is the effect of a quorum that does not commit.
func withoutQuorum(in *Input) string { return quorum.Impact(quorumUnused(in)) }

// quorumUnused asks the metadata log while ZooKeeper cannot say who the controller is.
func quorumUnused(in *Input) bool {
	holder, read := in.Snapshot.Holder.Get()
	beforeTakeover := in.State.Phase == cluster.Load && in.Snapshot.Log.Known() && !in.Snapshot.Migrated()
	return quorum.Unused(in.State.Phase, holder) || !read && beforeTakeover
}

// leaderless reports that the controllers were asked, and that none leads.
func leaderless(in *Input) bool { return len(in.Snapshot.Quorum) > 0 && !in.leader.Known() }
