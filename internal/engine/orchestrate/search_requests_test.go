package orchestrate_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/orchestrate"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
)

func failRequest(name string, fate simcluster.Fate) event {
	return event{name: string(fate) + "@" + name, class: requestFault, transient: isTransient(name, fate), apply: func(r *searchRun) bool {
		r.hostLost = true
		r.c.FailRequest(name, fate)
		return true
	}}
}

// isTransient reports a fault that the executor can see through. In the revert's transaction, that
// includes every lost connection, because the cluster has no controller while it waits.
func isTransient(request string, fate simcluster.Fate) bool {
	inTransaction := strings.HasPrefix(request, "revert-znodes:zk-") && fate != simcluster.Denied
	inForeground := fate == simcluster.Unending && strings.Contains(request, ":start#")
	return inTransaction || inForeground || fate == simcluster.Misreported
}

// requireNoOperator applies to a case whose only event is a transient fault. The block
// that ends a restoration is due to the scenario's rejected change, not to the fault.
func (r *searchRun) requireNoOperator(c searchCase, b *record.Blocked) {
	needsOperator := b != nil && !b.Automatic() && (r.scenario.exitsIn == "" || len(b.Restored) == 0)
	if needsOperator && len(c.events) == 1 && c.events[0].transient {
		r.c.Violate(simcluster.RuleProgress, "a transient fault needs an operator: %s", b.What)
	}
}

func TestStart_InTheForegroundIsSentOnce(t *testing.T) {
	sent := parseCase(t, "broker-roll/1/unending@start-1:start#1").run(t).requests
	starts := slices.DeleteFunc(sent, func(r simcluster.Request) bool { return !strings.HasPrefix(r.Name, "start-1:start#") })
	if len(starts) != 1 {
		t.Errorf("start commands = %v, want one", starts)
	}
}

// A stop that outlasts the step's timeout may still finish after the operator's retry.
func TestRetry_ContinuesWhenASlowStopEndsAfterIt(t *testing.T) {
	for name, tt := range map[string]struct {
		timeouts time.Duration // the length of the shutdown
		paused   bool
	}{"soon": {1, false}, "much later": {3, false}, "much later, in a pause": {3, true}} {
		t.Run(name, func(t *testing.T) {
			c := parseCase(t, "broker-roll/1/pause")
			c.events = []event{{name: "slow-stop", class: nodeEvent, apply: func(r *searchRun) bool {
				r.c.SlowStop(r.step.Batch[0], tt.timeouts*r.cfg.Gates.StepTimeout+30*time.Second)
				return true
			}}, {name: "retry", class: operatorCommand, apply: func(r *searchRun) bool {
				send := func(verb orchestrate.Verb) {
					if err := r.command(orchestrate.Command{Verb: verb}); err != nil {
						r.t.Errorf("%s: %v", verb, err)
					}
				}
				limit := (tt.timeouts-1)*r.cfg.Gates.StepTimeout + 3*time.Minute
				r.waitUntil(progressLimit, func() bool { return r.status().Blocked != nil })
				send(orchestrate.Retry)
				if tt.paused {
					send(orchestrate.Pause)
					if r.waitUntil(limit, r.stepDone.Load) {
						r.t.Error("the node was started during the pause")
					}
					send(orchestrate.Resume)
				}
				if !r.waitUntil(limit, r.stepDone.Load) {
					r.t.Errorf("the step has not completed: %s", r.status().Detail)
				}
				return true
			}}}
			if found := c.run(t).violations; len(found) > 0 {
				t.Errorf("violations: %q", found)
			}
		})
	}
}

// Each command, file operation and request that the real executor sends during a step fails once, in each way.
func TestSearch_FaultAtEveryRequest(t *testing.T) {
	skipLong(t)
	y, rate := newTally(t), max(sampleRate(t)/10, 1)
	for _, s := range allScenarios {
		if !s.selected() || s.themed || s.kind == "" {
			continue
		}
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			with := func(e event) searchCase { return searchCase{scenario: s, at: position{n: 1}, events: []event{e}} }
			for _, request := range with(failRequest("", simcluster.Delivered)).run(t).requests {
				for _, fate := range request.Fates() {
					y.explore(t, with(failRequest(request.Name, fate)), nil, rate)
				}
			}
		})
	}
}
