package status

import (
	"cmp"
	"fmt"
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// watched are the nodes that should run now. Those that the open step restarts should not,
// nor should controllers that do not exist yet or were stopped permanently.
func watched(in *Input, n cluster.Node) bool {
	if m := in.State.Member(); m != nil && m.Node == n.ID && !in.Snapshot.API[n.ID].Known() {
		return false // the advice to start it would bypass the plan's gates
	}
	if step, ok := in.State.OpenStep(); ok && !in.held && slices.Contains(step.Batch, n.ID) || slices.Contains(in.stopped, n.ID) || in.State.Lost[n.ID] {
		return false
	}
	return n.Role == cluster.Broker || in.State.Phase.Index() >= cluster.Load.Index() || in.State.Did(string(cluster.Initial))
}

// stuck is a node of a blocked step.
func stuck(in *Input, n cluster.Node) bool {
	step, ok := in.State.OpenStep()
	return ok && in.State.Blocked != nil && slices.Contains(step.Batch, n.ID)
}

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

// drilling reports whether a drill has stopped one controller on purpose and will restart it.
func drilling(in *Input) bool {
	step, ok := activeStep(in)
	if !ok || step.Kind != plan.DrillStep {
		return false
	}
	begun := in.State.Run.OpenedAt
	for _, a := range step.Actions { // a retry may have repeated it
		begun = phases.Latest(begun, in.State.Run.Actions[a.ID].Begun)
	}
	return in.Now.Sub(begun) < 2*minSlowDuration
}

// findBrokerOutage does not wait for partition metadata: with most brokers frozen it is
// stale or cannot be read.
func findBrokerOutage(in *Input) ([]subject, bool) {
	return when(2*len(unreachable(in, in.Inventory.Brokers)) > len(in.Inventory.Brokers))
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
	ids := unreachable(in, in.Inventory.Brokers)
	c := describeNodes(in, ids)
	c.causeID, c.rank, c.Headline = "", outage, "Most brokers are unavailable: "+nodeList(*in, ids)+"."
	all := "The only broker is unavailable."
	if len(in.Inventory.Brokers) > 1 {
		all, c.Cause = "All brokers are unavailable.", fmt.Sprintf("%d of %d brokers do not respond; %s", len(ids), len(in.Inventory.Brokers), c.Cause)
	}
	switch {
	case len(exited(in, ids)) == 0 && canaryWrites(in) != "":
		c.Headline, c.Cause = "migrator cannot reach "+nodeList(*in, ids)+".", humanize.Sentences(c.Cause, "The canary can write, so the fault is probably in migrator's own connection.")
		c.Action = "First check migrator's own connection and login to the brokers. If they work, " + uncapitalize(c.Action)
	case len(ids) == len(in.Inventory.Brokers):
		c.Headline, c.Cause = all, humanize.Sentences(c.Cause, "Expect every client request to fail.")
	}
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

// failedNodes have no process, or answer neither through Kafka nor through their host.
func failedNodes(in *Input) []subject {
	var out []subject
	for _, n := range in.Inventory.Nodes() {
		process := in.Snapshot.Running[n.ID]
		running, known := process.Get()
		silent := !known && !process.Begun().IsZero() && !in.Snapshot.API[n.ID].Known()
		if (known && !running || silent) && watched(in, n) && !(n.Role == cluster.Controller && drillOnTime(in)) {
			out = append(out, subject{id: n.ID})
		}
	}
	return out
}

func describeDownNodes(in *Input, subjects []subject) Problem {
	var ids []int32
	for _, s := range subjects {
		ids = append(ids, s.id)
	}
	return describeNodes(in, ids)
}

// describeNodes distinguishes a process that has exited from one that does not respond.
func describeNodes(in *Input, ids []int32) Problem {
	// The certain remedy comes first: a start, and then the repair of a node that failed to start.
	first := exited(in, ids)
	if step, _ := in.State.OpenStep(); len(lists.Without(first, step.Batch)) > 0 {
		first = lists.Without(first, step.Batch)
	}
	if others := lists.Without(ids, first); len(first) > 0 && len(others) > 0 {
		p, rest := describeNodes(in, first), describeNodes(in, others)
		p.Cause = fmt.Sprintf("%s: %s; %s: %s", nodeList(*in, first), p.Cause, nodeList(*in, others), rest.Cause)
		p.Nodes, p.Headline, p.Action = ids, nodesAre(in, ids)+" unreachable.", p.Action+" After that, "+uncapitalize(rest.Action)
		return p
	}
	names := nodeList(*in, ids)
	p := Problem{causeID: "node-silent", rank: urgent, Nodes: ids, Gates: []string{gates.NoOtherDown, gates.Inventory},
		Headline: nodesAre(in, ids) + " unreachable.", Cause: cmp.Or(in.Snapshot.Running[ids[0]].Cause(), in.Snapshot.API[ids[0]].Cause()), Action: "Check the host and network of " + names + "."}
	for _, id := range ids {
		switch running, known := in.Snapshot.Running[id].Get(); {
		case !known:
			p.Cause = "neither Kafka nor the host responds: " + p.Cause
			return p // its log cannot be read either
		case running:
			p.Cause = "the process is running but does not respond: " + truncateReason(in.Snapshot.API[id].Cause())
			return p.running("Check the network and the server log of "+names+": %s.", logsAct(in, id))
		}
	}
	p.causeID, p.Headline, p.Cause = "node-down", nodesAre(in, ids)+" down.", "the process is not running"
	if lines, ok := in.Snapshot.Lines[ids[0]].Get(); ok && len(lines.Fatal) > 0 {
		p.Cause = "the process has exited, and its last fatal log line is “" + sanitize.Line(lines.Fatal[len(lines.Fatal)-1]) + "”"
	}
	n, _ := in.Config.Node(ids[0])
	p.Action = "Start " + names + " without changing " + humanize.Plural(len(ids), "its", "their") + " configuration."
	switch {
	case anyController(in, ids): // one that lost its log can form a second quorum when it is simply started
		return p.running("Run %s and follow its advice: it says whether a start is safe, and what to fix first.", quorumAct(in))
	case awaitsCorrection(in, n.ID):
		p.Action = "Before you start " + n.Name() + ", check whether the service offers the plan adopt, which starts it with a corrected file."
	case formattedForAnotherCluster(in, n.ID):
		p.Action = "Do not start " + n.Name() + ", because a log directory has another cluster ID. Run preflight, and follow MIG306."
	case emptied(in, n.ID) && in.State.Member() == nil:
		return p.askingForReplacement(in, n.ID)
	case len(ids) == 1 && stuck(in, n.Node) && in.State.Blocked.Gate == "":
		return p.running("Fix the cause that the server log of "+names+" shows: %s. "+cmdline.For(in.Name, "migrator retry").Code()+" then starts it.", logsAct(in, n.ID))
	case n.Access.IsPod():
		pod := n.Access.Pod
		p.Action = "If the pod of " + n.Name() + " stays in Init, start it with `" + n.Access.Typed(n.Commands.Start, cmdline.Join) + "`."
		p.Command = &Act{Verb: "copy", Label: "Show why " + n.Name() + " exited", CLI: cmdline.Join(pod.Kubectl("logs", pod.Name, "-c", pod.Container, "--previous"))}
		p.Action += " If its container keeps restarting, `" + p.Command.CLI + "` shows why."
	case len(n.Commands.Start) > 0:
		p.Command = &Act{Verb: "copy", Label: "Start " + n.Name(), CLI: cmdline.Join(n.Commands.Start), Host: n.Host}
		p.Action += humanize.Plural(len(ids), "", " For "+n.Name()+", run `"+p.Command.CLI+"` on "+n.Host+".")
	}
	return p
}

func nodesAre(in *Input, ids []int32) string {
	return humanize.Capitalize(nodeList(*in, ids)) + humanize.Plural(len(ids), " is", " are")
}

func anyController(in *Input, ids []int32) bool {
	return slices.ContainsFunc(in.Inventory.Controllers, func(n cluster.Node) bool { return slices.Contains(ids, n.ID) })
}

func drillOnTime(in *Input) bool {
	step, _ := activeStep(in)
	_, _, slow := checkSlowStep(*in, step)
	return drilling(in) && !slow
}

func formattedForAnotherCluster(in *Input, id int32) bool {
	clusterID, known := in.Snapshot.ClusterID.Get()
	dirs, _ := in.Snapshot.Meta[id].Get()
	return known && slices.ContainsFunc(dirs, func(d facts.MetaProperties) bool { return d.ClusterID != "" && d.ClusterID != clusterID })
}
