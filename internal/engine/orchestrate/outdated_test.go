package orchestrate_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/commands"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/engine/status/waves"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
)

// rejects expects a refusal that has each of the texts, and no new decision.
func (f *fixture) rejects(c orchestrate.Command, code string, texts ...string) {
	f.t.Helper()
	before := decisionBasis(f.m.Status())
	message := requireRefusal(f.t, f.tryAs("carol", c), code).Message
	for _, text := range texts {
		if !strings.Contains(message, text) {
			f.t.Errorf("the answer lacks %q: %s", text, message)
		}
	}
	if decisionBasis(f.m.Status()) != before {
		f.t.Errorf("the rejected %s has changed the migration", c.Verb)
	}
}

// approvalShown returns the approval that a page would send now.
func (f *fixture) approvalShown() orchestrate.Command {
	s := f.offered()
	return orchestrate.Command{Verb: orchestrate.Advance, Digest: s.Plan.Digest, Confirm: s.Name, Basis: s.Command(commands.Approve, "").Basis}
}

func (f *fixture) requireNoWaveOffers() {
	f.t.Helper()
	if review := waves.NewReview([]status.Status{f.m.Status()}); len(review.Excluded) != 1 {
		f.t.Errorf("the review of the wave is %+v", review)
	}
}

func withoutBasis(c orchestrate.Command) orchestrate.Command {
	c.Basis = ""
	return c
}

func TestApproval_OfAnApprovedPlanChangesNothing(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "finalize").forkEach(t, map[string]func(*fixture){
		"paused for a revert": func(f *fixture) {
			page := f.approvalShown()
			f.approveAndPause()
			f.must(f.tryAs("bob", orchestrate.Command{Verb: orchestrate.Pause, To: cluster.Initial}))
			f.restart().awaitPoll()
			f.requireNoWaveOffers()
			f.stopsNothing(func() {
				f.rejects(page, "outdated", "ann approved the plan finalize", "bob paused it for a revert to initial")
				f.rejects(withoutBasis(page), "plan-runs", "bob has paused it")
			})
		},
		"scheduled": func(f *fixture) {
			page, at := f.approvalShown(), time.Now().Add(24*time.Hour)
			f.approve("ann", at)
			f.requireNoWaveOffers()
			f.rejects(page, "outdated", "ann scheduled the plan finalize")
			f.rejects(withoutBasis(page), "scheduled", "ann")
			page.At = at.Add(-time.Hour)
			f.rejects(withoutBasis(page), "scheduled", "ann")
			page.At = at
			f.must(f.tryAs("ann", withoutBasis(page))) // a script that repeats itself
			if s := f.m.Status().Scheduled; s == nil || !s.NotBefore.Equal(at) || f.entries(record.KindScheduled) != 1 {
				f.t.Errorf("the schedule is %+v", s)
			}
		},
		"blocked": func(f *fixture) {
			page := f.approvalShown()
			f.c.DieAfterStart(f.c.Bystander(cluster.Controller, nil), 9, time.Second, "java.io.IOException")
			f.approve("ann", time.Time{})
			f.reach(hasRunStatus(status.Blocked))
			f.rejects(withoutBasis(page), "plan-runs", "migrator retry")
		},
	})
}

func TestApproval_IsNotRepeatedAfterARevert(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "hybrid").fork(t, func(f *fixture) {
		forward := withoutBasis(f.approvalShown())
		f.reach(isOffered("dual-write"))
		f.revert(cluster.Load)
		back := orchestrate.Command{Verb: orchestrate.Revert, To: cluster.Load, Digest: f.m.Status().Plan.Digest, Confirm: f.cfg.Name}
		f.reach(isOffered("hybrid"))
		f.rejects(forward, "stale-digest")
		f.reach(isOffered("dual-write"))
		f.rejects(back, "stale-digest")
	})
}

func TestOverride_IsRejectedIfItsSubjectsHaveChanged(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "hybrid").fork(t, func(f *fixture) {
		shown := func(s status.Status) string { return s.Command(commands.Override, gates.ISRFull).Basis }
		f.holdRoll(func() { f.c.Lag(4, true) })
		c := orchestrate.Command{Verb: orchestrate.Advance, Accept: gates.ISRFull, Reason: "known"}
		c.Basis = shown(f.expect("the first fault", func(s status.Status) bool { return shown(s) != "" }))
		f.c.Lag(3, true)
		time.Sleep(time.Minute)
		f.rejects(c, "outdated", "would now apply to")
		c.Basis = shown(f.m.Status())
		f.must(f.tryAs("ann", c))
	})
}

func TestRetry_IsOnlyForTheBlockThatWasShown(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "hybrid").fork(t, func(f *fixture) {
		f.c.FailHook("freeze", 2)
		f.approve("ann", time.Time{})
		first := f.expect("the block", hasRunStatus(status.Blocked))
		retry := orchestrate.Command{Verb: orchestrate.Retry, Basis: first.Command(commands.Retry, "").Basis}
		f.must(f.tryAs("ann", retry))
		f.expect("the second block", hasRunStatus(status.Blocked))
		f.rejects(retry, "outdated", "ann retried")
	})
}

func TestSoak_ShowsItsPauseAndHoldsFinalize(t *testing.T) {
	t.Parallel()
	checkpointOf(t, "dual-write", simcluster.Options{Seed: 1, Soak: 72 * time.Hour}).fork(t, func(f *fixture) {
		f.reach(func(s status.Status) bool {
			soaks := s.Step != nil && s.Step.Kind.Soaks()
			return soaks && s.Soak != nil && s.Soak.ElapsedSeconds > 60
		})
		f.rejects(orchestrate.Command{Verb: orchestrate.Advance, Digest: "0123456789abcdef"}, "plan-runs", "the soak has not ended")
		for _, to := range []cluster.Phase{"", cluster.Load} {
			f.must(f.tryAs("ann", orchestrate.Command{Verb: orchestrate.Pause, To: to}))
			s := f.m.Status()
			if label, _ := s.Label(); label != status.StatePaused || !s.Command(commands.Resume, "").Suggested {
				f.t.Errorf("a pause for %q is shown as %s: %s", to, label, banner(s))
			}
			if time.Sleep(time.Minute); f.m.Status().Soak.ElapsedSeconds < s.Soak.ElapsedSeconds+50 {
				f.t.Errorf("the soak does not count during the pause: %+v", f.m.Status().Soak)
			}
			f.give(orchestrate.Resume)
		}
	})
}

func TestDrill_ThatWaitsForItsGatesCanBeWithdrawn(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "finalize").fork(t, func(f *fixture) {
		f.stopsNothing(func() {
			f.c.Crash(1, true)
			time.Sleep(time.Minute)
			f.do(orchestrate.Command{Verb: orchestrate.Drill, Kind: "clean"})
			f.expect("the button", func(s status.Status) bool { return s.Command(commands.Withdraw, "").Suggested })
			f.give(orchestrate.Withdraw)
			f.c.Repair(1)
			f.expect("the offer", isOffered("finalize"))
		})
	})
}

func TestApproval_WarnsThatItEndsAPause(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "hybrid").fork(t, func(f *fixture) {
		f.must(f.tryAs("bob", orchestrate.Command{Verb: orchestrate.Pause}))
		shown := f.m.Status().Plan
		if got := fmt.Sprint(shown.Summary); !strings.Contains(got, "Paused by bob. The approval ends that pause.") {
			f.t.Errorf("the summary is %s", got)
		}
	})
}

func TestRevert_IsRejectedBeforeTheMigrationHasBegun(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "initial").fork(t, func(f *fixture) {
		f.rejects(orchestrate.Command{Verb: orchestrate.Revert, To: cluster.Initial, Confirm: f.cfg.Name}, "nothing-to-do", "nothing to revert")
	})
}

func TestAbandon_IsRejectedWhileTheRestartedBrokerIsDown(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "hybrid").forkUnaudited(t, func(f *fixture) {
		f.c.DieAfterStart(2, 9, time.Second, "java.io.IOException")
		f.node("restart", 2)
		f.reach(hasRunStatus(status.Blocked))
		time.Sleep(time.Minute) // its session expires
		f.rejects(orchestrate.Command{Verb: orchestrate.Abandon}, "not-abandonable", "node 2 is down")
		f.lose(2)
		f.give(orchestrate.Abandon)
	})
}

func TestDangerousEdits_GetTheirOwnFilesAndOnlyPossibleAdvice(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "hybrid").forkUnaudited(t, func(f *fixture) {
		f.c.Edit(2)
		f.c.Edit(3)
		s := f.expect("the alarm", func(s status.Status) bool { return len(s.Problems) > 0 && len(s.Problems[0].Nodes) == 2 })
		if got := s.Commands(); len(got) < 2 || got[0].Node != "2" || got[1].Node != "3" {
			f.t.Errorf("the status offers %+v", got)
		}
		f.rejects(orchestrate.Command{Verb: orchestrate.Node, Kind: "restart", Node: new(int32(3))}, "no-plan", "node file", "--node 3")
	})
}

func TestWaveReview_LeavesOutAClusterWhoseScheduleWasCanceled(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "hybrid").forkUnaudited(t, func(f *fixture) {
		f.approve("ann", time.Now().Add(72*time.Hour))
		f.acceptLine(2, "num.io.threads=16")
		s := f.expect("the cancellation", func(s status.Status) bool { return s.Canceled != nil && isOffered("hybrid")(s) })
		if review := waves.NewReview([]status.Status{s}); len(review.Groups) > 0 || !strings.Contains(review.Excluded[0].Why, "was canceled") {
			f.t.Errorf("the review is %+v", review)
		}
	})
}
