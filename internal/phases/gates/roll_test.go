package gates

import (
	"slices"
	"testing"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

// partition changes orders-N both in the log and in what brokers say.
func partition(v *View, number int32, edit func(*facts.Partition)) {
	change(&v.Snapshot.Metadata, func(m *facts.Metadata) {
		for i := range m.Partitions {
			if m.Partitions[i].Partition == number {
				edit(&m.Partitions[i])
			}
		}
	})
	if !v.Snapshot.Log.Known() {
		return
	}
	change(&v.Snapshot.Log, func(l *facts.Log) {
		parts := l.Image.Topics["orders"].Partitions
		old := parts[number]
		p := facts.Partition{HasLeader: old.HasLeader, Leader: old.Leader, LeaderEpoch: old.LeaderEpoch, Replicas: old.Replicas, ISR: old.ISR}
		edit(&p)
		parts[number] = kraftlog.Partition{HasLeader: p.HasLeader, Leader: p.Leader, LeaderEpoch: p.LeaderEpoch, Replicas: p.Replicas, ISR: p.ISR}
	})
}

func isr(number int32, ids ...int32) func(*View) {
	return func(v *View) { partition(v, number, func(p *facts.Partition) { p.ISR = ids }) }
}

func led(number, leader int32) func(*View) {
	return func(v *View) { partition(v, number, func(p *facts.Partition) { p.Leader = leader }) }
}

// frozen: a partition's leader can ask for no change of the ISR any more.
func frozen(number, leader int32) func(*View) {
	return func(v *View) {
		partition(v, number, func(p *facts.Partition) { p.HasLeader, p.Leader = true, leader })
		v.Snapshot.Lines[leader] = known(facts.Lines{DeadChannels: []string{"zk-broker-2-to-controller-alter-partition"}}, v.Now)
	}
}

// rolled: the plan has restarted these brokers.
func rolled(ids ...int32) func(*View) { return func(v *View) { v.Step.Earlier = ids } }

func down(id int32) func(*View) {
	return func(v *View) {
		change(&v.Snapshot.Metadata, func(m *facts.Metadata) {
			m.Brokers = slices.DeleteFunc(slices.Clone(m.Brokers), func(b facts.MetadataBroker) bool { return b.ID == id })
		})
	}
}

func both(edits ...func(*View)) func(*View) {
	return func(v *View) {
		for _, edit := range edits {
			edit(v)
		}
	}
}

func accept(gate string, subjects ...string) func(*View) {
	return func(v *View) { v.Accepted = append(v.Accepted, Acceptance{Gate: gate, Subjects: subjects}) }
}

func TestBeforeABatch(t *testing.T) {
	down := func(id int32) func(*View) {
		return func(v *View) { v.Snapshot.Running[id] = known(false, moment) }
	}
	run(t, []row{
		{name: "another broker that does not run", from: rolling, gate: NoOtherDown, want: Fail, says: "broker 2 is not running", edit: down(2)},
		{name: "another broker that runs but serves nobody", from: rolling, gate: NoOtherDown, want: Fail, says: "broker 2 is not a live broker",
			edit: func(v *View) {
				change(&v.Snapshot.Metadata, func(m *facts.Metadata) {
					m.Brokers = []facts.MetadataBroker{{ID: 1}, {ID: 3}}
				})
			}},
		{name: "a controller down while the quorum is in use", from: rolling, gate: NoOtherDown, want: Fail, says: "controller 3003 is not running", edit: down(3003)},
		{name: "controllers before there is a quorum", from: atRest, gate: NoOtherDown, want: Pass, says: "3 other nodes"},
		{name: "the batch itself may be down", from: rolling, gate: NoOtherDown, want: Pass, edit: down(1)},
		{name: "a controller that the plan stopped for good is not down", from: rolling, gate: NoOtherDown, want: Pass,
			edit: both(down(3003), func(v *View) { v.Stopped = []int32{3003} })},
		{name: "a node that cannot be asked", from: rolling, gate: NoOtherDown, want: Unknown, says: "broker 2",
			edit: func(v *View) { v.Snapshot.Running[2] = unknown[bool]() }},
		{name: "a dead broker that a person accepted", from: rolling, gate: NoOtherDown, want: Pass, says: "overridden by an operator: broker 2",
			edit: both(down(2), accept(NoOtherDown, "broker 2"))},
		{name: "another one was accepted", from: rolling, gate: NoOtherDown, want: Fail, edit: both(down(2), accept(NoOtherDown, "broker 3"))},
		{name: "two down and one accepted", from: rolling, gate: NoOtherDown, want: Fail,
			edit: both(down(2), down(3), accept(NoOtherDown, "broker 2"))},
		{name: "accepted for another gate", from: rolling, gate: NoOtherDown, want: Fail, edit: both(down(2), accept(ISRFull, "broker 2"))},
		{name: "what is unknown beside the accepted was not accepted", from: rolling, gate: NoOtherDown, want: Fail, says: "cannot determine:",
			edit: both(down(2), accept(NoOtherDown, "broker 2"), func(v *View) { v.Snapshot.Running[3] = unknown[bool]() })},

		{name: "a batch's file changed after the plan was made", from: rolling, gate: BatchFile, want: Fail, says: "broker 1 has hash edited",
			edit: func(v *View) { setAt(v.Snapshot.Files, 1, func(f *facts.File) { f.SHA256 = "edited" }) }},
		{name: "a file the plan knows nothing of", from: rolling, gate: BatchFile, want: Unknown,
			edit: func(v *View) { v.Expected = nil }},
		{name: "a batch outside the inventory", from: rolling, gate: BatchFile, want: Unknown, says: "not in migrations.yaml",
			edit: func(v *View) { v.Step.Batch = []int32{1, 77} }},
		{name: "no step at all", from: loaded, gate: BatchFile, want: Unknown, says: "there is no current or next step"},
	})
}

func TestPartitionsStayAvailable(t *testing.T) {
	replicas := func(number int32, ids ...int32) func(*View) {
		return func(v *View) {
			partition(v, number, func(p *facts.Partition) { p.Replicas, p.ISR = ids, ids })
		}
	}
	minISR := func(n int) func(*View) {
		return func(v *View) { v.Snapshot.MinISR = known(map[string]int{"orders": n}, moment) }
	}
	batch := func(ids ...int32) func(*View) { return func(v *View) { v.Step.Batch = ids } }
	impact := func(names ...string) func(*View) { return func(v *View) { v.Step.Impact = names } }
	before := func(name string, size int) func(*View) { return func(v *View) { v.Short[name] = size } }
	run(t, []row{
		{name: "one replica already missing", from: rolling, gate: ISRWithout, want: Fail, says: "orders-1: ISR 1, 2 would shrink to 1 without the batch, but min.insync.replicas is 2", edit: isr(1, 1, 2)},
		{name: "the missing replica is the batch's own", from: rolling, gate: ISRWithout, want: Pass, edit: isr(1, 2, 3)},
		{name: "a single replica the plan did not announce", from: rolling, gate: ISRWithout, want: Fail, says: "orders-0", edit: both(replicas(0, 1), minISR(1))},
		{name: "a single replica the plan announced", from: rolling, gate: ISRWithout, want: Pass, says: "1 partition is unavailable during the restart", edit: both(replicas(0, 1), minISR(1), impact("orders-0"))},
		{name: "as many in sync replicas wanted as there are", from: rolling, gate: ISRWithout, want: Pass, edit: both(minISR(3), impact("orders-0", "orders-1", "orders-2"))},
		{name: "the plan's announcement covers no partition that could stay available", from: rolling, gate: ISRWithout, want: Fail, says: "orders-1", edit: both(isr(1, 1, 2), impact("orders-1"))},
		{name: "a person accepts exactly these partitions", from: rolling, gate: ISRWithout, want: Pass, says: "overridden by an operator", edit: both(isr(1, 1, 2), accept(ISRWithout, "orders-1"))},
		{name: "a batch that takes two replicas where one could go", from: rolling, gate: ISRWithout, want: Fail, says: "holds too many of its 3 replicas", doing: "roll.batch: node", edit: batch(1, 2)},
		{name: "nobody may accept such a batch", from: rolling, gate: ISRWithout, want: Fail, edit: both(batch(1, 2), accept(ISRWithout, "orders-0", "orders-1", "orders-2"))},
		{name: "what refused writes before the plan", from: rolling, gate: ISRWithout, want: Pass, edit: both(isr(1, 2), before("orders-1", 1))},
		{name: "a partition that accepts writes again", from: rolling, gate: ISRWithout, want: Fail, says: "orders-1", edit: both(isr(1, 1, 2), before("orders-1", 1))},
		{name: "what was short before the plan but took writes", from: rolling, gate: ISRWithout, want: Fail, says: "orders-1", edit: both(isr(1, 1, 2), before("orders-1", 2))},
		{name: "the last in sync replica of such a partition", from: rolling, gate: ISRWithout, want: Fail, says: "orders-1", edit: both(isr(1, 1), before("orders-1", 1))},
		{name: "a topic whose minimum is not known", from: rolling, gate: ISRWithout, want: Unknown, says: "topic orders",
			edit: func(v *View) { v.Snapshot.MinISR = known(map[string]int{}, moment) }},
		{name: "minimums read a minute ago still count", from: rolling, gate: ISRWithout, want: Pass,
			edit: func(v *View) {
				v.Snapshot.MinISR = known(map[string]int{"orders": 2}, moment.Add(-time.Minute))
			}},
		{name: "controllers host no partitions", from: rolling, gate: ISRWithout, want: Pass, says: "0 partitions", edit: batch(3003)},
		// In a revert with a bad epoch brokers showed a full ISR while no election could succeed.
		{name: "from the copy on the metadata log is believed, not the brokers", from: rolling, gate: ISRWithout, want: Fail, says: "orders-1",
			edit: func(v *View) {
				md, _ := v.Snapshot.Metadata.Get()
				isr(1, 1, 2)(v)
				md.Partitions = metadata().Partitions
				v.Snapshot.Metadata = known(md, moment)
			}},
		{name: "before the copy the brokers are", from: atRest, gate: ISRWithout, want: Fail, says: "orders-1",
			edit: both(isr(1, 1, 2), func(v *View) { v.Step = &Step{ID: "roll-1", Batch: []int32{1}} })},

		{name: "a short ISR holds a batch back", from: rolling, gate: ISRFull, want: Fail, says: "orders-1: ISR 1, 2 of replicas 1, 2, 3", edit: isr(1, 1, 2)},
		{name: "short before the plan and no shorter", from: rolling, gate: ISRFull, want: Pass, says: "1 was already under-replicated before the plan", edit: both(isr(1, 1, 2), before("orders-1", 2))},
		{name: "short before the plan and shorter now", from: rolling, gate: ISRFull, want: Fail, edit: both(isr(1, 1), before("orders-1", 2))},
		{name: "a short partition elsewhere", from: rolling, gate: ISRFull, want: Pass, says: "2 partitions",
			edit: func(v *View) {
				partition(v, 1, func(p *facts.Partition) { p.Replicas, p.ISR = []int32{2, 3}, []int32{2} })
			}},
		{name: "after the batch its replicas are still behind", from: rolling, gate: ISRAsBefore, want: Fail, says: "orders-0", doing: "have not caught up", edit: isr(0, 2, 3)},

		{name: "their leader can no longer ask for a change of the ISR", from: rolling, gate: ISRAsBefore, want: Fail, says: "orders-0", doing: "Restart broker 2 with its current configuration",
			edit: both(isr(0, 2, 3), frozen(0, 2))},
		{name: "that leader is the last in-sync replica", from: rolling, gate: ISRAsBefore, want: Fail, says: "orders-0", doing: "unclean.leader.election.enable",
			edit: both(isr(0, 2), frozen(0, 2))},

		{name: "such a leader is restarted later in the plan", from: rolling, gate: ISRAsBefore, want: Pass, says: "1 stays under-replicated until this plan restarts a leader",
			edit: both(isr(0, 2, 3), frozen(0, 2), func(v *View) { v.Step.Later = []int32{2, 3} })},
		{name: "but the missing replica's broker is down", from: rolling, gate: ISRAsBefore, want: Fail, says: "orders-0", doing: "replica fetcher errors",
			edit: both(isr(0, 2, 3), frozen(0, 2), down(1), func(v *View) { v.Step.Later = []int32{2, 3} })},
		{name: "such a leader goes: others take the replica back", from: rolling, gate: ISRWithout, want: Pass, edit: both(isr(0, 1, 3), frozen(0, 1), rolled(2))},
		{name: "the next leader cannot change the ISR either", from: rolling, gate: ISRWithout, want: Fail, says: "orders-0", edit: both(isr(0, 1, 3), frozen(0, 3), frozen(0, 1), rolled(2))},
		{name: "but not one that was behind before", from: rolling, gate: ISRWithout, want: Fail, says: "orders-0", edit: both(isr(0, 1, 3), frozen(0, 1))},
		{name: "and no other is in sync", from: rolling, gate: ISRWithout, want: Fail, says: "orders-0", edit: both(isr(0, 1), frozen(0, 1), rolled(2, 3))},
		{name: "its short ISR does not hold its own restart back", from: rolling, gate: ISRFull, want: Pass, edit: both(isr(0, 1, 3), frozen(0, 1), rolled(2))},
		{name: "a follower of it goes", from: rolling, gate: ISRWithout, want: Fail, says: "orders-0", doing: "Broker 3 leads these partitions and cannot expand their ISR until it is restarted", edit: both(isr(0, 1, 3), frozen(0, 3), rolled(2))},

		{name: "a partition without a leader", from: dualWriting, gate: NoOffline, want: Fail, says: "orders-0 has no leader",
			edit: func(v *View) { partition(v, 0, func(p *facts.Partition) { p.HasLeader = false }) }},
		{name: "one offline before the plan", from: dualWriting, gate: NoOffline, want: Pass, says: "1 is offline since before",
			edit: both(func(v *View) { partition(v, 0, func(p *facts.Partition) { p.HasLeader = false }) }, before("orders-0", 0))},
		{name: "one short but led before the plan", from: dualWriting, gate: NoOffline, want: Fail,
			edit: both(func(v *View) { partition(v, 0, func(p *facts.Partition) { p.HasLeader = false }) }, before("orders-0", 1))},

		{name: "a brief gap does not stop the soak", from: dualWriting, gate: ISRWhole, want: Pass, says: "1 is under-replicated for less than 1m", edit: isr(1, 1, 2)},
		{name: "a gap of over a minute does", from: dualWriting, gate: ISRWhole, want: Fail, says: "orders-1: ISR 1, 2 of replicas 1, 2, 3 for 1m10s", edit: isr(1, 1, 2),
			before: func(time.Time) View { v := dualWriting(moment.Add(-70 * time.Second)); isr(1, 1, 2)(&v); return v }},
		{name: "two brief gaps are no long one", from: dualWriting, gate: ISRWhole, want: Pass, edit: isr(1, 1, 2),
			before: func(time.Time) View { v := dualWriting(moment.Add(-70 * time.Second)); isr(2, 1, 2)(&v); return v }},
	})
}

func TestAfterABatch(t *testing.T) {
	noLogs := func(id int32) func(*View) {
		return func(v *View) { v.Snapshot.Lines[id] = known(facts.Lines{Unsupported: true}, moment) }
	}
	cutLog := func(fatal ...string) func(*View) {
		return func(v *View) {
			v.Snapshot.Lines[1] = known(facts.Lines{Unsupported: true, Why: "the connection was lost", Fatal: fatal}, moment)
		}
	}
	run(t, []row{
		{name: "the process is gone", from: rolling, gate: Running, want: Fail, says: "broker 1 is not running",
			edit: func(v *View) { v.Snapshot.Running[1] = known(false, moment) }},

		{name: "the old entry in /brokers/ids", from: rolling, gate: Restarted, want: Fail, says: "from its previous process (czxid 101)",
			edit: func(v *View) { v.Step.Baseline.Czxid[1] = 101 }},
		{name: "not back in /brokers/ids", from: rolling, gate: Restarted, want: Fail, says: "broker 1 is not in /brokers/ids",
			edit: func(v *View) { unregister(v, 1) }},
		{name: "back in ZooKeeper, refused by the quorum", from: rolling, gate: Restarted, want: Fail, says: "not registered ",
			edit: func(v *View) { change(&v.Snapshot.Log, func(l *facts.Log) { delete(l.Image.Brokers, 1) }) }},
		{name: "the quorum knows only the earlier process", from: rolling, gate: Restarted, want: Fail, says: "is from its previous process",
			edit: func(v *View) { v.Step.Baseline.Incarnation[1] = "inc-1" }},
		{name: "no start line since the stop", from: rolling, gate: Restarted, want: Fail, says: "has not logged a startup",
			edit: func(v *View) { v.Snapshot.Lines[1] = known(facts.Lines{}, moment) }},
		{name: "a log that cannot be read", from: rolling, gate: Restarted, want: Unknown,
			edit: func(v *View) { v.Snapshot.Lines[1] = unknown[facts.Lines]() }},
		{name: "without logs two other signals agree", from: rolling, gate: Restarted, want: Pass, edit: noLogs(1)},
		{name: "without logs and without an answer of the broker", from: rolling, gate: Restarted, want: Unknown, says: "ApiVersions",
			edit: both(noLogs(1), func(v *View) { v.Snapshot.API[1] = unknown[facts.API]() })},
		{name: "without logs and with nothing to compare", from: rolling, gate: Restarted, want: Unknown, says: "no earlier registration",
			edit: both(noLogs(1), func(v *View) { v.Step.Baseline.Czxid = nil })},
		{name: "without logs a controller's own word does", from: rollingController, gate: Restarted, want: Pass, says: "responds in mode kraft",
			edit: both(noLogs(3003), func(v *View) { v.Step.Baseline.Incarnation = nil })},
		{name: "in plain ZooKeeper mode no quorum is asked", from: rolling, gate: Restarted, want: Pass,
			edit: func(v *View) { v.Step.Mode = cluster.ZK; v.Snapshot.Log = unknown[facts.Log]() }},

		{name: "a KRaft broker with a new registration", from: rollingKRaft, gate: Restarted, want: Pass},
		{name: "a KRaft broker still in ZooKeeper's registry", from: rollingKRaft, gate: Restarted, want: Fail, says: "still in /brokers/ids",
			edit: func(v *View) { v.Snapshot.Registered = known([]facts.Registration{{ID: 1}}, moment) }},
		{name: "a KRaft broker that registered as ZooKeeper broker", from: rollingKRaft, gate: Restarted, want: Fail, says: "as a ZooKeeper broker",
			edit: func(v *View) { broker(v, 1, func(b *kraftlog.Broker) { b.MigratingZK = true }) }},
		{name: "a KRaft broker still fenced", from: rollingKRaft, gate: Restarted, want: Fail, says: "fenced",
			edit: func(v *View) { broker(v, 1, func(b *kraftlog.Broker) { b.Fenced = true }) }},

		{name: "a controller with a new registration", from: rollingController, gate: Restarted, want: Pass},
		{name: "at 3.6 a controller's start and its own word do", from: rollingController, gate: Restarted, want: Pass, edit: atOldVersion},
		// One gap in its log held the step for ever: it stays until the next mark, and a retry makes none.
		{name: "at 3.6 with a gap in its log the flag tells the processes apart", from: rollingController, gate: Restarted, want: Pass, says: "responds in mode kraft",
			edit: both(atOldVersion, noLogs(3003), func(v *View) { v.Step.Baseline.Incarnation = nil })},
		{name: "at 3.6 the earlier process still runs", from: rollingController, gate: Restarted, want: Fail, says: "is running in mode kraft-migrating",
			edit: both(atOldVersion, noLogs(3003), func(v *View) { setAt(v.Snapshot.API, 3003, func(a *facts.API) { a.ZkMigrationReady = true }) })},
		{name: "at 3.6 a controller without logs that does not answer", from: rollingController, gate: Restarted, want: Unknown, says: "mode",
			edit: both(atOldVersion, noLogs(3003), func(v *View) { v.Snapshot.API[3003] = unknown[facts.API]() })},
		{name: "a controller known only by its earlier process", from: rollingController, gate: Restarted, want: Fail, says: "is from its previous process",
			edit: func(v *View) { v.Step.Baseline.Incarnation[3003] = "new-3003" }},
		{name: "a controller that registered with the flag it should have lost", from: rollingController, gate: Restarted, want: Fail, says: "zkMigrationReady=true, expected false",
			edit: func(v *View) {
				change(&v.Snapshot.Log, func(l *facts.Log) {
					l.Image.Controllers[3003] = kraftlog.Controller{Incarnation: "new-3003", ZkMigrationReady: true}
				})
			}},

		{name: "a broker that came up with the old file", from: rolling, gate: ModeReached, want: Fail, says: "is running in mode zk, expected zk-migrating",
			edit: func(v *View) { setAt(v.Snapshot.API, 1, func(a *facts.API) { a.ZkMigrationReady = false }) }},
		{name: "no wanted mode is no mode reached", from: rolling, gate: ModeReached, want: Unknown,
			edit: func(v *View) { v.Step.Mode = "" }},

		{name: "a broker behind the mark", from: rolling, gate: CaughtUp, want: Fail, says: "broker 1 is at offset 449 of the metadata log; offset 450",
			edit: func(v *View) {
				observers(v, func(o []facts.Replica) []facts.Replica { o[0].LogEndOffset = 449; return o })
			}},
		{name: "a broker nobody sees fetching", from: rolling, gate: CaughtUp, want: Fail, says: "is not fetching from",
			edit: func(v *View) { observers(v, func(o []facts.Replica) []facts.Replica { return o[1:] }) }},
		{name: "the entry of the dead process", from: rolling, gate: CaughtUp, want: Fail, says: "last fetched",
			edit: func(v *View) {
				observers(v, func(o []facts.Replica) []facts.Replica { o[0].LastFetch = moment.Add(-time.Minute); return o })
			}},
		{name: "an old entry beside the new one", from: rolling, gate: CaughtUp, want: Pass,
			edit: func(v *View) {
				observers(v, func(o []facts.Replica) []facts.Replica {
					return append(o, facts.Replica{ID: 1, LogEndOffset: 3, LastFetch: moment.Add(-time.Minute)})
				})
			}},
		{name: "a controller is looked for among the voters", from: rollingController, gate: CaughtUp, want: Pass},
		{name: "no metadata log when the step began", from: rolling, gate: CaughtUp, want: Pass, says: "no metadata log was in use",
			edit: func(v *View) { v.Step.Baseline.HighWatermark = nil }},

		{name: "a partition without an election since", from: rolling, gate: Elections, want: Fail, says: "1 of 1 sampled partitions have had no leader election: orders-0 (epoch 5)", doing: "KAFKA-20488",
			edit: func(v *View) { v.Step.Baseline.Led[0].Epoch = 5 }},
		{name: "a batch that led nothing", from: rolling, gate: Elections, want: Pass, says: "led no partition",
			edit: func(v *View) { v.Step.Baseline.Led = nil }},
		{name: "a topic deleted meanwhile proves nothing and blocks nothing", from: rolling, gate: Elections, want: Pass, says: "partitions exists anymore",
			edit: func(v *View) { v.Step.Baseline.Led[0].Topic = "gone" }},
		{name: "partitions that cannot be read", from: rolling, gate: Elections, want: Unknown,
			edit: func(v *View) {
				v.Snapshot.Log, v.Snapshot.Metadata = unknown[facts.Log](), unknown[facts.Metadata]()
			}},

		{name: "a partition whose preferred leader waits", from: rolling, gate: PreferredLed, want: Fail, says: "orders-0 is led by broker 2", doing: "kafka-leader-election.sh", edit: led(0, 2)},
		{name: "one that had another leader before the plan", from: rolling, gate: PreferredLed, want: Pass,
			edit: both(led(0, 2), func(v *View) { v.Step.NotPreferred, v.Step.Batch = append(v.Step.NotPreferred, "orders-0"), nil })},
		{name: "one whose preferred leader is not in sync", from: rolling, gate: PreferredLed, want: Pass, says: "1 partition has another leader", edit: both(led(0, 2), isr(0, 2, 3))},

		{name: "a fatal line is quoted", from: rolling, gate: NoFatal, want: Fail, says: `"Exiting Kafka due to fatal exception"`,
			edit: func(v *View) {
				v.Snapshot.Lines[1] = known(facts.Lines{Fatal: []string{"Exiting Kafka due to fatal exception"}}, moment)
			}},
		{name: "a broker without its dynamic settings", from: rolling, gate: NoFatal, want: Fail, says: `discarded its dynamic configs: "Cluster default`,
			edit: func(v *View) {
				v.Snapshot.Lines[1] = known(facts.Lines{Dropped: "Cluster default configs could not be applied"}, moment)
			}},
		{name: "a broker that refused a change keeps what it had", from: rolling, gate: NoFatal, want: Fail, says: `rejected a dynamic config change: "Cluster default`, doing: "keeps its previous configs while it runs",
			edit: func(v *View) {
				v.Snapshot.Lines[1] = known(facts.Lines{Unapplied: "Cluster default configs could not be applied"}, moment)
			}},
		{name: "without logs it must run and answer", from: rolling, gate: NoFatal, want: Pass, says: "no readable server log", edit: noLogs(1)},
		{name: "with lines missing it must run and answer, and the cause is named", from: rolling, gate: NoFatal, want: Pass, says: "an incomplete server log (the connection was lost)", edit: cutLog()},
		{name: "with lines missing and a process that is gone", from: rolling, gate: NoFatal, want: Fail, says: "is not running",
			edit: both(cutLog(), func(v *View) { v.Snapshot.Running[1] = known(false, moment) })},
		{name: "a fatal line that was heard before others were lost", from: rolling, gate: NoFatal, want: Fail, says: "out of memory", edit: cutLog("out of memory")},
		{name: "without logs and without an answer", from: rolling, gate: NoFatal, want: Unknown,
			edit: both(noLogs(1), func(v *View) { v.Snapshot.API[1] = unknown[facts.API]() })},
	})
}
