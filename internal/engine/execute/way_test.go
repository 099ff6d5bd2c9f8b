package execute

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/nodectl"
	"migrator/internal/engine/permit"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
)

// host has a node whose commands are one word each, and a way to it that breaks.
type host struct {
	remote.Node
	mu      sync.Mutex
	runs    bool
	heard   []string // commands that came through
	tried   int
	file    string             // empty: that of a controller with the migration flag
	breaks  map[string][]error // by command, one for each try; nil comes through
	noTails int                // log reads that hang until their time is over
}

var (
	notStarted = &remote.NotStartedError{Err: errors.New("ssh c1: connection refused")}
	lostBefore = fmt.Errorf("ssh c1: %w", remote.ErrLost)
	lostAfter  = fmt.Errorf("ssh c1: it began: %w", remote.ErrLost)
)

func (h *host) Run(_ context.Context, argv []string) (remote.Result, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.tried++
	what := argv[0]
	var broken error
	if len(h.breaks[what]) > 0 {
		broken, h.breaks[what] = h.breaks[what][0], h.breaks[what][1:]
	}
	if broken != nil && broken != lostAfter {
		return remote.Result{}, broken
	}
	switch what {
	case "running":
		if !h.runs {
			return remote.Result{Exit: 1}, broken
		}
	case "start":
		h.runs = true
	case "stop", "kill":
		h.runs = false
	}
	if what != "running" {
		h.heard = append(h.heard, what)
	}
	return remote.Result{}, broken
}

func (h *host) Tail(ctx context.Context, _ string, _ remote.Cursor) (remote.Tailed, error) {
	if h.noTails--; h.noTails >= 0 {
		<-ctx.Done()
		return remote.Tailed{}, ctx.Err()
	}
	return remote.Tailed{Data: []byte("[2026-12-01 04:40:06,042] INFO App info kafka.server for 7 unregistered (org.apache.kafka.common.utils.AppInfoParser)\n")}, nil
}

func (h *host) ReadFile(context.Context, string) ([]byte, error) {
	return []byte(cmp.Or(h.file, "process.roles=controller\nzookeeper.metadata.migration.enable=true\n")), nil
}

func (h *host) Stat(context.Context, string) (remote.Info, error) {
	return remote.Info{Exists: !slices.Contains(h.heard, "mv")}, nil
}

// on is an executor of one controller on the host.
func (h *host) on() *Executor {
	n := config.Node{Node: cluster.Node{ID: 7, Role: cluster.Controller}, Logs: config.Logs{Files: []string{"server.log"}},
		Commands: config.Commands{Running: []string{"running"}, Start: []string{"start"}, Stop: []string{"stop"}}}
	m := config.Migration{Nodes: []config.Node{n}}
	m.Gates.StepTimeout = 10 * time.Minute
	return &Executor{m: m, nodes: map[int32]remote.Node{n.ID: h}}
}

func granted() *permit.Permit { return permit.Grant(time.Hour, nil) }

func task(kind plan.ActionKind, word string, before ...string) Task {
	id := int32(7)
	step := plan.Step{Before: before}
	if len(before) == 0 {
		step.Kind = plan.StopControllers
	}
	return Task{Try: 1, Permit: granted(), Step: step, Action: plan.Action{ID: word + "-7", Kind: kind, Node: &id, Argv: []string{word, "aside"}, Path: "/d"}}
}

// One connection that broke as a controller was looked at, or its start
// disabled, left the cluster without any controller until a person came.
func TestALinkThatBreaksWhileNobodyLeadsIsWaitedFor(t *testing.T) {
	hangs := fmt.Errorf("run: %w", context.DeadlineExceeded)
	for name, do := range map[string]func(context.Context, *Executor) error{
		"archive": func(ctx context.Context, e *Executor) error {
			_, err := e.Do(ctx, task(plan.Archive, "mv"))
			return err
		},
		"disable": func(ctx context.Context, e *Executor) error {
			_, err := e.Do(ctx, task(plan.Disable, "disable"))
			return err
		},
		"znodes": func(ctx context.Context, e *Executor) error { return e.noneRuns(ctx) },
		"stop": func(ctx context.Context, e *Executor) error {
			protective := task(plan.Stop, "stop", "isr-full")
			protective.Restore = true
			_, err := e.Do(ctx, protective)
			return err
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			h := &host{runs: name == "stop", breaks: map[string][]error{"stop": {notStarted, notStarted}, "disable": {lostBefore, notStarted}, "mv": {lostAfter}}}
			if name != "stop" {
				h.breaks["running"] = []error{lostBefore, hangs, notStarted}
			}
			if err := do(t.Context(), h.on()); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		})
	}
}

// A stop was tried for twenty seconds, and given although meanwhile another
// broker had died.
func TestAStopThatCannotBeGivenIsLeftToItsGates(t *testing.T) {
	for _, tt := range []struct {
		name string
		h    *host
		must bool // it saves records
		want []string
	}{
		{"the command does not reach the node", &host{runs: true, breaks: map[string][]error{"stop": {notStarted}}}, false, nil},
		{"its log cannot be marked", &host{runs: true, noTails: 1}, false, nil},
		{"a protective stop cannot wait", &host{runs: true, noTails: 1, breaks: map[string][]error{"stop": {notStarted}}}, true, []string{"stop"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				begun, do := time.Now(), task(plan.Stop, "stop", "isr-full")
				do.Restore = tt.must
				res, err := tt.h.on().Do(t.Context(), do)
				if errors.Is(err, nodectl.ErrNotBegun) != (tt.want == nil) || err != nil != (tt.want == nil) || res.Unclean {
					t.Errorf("%+v, %v", res, err)
				}
				if !slices.Equal(tt.h.heard, tt.want) {
					t.Errorf("the node was told %v, want %v", tt.h.heard, tt.want)
				}
				if took := time.Since(begun); took > time.Minute {
					t.Errorf("it took %s", took)
				}
			})
		})
	}
}

// A mark in the log that could not be read was remembered as unreadable, and a
// controller that ended cleanly counted as one that had not.
func TestALogThatCannotBeMarkedAtOnceIsHeardAllTheSame(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := &host{runs: true, noTails: 1}
		protective := task(plan.Stop, "stop", "isr-full")
		protective.Restore = true
		if res, err := h.on().Do(t.Context(), protective); err != nil || res.Unclean {
			t.Errorf("%+v, %v; want a clean stop", res, err)
		}
	})
}

// A link cut before the host began the command left a node down.
func TestAStartThatWasLostBeforeItBeganIsGivenAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := &host{breaks: map[string][]error{"start": {lostBefore, notStarted, lostBefore}}}
		begun := time.Now()
		if _, err := h.on().Do(t.Context(), task(plan.Start, "start", "isr-full")); err != nil {
			t.Error(err)
		}
		if took := time.Since(begun); took < 2*nodectl.DoubtLimit || took > 3*nodectl.DoubtLimit || !slices.Equal(h.heard, []string{"start"}) {
			t.Errorf("heard as %v after %s; want it once, %s after each loss", h.heard, took, nodectl.DoubtLimit)
		}
	})
}

// A stop or kill whose connection was lost failed the drill at once, and the
// start met a process that still existed.
func TestALinkCutAsADrillTakesTheController(t *testing.T) {
	for name, tt := range map[string]struct {
		breaks error
		missed bool
	}{"it went all the same": {lostAfter, false}, "the node never received the": {lostBefore, true}, "nothing reached it": {notStarted, true}} {
		synctest.Test(t, func(t *testing.T) {
			h := &host{runs: true, breaks: map[string][]error{"kill": {tt.breaks}}}
			e := h.on()
			var missed atomic.Bool
			err := e.take(t.Context(), Task{Permit: granted()}, e.m.Nodes[0], plan.Action{Kind: plan.Kill, Argv: []string{"kill"}}, &missed)
			if missed.Load() != tt.missed || err != nil != tt.missed {
				t.Errorf("%s: missed %v, %v", name, missed.Load(), err)
			}
		})
	}
}

// One controller that could not be looked at for a moment ended a repeated drill,
// with another one down.
func TestALinkThatBreaksAsControllersAreBroughtBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := &host{breaks: map[string][]error{"running": {lostBefore}, "start": {notStarted}}}
		full := func(context.Context) (bool, string, error) { return h.runs, "controller 7 is unreachable", nil }
		if err := h.on().startUntil(t.Context(), Task{}, full); err != nil {
			t.Error(err)
		}
	})
}
