package survey

import (
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/preflight/findings"
)

// waiting is a cluster of one node that is surveyed every two minutes, or every
// fifteen seconds while something blocks, as the service does.
type waiting struct {
	t    *testing.T
	m    config.Migration
	k    Cache
	now  time.Time
	list []findings.Finding // what judging finds
	on   string
}

// surveys runs for a while and says how often the machine was asked.
func (w *waiting) surveys(lasts time.Duration) (asked int) {
	w.t.Helper()
	for end := w.now.Add(lasts); w.now.Before(end); {
		look := func() {
			if _, ok := w.k.load(w.m.Nodes[0], w.on, w.now); !ok {
				asked++
				w.k.keep(w.m.Nodes[0], w.on, findings.Machine{}, w.now)
			}
		}
		look()
		if w.k.doubts(w.m, w.list) {
			look()
			w.k.doubts(w.m, w.list)
		}
		pause := 2 * time.Minute
		if len(w.list) > 0 {
			pause = 15 * time.Second
		}
		w.now = w.now.Add(pause)
	}
	return asked
}

func TestAWaitingMigrationLeavesMachinesAlone(t *testing.T) {
	w := &waiting{t: t, now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), on: "its properties file",
		m: config.Migration{Nodes: []config.Node{{Node: cluster.Node{ID: 1, Role: cluster.Broker}}}}}
	w.surveys(6 * time.Hour)
	if n := w.surveys(24 * time.Hour); n != 24 {
		t.Errorf("a clear machine was asked %d times in a day", n)
	}
	w.on = "its file, edited"
	if n := w.surveys(time.Second); n != 1 {
		t.Error("a machine whose file was edited was not asked at once")
	}
	w.surveys(24 * time.Hour)

	blocks := []findings.Finding{{Row: findings.Row{Code: "MIG391"}, Nodes: []int32{1}}}
	w.list = blocks
	if n := w.surveys(time.Second); n != 1 {
		t.Errorf("what is found by an old look was not made sure of: asked %d times", n)
	}
	if n := w.surveys(10 * time.Minute); n != 40 {
		t.Errorf("somebody mends what was found, and the machine is asked %d times in ten minutes", n)
	}
	w.surveys(2 * time.Hour)
	if n := w.surveys(24 * time.Hour); n != 144 {
		t.Errorf("nobody mends it, and the machine is asked %d times in a day", n)
	}
	w.list = []findings.Finding{{Row: findings.Row{Code: "MIG391"}, Nodes: []int32{12}}}
	w.surveys(6 * time.Hour)
	if n := w.surveys(24 * time.Hour); n != 24 {
		t.Errorf("what was found on another node has this one asked %d times in a day", n)
	}
}
