package phases

import (
	"fmt"
	"slices"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
)

// ManagesMembers reports that brokers cannot come and go as in a plain ZooKeeper or KRaft cluster.
func ManagesMembers(s record.State) bool {
	return slices.Contains([]cluster.Phase{cluster.Load, cluster.Hybrid, cluster.DualWrite}, s.Phase) && len(s.Files) > 0
}

// WhyNotSuspend explains why no broker can be added, replaced or removed now. It is empty if one can.
func WhyNotSuspend(s record.State, id int32, busy bool) string {
	switch {
	case s.Adopt:
		return "approve the plan that adopts the cluster first"
	case !ManagesMembers(s):
		return "this is needed only in the phases load, hybrid and dual-write: change the broker as in any Kafka cluster, update migrations.yaml, and reload the service"
	case s.Scheduled != nil || s.Agreed != nil:
		return "an approval is waiting: run `migrator migration withdraw` first"
	case s.Run == nil:
		return ""
	case s.Run.Plan.Revert || s.Run.Plan.AdHoc || s.Run.Plan.Phase == cluster.Finalize:
		return "the plan " + s.Run.Plan.Called() + " must end first"
	case !busy && s.Blocked != nil && slices.Equal(s.StoppedByUs(), []int32{id}):
		return ""
	case busy || s.Section() != plan.NoSection || len(s.Starts()) > 0 && s.Blocked == nil:
		return "a step is in progress: run `migrator pause`, and repeat the command when the step has ended, or is blocked with no other node stopped"
	}
	return ""
}

// NotAdded returns the listed brokers that are unknown to the migration and not yet part of the cluster.
func NotAdded(s record.State, snap facts.Snapshot, inv cluster.Inventory) (ids []int32) {
	md, known := snap.Metadata.Get()
	if !known || !ManagesMembers(s) {
		return nil
	}
	for _, n := range inv.Brokers {
		if m := s.Member(); s.Files[n.ID] != "" || m != nil && m.Node == n.ID {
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
	if !ManagesMembers(s) || len(s.Migrating) == 0 || s.Run != nil && (s.Run.Plan.Revert || s.Member() != nil) {
		return nil
	}
	passed := func(p cluster.Phase) bool {
		return s.Did(string(p)) || s.Run != nil && s.Run.Plan.Called() == string(p)
	}
	planned := planner.ToRestart(s)
	for _, n := range inv.Brokers {
		if s.Wrote[n.ID] || planned[n.ID] {
			continue
		}
		mode, answers := snap.Mode(n).Get()
		if file, _ := snap.Files[n.ID].Get(); !answers {
			mode = file.Mode
		}
		behind := mode == cluster.ZK && passed(cluster.Load) || (mode == cluster.ZK || mode == cluster.ZKMigrating) && passed(cluster.Hybrid)
		if behind {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

func strayBlock(id int32) Decision {
	why := fmt.Sprintf("broker %d is in an earlier mode than the migration requires, and no plan includes it", id)
	return Decision{Verb: Block, Why: why, Blocked: blocking(record.Blocked{What: why, Ends: record.EndsWithMembers,
		ToDo: fmt.Sprintf("run `migrator node add --node %d`, and approve its plan", id)}, fmt.Sprintf("Broker %d has not been added to the migration.", id), why)}
}

// Returned reports that an excluded broker counts again. Nobody has accepted the loss of an absent
// one, so any sign of it is enough.
func Returned(s record.State, snap facts.Snapshot, id int32) bool {
	running, _ := snap.Running[id].Get()
	md, _ := snap.Metadata.Get()
	return running && snap.API[id].Known() || s.Absent[id] != "" && gates.Live(snap, id) || s.Absent[id] == record.NotAdded && len(gates.OnBroker(md, id)) > 0
}
