package gates

import (
	"testing"

	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

func TestOnTheWayBack(t *testing.T) {
	run(t, []row{
		{name: "dual write behind the last change", from: loaded, gate: Drained, want: Fail, says: "/migration is at offset 498, but the last change is at offset 499", doing: "would lose the changes",
			edit: func(v *View) { change(&v.Snapshot.Log, func(l *facts.Log) { l.Image.LastChange = 499 }) }},
		{name: "no-ops after the last change do not matter", from: loaded, gate: Drained, want: Pass, says: "which includes the last change at offset 490"},
		{name: "the last change is not known", from: loaded, gate: Drained, want: Unknown,
			edit: func(v *View) { change(&v.Snapshot.Log, func(l *facts.Log) { l.Image.HasChange = false }) }},

		{name: "a controller that runs", from: controllersGone, gate: ControllersDown, want: Fail, says: "controller 3002 is running",
			edit: func(v *View) { v.Snapshot.Running[3002] = known(true, moment) }},
		{name: "a controller whose command says no and that still answers", from: controllersGone, gate: ControllersDown, want: Fail, says: "still responds",
			edit: func(v *View) { v.Snapshot.API[3002] = known(facts.API{DescribeQuorum: true}, moment) }},
		{name: "a controller nobody asked", from: controllersGone, gate: ControllersDown, want: Unknown,
			edit: func(v *View) { delete(v.Snapshot.API, 3003) }},
		{name: "a controller whose command gives no answer", from: controllersGone, gate: ControllersDown, want: Unknown,
			edit: func(v *View) { v.Snapshot.Running[3003] = unknown[bool]() }},

		{name: "a topic that only the log had", from: controllersGone, gate: StoresAgree, want: Fail, says: "topic payments is only ", doing: "Move the archived log directories back, start the controllers",
			edit: func(v *View) {
				v.Kept.Topics = map[string]kraftlog.Topic{"orders": v.Kept.Topics["orders"], "payments": {ID: "another"}}
			}},
		{name: "an ACL that only the log had", from: controllersGone, gate: StoresAgree, want: Fail, says: "is only ",
			edit: func(v *View) {
				v.Kept.Carried = kraftlog.Settings{kraftlog.RulesOf("Topic", "orders", false): {kraftlog.Rule("User:alice", "Allow", "Read", "*"): ""}}
			}},
		{name: "ACLs in ZooKeeper cannot be read", from: controllersGone, gate: StoresAgree, want: Unknown, says: "configs, quotas and ACLs in ZooKeeper",
			edit: func(v *View) {
				change(&v.Snapshot.ZKTopics, func(z *facts.ZKTopics) { z.Settings = unknown[kraftlog.Settings]() })
			}},
		{name: "nothing kept to compare with", from: controllersGone, gate: StoresAgree, want: Unknown,
			edit: func(v *View) { v.Kept = nil }},

		{name: "a broker that still names anybody", from: handedBack, gate: Follows, want: Fail, says: "broker 3 does not yet report broker 2", doing: "shutdown hangs",
			edit: func(v *View) { v.Snapshot.Named[3] = known([]int32{2, 2, 1, 2, 2, 2, 2, 2, 2, 2}, moment) }},
		{name: "a broker that does not answer", from: handedBack, gate: Follows, want: Unknown,
			edit: func(v *View) { v.Snapshot.Named[3] = unknown[[]int32]() }},
		{name: "nobody holds /controller yet", from: handedBack, gate: Follows, want: Fail, says: "no broker holds",
			edit: func(v *View) { v.Snapshot.Holder = known(facts.Holder{}, moment) }},
	})
}
