package gates

import (
	"cmp"
	"testing"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

const scram256, scram512 = "SCRAM-SHA-256", "SCRAM-SHA-512"

// withScram is a roll whose batch has loaded the credentials of the metadata log.
func withScram(now time.Time) View {
	v := rolling(now)
	change(&v.Snapshot.Log, func(l *facts.Log) {
		l.Image.State = cluster.StateMigration
		l.Image.Scram.Last = map[kraftlog.UserCredential]kraftlog.ScramWrite{{User: "app-3", Mechanism: scram512}: {At: now}, {User: "app-7", Mechanism: scram512}: {At: now, Deleted: true}}
	})
	v.Snapshot.Probes = map[int32]facts.Fact[facts.Probe]{}
	for _, n := range v.Settings.Inventory.Brokers {
		v.Snapshot.Probes[n.ID] = known(facts.Probe{}, now)
	}
	return v
}

// lacks gives a broker a lack of some age. The broker 0 is the first of the batch.
func lacks(broker int32, kind facts.LackKind, name string, age time.Duration) func(*View) {
	return func(v *View) {
		v.Snapshot.Probes[cmp.Or(broker, v.Step.Batch[0])] = known(facts.Probe{Lacks: []facts.Lack{{Kind: kind, Name: name, Since: moment.Add(-age)}}}, moment)
	}
}

func TestScramLoaded_ComparesTheBatchWithTheMetadataLog(t *testing.T) {
	run(t, []row{
		{name: "loaded", from: withScram, gate: ScramLoaded, want: Pass},
		{name: "lost", from: withScram, edit: lacks(0, facts.LacksLogin, "app-3", lackGrace), gate: ScramLoaded, want: Fail, says: "app-3", doing: "migrator-guard"},
		{name: "a new user", from: withScram, edit: lacks(0, facts.LacksLogin, "app-3", 0), gate: ScramLoaded, want: Unknown},
		{name: "another lack", from: withScram, edit: lacks(0, facts.LacksMetadata, "orders", lackGrace), gate: ScramLoaded, want: Pass},
		{name: "no response", from: withScram, edit: func(v *View) { v.Snapshot.Probes = nil }, gate: ScramLoaded, want: Unknown},
	})
}

func TestScramReplay_TrustsOnlySnapshotsThatMustExist(t *testing.T) {
	const day, dayOfRecords = 24 * time.Hour, 172_800
	// app-7 has just been deleted, and app-3 has the given age.
	deleted := func(age time.Duration, records int64, interval string) func(*View) {
		return func(v *View) {
			change(&v.Snapshot.Log, func(l *facts.Log) {
				l.Image.Offset, l.Image.State = records, cluster.StatePostMigration
				l.Image.Scram.Last = map[kraftlog.UserCredential]kraftlog.ScramWrite{
					{User: "app-3", Mechanism: scram256}: {At: moment.Add(-age)},
					{User: "app-7", Mechanism: scram256}: {At: moment, Offset: records, Deleted: true}}
			})
			v.Snapshot.Files[2] = known(facts.File{Content: []byte(snapshotIntervalKey + "=" + interval)}, moment)
		}
	}
	run(t, []row{
		{name: "soon after load", from: rolling, edit: deleted(time.Hour, dayOfRecords, "3600000"), gate: ScramReplay, want: Fail, says: scram256},
		{name: "a day later", from: rolling, edit: deleted(day, dayOfRecords, "3600000"), gate: ScramReplay, want: Pass},
		{name: "a day later, before finalize", from: rolling, gate: ScramReplay, want: Fail, edit: func(v *View) {
			deleted(day, dayOfRecords, "3600000")(v)
			change(&v.Snapshot.Log, func(l *facts.Log) { l.Image.State = cluster.StateMigration })
		}},
		{name: "an unread part of the log", from: withScram, gate: ScramReplay, want: Fail, edit: func(v *View) {
			change(&v.Snapshot.Log, func(l *facts.Log) {
				l.Image.Scram = kraftlog.ScramHistory{Partial: true, Last: map[kraftlog.UserCredential]kraftlog.ScramWrite{{User: "app-3", Mechanism: scram256}: {}}}
			})
		}},
		{name: "the quorum was off", from: rolling, edit: deleted(day, 900, "3600000"), gate: ScramReplay, want: Fail},
		{name: "daily snapshots", from: rolling, edit: deleted(day, dayOfRecords, "86400000"), gate: ScramReplay, want: Fail},
		{name: "no timed snapshots", from: rolling, edit: deleted(day, dayOfRecords, "0"), gate: ScramReplay, want: Fail},
		{name: "no log", from: rolling, edit: func(v *View) { v.Snapshot.Log = unknown[facts.Log]() }, gate: ScramReplay, want: Unknown},
	})
}

func TestLoginsRemedy_OffersARestartOnlyOnceGuarded(t *testing.T) {
	v := withScram(moment)
	if _, restart := LoginsRemedy(&v.Snapshot, Impairment{Broker: 1}); restart {
		t.Error("a restart would lose the credentials again")
	}
	lg, _ := v.Snapshot.Log.Get()
	for _, user := range kraftlog.ScramGuards() {
		lg.Image.Scram.Last[kraftlog.UserCredential{User: user, Mechanism: scram512}] = kraftlog.ScramWrite{}
	}
	if _, restart := LoginsRemedy(&v.Snapshot, Impairment{Broker: 1}); !restart {
		t.Error("no restart is offered")
	}
}
