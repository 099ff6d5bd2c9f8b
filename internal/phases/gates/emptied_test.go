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
