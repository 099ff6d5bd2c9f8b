package schema

import (
	"encoding/json"
	"reflect"
	"testing"

	"migrator/internal/datadir/journal"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

func decoded(t *testing.T, format int, kind record.Kind, body string) record.Body {
	t.Helper()
	event, err := Decode(journal.Entry{Format: format, Kind: string(kind), Body: json.RawMessage(body)})
	if err != nil {
		t.Fatal(err)
	}
	return event.Body
}

func TestDecode_FillsInOldEntriesOnly(t *testing.T) {
	files, _ := gates.Describe(gates.FilesOurs)
	const counts = "900 acknowledged, 899 read back, 1 lost; 4 more can no longer be verified"
	for name, tt := range map[string]struct {
		kind   record.Kind
		stored string
		want   record.Body
	}{
		"the canary's counts": {record.KindOutcome, `{"outcome":{"ok":true,"detail":"` + counts + `"}}`,
			record.Body{Outcome: &record.Outcome{OK: true, Detail: counts, Records: &record.Records{Acked: 900, ReadBack: 899, Lost: 1}}}},
		"the headline of a gate's block": {record.KindBlocked, `{"blocked":{"what":"changed","gate":"` + files.Name + `"}}`,
			record.Body{Blocked: &record.Blocked{What: "changed", Gate: files.Name, Headline: files.Fault, Why: "changed"}}},
		"a timeout in words": {record.KindBlocked, `{"blocked":{"what":"no progress for 5m","headline":"H","why":"W"}}`,
			record.Body{Blocked: &record.Blocked{What: "no progress for 5m", Headline: "H", Why: "W", TimedOut: true}}},
		"the reason for a pause": {record.KindSoakClock, `{"soak_clock":{"paused_because":"parity: cannot determine: loss"}}`,
			record.Body{SoakClock: &record.SoakClock{PausedBecause: "parity: cannot determine: loss",
				PausedBy: gates.Reason{Gate: gates.Parity, Unknown: true, Summary: "loss"}}}},
		"a retry":         {record.KindRetried, `{}`, record.Body{Retried: &record.Retried{}}},
		"a canceled plan": {record.KindPlanVoid, ``, record.Body{Plan: &record.PlanRef{}}},
	} {
		if got := decoded(t, 0, tt.kind, tt.stored); !reflect.DeepEqual(got, tt.want) {
			text, _ := json.Marshal(got)
			t.Errorf("%s: %s", name, text)
		}
		if reflect.DeepEqual(decoded(t, journal.Format, tt.kind, tt.stored), tt.want) {
			t.Errorf("%s: an entry of today's format was changed", name)
		}
	}
}

func TestDecode_ExplainsAnOldSoakReset(t *testing.T) {
	for text, want := range map[string]string{
		"no-unplanned-election: controller 3 is the leader at epoch 6": "The active controller changed unexpectedly: the quorum elected a leader outside a drill",
		"zookeeper-whole: zk2: timeout; zk3: timeout":                  "A ZooKeeper server is down: zk2: timeout; zk3: timeout",
		"retired-gate: something":                                      "retired-gate: something",
		"":                                                             "",
	} {
		if got := decoded(t, 0, record.KindSoak, `{"soak":{"restarted_because":"`+text+`"}}`).Soak.ResetBy.String(); got != want {
			t.Errorf("%q\n got %q\nwant %q", text, got, want)
		}
	}
}

func TestDecode_KeepsTheDigestOfAnOldPlan(t *testing.T) {
	p := decoded(t, 0, record.KindApproved, `{"approved":{"plan":{"digest":"abc","steps":[{"kind":"compare"}]}}}`).Approved.Plan
	if step := p.Steps[0]; p.Digest != "abc" || step.Section != plan.HandoverSection || len(step.Actions) != 1 {
		t.Errorf("%+v", p)
	}
}

func TestImage_IsUnknownWithoutProducerIDs(t *testing.T) {
	today := kraftlog.Image{HasOffset: true, Offset: 7, NextProducerID: 2000}
	stored, err := json.Marshal(today)
	if got, decodeErr := Image(stored); err != nil || decodeErr != nil || !reflect.DeepEqual(got, &today) {
		t.Errorf("today's image is %+v: %v, %v", got, err, decodeErr)
	}
	for _, old := range []string{`{"HasOffset":true,"Offset":7,"Topics":{}}`, `{"Topics":{}}`} {
		if got, err := Image([]byte(old)); got != nil || err != nil {
			t.Errorf("%s is %+v: %v", old, got, err)
		}
	}
}

func TestImage_KeepsReassignments(t *testing.T) {
	want := map[int32]kraftlog.Partition{
		0: {Replicas: []int32{1, 2}, Move: kraftlog.NewMove([]int32{2}, []int32{1})},
		1: {Replicas: []int32{3}},
	}
	for release, partitions := range map[string]string{
		"1.2.0": `{"0":{"Replicas":[1,2],"Adding":[2],"Removing":[1]},"1":{"Replicas":[3],"Adding":null,"Removing":[]}}`,
		"2.0.0": `{"0":{"Replicas":[1,2],"Move":{"Adding":[2],"Removing":[1]}},"1":{"Replicas":[3]}}`,
	} {
		got, err := Image([]byte(`{"NextProducerID":0,"Topics":{"orders":{"Partitions":` + partitions + `}}}`))
		if err != nil || !reflect.DeepEqual(got.Topics["orders"].Partitions, want) {
			t.Errorf("an image of %s is %+v: %v", release, got, err)
		}
	}
}
