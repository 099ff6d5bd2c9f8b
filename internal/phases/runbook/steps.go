package runbook

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"migrator/internal/base/shellquote"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/restartorder"
)

// step prints one step: what it is, checks, actions, checks, undo.
func (w *writer) step(i int, s plan.Step) {
	w.para("## %d. %s", i+1, s.Sentence)
	if s.Kind == plan.Adopt {
		w.para("Skip this step. It only records the cluster state in the service's journal.")
		return
	}
	if len(s.Batch) > 0 {
		names := make([]string, 0, len(s.Batch))
		for _, n := range w.batch(s) {
			names = append(names, fmt.Sprintf("%s at %s", n.Name(), n.Host))
		}
		w.para("Nodes: %s.", strings.Join(names, "; "))
	}
	w.rule(s.Rule)
	if len(s.Impact) > 0 {
		w.para("These partitions are unavailable during the restart, because they have too few in-sync replicas: %s.", strings.Join(s.Impact, ", "))
	}
	for _, text := range s.Warnings {
		w.para("**Read this first:**")
		w.code(text)
	}
	w.aroundBack(s)
	w.aroundWait(s)
	if before := restartorder.PlannedGates(w.in.Plan, i); len(before) > 0 {
		w.para("**Before** (check immediately before the step):")
		w.checks(before, s)
	}
	w.actions(i, s)
	if len(s.Done) > 0 {
		w.para("**Afterward** (all checks must pass together, and again %s later):", w.in.Plan.Limits.PollInterval)
		w.checks(s.Done, s)
	}
	w.afterNodes(s)
	w.para("Undo: %s.", s.Undo)
}

func (w *writer) rule(r plan.Rule) {
	switch r {
	case plan.ZooKeeperCtlLast:
		w.para("Restart the broker that holds /controller last, regardless of the order shown here. Check before each restart. If brokerid is this broker and others remain, restart the others first:")
		w.code(w.tools.zkGet("/controller"))
	case plan.ActiveCtlLast:
		w.para("Restart the active controller last, regardless of the order shown here. Check before each restart. If LeaderId is this controller and others remain, restart the others first:")
		w.code(w.tools.quorum("--status"))
	}
}

// actions prints the stages of a step in order; within one they may go side by side.
func (w *writer) actions(i int, s plan.Step) {
	todo := slices.DeleteFunc(slices.Clone(s.Actions), func(a plan.Action) bool { return a.Kind.Closing() })
	if len(s.Actions) == 0 {
		w.para("This step has no action. Wait until the checks pass.")
	}
	if len(todo) == 0 {
		return
	}
	w.para("**Do**")
	// A plan lists them by node: what is last in a step, such as the stop of the
	// active controller, only the stages say.
	sorted := slices.SortedStableFunc(slices.Values(todo), func(a, b plan.Action) int { return cmp.Compare(a.Stage, b.Stage) })
	for k, a := range sorted {
		if k > 0 && a.Stage != sorted[k-1].Stage {
			w.para("When the actions above are done:")
		}
		w.action(i, s, a)
	}
}

// afterNodes are the actions that wait for the checks of their step.
func (w *writer) afterNodes(s plan.Step) {
	for _, a := range s.Actions {
		if a.Delay > 0 {
			w.para("Wait %s, so that the brokers warm up.", a.Delay)
		}
		if a.Kind == plan.ReturnLeaders && slices.Contains(s.Before, gates.DualWrite) {
			w.para("Leave the election of preferred leaders to the end of this plan. An election of all leaders at once would now stall producers, and lose records with acks=1.")
		} else if a.Kind == plan.ReturnLeaders {
			w.para("Unless this is the last restart of the plan load, elect the preferred leaders:")
			w.code(w.tools.elect())
		}
		if a.Kind == plan.CheckProducerIDs {
			w.para("If a new idempotent producer keeps getting COORDINATOR_LOAD_IN_PROGRESS from a broker, restart that broker.")
		}
		if a.Kind == plan.AfterNode {
			w.hook(a)
		}
	}
}

// hook is a command of the operator's own, given where migrator runs.
func (w *writer) hook(a plan.Action) {
	w.para("Run the hook %s on the host where migrator runs. It is safe to repeat:", a.ID)
	w.code(shellquote.Join(slices.Concat([]string{"env"}, planner.HookEnv(w.in.Migration, w.in.Plan), a.Argv)))
}

func (w *writer) action(i int, s plan.Step, a plan.Action) {
	switch a.Kind {
	case plan.Stop:
		if s.LimitsConnections {
			w.para("Unlike the service, a manual stop does not disconnect the broker's clients first. Pause producers with acks=1, or they can lose records.")
		}
		w.para("Stop node %s, and wait until its process has exited, however long that takes:", node(a))
		w.run(a)
	case plan.Start:
		if n, _ := w.in.Migration.Node(*a.Node); n.Composed() {
			w.para("Compose may replace the container of node %s. Make sure that the Compose file still mounts the same volumes.", node(a))
		}
		w.para("Start node %s:", node(a))
		w.run(a)
	case plan.FormatDirs:
		w.para("Format the log directories of node %s. Skip this if its meta.properties already has this cluster's ID and its own node ID. Never format a directory that contains other data:", node(a))
		w.code(w.on(a.Node, a.Argv))
		w.owner(a)
	case plan.Archive:
		w.para("Move the log directory of node %s aside. Never reformat the directory of a controller that has joined a quorum. If the target exists, choose another name:", node(a))
		w.code(w.on(a.Node, a.Argv))
		w.para("A mount point cannot be renamed (`Device or resource busy`). In that case, move the quorum data into a subdirectory, and ignore files that do not exist:")
		within := []string{w.on(a.Node, []string{"mkdir", "-p", "--", a.Inside()})}
		for _, name := range plan.QuorumFiles() {
			within = append(within, w.on(a.Node, []string{"mv", "--", path.Join(a.Path, name), a.Inside()}))
		}
		w.code(within...)
	case plan.Enable:
		w.para("Enable node %s at boot. A static or generated unit cannot be enabled; make sure that something else starts it:", node(a))
		w.code(w.on(a.Node, a.Argv))
	case plan.Disable:
		w.para("Prevent node %s from starting again:", node(a))
		w.code(w.on(a.Node, a.Argv))
	case plan.Write:
		w.write(i, s, a)
	case plan.FindSoftware, plan.Install, plan.RaiseFeature, plan.LastBackup, plan.StopZooKeeper,
		plan.ValidateFeatures, plan.SaveLogLevels, plan.LogOldRequests, plan.RestoreLogLevels:
		w.upgradeAction(a)
	case plan.RevertZnodes:
		w.znodes()
	case plan.RunDrill:
		w.drill(a)
	case plan.FreezeHook, plan.ThawHook, plan.BeforeNode:
		w.hook(a)
	case plan.DryRunHook:
		w.hook(a)
		w.para("Continue only if it succeeds and would not change a properties file.")
	default:
		if a.Node == nil || len(a.Argv) == 0 {
			w.topicAction(a)
			return
		}
		w.para("%s on node %s:", a.Kind.Title(), node(a))
		w.code(w.on(a.Node, a.Argv))
	}
}

func node(a plan.Action) string {
	if a.Node == nil {
		return "(none)"
	}
	return fmt.Sprint(*a.Node)
}

func (w *writer) run(a plan.Action) {
	lines := []string{w.on(a.Node, a.Argv)}
	if a.Node != nil {
		if n, ok := w.in.Migration.Node(*a.Node); ok && len(n.Commands.Running) > 0 {
			want := "repeat until this prints 0"
			if a.Kind == plan.Stop {
				want = "repeat until this prints 1 to 4"
			}
			lines = append(lines, on(n, n.Commands.Running)+"; echo $?     # "+want)
		}
	}
	w.code(lines...)
}

// topicAction is what needs no node: topics, leaders, copies of what is there.
func (w *writer) topicAction(a plan.Action) {
	m := w.in.Migration
	switch a.Kind {
	case plan.CreateTopic:
		brokers := len(m.Inventory().Brokers)
		replicas := min(3, brokers)
		w.para("Create a topic for harmless metadata writes. It may already exist:")
		w.code(w.tools.topics("--create", "--if-not-exists", "--topic", a.Topic, "--partitions", fmt.Sprint(min(brokers, 12)), "--replication-factor", fmt.Sprint(replicas),
			"--config", fmt.Sprintf("min.insync.replicas=%d", max(1, replicas-1))))
	case plan.DeleteTopic:
		w.para("Delete the topic, unless the cluster has `delete.topic.enable=false`:")
		w.code(w.tools.topics("--delete", "--topic", a.Topic))
	case plan.VerifyCanary:
		w.para("Skip this action: only the service knows which records its canary wrote.")
	case plan.SaveZnodes:
		w.para("Back up the znode listing, the data directory of every ZooKeeper server (the latest snapshot and transaction log), and every properties file. They may contain secrets:")
		w.code("umask 077", w.tools.zk("ls", "-R", "/")+" > znodes-before.txt", w.copyAll())
	case plan.SaveImage:
		w.para("Save the brokers' view of the topics. After the controllers stop, it is the only data to compare ZooKeeper with:")
		w.code(w.tools.topics("--list")+" > topics-before.txt", w.tools.topics("--describe")+" > partitions-before.txt")
	case plan.HoldTakeover:
		w.para("Unless every broker is already in migration mode, create this znode. Kafka then waits for a broker that does not exist, and clients see no such topic:")
		w.code(w.tools.zk("create", cluster.HoldZnode, cluster.HoldData))
	case plan.ReleaseTakeover:
		w.para("Delete the znode, if it exists. Kafka begins the metadata migration within a minute:")
		w.code(w.tools.zk("delete", cluster.HoldZnode))
	case plan.CreateStates:
		w.para("When the metadata is migrated, search the active controller's server log for `Could not find partition state in ZK`. Such a topic was being created at that moment, and dual write cannot update it: delete it, and create it again.")
	case plan.AwaitDualWrite:
		w.para("No more metadata changes can be committed. Wait until kraft_metadata_offset stops increasing:")
		w.code(w.tools.zk("get", "/migration"))
	case plan.SaveFinalImage:
		w.para("Skip this action: the service reads the stopped controllers' logs to include the changes made since it saved the topics.")
	case plan.ElectPreferred:
		if p := w.in.Plan; p.Revert && p.Phase == cluster.Load {
			w.para("Elect the preferred leader of each partition that has another one, one partition at a time. An election of all leaders at once would stall producers, and lose records with acks=1.")
			w.code(w.tools.electPartition())
			return
		}
		w.para("Elect the preferred leader of every partition. (The service would skip partitions that had another leader before.)")
		w.code(w.tools.elect())
	case plan.MetadataWrite:
		w.para("Repeat the metadata write until it is accepted, and note the time:")
		w.code(w.tools.writeMetadata(a.Topic))
	default:
		w.para("%s: this runbook has no instructions for this action; do not continue manually.", a.Kind)
	}
}
