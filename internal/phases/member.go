package phases

import (
	"fmt"
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
)

// ManagesMembers reports that brokers cannot come and go as in a plain ZooKeeper or KRaft cluster.
func ManagesMembers(s record.State) bool {
	return slices.Contains([]cluster.Phase{cluster.Load, cluster.Hybrid, cluster.DualWrite}, s.Phase) && s.Nodes.Any(func(n record.Node) bool { return n.File != "" })
}

// WhyNotSuspend explains why no broker can be added, replaced or removed now. It is empty if one can.
func WhyNotSuspend(s record.State, in Situation, id int32, busy bool) string {
	switch {
	case s.Adopt:
		return "approve the plan that adopts the cluster first"
	case !ManagesMembers(s):
		return "this is needed only in the phases load, hybrid and dual-write: change the broker as in any Kafka cluster, update migrations.yaml, and reload the service"
	case s.Scheduled != nil || s.Agreed != nil:
		return "an approval is waiting: run " + cmdline.For(in.Migration, "migrator migration withdraw").Code() + " first"
	case s.Run == nil:
		return ""
	case s.Restoring():
		return "first end the restoration with " + cmdline.For(in.Migration, "migrator migration abandon").Code()
	case !s.Runs(plan.ForwardRole) || s.Run.Plan.Phase == cluster.Finalize:
		return "the plan " + s.Run.Plan.Called() + " must end first"
	case !busy && s.Blocked != nil && slices.Equal(s.StoppedByUs(), []int32{id}):
		return ""
	case busy || s.Section() != plan.NoSection || len(s.Starts()) > 0 && s.Blocked == nil:
		return "a step is in progress: run " + cmdline.For(in.Migration, "migrator pause").Code() + ", and repeat the command when the step has ended, or is blocked with no other node stopped"
	}
	return ""
}

// WhyNotRestart explains why the plan node-restart cannot start now. It is empty if it can.
// It may interrupt a step that is waiting for its gates, because a restart can be their remedy.
func WhyNotRestart(s record.State, in Situation, busy bool) string {
	step, _ := s.OpenStep()
	uninterruptible := s.Runs(plan.NodeRole, plan.DrillRole, plan.CleanupRole) || s.Adopting() || s.Finalizing() || s.Uncommitted()
	switch {
	case s.Phase == "":
		return "the phase is not known yet"
	case in.Course.Adoption != nil:
		return "approve the plan that adopts the cluster first"
	case s.Scheduled != nil || s.Agreed != nil:
		return "an approval is waiting: run " + cmdline.For(in.Migration, "migrator migration withdraw").Code() + " first"
	case s.Restarting() && WhyNotAbandon(s, in.Snapshot) == "":
		return "the plan " + s.Run.Plan.Called() + " must end first; if it waits for this restart, end it with " + cmdline.For(in.Migration, "migrator migration abandon").Code()
	case uninterruptible, s.Reverting() && len(s.Down) > 0:
		return "the plan " + s.Run.Plan.Called() + " must end first"
	case busy, s.Section() != plan.NoSection, step.Kind == plan.Provision, starting(s, in):
		return "a step is in progress: repeat the command when its nodes are running again"
	}
	return ""
}

// starting reports that the open step must keep watching a node that it has started, for example
// for dynamic configs that the node discards.
func starting(s record.State, in Situation) bool {
	passes := func(gate string) bool {
		v, _ := in.Judgement.Verdict(gate)
		return v.Result == gates.Pass
	}
	step, _ := s.OpenStep()
	startedWell := passes(gates.NoFatal) || !slices.ContainsFunc(step.Batch, func(id int32) bool {
		lines, _ := in.Snapshot.Lines[id].Get()
		return !lines.Started || lines.Dropped != ""
	})
	// The gate restarted also fails while another node of the batch waits for its second stop.
	areBack := passes(gates.Restarted) || !slices.ContainsFunc(s.Starts(), func(start plan.Action) bool {
		lines, _ := in.Snapshot.Lines[*start.Node].Get()
		return !lines.Started || !gates.Live(in.Snapshot, *start.Node)
	})
	awaitsISR := slices.Contains(step.Done, gates.ISRAsBefore) && areBack && startedWell
	return len(s.Starts()) > 0 && !awaitsISR
}

// NotAdded returns the listed brokers that are unknown to the migration and not yet part of the cluster.
func NotAdded(s record.State, snap facts.Snapshot, inv cluster.Inventory) (ids []int32) {
	md, known := snap.Metadata.Get()
	if !known || !ManagesMembers(s) {
		return nil
	}
	for _, n := range inv.Brokers {
		if m := s.Member(); s.Nodes[n.ID].File != "" || m != nil && m.Node == n.ID {
			continue
		}
		if gone, _ := gates.Gone(snap, n); gone && len(gates.OnBroker(md, n.ID)) == 0 {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// Strays are the brokers that run in an earlier mode than their peers, and that no plan will restart.
func Strays(s record.State, snap facts.Snapshot, inv cluster.Inventory) (ids []int32) {
	otherCourse := s.Reverting() || s.VoidedRevert != "" || s.Suspended != nil
	if !ManagesMembers(s) || !s.Nodes.Any(func(n record.Node) bool { return n.Migrating != "" }) || otherCourse {
		return nil
	}
	passed := func(p cluster.Phase) bool {
		return s.Did(string(p)) || s.Run != nil && s.Run.Plan.Called() == string(p)
	}
	for _, n := range inv.Brokers {
		if s.Nodes[n.ID].Wrote && !s.Nodes[n.ID].Returned {
			continue
		}
		mode := expectedMode(s, snap, n)
		behind := mode == cluster.ZK && passed(cluster.Load) || (mode == cluster.ZK || mode == cluster.ZKMigrating) && passed(cluster.Hybrid)
		if behind && !planner.WillRestart(s, n.ID) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// NeedsNewAttempt reports that only a repeated phase can restart a stray broker, because no node
// plan supports it.
func NeedsNewAttempt(s record.State, stray config.Node) bool {
	return s.Nodes[stray.ID].Wrote && !planner.CanJoin(stray) && !s.Finalizing()
}

func strayBlock(in Situation, id int32) Decision {
	why := fmt.Sprintf("broker %d is in an earlier mode than the migration requires, and no plan includes it", id)
	return Decision{Verb: Block, Why: why, Blocked: blocking(record.Blocked{What: why, Ends: record.EndsWithMembers,
		ToDo: fmt.Sprintf("run %s, and approve its plan; for a pod, a manual node or a node with `deliver`, follow %s instead", cmdline.For(in.Migration, "migrator node add --node %v", id).Code(), cmdline.For(in.Migration, "migrator status").Code())}, fmt.Sprintf("Broker %d has not been added to the migration.", id), why)}
}

// Returned reports that an excluded broker counts again. Around a revert or finalize, its process
// is enough: it may begin to serve at any moment, and without a quorum it never responds.
func Returned(s record.State, snap facts.Snapshot, id int32) bool {
	running, _ := snap.Running[id].Get()
	md, _ := snap.Metadata.Get()
	reverted := s.Phase == cluster.Initial && s.Attempt > 1
	switch {
	case gates.Live(snap, id), s.Nodes[id].Absent == record.NotAdded && len(gates.OnBroker(md, id)) > 0:
		return true
	case s.Reverting(), reverted, s.Finalizing():
		return running
	default:
		return running && snap.API[id].Known()
	}
}

// TooLateToJoin reports that the running plan must not go back to the steps that it has skipped
// for a lost broker. Their gates may never pass again, for example after the controllers have stopped.
func TooLateToJoin(s record.State) bool {
	if s.Run == nil || s.Run.Plan.Of != "" {
		return false
	}
	return s.Reverting() || slices.ContainsFunc(s.Run.Plan.Steps, func(step plan.Step) bool {
		return (step.Kind == plan.Copy || step.Kind == plan.Elect) && !s.Run.OpenedAtOf[step.ID].IsZero()
	})
}

// expectedMode is the mode in which a broker runs, or else the one in which it would start.
func expectedMode(s record.State, snap facts.Snapshot, n cluster.Node) cluster.Mode {
	if mode, responds := snap.Mode(n).Fresh(s.Nodes[n.ID].Restarted).Get(); responds {
		return mode
	}
	file, _ := snap.Files[n.ID].Fresh(s.Nodes[n.ID].Restarted).Get()
	return file.Mode
}
