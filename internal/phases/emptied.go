package phases

import (
	"fmt"
	"slices"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// PermitStart returns the permit for a start action of the open step.
func PermitStart(s record.State, step plan.Step, start plan.Action, in Situation, now time.Time) gates.StartPermit {
	id := *start.Node
	if n, _ := in.Inventory.Node(id); n.Role == cluster.Controller {
		return gates.ControllerStart()
	}
	stop, tried := stopOf(s, step, id), s.Run.Actions[start.ID]
	firstTry := tried.Tries <= 1 && tried.Failures == 0 && !s.Run.ResumedAt.After(stop.Ended)
	justStopped := stop.Succeeded() && now.Sub(stop.Ended) <= in.StepTimeout
	hadData := !stop.Unclean && !slices.Contains(s.Run.Baseline.Down, id) || gates.DataConfirmed(s.Accepted, in.Snapshot, id)
	permit := permitByReplicas(s, step, in.Snapshot, id)
	permit.Trusted = permit.Trusted || firstTry && justStopped && hadData
	return permit
}

// permitByReplicas is what the other replicas allow. A restoration never starts an empty broker: the
// missing volume may be why it failed, and it would replicate onto the mount point.
func permitByReplicas(s record.State, step plan.Step, snap facts.Snapshot, id int32) gates.StartPermit {
	replicated := isReplicated(s, step, snap, id)
	return gates.StartPermit{Replicated: replicated && !s.Restoring(), Trusted: replicated}
}

func stopOf(s record.State, step plan.Step, id int32) record.ActionState {
	return stateOf(s, step, plan.Stop, id)
}

func startOf(s record.State, step plan.Step, id int32) record.ActionState {
	return stateOf(s, step, plan.Start, id)
}

func stateOf(s record.State, step plan.Step, kind plan.ActionKind, id int32) record.ActionState {
	for _, a := range step.Actions {
		if a.Kind == kind && *a.Node == id {
			return s.Run.Actions[a.ID]
		}
	}
	return record.ActionState{}
}

// isReplicated reports that no partition depends on a broker's data. Only a read from after its
// last stop counts, because a running broker can join an ISR.
func isReplicated(s record.State, step plan.Step, snap facts.Snapshot, id int32) bool {
	partitions, known := snap.Partitions().Fresh(Latest(stopOf(s, step, id).Ended, s.Run.ResumedAt)).Get()
	return known && len(gates.Dependents(partitions, id)) == 0
}

// WithoutUnsafeStarts applies the start guard to the last poll. A start that the executor would
// refuse becomes a block that ends with its cause, and no operator is asked to perform it.
func WithoutUnsafeStarts(d Decision, s record.State, in Situation, now time.Time) Decision {
	leadsToStart := d.Verb == Act || d.Verb == Block && d.Blocked.Ends == record.EndsWithRepeat
	if leadsToStart && blockedForData(s) {
		return whileBlocked(s, in, now)
	}
	if d.Verb != Act {
		return d
	}
	held := Decision{Verb: Wait, Step: d.Step, Why: "checking the log directories of the stopped brokers"}
	d.Actions = slices.DeleteFunc(slices.Clone(d.Actions), func(a plan.Action) bool {
		if a.Kind != plan.Start {
			return false
		}
		n, _ := in.Inventory.Node(*a.Node)
		if n.Role != cluster.Broker {
			return false
		}
		if slices.Contains(StrayLimits(s, in), n.ID) {
			held.Why = "waiting for an active controller to remove the connection limit of " + called(in.Inventory, n.ID)
			return true
		}
		if in.Snapshot.Begun.Before(diskInDoubtSince(s, d.Step, n.ID)) && gates.MayLead(in.Snapshot, n.ID) {
			return true
		}
		emptied, known := gates.Emptied(in.Snapshot, n.ID)
		if running, responds := in.Snapshot.Running[n.ID].Get(); !known && (running || !responds) {
			return false // the executor finds it running, or reports the lost connection
		}
		if PermitStart(s, d.Step, a, in, now).Allows(emptied, known) {
			return false
		}
		if !in.Snapshot.Begun.Before(Latest(s.Run.LastEffect, s.Run.ResumedAt)) {
			held = dataBlock(s, d.Step, in.Snapshot, n.ID, known)
		}
		return true
	})
	if len(d.Actions) == 0 {
		return held
	}
	return d
}

// diskInDoubtSince is the time after which a poll must have begun for a node to be started. The
// disk may have been replaced before a retry, or its loss may have made the stop unclean.
func diskInDoubtSince(s record.State, step plan.Step, id int32) time.Time {
	if stop := stopOf(s, step, id); stop.Unclean {
		return Latest(s.Run.ResumedAt, stop.Ended)
	}
	return s.Run.ResumedAt
}

// safeToStart reports that the guard holds back no broker of the batch.
func safeToStart(s record.State, step plan.Step, in Situation) bool {
	return !slices.ContainsFunc(step.Batch, func(id int32) bool { return HoldsStart(s, in.Snapshot, id) })
}

// HoldsStart reports that the open step is blocked until this broker runs, is seen to have its
// data, or is not needed by any partition.
func HoldsStart(s record.State, snap facts.Snapshot, id int32) bool {
	step, _ := s.OpenStep()
	if !blockedForData(s) || !slices.Contains(s.Left(step.Batch), id) {
		return false
	}
	return !permitByReplicas(s, step, snap, id).Allows(gates.Emptied(snap, id))
}

func blockedForData(s record.State) bool {
	return s.Blocked != nil && s.Blocked.Ends == record.EndsWithData
}

func dataBlock(s record.State, step plan.Step, snap facts.Snapshot, id int32, readable bool) Decision {
	found, todo := fmt.Sprintf("a log directory of broker %d has no meta.properties", id), gates.EmptyDiskAction(snap, id)
	if !readable {
		found = fmt.Sprintf("the log directories of broker %d cannot be read (%s)", id, snap.Meta[id].Cause())
		todo = "Make the log directories readable, or check that the broker still has its data and start it manually."
	}
	why := found + ", and the broker may be the last in-sync replica of a partition"
	if isReplicated(s, step, snap, id) {
		why, todo = found+", and a restoration does not start an empty broker", "Mount the broker's volumes. If its data is lost, abandon the restoration and replace the disk."
	}
	return Decision{Verb: Block, Step: step, Blocked: blocking(record.Blocked{Step: step.ID, What: why, ToDo: todo, Ends: record.EndsWithData},
		fmt.Sprintf("Broker %d may have an empty disk.", id), why)}
}

// manualStartWarning leaves the disk check to the operator: migrator sees only copies of a manual node's files.
func manualStartWarning(snap facts.Snapshot, id int32) string {
	partitions, _ := snap.Partitions().Get()
	if !slices.ContainsFunc(gates.Dependents(partitions, id), func(p facts.Partition) bool { return !p.HasLeader }) {
		return ""
	}
	return "; it has offline partitions that lose their records if it starts empty, so first check that its volumes are mounted"
}
