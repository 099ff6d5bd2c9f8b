package gates

import (
	"testing"
	"time"

	"migrator/internal/kafka/facts"
)

func TestReason_OfAnOlderJournal(t *testing.T) {
	for text, want := range map[string]string{
		"no-unplanned-election: controller 3 is the leader at epoch 6": "The active controller changed unexpectedly: the quorum elected a leader outside a drill",
		"zookeeper-whole: zk2: timeout; zk3: timeout":                  "A ZooKeeper server is down: zk2: timeout; zk3: timeout",
		"parity: cannot determine: connection loss":                    "migrator has no current data (connection loss)",
		"retired-gate: something":                                      "retired-gate: something",
		"":                                                             "",
	} {
		if got := (Reason{}).OrRecorded(text).String(); got != want {
			t.Errorf("%q\n got %q\nwant %q", text, got, want)
		}
	}
}

func TestVerdict_SummaryLeavesOutInternals(t *testing.T) {
	l := &look{v: &View{}, todo: advice{"It matters.", "Fix it."}}
	use(l, "/cluster/id", facts.Unknown[string]("connection loss", "test", time.Now()))
	if got := l.verdict(Info{}).Summary; got != "ZooKeeper: connection loss" {
		t.Errorf("unknown: %q", got)
	}
	l.bad("", "it is behind")
	l.detail("offset 7")
	v := l.verdict(Info{})
	if v.Summary != "it is behind" || v.Evidence != "it is behind: offset 7; cannot determine: /cluster/id: connection loss" || v.Action != "Fix it." || v.ToDo != "It matters. Fix it." {
		t.Errorf("failing: %+v", v)
	}
}
