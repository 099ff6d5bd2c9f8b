package service

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/simcluster"
)

// reloading is a running service. It keeps its first machine, as an open dashboard does.
type reloading struct {
	*Service
	t     *testing.T
	first *orchestrate.Machine
	cfg   config.Migration
}

func withReloads(t *testing.T, test func(*reloading)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim := simcluster.New(simcluster.Options{Name: "payments", Seed: 1, Soak: 2 * time.Minute})
		r := &reloading{Service: openOn(t, sim, t.TempDir()), t: t, cfg: sim.Migration()}
		r.first, _ = r.Machine("payments")
		drain, ended := make(chan struct{}), make(chan error)
		go func() { ended <- r.Run(t.Context(), drain) }()
		defer func() {
			close(drain)
			if err := errors.Join(<-ended, r.Close()); err != nil || len(sim.Violations()) > 0 {
				t.Error(err, sim.Violations())
			}
		}()
		test(r)
	})
}

func (r *reloading) until(done func(status.Status) bool) status.Status {
	r.t.Helper()
	changes, unsubscribe := r.first.Subscribe()
	defer unsubscribe()
	for deadline := time.Now().Add(time.Hour); ; <-changes {
		switch s := r.first.Status(); {
		case s.Blocked != nil || time.Now().After(deadline):
			r.t.Fatalf("%s: %s", s.RunStatus, s.Detail)
		case done(s):
			return s
		case needsApproval(s): // a refused approval is repeated with the next status
			_ = r.first.Do(r.t.Context(), orchestrate.Command{Verb: orchestrate.Advance, Digest: s.Plan.Digest, Confirm: s.Name})
		}
	}
}

func (r *reloading) change(edit func(*config.Migration)) {
	r.t.Helper()
	r.cfg.Nodes = slices.Clone(r.cfg.Nodes)
	edit(&r.cfg)
	if c, err := r.Reload(config.File{Migrations: []config.Migration{r.cfg}}); err != nil || len(c.Pending) > 0 {
		r.t.Fatal(c, err)
	}
}

func (r *reloading) applied(status.Status) bool {
	now, _ := r.Config("payments")
	return len(now.Changes(r.cfg)) == 0
}

func changeGates(m *config.Migration) { m.Gates.StepTimeout += time.Second }

func restarting(s status.Status) bool {
	return s.Step != nil && s.Step.Kind == plan.Roll && s.Step.StoppedNode()
}

func names(text string) func(status.Status) bool {
	return func(s status.Status) bool {
		return strings.Contains(strings.Join(s.Reminders(status.ConfigUnapplied), ""), text)
	}
}

func TestReload_WaitsForTheEndOfARestart(t *testing.T) {
	withReloads(t, func(r *reloading) {
		step := r.until(restarting).Step.ID
		r.change(changeGates)
		r.until(names("gates"))
		if s := r.until(r.applied); s.Plan.Name != "load" || restarting(s) && s.Step.ID == step {
			r.t.Errorf("applied in the plan %s, at: %s", s.Plan.Name, s.Detail)
		}
		r.until(func(s status.Status) bool { return len(s.Reminders(status.ConfigUnapplied)) == 0 })
	})
}

func TestReload_DoesNotCancelTheRunningPlan(t *testing.T) {
	withReloads(t, func(r *reloading) {
		r.until(restarting)
		r.change(func(m *config.Migration) {
			for i := range m.Nodes {
				m.Nodes[i].Commands.Stop = append(slices.Clip(m.Nodes[i].Commands.Stop), "--gently")
			}
		})
		r.until(names("after the running plan"))
		if s := r.until(needsApproval); !r.applied(s) || s.Plan.Name != "hybrid" {
			r.t.Errorf("the plan %s is offered, with %v", s.Plan.Name, s.Reminders(status.ConfigUnapplied))
		}
	})
}

func TestReload_AtEveryStepKeepsTheMigrationAndItsSoak(t *testing.T) {
	withReloads(t, func(r *reloading) {
		seen, soaked := map[string]bool{}, 0.0
		r.until(func(s status.Status) bool {
			if s.Soak != nil && s.Soak.ElapsedSeconds < soaked {
				r.t.Fatalf("the soak went back from %v s to %v s", soaked, s.Soak.ElapsedSeconds)
			} else if s.Soak != nil {
				soaked = s.Soak.ElapsedSeconds
			}
			if s.Step != nil && !seen[s.Plan.Name+s.Step.ID] && (s.Step.Kind != plan.SoakEnd || soaked > 60) {
				seen[s.Plan.Name+s.Step.ID] = true
				r.change(changeGates)
			}
			return s.RunStatus == status.Finished && r.applied(s)
		})
	})
}
