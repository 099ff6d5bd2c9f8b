package gates

import (
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

func TestAnAuditConfirmsDifferencesWithASecondScan(t *testing.T) {
	ghost := func(v View, name string) facts.Snapshot {
		change(&v.Snapshot.ZKTopics, func(z *facts.ZKTopics) { z.Topics[name] = facts.ZKTopic{ID: "g", HasID: true} })
		return v.Snapshot
	}
	at := func(after time.Duration) View { return loaded(moment.Add(after)) }
	followed := func(v View, since time.Duration) facts.Snapshot {
		change(&v.Snapshot.ZKTopics, func(z *facts.ZKTopics) { z.FollowedSince = moment.Add(since) })
		return v.Snapshot
	}
	tests := []struct {
		name  string
		looks []facts.Snapshot
		final bool
		agree bool
		says  string // in the reason or a difference
	}{
		{"both agree", []facts.Snapshot{at(0).Snapshot}, true, true, ""},
		{"a scan from before the question does not count", []facts.Snapshot{at(-time.Second).Snapshot}, false, false, "has not finished"},
		{"the changes since an earlier scan do not count", []facts.Snapshot{followed(at(0), -time.Second)}, false, false, "has not finished"},
		{"those since a later one do", []facts.Snapshot{followed(at(time.Minute), time.Second)}, true, true, ""},
		{"one look confirms nothing", []facts.Snapshot{ghost(at(0), "a")}, false, false, "topic a"},
		{"the same at a second look", []facts.Snapshot{ghost(at(0), "a"), ghost(at(2*time.Second), "a")}, true, false, "topic a is only in ZooKeeper"},
		{"it had only been under way", []facts.Snapshot{ghost(at(0), "a"), at(2 * time.Second).Snapshot}, true, true, ""},
		{"another one each time", []facts.Snapshot{ghost(at(0), "a"), ghost(at(2*time.Second), "b")}, false, false, "metadata is changing"},
		{"two looks too close together", []facts.Snapshot{ghost(at(0), "a"), ghost(at(200*time.Millisecond), "a")}, false, false, "metadata is changing"},
		{"before the copy", []facts.Snapshot{provisioned(moment).Snapshot}, true, false, "nothing to compare yet"},
		{"after finalize", []facts.Snapshot{finalized(moment).Snapshot}, true, false, "nothing to compare"},
		{"nobody leads", []facts.Snapshot{func() facts.Snapshot { s := at(0).Snapshot; s.Log = unknown[facts.Log](); return s }()}, true, false, "metadata log could not be read"},
		{"users may not be read", []facts.Snapshot{func() facts.Snapshot {
			v := at(0)
			change(&v.Snapshot.ZKTopics, func(z *facts.ZKTopics) { z.Settings = unknown[kraftlog.Settings]() })
			return v.Snapshot
		}()}, true, false, "quotas and ACLs in ZooKeeper could not be read"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			var a Audit
			var final bool
			for _, s := range test.looks {
				a, final = a.Look(s, moment, "__migrator_canary")
			}
			if final != test.final || a.Agree != test.agree || !strings.Contains(a.Reason+strings.Join(a.Differences, ";"), test.says) {
				t.Errorf("final %t: %+v", final, a)
			}
			if !a.Agree && a.ToDo == "" {
				t.Errorf("it says %q and not what to do", a.Reason)
			}
			if slices.ContainsFunc(a.Compared, func(c Count) bool { return c.What == "" }) {
				t.Errorf("counts without a name: %+v", a.Compared)
			}
		})
	}
}
