package status

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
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
	if overridden(in, was, subjects) {
		return true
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

// overridden reports whether an operator has overridden a gate that reported the problem. Any gate
// can delay a step or a soak.
func overridden(in *Input, was Problem, subjects map[subject]time.Time) bool {
	isDelay := was.ID == StepSlow || was.ID == SoakStalled
	covers := func(a gates.Acceptance) bool {
		return a.At.After(was.Since) && (isDelay || slices.Contains(was.Gates, a.Gate))
	}
	dismissed := func(s subject) bool { return in.State.Dismissed[s.name] }
	return slices.ContainsFunc(in.State.Accepted, covers) || slices.ContainsFunc(slices.Collect(maps.Keys(subjects)), dismissed)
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
		format := "%s for %s, until %s ago: %s"
		if c.Waived {
			format = "%s for %s; its tracking ended %s ago without a recovery: %s"
		}
		severity := humanize.Capitalize(string(ConditionID(c.ID).Severity()))
		lines = append(lines, fmt.Sprintf(format, severity, humanize.Age(c.Until.Sub(c.Since)), humanize.Age(now.Sub(c.Until)), c.Headline))
	}
	return lines
}
