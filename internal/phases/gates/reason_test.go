package gates

import (
	"testing"
	"time"

	"migrator/internal/kafka/facts"
)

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
