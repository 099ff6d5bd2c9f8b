package orchestrate_test

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/status"
	"migrator/internal/history/evidence"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/simcluster"
)

func inSoak(t *testing.T, o simcluster.Options, configure func(*config.Migration), check func(*fixture)) {
	t.Helper()
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		o.Seed = 1
		b := newFixture(t, simcluster.New(o), simcluster.NewStore())
		if o.Brokers > 100 { // test/wide covers their rolling restarts, which take minutes to simulate
			b.c.Advance()
			time.Sleep(time.Minute)
			b.c.AdvanceBrokers()
			time.Sleep(time.Minute)
		}
		b.start(withConfig(configure))
		b.reachStage(stage{"the soak", func(s status.Status) bool {
			return s.Step != nil && s.Step.Kind == plan.SoakEnd && s.Soak.ElapsedSeconds > 0
		}})
		check(b)
	})
}

func strict(m *config.Migration) { m.Soaks[0].Strict = true }

// every repeats something beside the test until the test ends.
func (f *fixture) every(interval time.Duration, do func(round int)) {
	ctx, cancel := context.WithCancel(f.t.Context())
	f.t.Cleanup(cancel)
	go func() {
		for round := 0; ; round++ {
			select {
			case <-ctx.Done():
				return
			case <-time.After(interval):
				do(round)
			}
		}
	}()
}

// churn creates one topic and deletes another, again and again.
func (f *fixture) churn(interval time.Duration) {
	f.every(interval, func(round int) {
		f.c.CreateTopic(simcluster.Topic{Name: fmt.Sprint("churn-", round), Partitions: 1, Replicas: 3, MinISR: 2}, nil)
		f.c.DeleteTopic(fmt.Sprint("churn-", round-3))
	})
}

// failBrokers crashes one broker after the other, and repairs each before the next.
func (f *fixture) failBrokers(interval, down time.Duration) {
	brokers, _ := f.c.NodeIDs()
	f.every(down, func(round int) {
		perFailure := int(interval / down)
		switch id := brokers[round/perFailure%len(brokers)]; round % perFailure {
		case 0:
			f.c.Crash(id, true)
		case 1:
			f.c.Repair(id)
		}
	})
}

func (f *fixture) finishesWithin(limit time.Duration) (bool, status.Status) {
	return f.await(limit, func(s status.Status) bool { return s.Plan != nil && s.Plan.Name == "finalize" })
}

func resetReason(s status.Status) string {
	if s.Soak.RestartedBecause == nil {
		return ""
	}
	return *s.Soak.RestartedBecause
}

func TestSoak_ChurnDoesNotStopTheClock(t *testing.T) {
	const soak = 10 * time.Minute
	inSoak(t, simcluster.Options{Soak: soak}, nil, func(b *fixture) {
		b.churn(130 * time.Millisecond) // faster than dual write, so that every scan is behind
		if ok, s := b.finishesWithin(soak + soak/20); !ok {
			b.t.Fatalf("%+v: %s", *s.Soak, banner(s))
		}
		if audit := b.m.Audit(b.t.Context()); !audit.Agree {
			b.t.Errorf("audit: %+v", audit)
		}
	})
}

func TestSoak_ALostWriteIsFoundUnderChurn(t *testing.T) {
	inSoak(t, simcluster.Options{Soak: time.Hour}, nil, func(b *fixture) {
		b.churn(130 * time.Millisecond)
		time.Sleep(time.Minute)
		b.c.LoseWrites()
		if ok, s := b.await(30*time.Second, func(s status.Status) bool { return strings.HasPrefix(resetReason(s), "parity") }); !ok {
			b.t.Fatalf("%+v: %s", *s.Soak, banner(s))
		}
		if audit := b.m.Audit(b.t.Context()); audit.Agree || len(audit.Differences) == 0 {
			b.t.Errorf("audit: %+v", audit)
		}
	})
}

func TestSoak_BrokerFailuresPauseATolerantSoakAndAreEvidence(t *testing.T) {
	inSoak(t, simcluster.Options{Soak: 90 * time.Second}, nil, func(b *fixture) {
		b.failBrokers(time.Minute, 10*time.Second)
		if ok, s := b.finishesWithin(3 * time.Minute); !ok || resetReason(s) != "" {
			b.t.Fatalf("%+v: %s", *s.Soak, banner(s))
		}
		entries, err := b.store.Read()
		if err != nil {
			b.t.Fatal(err)
		}
		pack, err := evidence.Build(entries, b.cfg)
		if err != nil {
			b.t.Fatal(err)
		}
		if got := pack.Soak.Interruptions; len(got) != 2 || !strings.Contains(got[0].Because, "broker 1 has restarted") || !strings.Contains(got[1].Because, "broker 2 has restarted") {
			b.t.Errorf("interruptions: %+v", got)
		}
	})
}

func TestSoak_DetailSaysWhatPausesTheClock(t *testing.T) {
	inSoak(t, simcluster.Options{Soak: time.Hour}, nil, func(b *fixture) {
		b.c.Failover()
		paused := 0
		for range 60 {
			time.Sleep(time.Second)
			if s := b.m.Status(); s.Soak.PausedBecause != nil {
				if paused++; !strings.Contains(s.Detail, *s.Soak.PausedBecause) {
					b.t.Fatalf("the detail is %q, but the clock is paused: %s", s.Detail, *s.Soak.PausedBecause)
				}
			}
		}
		if paused == 0 {
			b.t.Error("the election did not pause the clock")
		}
	})
}

func TestSoak_KeepsThePolicyThatItWasApprovedWith(t *testing.T) {
	inSoak(t, simcluster.Options{Soak: 90 * time.Second}, strict, func(b *fixture) {
		b.end()
		b.cfg.Soaks[0].Strict = false
		b.start()
		b.failBrokers(time.Minute, 10*time.Second)
		if ok, s := b.finishesWithin(5 * time.Minute); ok || resetReason(s) == "" {
			b.t.Errorf("a strict soak was not reset: %+v", *s.Soak)
		}
	})
}

func TestSoak_TheFourthElectionWithinAnHourResetsIt(t *testing.T) {
	inSoak(t, simcluster.Options{Soak: 24 * time.Hour}, nil, func(b *fixture) {
		elect := func() status.Status {
			b.c.Failover()
			time.Sleep(time.Minute)
			return b.m.Status()
		}
		elect()
		time.Sleep(time.Hour) // this election no longer counts
		for i := range 3 {
			if s := elect(); resetReason(s) != "" || s.Soak.PausedBecause != nil {
				b.t.Fatalf("after election %d: %s", i+1, banner(s))
			}
		}
		b.restart() // the journal remembers the elections
		if s := elect(); !strings.Contains(resetReason(s), "more than 3 elections") || s.Soak.ElapsedSeconds > 60 {
			b.t.Errorf("after the fourth: %+v", *s.Soak)
		}
	})
}

func TestSoak_ALargeBusyClusterFinishes(t *testing.T) {
	if os.Getenv("SIM_SWEEP") == "" {
		t.Skip("runs in the nightly suite simulation")
	}
	o := simcluster.Options{Brokers: 1000, ByRack: true, Racks: 10, Soak: 72 * time.Hour, Topics: []simcluster.Topic{{Name: "orders", Partitions: 998, Replicas: 3, MinISR: 2}}}
	seldom := func(m *config.Migration) { m.Gates.PollInterval, m.Gates.MaxFactAge = 30*time.Second, time.Minute }
	inSoak(t, o, seldom, func(b *fixture) {
		b.churn(7 * time.Second)
		b.failBrokers(288*time.Minute, 24*time.Minute) // five a day
		begun := time.Now()
		ok, s := b.finishesWithin(80 * time.Hour)
		if !ok || resetReason(s) != "" {
			b.t.Fatalf("%+v: %s", *s.Soak, banner(s))
		}
		b.t.Logf("the soak took %s", time.Since(begun))
	})
}
