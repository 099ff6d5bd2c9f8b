package orchestrate_test

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/observe"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/simcluster"
)

func TestEstimate_AnUnknownRestartTimeNeverOverrunsAWindow(t *testing.T) {
	withWindows(t, simcluster.Options{Brokers: 6, Restart: 70 * time.Second}, daily(false, 0, 4, 30, 50), func(f *fixture) {
		f.c.ForgetStarts()
		f.approve("alice", time.Time{})
		offer := f.expect("the offer", isOffered("load"))
		summary := fmt.Sprint(offer.Plan.Summary)
		saysSo := strings.Contains(summary, "Unknown, because no restart") && strings.Contains(summary, "waits for the next")
		if offer.ETASeconds != nil || !saysSo {
			f.t.Errorf("%v seconds: %s", offer.ETASeconds, summary)
		}
		f.approve("alice", time.Time{})
		rolling := f.expect("a restart", func(s status.Status) bool { return s.Step != nil && s.Step.Kind == plan.Roll })
		if rolling.ETASeconds != nil {
			f.t.Errorf("%.0f s before the first restart has ended", *rolling.ETASeconds)
		}
		measured := f.expect("an estimate", func(s status.Status) bool { return s.ETASeconds != nil })
		if *measured.ETASeconds < 5*70 {
			f.t.Errorf("%.0f s for five more restarts", *measured.ETASeconds)
		}
		if held := f.expect("the end of the window", onHold); time.Now().After(minute(4)) || !held.Hold.Until.Equal(minute(30)) {
			f.t.Errorf("at %s: %+v", time.Now(), held.Hold)
		}
	})
}

func TestEstimate_ComesFromARehearsalWithoutServerLogs(t *testing.T) {
	simulate(t, simcluster.Options{}, func(f *fixture) {
		f.c.ForgetStarts()
		f.approve("alice", time.Time{})
		f.expect("the offer", isOffered("load"))
		rehearsal := gates.Rehearsal{Pack: "abc", Ended: time.Now(), RestartSeconds: 240,
			Shape: plan.Shape{KafkaVersion: f.cfg.Kafka.Version, Batch: f.cfg.Roll.Batch, Turns: f.turnsOfOffer()}}
		f.do(orchestrate.Command{Verb: orchestrate.Rehearsal, Rehearsal: &rehearsal})
		if s := f.expect("the estimate", func(s status.Status) bool { return s.ETASeconds != nil }); *s.ETASeconds < 3*240 {
			f.t.Errorf("%.0f s for three restarts", *s.ETASeconds)
		}
	})
}

func (f *fixture) turnsOfOffer() []plan.Turn {
	var offer plan.Plan
	for _, step := range f.m.Status().Plan.Steps {
		offer.Steps = append(offer.Steps, step.Step)
	}
	offer.Phase = f.m.Status().Plan.Phase
	return plan.Join(fold(f.t, f.store).Turns, offer.Turns())
}

// following answers every scan as one that has read only the changes.
type following struct {
	orchestrate.Observer
	always *atomic.Bool
}

func (o following) Round(ctx context.Context, want observe.Want) facts.Snapshot {
	want.CompleteScan = want.CompleteScan && !o.always.Load()
	return o.Observer.Round(ctx, want)
}

func TestScan_ARevertAndFinalizeWaitForACompleteOne(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		begin func(*fixture)
		ended func(status.Status) bool
	}{
		"revert":   {func(f *fixture) { f.revert(cluster.Initial) }, isOffered("initial")},
		"finalize": {func(f *fixture) { f.must(f.send(f.advance(f.offered()))) }, hasRunStatus(status.Finished)},
	} {
		t.Run(name, func(t *testing.T) {
			always := &atomic.Bool{}
			always.Store(true)
			checkpointAt(t, "finalize").forkUnaudited(t, func(f *fixture) {
				time.Sleep(time.Minute)
				c.begin(f)
				ended, held := f.await(90*time.Second, c.ended)
				if ended || !strings.Contains(fmt.Sprint(held.Gates), "a complete scan has not finished") || f.c.End().State != cluster.StateMigration {
					f.t.Fatalf("no gate waits for a complete scan: %s", banner(held))
				}
				always.Store(false)
				f.expect("the end", c.ended)
			}, withDeps(func(d *orchestrate.Deps) { d.Observer = following{d.Observer, always} }))
		})
	}
}

// large reports 3,000 more topics with configs.
type large struct{ orchestrate.Observer }

func (o large) Round(ctx context.Context, want observe.Want) facts.Snapshot {
	s := o.Observer.Round(ctx, want)
	if log, known := s.Log.Get(); known {
		log.Image.TopicConfigs = maps.Clone(log.Image.TopicConfigs)
		for i := range 3000 {
			log.Image.TopicConfigs[fmt.Sprint("deleted-", i)] = nil
		}
		s.Log = facts.Known(log, s.Log.Source(), s.Log.Begun())
	}
	return s
}

func TestStepTimeout_GrowsWithTheTopicConfigs(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "hybrid").forkUnaudited(t, func(f *fixture) {
		f.approve("ann", time.Time{})
		rolling := f.expect("a start", func(s status.Status) bool { return s.Step != nil && s.Step.StoppedNode() })
		f.c.Lag(rolling.Step.Batch[0], true)
		begun := time.Now()
		f.blocked(10 * time.Minute)
		if waited := time.Since(begun); waited < f.cfg.Gates.StepTimeout+5*time.Minute {
			f.t.Errorf("blocked after %s", waited)
		}
	}, withConfig(func(m *config.Migration) { m.Gates.DerivesStepTimeout = true }),
		withDeps(func(d *orchestrate.Deps) { d.Observer = large{d.Observer} }))
}
