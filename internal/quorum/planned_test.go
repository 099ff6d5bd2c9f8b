package quorum

import (
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/facts"
)

// withStopped observes three controllers, of which the first are stopped and may be started.
func withStopped(count int32) Observation {
	o := Observation{Moves: count < 2}
	answer := facts.Quorum{IsLeader: o.Moves, Leader: 3, HighWatermark: 50}
	for id := int32(1); id <= 3; id++ {
		c := Controller{ID: id, Voter: true, Reach: Answers}
		if id <= count {
			c.Reach, c.Disk, c.Assessment = Refused, HasLog, &Assessment{}
		}
		o.Controllers, answer.Voters = append(o.Controllers, c), append(answer.Voters, facts.Replica{ID: id, LogEndOffset: 50})
	}
	o.Controllers[2].Answer = answer
	return o
}

func TestToDo_LeavesPlannedStopsToTheMigration(t *testing.T) {
	for name, c := range map[string]struct {
		stopped int32
		planned []int32
		verdict Verdict
		starts  int
	}{
		"a failure":               {1, nil, Degraded, 1},
		"a restart":               {1, []int32{1}, Degraded, 0},
		"a restart and a failure": {2, []int32{1}, Stopped, 1},
		"a revert":                {3, []int32{1, 2, 3}, Unknown, 0},
	} {
		h := Judge(withStopped(c.stopped)).WithPlannedStops(c.planned)
		todo := h.ToDo([]string{"payments"}, config.Migration{})
		if h.Verdict != c.verdict || strings.Count(strings.Join(todo, "\n"), "Start controller") != c.starts || c.starts == 0 && len(todo) != 1 {
			t.Errorf("%s: %s, %q", name, h.Verdict, todo)
		}
	}
}

func TestJudge_ElectionsStopOnlyIfBrokersUseTheQuorum(t *testing.T) {
	for holder, stopped := range map[facts.Holder]bool{{}: true, {Present: true, KRaftEpoch: new(int32(1))}: true, {Present: true}: false} {
		o := withStopped(2)
		o.Unused = Unused("", holder)
		if got := Judge(o).Headline; strings.Contains(got, "elections") != stopped {
			t.Errorf("%+v: %s", holder, got)
		}
	}
}
