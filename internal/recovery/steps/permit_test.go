package steps

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/quorum"
	"migrator/internal/recovery"
)

func TestQuorumStop_EachCommandNeedsItsOwnPermit(t *testing.T) {
	for name, tt := range map[string]struct {
		lost, stuck bool
		passes      int           // how often the check passes
		takes       time.Duration // each time
		want        []string
	}{
		"lost, still safe":      {lost: true, passes: 2, want: []string{"stop"}},
		"lost, no longer safe":  {lost: true, passes: 1},
		"stuck, still safe":     {stuck: true, passes: 2, want: []string{"stop", "kill"}},
		"stuck, no longer safe": {stuck: true, passes: 1, want: []string{"stop"}},
		"frozen in the check":   {passes: 1, takes: time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := &host{runs: true, stuck: tt.stuck, breaks: map[string]error{}}
				m := h.controller()
				m.Commands.Kill = []string{"kill"}
				if tt.lost {
					h.breaks["stop"] = errLostBefore
				}
				q := &Runner{Waits: func(string) {}, Cluster: config.Migration{Gates: config.Gates{StepTimeout: time.Hour}}}
				safe := func(context.Context) error {
					time.Sleep(tt.takes)
					if tt.passes--; tt.passes < 0 {
						return recovery.Refuse("another voter has failed")
					}
					return nil
				}
				err := q.stop(t.Context(), m, func(bool) []check { return []check{safe} })
				if !slices.Equal(h.heard, tt.want) || (err != nil) != h.runs {
					t.Errorf("commands %v, want %v; running %t, error %v", h.heard, tt.want, h.runs, err)
				}
			})
		})
	}
}

func TestQuorumKill_NeedsNoLeaderIfThePeersRespond(t *testing.T) {
	noLeader := errors.New("no leader")
	if err := checkPeers(quorumOf(2, 0, 1, 2), noLeader, 1, []int32{1, 2}, true); err != nil {
		t.Errorf("after the stop command: %v", err)
	}
	if err := checkPeers(quorumOf(2, 0, 1, 2), noLeader, 1, []int32{1, 2}, false); err == nil {
		t.Error("the first stop command needs a leader")
	}
}

func TestQuorumGateCommand_RunsAgainAfterASlowHook(t *testing.T) {
	for name, tt := range map[string]struct {
		maxAge time.Duration
		calls  int
	}{"its result is recent": {time.Minute, 1}, "its result is old": {50 * time.Millisecond, 2}} {
		t.Run(name, func(t *testing.T) {
			calls := filepath.Join(t.TempDir(), "calls")
			q := runningCluster(t, quorum.Observation{}, recovery.Plan{})
			q.Cluster.Gates = config.Gates{StepTimeout: time.Minute, MaxFactAge: tt.maxAge, Command: []string{"sh", "-c", `test -e "$0"; first=$?; echo >> "$0"; test $first = 1`, calls}}
			q.Cluster.Hooks.BeforeNode = []string{"sleep", "0.1"}
			m, err := q.member(9)
			if err != nil {
				t.Fatal(err)
			}
			_, err = q.withBrokerPolicy(t.Context(), m, true, func() error { return q.checkGateCommand(m.ID)(t.Context()) })
			text, _ := os.ReadFile(calls)
			if got := strings.Count(string(text), "\n"); got != tt.calls || (err != nil) != (tt.calls == 2) {
				t.Errorf("%d calls, want %d: %v", got, tt.calls, err)
			}
		})
	}
}
