package status

import (
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// watched are the nodes that should run now. Those that the open step restarts should not,
// nor should controllers that do not exist yet or were stopped permanently.
func watched(in *Input, n cluster.Node) bool {
	if m := in.State.Member(); (m != nil && m.Node == n.ID || beingRestored(in, n.ID)) && !in.Snapshot.API[n.ID].Known() {
		return false // the advice to start it would bypass the plan's gates
	}
	restarting := !in.held && slices.Contains(in.judged, n.ID)
	if restarting || slices.Contains(in.stopped, n.ID) || in.State.Nodes[n.ID].Lost {
		return false
	}
	return n.Role == cluster.Broker || in.State.Phase.Index() >= cluster.Load.Index() || in.State.Did(string(cluster.Initial))
}

// stuck is a node of a blocked step.
func stuck(in *Input, n cluster.Node) bool {
	step, ok := in.State.OpenStep()
	return ok && in.State.Blocked != nil && slices.Contains(step.Batch, n.ID)
}

// expectedUp includes a node of a blocked step, because nothing brings it back, and a failed node
// that migrator is restarting, because it has not recovered until it responds.
func expectedUp(in *Input, n cluster.Node) bool {
	return watched(in, n) || stuck(in, n) || reviving(in, n)
}

// reviving reports whether a node had failed before the running plan took charge of it.
func reviving(in *Input, n cluster.Node) bool {
	inPlan := in.State.Run != nil && !watched(in, n) && !stuck(in, n)
	failed := slices.Contains(in.Monitor.failed, n.ID) || beingRestored(in, n.ID)
	return failed && inPlan && !givenUp(in, n.ID)
}

// givenUp reports whether a node is meant to stay down.
func givenUp(in *Input, id int32) bool {
	return in.State.Nodes[id].Lost || in.State.Down[id] || in.State.Removing() && in.State.Member().Node == id
}

func silent(in *Input, id int32) bool {
	return !in.Snapshot.API[id].Known() && !in.Snapshot.Quorum[id].Known()
}

// unreachable lists the nodes that should answer requests and do not. A frozen process
// still runs, so the answer counts and not the process.
func unreachable(in *Input, nodes []cluster.Node) []int32 {
	return cluster.IDs(lists.Filter(nodes, func(n cluster.Node) bool { return silent(in, n.ID) && expectedUp(in, n) }))
}

// activeStep is the open step, unless it is blocked or held: only then are its effects intended.
func activeStep(in *Input) (plan.Step, bool) {
	step, ok := in.State.OpenStep()
	return step, ok && in.State.Blocked == nil && !in.held
}

// drilling reports whether a drill has stopped one controller on purpose and will restart it.
func drilling(in *Input) bool {
	step, ok := activeStep(in)
	return ok && step.Kind == plan.DrillStep && in.Now.Sub(drillBegun(in)) < 2*minSlowDuration
}

func drillBegun(in *Input) time.Time {
	step, _ := in.State.OpenStep()
	begun := lists.Map(step.Actions, func(a plan.Action) time.Time { return in.State.Run.Actions[a.ID].Begun }) // a retry may have repeated it
	return slices.MaxFunc(append(begun, in.State.Run.OpenedAt), time.Time.Compare)
}

// findBrokerOutage does not wait for partition metadata: with most brokers frozen it is
// stale or cannot be read.
func findBrokerOutage(in *Input) reading {
	down := unreachable(in, in.Inventory.Brokers)
	all := cluster.IDs(slices.Concat(in.Inventory.Brokers, lostBrokers(in)))
	uncounted := lists.Count(all, func(id int32) bool { return silent(in, id) }) > len(down)
	return reading{affected: clusterIf(2*len(down) > len(in.Inventory.Brokers)), planned: clusterIf(uncounted)}
}

func mostBrokersExited(in *Input) []subject {
	return clusterIf(2*len(exited(in, unreachable(in, in.Inventory.Brokers))) > len(in.Inventory.Brokers))
}

// exited are those of the nodes that are known to have no process.
func exited(in *Input, ids []int32) []int32 {
	return slices.DeleteFunc(slices.Clone(ids), func(id int32) bool {
		running, known := in.Snapshot.Running[id].Get()
		return running || !known
	})
}

func describeBrokerOutage(in *Input, _ []subject) Problem {
	ids, total := unreachable(in, in.Inventory.Brokers), len(in.Inventory.Brokers)
	c := describeNodes(in, ids)
	c.causeID, c.rank, c.harm, c.Headline = "", outage, gates.ReadsFail, "Most brokers are unavailable: "+nodeList(*in, ids)+"."
	c.Cause = textIf(total > 1, fmt.Sprintf("%d of %d brokers do not respond; ", len(ids), total)) + c.Cause
	switch onlyMigratorCutOff := len(exited(in, ids)) == 0 && canaryWrites(in) != ""; {
	case onlyMigratorCutOff:
		c.Headline, c.harm = "migrator cannot reach "+nodeList(*in, ids)+".", gates.NoHarm
		c.Cause = humanize.Sentences(c.Cause, "The canary can write, so the brokers are serving clients.")
		c.Action = "First check migrator's own connection and login to the brokers. If they work, " + uncapitalize(c.Action)
	case len(ids) == total:
		c.Headline = humanize.Plural(total, "The only broker is unavailable.", "All brokers are unavailable.")
		c.Cause = humanize.Sentences(c.Cause, "Expect every client request to fail.")
	}
	return c
}

func findDownNodes(in *Input) reading {
	controllers := unreachable(in, in.Inventory.Controllers)
	if explainedByDrill(in, controllers) {
		controllers = nil
	}
	down := slices.Concat(unreachable(in, in.Inventory.Brokers), controllers)
	quiet := lists.Filter(cluster.IDs(slices.Concat(in.Inventory.Nodes(), in.Inventory.Lost)), func(id int32) bool { return silent(in, id) })
	return reading{affected: nodeSubjects(down), accepted: nodeSubjects(cluster.IDs(lostBrokers(in))),
		planned: nodeSubjects(lists.Without(quiet, down))}
}

// drillExits are the controllers that have had no process during one drill, which stops only one.
type drillExits struct {
	begun time.Time
	nodes []int32
}

func (d drillExits) observe(in *Input) drillExits {
	if !drilling(in) {
		return drillExits{}
	}
	if begun := drillBegun(in); !begun.Equal(d.begun) {
		d = drillExits{begun: begun}
	}
	down := exited(in, unreachable(in, in.Inventory.Controllers))
	return drillExits{d.begun, append(lists.Without(d.nodes, down), down...)}
}

// explainedByDrill reports whether the running drill is why these controllers do not respond.
func explainedByDrill(in *Input, ids []int32) bool {
	onlyOne := len(ids) == 1 && len(in.Monitor.drill.nodes) <= 1
	step, _ := in.State.OpenStep()
	returned := slices.ContainsFunc(step.Actions, func(a plan.Action) bool {
		return a.Kind == plan.RunDrill && in.State.Run.Actions[a.ID].Succeeded()
	})
	underWay := drilling(in) && !returned
	return underWay && onlyOne && !slices.Contains(in.Monitor.failed, ids[0])
}

// failedNodes have no process, or answer neither through Kafka nor through their host.
func failedNodes(in *Input) []subject {
	return nodeSubjects(cluster.IDs(lists.Filter(in.Inventory.Nodes(), func(n cluster.Node) bool {
		process := in.Snapshot.Running[n.ID]
		running, known := process.Get()
		silent := !known && !process.Begun().IsZero() && !in.Snapshot.API[n.ID].Known()
		gone := known && !running || silent
		drilled := n.Role == cluster.Controller && drillOnTime(in)
		return gone && watched(in, n) && !drilled
	})))
}

func describeDownNodes(in *Input, subjects []subject) Problem {
	return describeNodes(in, nodesOf(subjects))
}

func nodesAre(in *Input, ids []int32) string {
	return humanize.Capitalize(nodeList(*in, ids)) + humanize.Plural(len(ids), " is", " are")
}

func anyController(in *Input, ids []int32) bool {
	return slices.ContainsFunc(in.Inventory.Controllers, func(n cluster.Node) bool { return slices.Contains(ids, n.ID) })
}

func drillOnTime(in *Input) bool { return drilling(in) && !stepIsSlow(in) }

// lostBrokers are those that an operator has declared lost, until they return or are removed.
func lostBrokers(in *Input) []cluster.Node {
	return lists.Filter(in.Inventory.Lost, func(n cluster.Node) bool { return in.State.Nodes[n.ID].Absent == "" })
}
