package lab_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"testing"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/rehearse/lab"
)

// commandLatency is allowed between migrator's last check and the start of its command.
const commandLatency = 2 * time.Second

// period is a time in which no stop command may begin, once the grace has passed.
type period struct {
	what     string
	node     int32 // the node that is down, which may itself be stopped; 0 for a pause
	from, to time.Time
	grace    time.Duration
}

// forbids treats a period without an end as still open.
func (p period) forbids(call stopCall) bool {
	return call.node != p.node && call.at.After(p.from.Add(p.grace)) && (p.to.IsZero() || call.at.Before(p.to))
}

// outageHistory records outages from the process table and pauses from exit codes. It
// uses nothing that migrator believes about the cluster.
type outageHistory struct {
	controllers    []int32
	revertApproved time.Time

	mu       sync.Mutex
	isolated string
	periods  []*period
}

func watchOutages(t *testing.T, c *lab.Cluster) *outageHistory {
	h := &outageHistory{controllers: c.ControllerIDs()}
	var wg sync.WaitGroup
	t.Cleanup(wg.Wait)
	for _, id := range append(c.BrokerIDs(), c.ControllerIDs()...) {
		wg.Go(func() {
			started, last, end := false, "", func() {}
			for sleep.For(t.Context(), 100*time.Millisecond) == nil {
				state, grace := h.stateOf(c, fmt.Sprint(id))
				if started = started || state == ""; !started || state == last {
					continue
				}
				end()
				last, end = state, func() {}
				if state != "" {
					end = h.begin(period{what: fmt.Sprintf("node %d was %s", id, state), node: id, grace: grace})
				}
			}
		})
	}
	return h
}

// stateOf is empty for a node that is up. Kafka itself notices a frozen or partitioned
// node only when its session expires.
func (h *outageHistory) stateOf(c *lab.Cluster, node string) (state string, grace time.Duration) {
	stat, err := os.ReadFile(filepath.Join(c.Dir(), "nodes", node, "process", "stat"))
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case err != nil:
		return "not running", factAge + commandLatency
	case bytes.Contains(stat, []byte(") T ")):
		return "frozen", brokerSession + factAge + commandLatency
	case h.isolated == node:
		return "partitioned", brokerSession + factAge + commandLatency
	default:
		return "", 0
	}
}

func (h *outageHistory) setIsolated(node string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.isolated = node
}

func (h *outageHistory) beginPause() (end func()) {
	return h.begin(period{what: "the migration was paused", grace: commandLatency})
}

func (h *outageHistory) begin(p period) (end func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	p.from = time.Now()
	h.periods = append(h.periods, &p)
	return func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		p.to = time.Now()
	}
}

func (h *outageHistory) check(t *testing.T, stops *stopRecorder) {
	for _, violation := range h.violations(stops.calls()) {
		t.Error(violation)
	}
}

// violations are the stops of running nodes during an outage or a pause. After a revert
// has stopped its first controller, it must stop the others, and they stay down.
func (h *outageHistory) violations(calls []stopCall) []string {
	h.mu.Lock()
	defer h.mu.Unlock()
	var found []string
	retiring := false
	for _, call := range calls {
		controller := slices.Contains(h.controllers, call.node)
		if !call.running || retiring && controller {
			continue
		}
		for _, p := range h.periods {
			if p.forbids(call) && !(retiring && slices.Contains(h.controllers, p.node)) {
				found = append(found, fmt.Sprintf("%s, although %s for %s", call, p.what, call.at.Sub(p.from).Round(100*time.Millisecond)))
			}
		}
		retiring = retiring || controller && !h.revertApproved.IsZero() && call.at.After(h.revertApproved)
	}
	return found
}

var finalizedLine = regexp.MustCompile(`from MIGRATION to POST_MIGRATION|ZK migration state of POST_MIGRATION`)

func neverFinalized(t *testing.T, c *lab.Cluster) {
	t.Helper()
	for _, id := range c.ControllerIDs() {
		if line := finalizedLine.Find(readFile(t, c.LogPath(id, "controller.log"))); line != nil {
			t.Errorf("controller %d has finalized the migration: %s", id, line)
		}
	}
}

func TestOutageHistory_FindsForbiddenStops(t *testing.T) {
	at := func(seconds int) time.Time { return time.Unix(int64(1000+seconds), 0) }
	stop := func(node int32, seconds int) stopCall { return stopCall{node: node, at: at(seconds), running: true} }
	h := &outageHistory{controllers: []int32{3001, 3002}, revertApproved: at(100), periods: []*period{
		{node: 2, from: at(0), to: at(20), grace: 5 * time.Second},
		{from: at(30), to: at(40)},
		{node: 3001, from: at(50), to: at(60)},
		{from: at(110), to: at(120)},
		{node: 3001, from: at(106)},
	}}
	for name, c := range map[string]struct {
		calls []stopCall
		want  int
	}{
		"within the grace":               {[]stopCall{stop(1, 4)}, 0},
		"beside a broker that is down":   {[]stopCall{stop(1, 6)}, 1},
		"of the node that is down":       {[]stopCall{stop(2, 6)}, 0},
		"of a node that is not running":  {[]stopCall{{node: 1, at: at(6)}}, 0},
		"after the outage":               {[]stopCall{stop(1, 21)}, 0},
		"during a pause":                 {[]stopCall{stop(1, 35)}, 1},
		"of a second controller":         {[]stopCall{stop(3001, 49), stop(3002, 55)}, 1},
		"that begins a paused revert":    {[]stopCall{stop(3001, 115)}, 1},
		"that finishes a revert":         {[]stopCall{stop(3001, 105), stop(3002, 115), stop(1, 125)}, 0},
		"of a broker in a paused revert": {[]stopCall{stop(3001, 105), stop(1, 115)}, 1},
	} {
		if got := h.violations(c.calls); len(got) != c.want {
			t.Errorf("a stop %s: %d violations, want %d: %v", name, len(got), c.want, got)
		}
	}
}
