package survey

import (
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/preflight/findings"
)

// cacheFixture simulates the service's surveys of a one-node cluster: every two minutes, or every
// 15 seconds while a finding blocks.
type cacheFixture struct {
	t           *testing.T
	m           config.Migration
	cache       Cache
	now         time.Time
	list        []findings.Finding // the result of each evaluation
	fingerprint string
}

// runSurveys simulates surveys for the given duration and returns the number of host inspections.
func (w *cacheFixture) runSurveys(d time.Duration) (inspections int) {
	w.t.Helper()
	for end := w.now.Add(d); w.now.Before(end); {
		inspect := func() {
			if _, ok := w.cache.load(w.m.Nodes[0], w.fingerprint, w.now); !ok {
				inspections++
				w.cache.keep(w.m.Nodes[0], w.fingerprint, findings.Machine{}, w.now)
			}
		}
		inspect()
		if w.cache.invalidateChanged(w.m, w.list) {
			inspect()
			w.cache.invalidateChanged(w.m, w.list)
		}
		interval := 2 * time.Minute
		if len(w.list) > 0 {
			interval = 15 * time.Second
		}
		w.now = w.now.Add(interval)
	}
	return inspections
}

func TestCache_LimitsHostInspections(t *testing.T) {
	w := &cacheFixture{t: t, now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), fingerprint: "its properties file",
		m: config.Migration{Nodes: []config.Node{{Node: cluster.Node{ID: 1, Role: cluster.Broker}}}}}
	w.runSurveys(6 * time.Hour)
	if n := w.runSurveys(24 * time.Hour); n != 24 {
		t.Errorf("a host without findings was inspected %d times in a day", n)
	}
	w.fingerprint = "its file, edited"
	if n := w.runSurveys(time.Second); n != 1 {
		t.Error("a host whose file was edited was not inspected immediately")
	}
	w.runSurveys(24 * time.Hour)

	blocks := []findings.Finding{{Row: findings.Row{Code: "MIG391"}, Nodes: []int32{1}}}
	w.list = blocks
	if n := w.runSurveys(time.Second); n != 1 {
		t.Errorf("a finding based on cached data was not rechecked: %d inspections", n)
	}
	if n := w.runSurveys(10 * time.Minute); n != 40 {
		t.Errorf("a host with a new finding was inspected %d times in ten minutes", n)
	}
	w.runSurveys(2 * time.Hour)
	if n := w.runSurveys(24 * time.Hour); n != 144 {
		t.Errorf("a host with an old finding was inspected %d times in a day", n)
	}
	w.list = []findings.Finding{{Row: findings.Row{Code: "MIG391"}, Nodes: []int32{12}}}
	w.runSurveys(6 * time.Hour)
	if n := w.runSurveys(24 * time.Hour); n != 24 {
		t.Errorf("with a finding on another node, the host was inspected %d times in a day", n)
	}
}
