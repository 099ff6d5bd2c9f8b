package status

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

// outageKind is why a node does not respond. Each kind has its own remedy, and the quickest and most
// certain one comes first.
type outageKind int

const (
	brokerExited outageKind = iota
	controllerExited
	fileChanged
	startFailed
	needsCorrection
	foreignDisk
	emptyLastReplica
	emptyDisk
	processHangs
	hostSilent
	beingRestarted
	acceptedAsLost
)

func outageKindOf(in *Input, id int32) outageKind {
	n, _ := in.Config.Node(id)
	switch running, known := in.Snapshot.Running[id].Get(); {
	case slices.Contains(cluster.IDs(in.Inventory.Lost), id):
		return acceptedAsLost
	case reviving(in, n.Node):
		return beingRestarted
	case !known:
		return hostSilent
	case running:
		return processHangs
	case n.Role == cluster.Controller && !in.dangerouslyEdited(id):
		return controllerExited
	case n.Role == cluster.Controller:
		return fileChanged
	case awaitsCorrection(in, id):
		return needsCorrection
	case formattedForAnotherCluster(in, id):
		return foreignDisk
	case emptied(in, id) && gates.MayLead(in.Snapshot, id):
		return emptyLastReplica
	case emptied(in, id):
		return emptyDisk
	case in.dangerouslyEdited(id):
		return fileChanged
	case stuck(in, n.Node) && in.State.Blocked.Gate == "":
		return startFailed
	default:
		return brokerExited
	}
}

// describeNodes examines every node, because the start that repairs one can destroy another.
func describeNodes(in *Input, ids []int32) Problem {
	byKind := map[outageKind][]int32{}
	for _, id := range ids {
		kind := outageKindOf(in, id)
		byKind[kind] = append(byKind[kind], id)
	}
	kinds := slices.Sorted(maps.Keys(byKind))
	p := describeOutageKind(in, kinds[0], byKind[kinds[0]])
	causes, sameCause := []string{nodeList(*in, p.Nodes) + ": " + p.Cause}, true
	for _, kind := range kinds[1:] {
		other := describeOutageKind(in, kind, byKind[kind])
		causes, sameCause = append(causes, nodeList(*in, other.Nodes)+": "+other.Cause), sameCause && other.Cause == p.Cause
		if kind != beingRestarted {
			p.then = append(append(p.then, other.remedy()), other.then...)
		}
	}
	if !sameCause {
		p.Cause = strings.Join(causes, "; ")
	}
	p.Nodes, p.Headline, p.Extent = ids, nodesAre(in, ids)+" down.", len(exited(in, ids))
	if p.Extent < len(ids) && len(byKind[acceptedAsLost]) == 0 {
		p.Headline = nodesAre(in, ids) + " unreachable."
	}
	return p
}

func describeOutageKind(in *Input, kind outageKind, ids []int32) Problem {
	id, names := ids[0], nodeList(*in, ids)
	p := Problem{causeID: "node-down", rank: urgent, Nodes: ids, revives: ids, Gates: gates.NodeFailure.Gates(), Cause: "the process is not running"}
	if lines := orZero(in.Snapshot.Lines[id]); len(lines.Fatal) > 0 {
		p.Cause = "the process has exited, and its last fatal log line is “" + sanitize.Line(lines.Fatal[len(lines.Fatal)-1]) + "”"
	}
	switch kind {
	case beingRestarted:
		return Problem{rank: background, Transient: true, Nodes: ids, Cause: "the running plan starts " + names,
			Action: "Wait for the plan to start " + names + ". The step blocks if that fails."}
	case acceptedAsLost:
		p.Cause = "an operator has declared " + names + " lost, so any partition with a replica there stays under-replicated"
	case hostSilent: // its log cannot be read either
		p.causeID, p.Cause = "node-silent", "neither Kafka nor the host responds: "+cmp.Or(in.Snapshot.Running[id].Cause(), in.Snapshot.API[id].Cause())
		p.Action = "Check the host and network of " + names + "."
	case processHangs:
		p.causeID, p.Cause = "node-silent", "the process is running but does not respond: "+truncateReason(in.Snapshot.API[id].Cause())
		return p.running("Check the network and the server log of "+names+": %s. If the log ends with a shutdown, check the `running` command for a stale PID file.", logsAct(in, id))
	case needsCorrection:
		p.Action = "Before you start " + names + ", check whether the service offers the plan adopt, which starts it with a corrected file."
	case foreignDisk:
		p.Action = "Do not start " + names + ", because a log directory has another cluster ID. Run preflight, and follow MIG306."
	case emptyLastReplica, emptyDisk: // each broker has its own command
		p.revives = ids[:1]
		p.then = lists.Map(lists.First(ids, namedAtOnce)[1:], func(id int32) Remedy { return describeOutageKind(in, kind, []int32{id}).remedy() })
		return p.askingForReplacement(in, id)
	case startFailed:
		return p.running("Fix the cause that the server log of "+names+" shows: %s. `"+retryAct(in).CLI+"` then starts it.", logsAct(in, id))
	case fileChanged:
		p.then, p.revives = []Remedy{p.starting(in).remedy()}, nil
		return p.restoringFiles(in)
	case brokerExited, controllerExited:
		return p.starting(in)
	}
	return p
}

// starting asks for the start of the problem's nodes.
func (p Problem) starting(in *Input) Problem {
	n, _ := in.Config.Node(p.Nodes[0])
	p.Action = "Start " + nodeList(*in, p.Nodes) + " without changing " + humanize.Plural(len(p.Nodes), "its", "their") + " configuration."
	switch {
	case anyController(in, p.Nodes): // one that lost its log can form a second quorum when it is simply started
		return p.running("Run %s and follow its advice: it says whether a start is safe, and what to fix first.", quorumAct(in))
	case n.Access.IsPod():
		pod := n.Access.Pod
		p.Action = "If the pod of " + n.Name() + " stays in Init, start it with `" + n.Access.Typed(n.Commands.Start, cmdline.Join) + "`."
		p.Command = &Act{Verb: "copy", Label: "Show why " + n.Name() + " exited", CLI: cmdline.Join(pod.Kubectl("logs", pod.Name, "-c", pod.Container, "--previous"))}
		p.Action += " If its container keeps restarting, `" + p.Command.CLI + "` shows why."
	case len(n.Commands.Start) > 0:
		p.Command = &Act{Verb: "copy", Label: "Start " + n.Name(), CLI: cmdline.Join(n.Commands.Start), Host: n.Host}
	}
	return p
}

func formattedForAnotherCluster(in *Input, id int32) bool {
	clusterID, known := in.Snapshot.ClusterID.Get()
	dirs, _ := in.Snapshot.Meta[id].Get()
	return known && slices.ContainsFunc(dirs, func(d facts.MetaProperties) bool { return d.ClusterID != "" && d.ClusterID != clusterID })
}
