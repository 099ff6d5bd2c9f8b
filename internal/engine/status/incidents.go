package status

import (
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/record"
)

// waived reports whether a condition ends without a recovery: an operator has accepted it, or the
// migration has moved past it.
func waived(in *Input, was Problem, subjects map[subject]time.Time) bool {
	remains := func(affected func(*facts.Partition) bool) bool {
		partitions, _ := in.Snapshot.Partitions().Get()
		return slices.ContainsFunc(partitions, func(p facts.Partition) bool {
			_, listed := subjects[subject{p.Topic, p.Partition}]
			return listed && affected(&p)
		})
	}
	switch was.ID {
	case NodeDown, BrokersUnavailable:
		counted := unreachable(in, in.Inventory.Nodes())
		return slices.ContainsFunc(was.Nodes, func(id int32) bool { return silent(in, id) && !slices.Contains(counted, id) })
	case PartitionsOffline:
		return remains(func(p *facts.Partition) bool { return !p.HasLeader })
	case UnderMinISR:
		return remains(func(p *facts.Partition) bool { return !p.HasLeader || len(p.ISR) < in.Monitor.minISR[p.Topic] })
	case CanaryCannotWrite:
		return !in.CanaryRunning || canaryDownAsPlanned(in)
	case QuorumUnavailable:
		return !quorumRequired(in)
	case ZooKeeperUnavailable:
		return !zooKeeperRequired(in)
	case DualWriteStopped, MetadataDiverged:
		writing, _ := dualWriting(in)
		return !writing || was.ID == MetadataDiverged && len(in.Monitor.differences) > 0
	case FileEdited:
		return len(in.Edits) > 0
	case StepSlow:
		return in.State.Blocked != nil || in.held
	case SoakStalled:
		_, soaking := in.Clock.Stands(in.State, in.Now)
		return !soaking
	default:
		return in.State.Finished
	}
}

// inheritsDivergence reports that the journal has such a condition open, and this service has not judged it yet.
func inheritsDivergence(in *Input) bool {
	return slices.ContainsFunc([]ConditionID{MetadataDiverged, DualWriteStopped}, func(id ConditionID) bool {
		same := func(c record.Condition) bool { return c.ID == string(id) }
		_, raised := in.Monitor.Raised(id)
		return !raised && slices.ContainsFunc(in.State.Raised, same) && !slices.ContainsFunc(in.Ended, same)
	})
}

// recentFor is how long an ended condition bears on an irreversible decision.
const recentFor = 24 * time.Hour

func recentIncidents(in *Input) []record.Condition {
	recent := slices.DeleteFunc(slices.Concat(in.State.Cleared, in.Ended), func(c record.Condition) bool { return in.Now.Sub(c.Until) > recentFor })
	slices.SortStableFunc(recent, func(a, b record.Condition) int { return b.Until.Compare(a.Until) })
	return recent
}

// RecentIncidents describes the conditions that have ended in the last day.
func (s Status) RecentIncidents(now time.Time) (lines []string) {
	for _, c := range s.Incidents {
		severity := humanize.Capitalize(string(ConditionID(c.ID).Severity()))
		lines = append(lines, fmt.Sprintf("%s for %s, until %s ago: %s", severity, humanize.Age(c.Until.Sub(c.Since)), humanize.Age(now.Sub(c.Until)), c.Headline))
	}
	return lines
}
