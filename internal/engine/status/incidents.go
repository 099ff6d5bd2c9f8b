package status

import (
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/phases/record"
)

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
