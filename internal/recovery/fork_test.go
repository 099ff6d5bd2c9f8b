package recovery

import (
	"regexp"
	"testing"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/kafka/kraftlog/kraftlogtest"
)

func TestForkedLog_NeedsARecoveryBetweenTheLogs(t *testing.T) {
	for name, tc := range map[string]struct {
		own, leader kraftlogtest.Log
		forked      bool
	}{
		"dropped records":     {baseLog().Topic("ghost"), baseLog().Elect(2_000_000), true},
		"only behind":         {baseLog(), baseLog().Topic("later").Elect(2_000_000), false},
		"an uncommitted tail": {baseLog().Topic("ghost"), baseLog().Elect(2), false},
	} {
		if got := ForkedLog(tc.own.Stored(t), tc.leader.Stored(t)); (got != "") != tc.forked {
			t.Errorf("%s: %q", name, got)
		}
	}
}

func TestForkedSnapshot_FindsOneBeyondTheFork(t *testing.T) {
	leader := baseLog().Elect(2_000_000).Stored(t) // epoch 1 ends at offset 2
	for at, forked := range map[kraftlog.Position]bool{{}: false, {Epoch: 1, End: 2}: false, {Epoch: 1, End: 3}: true, {Epoch: 2, End: 9}: true, {Epoch: 2_000_000, End: 99}: false} {
		if got := ForkedSnapshot([]kraftlog.Position{at}, leader); (got != "") != forked {
			t.Errorf("%s: %q", at, got)
		}
	}
}

func TestDeviations_ListsWhatTheLogDoesNotHold(t *testing.T) {
	image := kraftlog.Image{Topics: map[string]kraftlog.Topic{"hidden": {ID: "h"}, "orders": {ID: "o", Partitions: map[int32]kraftlog.Partition{0: {LeaderEpoch: 5}, 1: {LeaderEpoch: 5}}}}}
	served := facts.Metadata{Partitions: []facts.Partition{{Topic: "ghost", TopicID: "g"}, {Topic: "ghost", TopicID: "g", Partition: 1},
		{Topic: "orders", TopicID: "o", LeaderEpoch: 5}, {Topic: "orders", TopicID: "o", Partition: 1, LeaderEpoch: 2}, {Topic: "orders", TopicID: "o", Partition: 2}}}
	want := []string{"it serves orders-1 at leader epoch 2 instead of 5", "it serves the partition orders-2, which does not exist", "it serves the topic ghost, which does not exist"}
	if diff := cmp.Diff(want, Deviations(served, image)); diff != "" {
		t.Error(diff)
	}
}

func TestEpochReused_OnlyWhereEpochsWereNotRaised(t *testing.T) {
	if !EpochReused(1, 0, 1) || !EpochReused(0, -1, 3) || EpochReused(0, 0, 3) || EpochReused(1, 0, kraftlog.LeaderEpochMargin+1) {
		t.Error("an epoch counts as reused exactly if it began after the fork, or may have, and was not skipped")
	}
}

func TestRecover_RaisesEpochsOnlyIfRecordsMayBeLost(t *testing.T) {
	raises := regexp.MustCompile(`must not start before.*"raise_epochs":true`)
	if told := newFixture(t, 3, 1, 0).renderPlan(Recover); !raises.MatchString(told) {
		t.Errorf("one survivor of three: %s", told)
	}
	if told := newFixture(t, 4, 2, 0).renderPlan(Recover); raises.MatchString(told) {
		t.Errorf("two survivors of four: %s", told)
	}
}

func TestReturn_SetsForksAsideFirst(t *testing.T) {
	for running, want := range map[bool]string{false: `"steps":\[{"kind":"set-fork-aside".*Start broker 99 after`, true: `"steps":\[{"kind":"restart-fork"`} {
		s := newFixture(t, 1, 1, 1)
		s.setLog(1, baseLog().Elect(2_000_001))
		s.electLeader(2_000_001, 1)
		s.node(broker).Running = running
		s.Forks = []Fork{{Node: broker, Running: running, Evidence: "forked", Replicas: []ForkedReplica{{Dir: "/data/orders-0", Why: "it differs"}}}}
		if told := s.renderPlan(Return); !regexp.MustCompile(`orders-0 is set aside.*` + want).MatchString(told) {
			t.Errorf("running %t: %s", running, told)
		}
	}
}
