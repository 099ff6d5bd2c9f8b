package status

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/quorum"
)

// expectedUp: a node of a blocked step counts too, because nothing brings it back.
func expectedUp(in *Input, n cluster.Node) bool { return watched(in, n) || stuck(in, n) }

// unreachable lists the nodes that should answer requests and do not. A frozen process
// still runs, so the answer counts and not the process.
func unreachable(in *Input, nodes []cluster.Node) []int32 {
	var ids []int32
	for _, n := range nodes {
		if !in.Snapshot.API[n.ID].Known() && !in.Snapshot.Quorum[n.ID].Known() && expectedUp(in, n) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// activeStep is the open step, unless it is blocked or held: only then are its effects intended.
func activeStep(in *Input) (plan.Step, bool) {
	step, ok := in.State.OpenStep()
	return step, ok && in.State.Blocked == nil && !in.held
}

// drilling: a drill has one controller down on purpose, and starts it again itself.
func drilling(in *Input) bool {
	step, ok := activeStep(in)
	return ok && step.Kind == plan.DrillStep && in.Now.Sub(in.State.Run.OpenedAt) < 2*patience
}

// quorumRequired is false before the controllers are provisioned, once a revert stops
// them, and while the open step takes away the majority of a quorum of one or two.
func quorumRequired(in *Input) bool {
	controllers := in.Inventory.Controllers
	if len(in.State.Down) > 0 {
		return false
	}
	up := 0
	for _, n := range controllers {
		if expectedUp(in, n) {
			up++
		}
	}
	if drilling(in) {
		up--
	}
	return up >= quorum.Majority(len(controllers))
}

func findQuorumOutage(in *Input) ([]subject, bool) {
	if !quorumRequired(in) {
		return nil, true
	}
	q := in.Pulse.Judge(in.Snapshot, in.Inventory.Controllers)
	return when(!q.Verdict.Commits() && !(q.Verdict == quorum.Wedged && q.Headroom >= 0 && idlesSilently(in)))
}

// idlesSilently: the leader is configured to write no no-op records, so its high
// watermark stands still whenever the cluster is idle.
func idlesSilently(in *Input) bool {
	leader, ok := in.leader.Get()
	file, read := in.Snapshot.Files[leader.ID].Get()
	if !ok || !read {
		return false
	}
	doc, err := configgen.Parse(file.Content)
	if err != nil {
		return false
	}
	interval, _ := doc.Value("metadata.max.idle.interval.ms")
	return strings.TrimSpace(interval) == "0"
}

func describeQuorumOutage(in *Input, _ []subject) Condition {
	controllers := in.Inventory.Controllers
	c := Condition{Nodes: unreachable(in, controllers), Headline: "The controller quorum is not making progress.",
		Action: "Do not restart brokers. Run `migrator quorum status " + in.Name + "` and follow its advice."}
	up := len(controllers) - len(c.Nodes)
	c.Cause = fmt.Sprintf("%d of %d controllers are reachable; %s", up, len(controllers), withoutQuorum(in))
	switch {
	case up < quorum.Majority(len(controllers)):
		c.Headline = "The controller quorum has no majority: " + nodeList(*in, c.Nodes) + " unreachable."
	case in.Pulse.Judge(in.Snapshot, controllers).Verdict == quorum.TwoLeaders:
		c.Headline, c.Cause = "Two controllers claim to be the active controller.", "the metadata log may have forked"
	}
	return c
}

// withoutQuorum is the effect of a quorum that does not commit.
func withoutQuorum(in *Input) string {
	if in.State.Phase == cluster.Initial {
		return "brokers do not use the quorum yet, but the migration cannot continue"
	}
	return "leader elections and metadata changes have stopped"
}

// zooKeeperRequired is true until the finalize plan has ended: its steps hold the lock there.
func zooKeeperRequired(in *Input) bool {
	return !in.State.Finished && !in.State.Onward && (in.State.Phase != cluster.Finalize || in.State.Run != nil)
}

func findZooKeeperOutage(in *Input) ([]subject, bool) {
	s := &in.Snapshot
	return when(zooKeeperRequired(in) && !s.Holder.Known() && !s.Migration.Known() && !s.Registered.Known())
}

func describeZooKeeperOutage(in *Input, _ []subject) Condition {
	cause := clip(in.Snapshot.Holder.Cause())
	if members, ok := in.Snapshot.Ensemble.Get(); ok && len(members) > 0 {
		cause = fmt.Sprintf("%d of %d ZooKeeper servers are serving requests", serving(members), len(members))
	}
	return Condition{Headline: "ZooKeeper is unreachable.", Cause: cause,
		Action: "Restore the ZooKeeper ensemble. Do not restart brokers or controllers until it is back."}
}

// findBrokerOutage does not wait for partition metadata: with most brokers frozen it is
// stale or cannot be read.
func findBrokerOutage(in *Input) ([]subject, bool) {
	return when(2*len(unreachable(in, in.Inventory.Brokers)) > len(in.Inventory.Brokers))
}

func describeBrokerOutage(in *Input, _ []subject) Condition {
	ids := unreachable(in, in.Inventory.Brokers)
	c := describeNodes(in, ids)
	c.Headline = "Most brokers are unavailable: " + nodeList(*in, ids) + "."
	c.Cause = fmt.Sprintf("%d of %d brokers do not respond; %s", len(ids), len(in.Inventory.Brokers), c.Cause)
	return c
}

func findDownNodes(in *Input) ([]subject, bool) {
	controllers := unreachable(in, in.Inventory.Controllers)
	if drilling(in) && len(controllers) == 1 {
		controllers = nil
	}
	var out []subject
	for _, id := range slices.Concat(unreachable(in, in.Inventory.Brokers), controllers) {
		out = append(out, subject{id: id})
	}
	return out, true
}

func describeDownNodes(in *Input, subjects []subject) Condition {
	var ids []int32
	for _, s := range subjects {
		ids = append(ids, s.id)
	}
	return describeNodes(in, ids)
}

// describeNodes tells a process that has exited from one that does not respond.
func describeNodes(in *Input, ids []int32) Condition {
	names := nodeList(*in, ids)
	c := Condition{Nodes: ids, Headline: humanize.Capitalize(names) + " " + humanize.Plural(len(ids), "is", "are") + " unreachable.", Cause: clip(in.Snapshot.API[ids[0]].Cause()),
		Action: fmt.Sprintf("Check the host, network and server log of %s: `migrator logs %s --node %d`.", names, in.Name, ids[0])}
	exited := !slices.ContainsFunc(ids, func(id int32) bool {
		running, known := in.Snapshot.Running[id].Get()
		return running || !known
	})
	if !exited {
		return c
	}
	c.Headline, c.Cause, c.Action = humanize.Capitalize(names)+" "+humanize.Plural(len(ids), "is", "are")+" down.", "the process is not running", "Start "+names+"."
	if lines, ok := in.Snapshot.Lines[ids[0]].Get(); ok && len(lines.Fatal) > 0 {
		c.Cause = clip(sanitize.Line(lines.Fatal[len(lines.Fatal)-1]))
	}
	if anyController(in, ids) {
		c.Action = checkQuorumFirst(in)
	}
	return c
}

func anyController(in *Input, ids []int32) bool {
	return slices.ContainsFunc(in.Inventory.Controllers, func(n cluster.Node) bool { return slices.Contains(ids, n.ID) })
}

// checkQuorumFirst: a controller that lost its log can form a second quorum when it is simply started.
func checkQuorumFirst(in *Input) string {
	return "Run `migrator quorum status " + in.Name + "` before you start a controller."
}
