package gates

import (
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

const renounceLine = `Encountered quorum controller fault: alterPartition: event failed with NumberFormatException holds it again at epoch 12. Renouncing leadership. java.lang.NumberFormatException: For input string: "many"`

// faultLoggedAgo returns a view of a rolling restart, dated ago before moment, in which the
// controllers have logged faults.
func faultLoggedAgo(ago time.Duration, text string, ids ...int32) func(time.Time) View {
	return func(time.Time) View {
		v := rolling(moment.Add(-ago))
		for _, id := range ids {
			v.Snapshot.Lines[id] = known(facts.Lines{Started: true, Fault: text, Faults: 2}, v.Now)
		}
		return v
	}
}

// withLoggedFaults puts the same faults into the controllers' current server logs.
func withLoggedFaults(ids ...int32) func(*View) {
	return func(v *View) {
		for _, id := range ids {
			v.Snapshot.Lines[id] = known(facts.Lines{Started: true, Fault: renounceLine, Faults: 2}, moment)
		}
	}
}

func leaderless(v *View) {
	for _, id := range controllerIDs() {
		v.Snapshot.Quorum[id] = known(facts.Quorum{Epoch: 8}, moment)
	}
}

func withTopicConfig(topic, key, value string) func(*View) {
	return func(v *View) {
		change(&v.Snapshot.Log, func(l *facts.Log) {
			l.Image.TopicConfigs = map[string]map[string]string{topic: {key: value}, "other": {"max.message.bytes": "1 MB"}}
			l.Image.Carried = kraftlog.Settings{}
		})
	}
}

func TestNoControllerFault_FailsWhileFaultsRecur(t *testing.T) {
	run(t, []row{
		{name: "recent fault", from: faultLoggedAgo(0, renounceLine, 3002), gate: NoControllerFault, want: Fail, says: `controller 3002 logged "Encountered quorum controller fault`, doing: "restart any node"},
		{name: "remedy names the invalid config and the command", from: faultLoggedAgo(0, renounceLine, 3002), edit: withTopicConfig("orders", "min.insync.replicas", "many"), gate: NoControllerFault, want: Fail,
			doing: `min.insync.replicas="many": kafka-configs.sh --bootstrap-server HOST:PORT --entity-type topics --entity-name orders --alter --delete-config min.insync.replicas`},
		{name: "another fault", from: faultLoggedAgo(0, "Encountered fatal fault: Unable to apply TopicRecord", 3001), gate: NoControllerFault, want: Fail, says: "Unable to apply TopicRecord", doing: "Find the exception in that controller's server log"},
		{name: "old fault with an active controller", before: faultLoggedAgo(61*time.Second, renounceLine, 3002), from: rolling, edit: withLoggedFaults(3002), gate: NoControllerFault, want: Pass, says: "no fault has been logged since 11:58:59 UTC; controller 3002 previously logged"},
		{name: "old fault without an active controller", before: faultLoggedAgo(61*time.Second, renounceLine, 3002), from: rolling, edit: both(withLoggedFaults(3002), leaderless), gate: NoControllerFault, want: Fail, says: "the last at 11:58:59 UTC"},
		{name: "new fault after an old one", before: faultLoggedAgo(61*time.Second, renounceLine, 3002), from: rolling, edit: withLoggedFaults(3002, 3003), gate: NoControllerFault, want: Fail, says: "controller 3003 logged"},
		{name: "new server log cursor resets the faults", before: faultLoggedAgo(time.Second, renounceLine, 3002), from: rolling, gate: NoControllerFault, want: Pass, says: "no controller has logged a fault"},
		{name: "unreadable server logs report no fault", from: rolling, gate: NoControllerFault, want: Pass, edit: func(v *View) {
			for _, id := range controllerIDs() {
				v.Snapshot.Lines[id] = unknown[facts.Lines]()
			}
		}},
	})
}

// A broker that only waits for the failing controllers must not be reported as the cause.
func TestNoControllerFault_SuppressesDependentGates(t *testing.T) {
	v := faultLoggedAgo(0, renounceLine, 3002)(moment)
	observers(&v, func(o []facts.Replica) []facts.Replica { return o[1:] })
	set := Set{Key: "done", Gates: []string{Running, Restarted, CaughtUp, ISRAsBefore, Elections, BatchFile, NoControllerFault}}
	out, _ := Judge(Memory{}, v, []Set{set})
	if first := out.Verdicts[0]; first.Gate != NoControllerFault || first.Result != Fail {
		t.Errorf("the first verdict is %s %s", first.Gate, first.Result)
	}
	for _, j := range out.Verdicts[1:] {
		if waits := j.WaitsFor == NoControllerFault; waits != slices.Contains([]string{Restarted, CaughtUp, ISRAsBefore, Elections}, j.Gate) {
			t.Errorf("%s %s waits for %q: %s", j.Gate, j.Result, j.WaitsFor, j.Evidence)
		}
	}
	if cause, ok := out.Holding("done"); !ok || cause.Gate != NoControllerFault {
		t.Errorf("the cause is %q", cause.Gate)
	}
}

func TestQuoteLogLine_KeepsBothEnds(t *testing.T) {
	long := "Encountered quorum controller fault: " + strings.Repeat("x\x1b", 2000) + "the exception"
	got := quoteLogLine(long)
	if len(got) > 800 || !strings.Contains(got, "Encountered quorum") || !strings.HasSuffix(got, `the exception"`) || strings.Contains(got, "\x1b") {
		t.Errorf("%d bytes: %s", len(got), got)
	}
}

// The broker's server log contains only the name of the error.
func TestRestarted_QuotesTheRejectionFromTheControllerLog(t *testing.T) {
	v := rolling(moment)
	change(&v.Snapshot.Log, func(l *facts.Log) { delete(l.Image.Brokers, 1) })
	v.Snapshot.Lines[1] = known(facts.Lines{Started: true, Refused: "UNSUPPORTED_VERSION"}, moment)
	v.Snapshot.Lines[3002] = known(facts.Lines{Started: true, Refused: "the broker does not support version 21 of metadata.version"}, moment)
	want := `(it logged "UNSUPPORTED_VERSION", controller 3002 logged "the broker does not support version 21 of metadata.version")`
	if got := judged(t, Restarted, v); got.Result != Fail || !strings.Contains(got.Evidence, want) {
		t.Errorf("%s: %s", got.Result, got.Evidence)
	}
}
