package gates

import (
	"testing"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/release"
)

// onward returns a finalized cluster in which broker 1 was just upgraded to Kafka 3.9.2.
func onward(at time.Time) View {
	v := finalized(at)
	v.Onward, v.Settings.Quiet = true, 5*time.Second
	v.Step = &Step{ID: "roll", Batch: []int32{1}, Opened: true, Installs: map[int32]string{1: "3.9.2"}, Raises: map[string]int16{"metadata.version": 21}}
	for id := range v.Snapshot.API {
		setAt(v.Snapshot.API, id, func(a *facts.API) { a.Series, a.Finalized = "3.9", map[string]int16{"metadata.version": 21} })
	}
	v.Snapshot.Sessions = known([]string{}, at)
	v.Settings.Kafka4, v.Settings.WatchClients = release.Newest, time.Minute
	v.Snapshot.OldClients = known(facts.OldClients{Watched: map[int32]time.Duration{1: time.Minute, 2: time.Minute, 3: time.Minute}}, at)
	return v
}

func retired(at time.Time) View {
	v := onward(at)
	v.Snapshot.Ensemble = known([]facts.ZKMember{{Address: "zk1:2181", Serving: ptr(false), Down: true}}, at)
	v.Snapshot.Driver = unknown[facts.Driver]()
	return v
}

func TestUpgradeGates_Verdicts(t *testing.T) {
	logged := func(version string) func(*View) {
		return func(v *View) { v.Snapshot.Lines[1] = known(facts.Lines{Started: true, Version: version}, moment) }
	}
	older := func(v *View) { setAt(v.Snapshot.API, 1, func(a *facts.API) { a.Series = "3.7" }) }
	topic := func(key, value string) func(*View) {
		return func(v *View) {
			change(&v.Snapshot.Log, func(l *facts.Log) { l.Image.TopicConfigs = map[string]map[string]string{"orders": {key: value}} })
		}
	}
	ago := func(d time.Duration) func(time.Time) View {
		return func(at time.Time) View { return onward(at.Add(-d)) }
	}
	acceptedClient := func(v *View) {
		v.Snapshot.Sessions = known([]string{"192.0.2.7"}, moment)
		v.Accepted = []Acceptance{{Gate: ZooKeeperUnused, Subjects: []string{"192.0.2.7"}}}
	}
	run(t, []row{
		{name: "old Kafka version", from: onward, edit: older, gate: VersionReached, want: Fail, says: "API versions of Kafka 3.7"},
		{name: "different patch version", from: onward, edit: logged("3.9.0"), gate: VersionReached, want: Fail, says: "logged Kafka 3.9.0"},
		{name: "vendor version number", from: onward, edit: logged("7.9.1"), gate: VersionReached, want: Pass},
		{name: "node not upgraded", from: onward, edit: older, gate: OnBridge, want: Fail, says: "broker 1"},
		{name: "small segments", from: onward, edit: topic("segment.bytes", "10000"), gate: TakenBy4, want: Fail, says: "segment.bytes of topic orders is rejected: less than 1048576"},
		{name: "a key that is only ignored", from: onward, edit: topic("message.format.version", "2.8"), gate: TakenBy4, want: Pass},
		{name: "node with an outdated feature level", from: onward, gate: FeaturesRaised, want: Fail, says: "broker 2 has metadata.version at level 19",
			edit: func(v *View) { setAt(v.Snapshot.API, 2, func(a *facts.API) { a.Finalized["metadata.version"] = 19 }) }},
		{name: "one poll is not enough", from: onward, gate: ZooKeeperUnused, want: Fail, says: "have been observed for 0s of the required 5s"},
		{name: "time without polls does not count", before: ago(time.Hour), from: onward, gate: ZooKeeperUnused, want: Fail, says: "have been observed for 0s"},
		{name: "an accepted client", before: ago(5 * time.Second), from: onward, edit: acceptedClient, gate: ZooKeeperUnused, want: Pass, says: "192.0.2.7 had 1 session"},
		{name: "accepted client does not shorten the quiet period", from: onward, edit: acceptedClient, gate: ZooKeeperUnused, want: Fail},
		{name: "session list unavailable", from: onward, gate: ZooKeeperUnused, want: Fail, doing: "4lw.commands.whitelist",
			edit: func(v *View) { v.Snapshot.Sessions = facts.Unknown[[]string]("not allowed", "test", moment) }},
		{name: "unreachable server does not count as stopped", from: retired, gate: ZooKeeperUnused, want: Fail, says: "zk1:2181 is unreachable and",
			edit: func(v *View) { change(&v.Snapshot.Ensemble, func(m *[]facts.ZKMember) { (*m)[0].Silent = true }) }},
		{name: "server without a quorum does not count as stopped", from: retired, gate: ZooKeeperOff, want: Fail, says: "zk1:2181",
			edit: func(v *View) { change(&v.Snapshot.Ensemble, func(m *[]facts.ZKMember) { (*m)[0].Down = false }) }},
		{name: "no lock required after ZooKeeper is retired", from: retired, gate: OneDriver, want: Pass},
		{name: "lock required during the migration", from: retired, edit: func(v *View) { v.Onward = false }, gate: OneDriver, want: Unknown},
	})
}
