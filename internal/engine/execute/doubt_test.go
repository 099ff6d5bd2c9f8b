package execute

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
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
	"migrator/internal/remote/noderead"
)

func TestLastLifecycleLine(t *testing.T) {
	const (
		ending   = "[2026-12-01 04:40:06,042] INFO [KafkaServer id=7] shutting down (kafka.server.KafkaServer)\n"
		starting = "[2026-12-01 04:41:00,000] INFO [KafkaServer id=7] started (kafka.server.KafkaServer)\n"
	)
	for _, tt := range []struct {
		name  string
		since string // logged since the step began
		logs  bool
		want  noderead.Kind
	}{
		{"it was never told to stop", "[2026-12-01 04:40:06,042] INFO something else (kafka.server.X)\n", true, ""},
		{"it is on its way down", ending, true, noderead.ShuttingDown},
		{"it was started again", ending + starting, true, noderead.StartedZK},
		{"its log cannot be read", ending, false, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			log := filepath.Join(t.TempDir(), "server.log")
			if err := os.WriteFile(log, []byte(ending), 0o600); err != nil {
				t.Fatal(err)
			}
			n := config.Node{Node: cluster.Node{ID: 7, Role: cluster.Broker}, Logs: config.Logs{Files: []string{log}}}
			e := &Executor{m: config.Migration{Nodes: []config.Node{n}}, nodes: map[int32]remote.Node{n.ID: remote.NewLocal()}}
			task := Task{Cursors: marked(t, e, n)}
			if err := os.WriteFile(log, []byte(ending+tt.since), 0o600); err != nil {
				t.Fatal(err)
			}
			if !tt.logs {
				task.Cursors = nil
			}
			if got := e.lastLifecycleLine(t.Context(), task, n, e.nodes[n.ID]); got != tt.want {
				t.Errorf("found %q, want %q", got, tt.want)
			}
		})
	}
}

func TestStop_IsSentOnlyOnceAndOnlyWithAPermit(t *testing.T) {
	revoked := granted()
	revoked.Revoke("paused")
	for name, tt := range map[string]struct {
		permit    *permit.Permit
		breaks    []error
		mayArrive bool
	}{
		"lost without an effect":  {granted(), []error{lostBefore}, true},
		"in doubt after a crash":  {nil, nil, true},
		"its permit is not valid": {revoked, nil, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			h := &host{runs: true, breaks: map[string][]error{"stop": tt.breaks}}
			do := task(plan.Stop, "stop", "isr-full")
			do.Permit = tt.permit
			res, err := h.on().Do(t.Context(), do)
			if !errors.Is(err, nodectl.ErrNotBegun) || res.MayArrive != tt.mayArrive || !h.runs {
				t.Errorf("%s: %+v, %v; the node received %v", name, res, err, h.heard)
			}
		})
	}
}

func TestStop_OutlastsACommandWithoutAResponse(t *testing.T) {
	roll := task(plan.Stop, "stop", "isr-full")
	afterCrash, revert := roll, task(plan.Stop, "stop")
	afterCrash.Permit, revert.Permit = nil, nil
	for name, tt := range map[string]struct {
		task  Task
		host  *host
		waits bool
	}{
		"response received": {roll, &host{runs: true}, false},
		"response lost":     {roll, &host{runs: true, breaks: map[string][]error{"stop": {lostAfter}}}, true},
		"service killed":    {afterCrash, &host{}, true},
		"no start follows":  {revert, &host{}, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			if tt.task.Permit != nil {
				tt.task.Permit = granted()
			}
			begun := time.Now()
			_, err := tt.host.on().Do(t.Context(), tt.task)
			if took := time.Since(begun); err != nil || took >= nodectl.DoubtLimit != tt.waits {
				t.Errorf("%s: %v after %s", name, err, took)
			}
		})
	}
}

func TestWriteAndInstall_AreRefusedForANodeThatWasStartedAgain(t *testing.T) {
	for _, kind := range []plan.ActionKind{plan.Write, plan.Install} {
		h := &host{runs: true}
		do := task(kind, "install", "isr-full")
		do.Step.Actions = []plan.Action{task(plan.Stop, "stop").Action, do.Action}
		e := h.on()
		e.blobs = anyBlob{}
		if _, err := e.Do(t.Context(), do); !errors.Is(err, nodectl.ErrNotBegun) || len(h.heard) > 0 {
			t.Errorf("%s: %v; the node received %v", kind, err, h.heard)
		}
	}
}

type anyBlob struct{ Blobs }

func (anyBlob) Get(string) ([]byte, error) { return []byte("node.id=7\n"), nil }

func TestStart_IsNotSentToARunningNode(t *testing.T) {
	h := &host{runs: true}
	if _, err := h.on().Do(t.Context(), task(plan.Start, "start", "isr-full")); err != nil || len(h.heard) > 0 {
		t.Errorf("%v; the node received %v", err, h.heard)
	}
}

func TestDrill_DoesNotKillWithoutAPermit(t *testing.T) {
	h := &host{runs: true}
	e := h.on()
	var missed atomic.Bool
	err := e.take(t.Context(), Task{}, e.m.Nodes[0], plan.Action{Kind: plan.Kill, Argv: []string{"kill"}}, &missed)
	if !errors.Is(err, nodectl.ErrNotBegun) || !missed.Load() || !h.runs {
		t.Errorf("%v; the node received %v", err, h.heard)
	}
}

func TestDrill_DoesNotStartAControllerWithoutTheFlag(t *testing.T) {
	h := &host{file: "process.roles=controller\n"}
	e := h.on()
	if err := e.giveStart(t.Context(), e.m.Nodes[0]); err == nil || slices.Contains(h.heard, "start") {
		t.Errorf("%v; the node received %v", err, h.heard)
	}
}
