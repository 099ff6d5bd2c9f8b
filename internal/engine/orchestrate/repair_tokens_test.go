package orchestrate_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/record"
)

const secretTokenID = "Zm9vYmFyLXRva2VuLWlkMQ"

func (f *fixture) changeToken(id string) {
	if !f.c.ChangeToken(id) {
		f.t.Error("there is no dual write")
	}
}

// expectTokens waits for a few polls.
func (f *fixture) expectTokens(stale, notifications int) {
	f.t.Helper()
	time.Sleep(15 * time.Second)
	if gotStale, got := f.c.StaleTokens(); gotStale != stale || got != notifications {
		f.t.Fatalf("%d tokens are stale after %d notifications, want %d after %d", gotStale, got, stale, notifications)
	}
}

func TestTokenRepair_InLoad(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "hybrid").forkEach(t, map[string]func(*fixture){
		"each change once, in a pause, and without its ID in the journal": func(f *fixture) {
			f.give(orchestrate.Pause)
			f.changeToken(secretTokenID)
			f.changeToken("other")
			f.expectTokens(0, 2)
			f.changeToken(secretTokenID)
			f.expectTokens(0, 3)
			entries, _ := f.store.Read()
			shown, err := json.Marshal([]any{entries, f.m.Status()})
			if err != nil || strings.Contains(string(shown), secretTokenID) || f.entries(record.KindRepair) != 1 {
				f.t.Errorf("%d repair entries, or the ID is stored: %v", f.entries(record.KindRepair), err)
			}
		},
		"not before ZooKeeper has the change": func(f *fixture) {
			f.offered()
			f.c.CreateTopicsSlowly()
			f.changeToken(secretTokenID)
			time.Sleep(time.Minute)
			f.c.Restore()
			f.expectTokens(0, 1)
		},
		"a change while the service is down": func(f *fixture) {
			f.offered()
			f.end()
			f.changeToken(secretTokenID)
			f.start()
			f.expectTokens(0, 1)
		},
		"a restart repeats only the notifications since the last journal entry": func(f *fixture) {
			f.changeToken("old")
			f.expectTokens(0, 1)
			time.Sleep(time.Hour)
			f.changeToken(secretTokenID)
			f.expectTokens(0, 2)
			f.restart()
			f.expectTokens(0, 3)
		},
		"a failure is reported, and retried until after the handover of a revert": func(f *fixture) {
			f.c.DenyTokenNotifications(true)
			f.changeToken(secretTokenID)
			f.expect("the problem", func(s status.Status) bool { return strings.Contains(s.Story.Headline, "delegation tokens") })
			f.revert(cluster.Initial)
			f.expect("a broker is the controller", func(status.Status) bool { return !f.c.End().Migration })
			f.c.DenyTokenNotifications(false)
			f.expectTokens(0, 1)
		},
		"a change as a revert stops the controllers": func(f *fixture) {
			f.before("stop-controllers/", func() { f.c.ChangeToken(secretTokenID) })
			f.revert(cluster.Initial)
			f.expect("a broker is the controller", func(status.Status) bool { return !f.c.End().Migration })
			f.expectTokens(0, 1)
		},
	})
}

func TestTokenRepair_WritesNothingForKRaftBrokers(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "dual-write").fork(t, func(f *fixture) {
		f.offered()
		f.changeToken(secretTokenID)
		f.expectTokens(1, 0)
	})
}

func TestTokenRepair_NeedsAnApprovalWithDocumented(t *testing.T) {
	t.Parallel()
	simulate(t, documented(), func(f *fixture) {
		f.reach(isOffered("hybrid"))
		f.changeToken(secretTokenID)
		f.expect("the offer", offersRepair)
		f.expectTokens(1, 0)
		f.must(repairTopicIDs(f.try))
		f.expectTokens(0, 1)
	})
}
