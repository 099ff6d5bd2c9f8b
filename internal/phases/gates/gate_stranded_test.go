package gates

import (
	"testing"

	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

func TestNoKRaftBroker_UsesResponsesAndTheMetadataLog(t *testing.T) {
	registered := func(b kraftlog.Broker, running facts.Fact[bool]) func(*View) {
		return func(v *View) {
			v.Kept.Brokers = map[int32]kraftlog.Broker{b.ID: b}
			v.Snapshot.API[b.ID], v.Snapshot.Running[b.ID] = unknown[facts.API](), running
		}
	}
	run(t, []row{
		{name: "responds in KRaft mode", from: controllersGone, gate: NoKRaftBroker, want: Fail, says: "broker 3 responds",
			edit: func(v *View) { v.Snapshot.API[3] = known(facts.API{DescribeQuorum: true}, moment) }},
		{name: "unfenced and unreachable", from: controllersGone, gate: NoKRaftBroker, want: Fail, edit: registered(kraftlog.Broker{ID: 3}, unknown[bool]())},
		{name: "unfenced and unlisted", from: controllersGone, gate: NoKRaftBroker, want: Fail, edit: registered(kraftlog.Broker{ID: 9}, unknown[bool]())},
		{name: "unfenced and stopped", from: controllersGone, gate: NoKRaftBroker, want: Pass, edit: registered(kraftlog.Broker{ID: 3}, known(false, moment))},
		{name: "fenced and unreachable", from: controllersGone, gate: NoKRaftBroker, want: Pass, edit: registered(kraftlog.Broker{ID: 3, Fenced: true}, unknown[bool]())},
	})
}
