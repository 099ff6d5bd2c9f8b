package phases

import (
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
)

const droppedLine = "Cluster default configs could not be applied: [log.retention.ms]"

// restartedInStep returns a state in which a rolling restart step has finished its actions and
// waits for its gates.
func restartedInStep(t *testing.T, p cluster.Phase, step string, manual bool) *story {
	t.Helper()
	b := built(t, p, map[cluster.Phase]facts.Snapshot{cluster.Load: provisioned(), cluster.Hybrid: loaded(), cluster.Finalize: dualWriting()}[p], func(in *planner.Inputs) {
		if manual {
			in.Migration.Nodes[0].Access.Kind = config.Manual
		}
	})
	id := step[strings.LastIndex(step, "-")+1:]
	return begin(t).at(p).approved(b.Plan).opened(step).done("stop-"+id, "write-"+id, "start-"+id)
}

func TestDecide_StopsABrokerThatDiscardsDynamicConfigs(t *testing.T) {
	decideWithLine := func(b *story, id int32, line string, at time.Time) Decision {
		in, now := b.waits(id, reading{0, "yes"})
		in.Snapshot.Lines[id] = facts.Known(facts.Lines{Dropped: line}, "test", at)
		return Decide(b.s, in, now)
	}
	stops := func(d Decision) bool {
		return d.Verb == Act && len(d.Actions) == 1 && d.Actions[0].ID == "stop-1" && strings.Contains(d.Why, droppedLine)
	}
	migrating := restartedInStep(t, cluster.Load, "roll-broker-1", false)
	if d := decideWithLine(migrating, 1, droppedLine, migrating.later()); !stops(d) {
		t.Errorf("a broker in migration mode was not stopped: %+v", d)
	}
	b := restartedInStep(t, cluster.Hybrid, "roll-broker-1", false)
	if d := decideWithLine(b, 1, droppedLine, b.later()); !stops(d) {
		t.Errorf("decided %+v", d)
	}
	if d := decideWithLine(b, 1, "", b.later()); d.Verb != Wait {
		t.Errorf("broker that applied its configs: %s %s", d.Verb, d.Why)
	}
	if d := decideWithLine(b, 1, droppedLine, moment); d.Verb != Wait {
		t.Errorf("server log read before the start: %s %s", d.Verb, d.Why)
	}
	b.done("stop-1")
	if d := decideWithLine(b, 1, droppedLine, b.later()); d.Verb != Block || !strings.Contains(d.Blocked.What, droppedLine) || !strings.Contains(d.Blocked.ToDo, "migrator retry") {
		t.Errorf("after the broker was stopped: %+v", d)
	}
	b.blocked().add(record.KindRetried, record.Body{Retried: &record.Retried{Starts: []string{"start-1"}}}).done("start-1")
	if d := decideWithLine(b, 1, "", b.later()); d.Verb != Wait {
		t.Errorf("started again: %s %s", d.Verb, d.Why)
	}

	manual := restartedInStep(t, cluster.Hybrid, "roll-broker-1", true)
	if d := decideWithLine(manual, 1, droppedLine, manual.later()); d.Verb != Block || !strings.Contains(d.Blocked.ToDo, "stop the broker now") {
		t.Errorf("manual broker: %+v", d)
	}
	controller := restartedInStep(t, cluster.Finalize, "roll-controller-3001", false)
	if d := decideWithLine(controller, 3001, droppedLine, controller.later()); slices.Contains([]Verb{Act, Block}, d.Verb) {
		t.Errorf("discarded broker configs must not affect a controller: %+v", d)
	}
}

// Per-broker configs are normally changed through that broker, but it is down.
func TestDynamicConfigRemedy_WorksWhileTheBrokerIsDown(t *testing.T) {
	zk := Situation{Snapshot: provisioned()}
	kraft := Situation{Snapshot: loaded()}
	perBroker := "Per-broker configs of 1 could not be applied: [num.io.threads]"
	for _, tt := range []struct {
		in         Situation
		line, want string
	}{
		{zk, droppedLine, "--bootstrap-server HOST:PORT --entity-type brokers --entity-default, through another broker"},
		{zk, perBroker, "--zookeeper HOST:PORT --entity-type brokers --entity-name 1"},
		{kraft, perBroker, "--bootstrap-controller HOST:PORT --entity-type brokers --entity-name 1"},
	} {
		if got := dynamicConfigRemedy(tt.in, 1, tt.line); !strings.HasSuffix(got, tt.want) {
			t.Errorf("%s: %s, want %s", tt.line, got, tt.want)
		}
	}
}
