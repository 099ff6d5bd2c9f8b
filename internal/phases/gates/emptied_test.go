package gates

import (
	"testing"
	"time"

	"migrator/internal/kafka/facts"
)

func TestEmptied_ACrashLoopIsDownAndUnreadableDisksAreUnknown(t *testing.T) {
	now := time.Now()
	empty := facts.Known([]facts.MetaProperties{{Exists: true}, {}}, "test", now)
	for name, c := range map[string]struct {
		api            facts.Fact[facts.API]
		meta           facts.Fact[[]facts.MetaProperties]
		emptied, known bool
	}{
		"crash loop": {meta: empty, emptied: true, known: true},
		"unreadable": {},
		"intact":     {meta: facts.Known([]facts.MetaProperties{{Exists: true}}, "test", now), known: true},
		"serving":    {api: facts.Known(facts.API{}, "test", now), known: true},
	} {
		s := facts.Snapshot{Running: map[int32]facts.Fact[bool]{1: facts.Known(true, "test", now)},
			API: map[int32]facts.Fact[facts.API]{1: c.api}, Meta: map[int32]facts.Fact[[]facts.MetaProperties]{1: c.meta}}
		if emptied, known := Emptied(s, 1); emptied != c.emptied || known != c.known {
			t.Errorf("%s: emptied %t, known %t", name, emptied, known)
		}
	}
}

func TestGuardData_OnlyUnreadableDisksCanBeOverridden(t *testing.T) {
	hosted := []*facts.Partition{{Topic: "orders", Replicas: []int32{1, 2}}, {Topic: "served", Replicas: []int32{1, 2}, HasLeader: true, ISR: []int32{2}}}
	for subject, meta := range map[string]facts.Fact[[]facts.MetaProperties]{
		"orders-0 on broker 1": {},
		"":                     facts.Known([]facts.MetaProperties{{}}, "test", time.Now()),
	} {
		l := look{v: &View{Snapshot: facts.Snapshot{Meta: map[int32]facts.Fact[[]facts.MetaProperties]{1: meta}}}}
		if l.guardData(hosted, 1); len(l.problems) != 1 || l.problems[0].subject != subject {
			t.Errorf("want one problem with the subject %q: %+v", subject, l.problems)
		}
	}
}
