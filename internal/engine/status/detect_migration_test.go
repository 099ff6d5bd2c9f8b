package status

import (
	"strings"
	"testing"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

func TestDualWriteStall_AdvisesOnlyASafeFailover(t *testing.T) {
	leaderAt := func(offset int64) facts.Fact[facts.LeaderView] {
		return known(facts.LeaderView{ID: 3001, Quorum: facts.Quorum{HighWatermark: offset, Voters: []facts.Replica{{ID: 3002, LogEndOffset: 10}}}})
	}
	for name, change := range map[string]func(*Input){
		"safe":                      func(*Input) {},
		"ZooKeeper is read-only":    func(in *Input) { in.Snapshot.Writable = known(false) },
		"a follower is down":        func(in *Input) { delete(in.Snapshot.API, 3002) },
		"a follower lacks the flag": func(in *Input) { in.Snapshot.API[3002] = known(facts.API{}) },
		"the leader is unknown":     func(in *Input) { in.leader = facts.Fact[facts.LeaderView]{} },
		"a follower lags":           func(in *Input) { in.leader = leaderAt(100_000) },
		"a file was edited":         func(in *Input) { in.Edits = map[int32]gates.Edit{3001: {Before: "other"}} },
		"a file is unreadable":      func(in *Input) { delete(in.Snapshot.Files, 3001) },
		"finalize is running":       func(in *Input) { in.State.Run = &record.Run{Plan: plan.Plan{Phase: cluster.Finalize}} },
		"two controllers":           func(in *Input) { in.Inventory.Controllers = in.Inventory.Controllers[:2] },
	} {
		in := Input{leader: leaderAt(10)}
		in.Snapshot.Writable = known(true)
		in.Snapshot.API, in.Snapshot.Files = map[int32]facts.Fact[facts.API]{}, map[int32]facts.Fact[facts.File]{}
		for id := int32(3001); id <= 3003; id++ {
			in.Inventory.Controllers = append(in.Inventory.Controllers, cluster.Node{ID: id, Role: cluster.Controller})
			in.Snapshot.API[id], in.Snapshot.Files[id] = known(facts.API{ZkMigrationReady: true}), known(facts.File{})
		}
		change(&in)
		if action := describeDualWriteStall(&in, nil).Action; strings.Contains(action, staleMigrationVersion) != (name == "safe") {
			t.Errorf("%s: %s", name, action)
		}
	}
}
