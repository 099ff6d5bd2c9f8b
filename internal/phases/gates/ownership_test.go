package gates

import (
	"testing"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

func TestRevertGates_DependOnWhoOwnsTheMetadata(t *testing.T) {
	noOffset := func(v *View) { change(&v.Snapshot.Migration, func(m *facts.MigrationZnode) { m.Offset = nil }) }
	onlyInLog := func(v *View) {
		v.Kept.Topics = map[string]kraftlog.Topic{"orders": v.Kept.Topics["orders"], "payments": {ID: "another"}}
	}
	notMigrated := func(v *View) { v.Kept.State, v.Kept.Topics = cluster.StatePreMigration, nil }
	run(t, []row{
		{name: "a broker is the controller", from: provisioned, gate: Drained, want: Pass},
		{name: "the metadata migration has not completed", from: loaded, gate: Drained, want: Pass, edit: func(v *View) {
			noOffset(v)
			change(&v.Snapshot.Log, func(l *facts.Log) { l.Image.State = cluster.StatePreMigration })
		}},
		{name: "it has completed, and ZooKeeper has no offset yet", from: loaded, gate: Drained, want: Fail, edit: noOffset},
		{name: "an earlier revert has stopped the quorum", from: controllersGone, gate: Drained, want: Pass},
		{name: "something else has stopped it", from: controllersGone, gate: Drained, want: Unknown, edit: func(v *View) { v.Stopped = nil }},

		{name: "stopped before the migration completed", from: controllersGone, gate: StoresAgree, want: Pass, edit: func(v *View) { noOffset(v); notMigrated(v) }},
		{name: "stopped before the first offset was written", from: controllersGone, gate: StoresAgree, want: Fail, edit: func(v *View) { noOffset(v); onlyInLog(v) }},
		{name: "the image is older than the migration", from: controllersGone, gate: StoresAgree, want: Fail, edit: notMigrated},
		{name: "the offset is another quorum's", from: controllersGone, gate: StoresAgree, want: Pass, edit: func(v *View) { notMigrated(v); v.Znodes.Foreign = true }},
		{name: "this quorum has migrated after all", from: controllersGone, gate: StoresAgree, want: Fail, edit: func(v *View) { onlyInLog(v); v.Znodes.Foreign = true }},
		{name: "an old controller came back after a revert", from: controllersGone, gate: StoresAgree, want: Pass, edit: func(v *View) { noOffset(v); onlyInLog(v); v.Znodes.Released = true }},
		{name: "the holder of /controller is unknown", from: controllersGone, gate: StoresAgree, want: Unknown, edit: func(v *View) { v.Snapshot.Holder = unknown[facts.Holder]() }},
	})
}
