package gates

import (
	"testing"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

func TestResync_DoesNotDiscardAManualLogin(t *testing.T) {
	quota := kraftlog.Subject{Entity: kraftlog.Entity{Kind: kraftlog.Quota, Name: "batch"}}
	login := kraftlog.Subject{Entity: kraftlog.Entity{Kind: kraftlog.Scram, Name: "billing"}}
	var m Memory
	m.parity.streaks = streaks{
		{confirmed: true, difference: difference{id: differenceID{subject: quota}, setting: true, staleQuota: "/config/clients/batch"}},
		{confirmed: true, difference: difference{id: differenceID{subject: login}, setting: true}},
	}
	for name, tt := range map[string]struct {
		changes []kraftlog.Change
		repairs bool
	}{
		"deleted with the quota": {[]kraftlog.Change{{Offset: 500, Subject: quota}, {Offset: 501, Subject: login}}, true},
		"deleted long before":    {[]kraftlog.Change{{Offset: 100, Subject: login}, {Offset: 500, Subject: quota}}, false},
		"never in the log":       {[]kraftlog.Change{{Offset: 500, Subject: quota}}, false},
		"changes unknown":        {nil, false},
	} {
		var log facts.Log
		log.Image.Recent.List = tt.changes
		if got := m.Resync(facts.Snapshot{Log: facts.Known(log, "test", time.Now())}, nil); got.Repairs != tt.repairs {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
