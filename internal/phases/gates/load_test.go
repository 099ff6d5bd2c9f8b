package gates

import (
	"testing"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/phases/plan"
)

func broker(v *View, id int32, edit func(*kraftlog.Broker)) {
	change(&v.Snapshot.Log, func(l *facts.Log) {
		b := l.Image.Brokers[id]
		edit(&b)
		l.Image.Brokers[id] = b
	})
}

func unregister(v *View, id int32) {
	change(&v.Snapshot.Registered, func(r *[]facts.Registration) {
		var kept []facts.Registration
		for _, reg := range *r {
			if reg.ID != id {
				kept = append(kept, reg)
			}
		}
		*r = kept
	})
}

func observers(v *View, edit func([]facts.Replica) []facts.Replica) {
	setAt(v.Snapshot.Quorum, 3002, func(q *facts.Quorum) { q.Observers = edit(append([]facts.Replica(nil), q.Observers...)) })
}

func TestBrokersInBothRegistries(t *testing.T) {
	dead := func(v *View) {
		unregister(v, 3)
		change(&v.Snapshot.Log, func(l *facts.Log) { delete(l.Image.Brokers, 3) })
		v.Snapshot.Running[3] = known(false, moment)
	}
	run(t, []row{
		// A broker at another protocol version served clients and never registered.
		{name: "a refused broker is named with its reason", from: loaded, gate: BrokersRegistered, want: Fail, says: `UNSUPPORTED_VERSION`, doing: "inter.broker.protocol.version",
			edit: func(v *View) {
				change(&v.Snapshot.Log, func(l *facts.Log) { delete(l.Image.Brokers, 2) })
				v.Snapshot.Lines[2] = known(facts.Lines{Refused: "the controller returned error UNSUPPORTED_VERSION"}, moment)
			}},
		{name: "an observer alone is no registration", from: loaded, gate: BrokersRegistered, want: Fail, says: "broker 2 fetches the metadata log but has never registered",
			edit: func(v *View) { change(&v.Snapshot.Log, func(l *facts.Log) { delete(l.Image.Brokers, 2) }) }},
		{name: "a broker that left ZooKeeper's registry", from: loaded, gate: BrokersRegistered, want: Fail, says: "broker 2 is not in /brokers/ids",
			edit: func(v *View) { unregister(v, 2) }},
		{name: "a fenced broker", from: loaded, gate: BrokersRegistered, want: Fail, says: "fenced",
			edit: func(v *View) { broker(v, 2, func(b *kraftlog.Broker) { b.Fenced = true }) }},
		{name: "a broker registered as KRaft broker", from: loaded, gate: BrokersRegistered, want: Fail, says: "as a KRaft broker",
			edit: func(v *View) { broker(v, 2, func(b *kraftlog.Broker) { b.MigratingZK = false }) }},
		{name: "a broker without the flag", from: loaded, gate: BrokersRegistered, want: Fail, says: "is running in mode zk",
			edit: func(v *View) { setAt(v.Snapshot.API, 2, func(a *facts.API) { a.ZkMigrationReady = false }) }},
		{name: "a ghost that fetches no more", from: loaded, gate: BrokersRegistered, want: Fail, says: "last fetched the metadata log 1m0s ago",
			edit: func(v *View) {
				observers(v, func(o []facts.Replica) []facts.Replica { o[1].LastFetch = moment.Add(-time.Minute); return o })
			}},
		{name: "a broker that does not fetch at all", from: loaded, gate: BrokersRegistered, want: Fail, says: "is not an observer",
			edit: func(v *View) { observers(v, func(o []facts.Replica) []facts.Replica { return o[:2] }) }},
		{name: "a broker that died is named", from: loaded, gate: BrokersRegistered, want: Fail, says: "broker 3 is not running", edit: dead},
		{name: "a person may leave a dead broker behind", from: loaded, gate: BrokersRegistered, want: Pass, says: "overridden by an operator: broker 3",
			edit: func(v *View) {
				dead(v)
				v.Accepted = []Acceptance{{Gate: BrokersRegistered, Subjects: []string{"broker 3"}}}
			}},
		{name: "nobody may accept one that runs unregistered", from: loaded, gate: BrokersRegistered, want: Fail,
			edit: func(v *View) {
				dead(v)
				v.Snapshot.Running[3] = known(true, moment)
				v.Accepted = []Acceptance{{Gate: BrokersRegistered, Subjects: []string{"broker 3"}}}
			}},
		{name: "the batch itself may still be in ZooKeeper mode", from: rolling, gate: OthersReady, want: Pass, says: "2 brokers",
			edit: func(v *View) { setAt(v.Snapshot.API, 1, func(a *facts.API) { a.ZkMigrationReady = false }) }},
		{name: "another broker may not", from: rolling, gate: OthersReady, want: Fail, says: "broker 2",
			edit: func(v *View) { setAt(v.Snapshot.API, 2, func(a *facts.API) { a.ZkMigrationReady = false }) }},
	})
}

func TestTheCopyNeedsTwoSignals(t *testing.T) {
	run(t, []row{
		{name: "the log still says PRE_MIGRATION", from: loaded, gate: StateMigration, want: Fail, says: "metadata log is PRE_MIGRATION",
			edit: func(v *View) {
				change(&v.Snapshot.Log, func(l *facts.Log) { l.Image.State = cluster.StatePreMigration })
			}},
		{name: "the log says MIGRATION, /migration has no offset", from: loaded, gate: StateMigration, want: Fail, says: "no offset",
			edit: func(v *View) { change(&v.Snapshot.Migration, func(m *facts.MigrationZnode) { m.Offset = nil }) }},
		{name: "offset 0 is no copy either", from: loaded, gate: StateMigration, want: Fail, says: "no offset",
			edit: func(v *View) {
				change(&v.Snapshot.Migration, func(m *facts.MigrationZnode) { m.Offset = ptr(int64(0)) })
			}},
		{name: "/migration is gone", from: loaded, gate: StateMigration, want: Fail, says: "absent",
			edit: func(v *View) { v.Snapshot.Migration = known(facts.MigrationZnode{}, moment) }},
		{name: "somebody finalized", from: loaded, gate: StateMigration, want: Fail, says: "POST_MIGRATION", doing: "cannot be reverted",
			edit: func(v *View) {
				change(&v.Snapshot.Log, func(l *facts.Log) { l.Image.State = cluster.StatePostMigration })
			}},
		{name: "nobody holds /controller", from: loaded, gate: HolderKRaft, want: Fail, says: "absent",
			edit: func(v *View) { v.Snapshot.Holder = known(facts.Holder{}, moment) }},
		{name: "/migration cannot be read", from: loaded, gate: StateMigration, want: Unknown,
			edit: func(v *View) { v.Snapshot.Migration = unknown[facts.MigrationZnode]() }},
		{name: "a controller already logged the end", from: loaded, gate: StateMigration, want: Fail, says: "controller 3001 logged state POST_MIGRATION",
			edit: func(v *View) {
				v.Snapshot.Lines[3001] = known(facts.Lines{State: cluster.StatePostMigration}, moment)
			}},
		{name: "a controller that replays earlier states says nothing", from: loaded, gate: StateMigration, want: Pass,
			edit: func(v *View) {
				v.Snapshot.Lines[3001] = known(facts.Lines{State: cluster.StatePreMigration}, moment)
			}},

		{name: "a broker took /controller back", from: loaded, gate: HolderKRaft, want: Fail, says: "held by broker 2",
			edit: func(v *View) {
				v.Snapshot.Holder = known(facts.Holder{Present: true, ID: 2, Ephemeral: true}, moment)
			}},
		{name: "/controller names an older leader", from: loaded, gate: HolderKRaft, want: Fail, says: "names 3001, but the active controller is 3002",
			edit: func(v *View) { change(&v.Snapshot.Holder, func(h *facts.Holder) { h.ID = 3001 }) }},
		{name: "/controller names an older epoch", from: loaded, gate: HolderKRaft, want: Fail, says: "epoch 6",
			edit: func(v *View) {
				change(&v.Snapshot.Holder, func(h *facts.Holder) { h.KRaftEpoch = ptr(int32(6)) })
			}},
		{name: "an ephemeral KRaft holder is none", from: loaded, gate: HolderKRaft, want: Fail, says: "ephemeral",
			edit: func(v *View) { change(&v.Snapshot.Holder, func(h *facts.Holder) { h.Ephemeral = true }) }},
		{name: "without a leader it cannot be compared", from: loaded, gate: HolderKRaft, want: Unknown,
			edit: func(v *View) { v.Snapshot.Quorum = nil }},
	})
}

func TestDualWriteMustBeSeenMoving(t *testing.T) {
	seen := func(ago time.Duration, version int32, offset int64) func(time.Time) View {
		return func(time.Time) View { return earlier(loaded, ago, version, offset) }
	}
	stood := seen(20*time.Second, 40, 498)
	run(t, []row{
		{name: "one reading shows no movement", from: loaded, gate: DualWrite, want: Unknown, says: "not advanced in the"},
		{name: "a version that rose", from: loaded, gate: DualWrite, want: Pass, says: "2 metadata records behind, last advanced", before: seen(2*time.Second, 39, 490)},
		{name: "still while nothing is written is no fault", from: loaded, gate: DualWrite, want: Pass, says: "nothing to write", before: stood},
		{name: "still while the metadata log grows", from: loaded, gate: DualWrite, want: Fail, says: "has been stalled at version 40 for 20s while the high watermark rose from 500 to 560", before: stood,
			edit: func(v *View) { setAt(v.Snapshot.Quorum, 3002, func(q *facts.Quorum) { q.HighWatermark = 560 }) }},
		{name: "a failover that /migration has not followed", from: loaded, gate: DualWrite, want: Fail, says: "names controller 3001 at epoch 7, but the active controller is 3002", before: seen(2*time.Second, 39, 490),
			edit: func(v *View) {
				change(&v.Snapshot.Migration, func(m *facts.MigrationZnode) { m.ControllerID = ptr(int32(3001)) })
			}},
		{name: "an old epoch", from: loaded, gate: DualWrite, want: Fail, says: "at epoch 6", before: seen(2*time.Second, 39, 490),
			edit: func(v *View) {
				change(&v.Snapshot.Migration, func(m *facts.MigrationZnode) { m.ControllerEpoch = ptr(int32(6)) })
			}},
		{name: "/migration deleted under a living quorum", from: loaded, gate: DualWrite, want: Fail, says: "absent", before: seen(2*time.Second, 39, 490),
			edit: func(v *View) { v.Snapshot.Migration = known(facts.MigrationZnode{}, moment) }},
		{name: "a backlog beyond the limit", from: loaded, gate: DualWrite, want: Fail, says: "1002 metadata records behind", before: seen(2*time.Second, 39, 490),
			edit: func(v *View) { setAt(v.Snapshot.Quorum, 3002, func(q *facts.Quorum) { q.HighWatermark = 1500 }) }},
		{name: "ZooKeeper takes no writes", from: loaded, gate: DualWrite, want: Fail, says: "does not accept writes", before: seen(2*time.Second, 39, 490),
			edit: func(v *View) { v.Snapshot.Writable = known(false, moment) }},
		{name: "whether ZooKeeper takes writes is not known", from: loaded, gate: DualWrite, want: Unknown, says: "accepts writes", before: seen(2*time.Second, 39, 490),
			edit: func(v *View) { v.Snapshot.Writable = unknown[bool]() }},
		{name: "the copy is not done", from: loaded, gate: DualWrite, want: Fail, says: "the metadata migration is not complete",
			edit: func(v *View) { change(&v.Snapshot.Migration, func(m *facts.MigrationZnode) { m.Offset = nil }) }},
		{name: "/migration without a controller", from: loaded, gate: DualWrite, want: Fail, says: "names no controller",
			edit: func(v *View) { change(&v.Snapshot.Migration, func(m *facts.MigrationZnode) { m.ControllerID = nil }) }},
		{name: "no leader to compare with", from: loaded, gate: DualWrite, want: Unknown, says: "active controller", before: seen(2*time.Second, 39, 490),
			edit: func(v *View) { v.Snapshot.Quorum = nil }},
		{name: "a znode deleted and made anew has not moved", from: loaded, gate: DualWrite, want: Unknown, says: "not advanced in the", before: seen(2*time.Second, 90, 9000)},

		{name: "after the end one look is not enough", from: finalized, gate: MigrationStill, want: Unknown, says: "/migration has been unchanged"},
		{name: "after the end /migration may be deleted", from: finalized, gate: MigrationStill, want: Pass, says: "absent",
			edit: func(v *View) { v.Snapshot.Migration = known(facts.MigrationZnode{}, moment) }},
		{name: "after the end it still moves", from: finalized, gate: MigrationStill, want: Fail, says: "changed to version 40",
			before: func(time.Time) View { return earlier(finalized, 5*time.Second, 39, 497) }},
		{name: "two looks too close together", from: finalized, gate: MigrationStill, want: Unknown,
			before: func(time.Time) View { return finalized(moment.Add(-time.Second)) }},
	})
}

func TestAMetadataWriteReachesEveryStore(t *testing.T) {
	written := func(ago time.Duration, value string) func(*View) {
		return func(v *View) {
			change(&v.Snapshot.CanaryStats, func(c *facts.Canary) { c.MarkerValue, c.MarkerAt = value, moment.Add(-ago) })
		}
	}
	inLog := func(v *View, value string) {
		change(&v.Snapshot.Log, func(l *facts.Log) {
			l.Image.TopicConfigs = map[string]map[string]string{"__migrator_canary": {"delete.retention.ms": value}}
		})
	}
	run(t, []row{
		{name: "before the copy ZooKeeper is the only store", from: provisioned, gate: MetadataWrite, want: Pass, says: "only store before the metadata migration"},
		{name: "ZooKeeper lacks a write accepted long ago", from: loaded, gate: MetadataWrite, want: Fail, says: "ZooKeeper is missing a metadata write that was accepted 30s",
			edit: func(v *View) { written(30*time.Second, "1900")(v); inLog(v, "1900") }},
		{name: "the metadata log lacks it", from: loaded, gate: MetadataWrite, want: Fail, says: "the metadata log is missing",
			edit: func(v *View) { written(30*time.Second, "1700")(v); inLog(v, "1500") }},
		{name: "a write of a moment ago may still be under way", from: loaded, gate: MetadataWrite, want: Unknown, says: "; checking again",
			edit: written(200*time.Millisecond, "1900")},
		{name: "a store that has a later write has this one too", from: loaded, gate: MetadataWrite, want: Pass,
			edit: func(v *View) {
				inLog(v, "1800")
				v.Snapshot.ZKMarker = known(map[string]string{"delete.retention.ms": "1850"}, moment)
			}},
		{name: "the newest is under way and the one before arrived", from: loaded, gate: MetadataWrite, want: Pass,
			before: func(time.Time) View { return loaded(moment.Add(-3 * time.Second)) },
			edit:   written(200*time.Millisecond, "1900")},
		{name: "no metadata write succeeded for minutes", from: loaded, gate: MetadataWrite, want: Fail, says: "3m0s ago", doing: "Metadata writes are failing, so topics cannot",
			edit: written(3*time.Minute, "1700")},
		{name: "failing writes count at a slow pace too", from: loaded, gate: MetadataWrite, want: Fail, says: "3m0s ago",
			edit: func(v *View) {
				written(3*time.Minute, "1700")(v)
				change(&v.Snapshot.CanaryStats, func(c *facts.Canary) { c.MarkerEvery, c.MetadataStall = 20*time.Minute, 150*time.Second })
			}},
		{name: "a write that the metadata migration has copied proves nothing", from: loaded, gate: MetadataWrite, want: Unknown, says: "since the brokers were restarted",
			edit: func(v *View) {
				written(30*time.Second, "1700")(v)
				v.Step = &Step{Kind: plan.Copy, Opened: true, OpenedAt: moment.Add(-10 * time.Second)}
			}},
		{name: "no write yet is unknown", from: loaded, gate: MetadataWrite, want: Unknown,
			edit: func(v *View) {
				change(&v.Snapshot.CanaryStats, func(c *facts.Canary) { c.MarkerKey, c.MarkerValue, c.MarkerAt = "", "", time.Time{} })
			}},
		{name: "ZooKeeper's copy cannot be read", from: loaded, gate: MetadataWrite, want: Unknown,
			edit: func(v *View) { v.Snapshot.ZKMarker = unknown[map[string]string]() }},
		{name: "the log cannot be read once it matters", from: loaded, gate: MetadataWrite, want: Unknown,
			edit: func(v *View) { v.Snapshot.Log = unknown[facts.Log]() }},
		{name: "after the end only the log counts", from: finalized, gate: MetadataWrite, want: Pass, says: "after finalize",
			edit: func(v *View) { v.Snapshot.ZKMarker = known(map[string]string{}, moment) }},
		{name: "the canary's topic has no name", from: loaded, gate: MetadataWrite, want: Unknown, says: "name of the canary's topic",
			edit: func(v *View) { v.Settings.CanaryTopic = "" }},
		{name: "a store with text where numbers were written", from: loaded, gate: MetadataWrite, want: Unknown,
			edit: func(v *View) { v.Snapshot.ZKMarker = known(map[string]string{"delete.retention.ms": "soon"}, moment) }},
		{name: "switched off by the operator", from: loaded, gate: MetadataWrite, want: Pass, says: "not measured",
			edit: func(v *View) { v.Settings.CanaryOff = true; v.Snapshot.CanaryStats = unknown[facts.Canary]() }},
	})
}
