package phases

import (
	"fmt"
	"slices"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// withoutUnsafeStarts holds back the start of an emptied broker that may become a leader. Starts
// have no gates, and a disk can be replaced while a step is blocked.
func withoutUnsafeStarts(d Decision, s record.State, in Situation, now time.Time) Decision {
	if d.Verb != Act {
		return d
	}
	if s.Blocked != nil && s.Blocked.Ends == record.EndsWithData {
		return whileBlocked(s, in, now)
	}
	held := Decision{Verb: Wait, Step: d.Step, Why: "checking the log directories of the stopped brokers"}
	d.Actions = slices.DeleteFunc(slices.Clone(d.Actions), func(a plan.Action) bool {
		if a.Kind != plan.Start {
			return false
		}
		n, _ := in.Inventory.Node(*a.Node)
		emptied, _ := gates.Emptied(in.Snapshot, n.ID) // a stopped pod cannot be read, and must not stay down for that
		outdated := in.Snapshot.Begun.Before(diskInDoubtSince(s, d.Step, n.ID))
		unsafe := n.Role == cluster.Broker && (emptied || outdated) && gates.MayLead(in.Snapshot, n.ID)
		if unsafe && !outdated {
			held = emptiedBlock(d.Step, n.ID)
		}
		return unsafe
	})
	if len(d.Actions) == 0 {
		return held
	}
	return d
}

// diskInDoubtSince is the time after which a poll must have begun for a node to be started. The
// disk may have been replaced before a retry, or its loss may have made the stop unclean.
func diskInDoubtSince(s record.State, step plan.Step, id int32) time.Time {
	since := s.Run.ResumedAt
	for _, a := range step.Actions {
		if result := s.Run.Actions[a.ID]; result.Unclean && a.Node != nil && *a.Node == id {
			since = Latest(since, result.Ended)
		}
	}
	return since
}

// safeToStart reports that each broker of the batch is known to have its data, or cannot become a leader.
func safeToStart(s record.State, step plan.Step, in Situation) bool {
	return !slices.ContainsFunc(s.Left(step.Batch), func(id int32) bool {
		emptied, known := gates.Emptied(in.Snapshot, id)
		return (emptied || !known) && gates.MayLead(in.Snapshot, id)
	})
}

func emptiedBlock(step plan.Step, id int32) Decision {
	why := fmt.Sprintf("a log directory of broker %d has no meta.properties, and the broker may be the last in-sync replica of a partition", id)
	return Decision{Verb: Block, Step: step, Blocked: blocking(record.Blocked{Step: step.ID, What: why, ToDo: gates.EmptyLeaderAction, Ends: record.EndsWithData},
		fmt.Sprintf("Broker %d may have an empty disk.", id), why)}
}
