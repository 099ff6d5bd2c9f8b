package orchestrate_test

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/history/evidence"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/rehearse/simcluster"
)

// always requires something of every status for a time.
func (f *fixture) always(d time.Duration, what string, holds func(status.Status) bool) {
	f.t.Helper()
	broken, last := f.await(d, func(s status.Status) bool { return !holds(s) })
	f.require(what, !broken, last)
}

func accepts(id status.ConditionID) func(status.Status) bool {
	return func(s status.Status) bool {
		return slices.ContainsFunc(s.Problems, func(p status.Problem) bool { return p.ID == id && p.Accepted })
	}
}

func recovers(s status.Status) bool {
	return slices.ContainsFunc(s.Problems, func(p status.Problem) bool { return p.Recovering })
}

const diskFull = "java.io.IOException: No space left on device"

func TestStatus_SaysWhatWasObserved(t *testing.T) {
	t.Parallel()
	tests := map[string]func(*fixture){
		"an overrun has no estimate": func(f *fixture) {
			for id := range int32(4) {
				f.c.SlowStop(id+1, 4*time.Minute)
			}
			f.approve("ann", time.Time{})
			s := f.expect("a slow step", raises(status.StepSlow))
			if s.ETASeconds != nil || !s.Overdue || !strings.Contains(s.TimeLeft(), "unknown") {
				f.t.Errorf("%v, overdue %t: %q", s.ETASeconds, s.Overdue, s.TimeLeft())
			}
		},
		"a second stop after an override": func(f *fixture) {
			f.learnApplication()
			f.c.HangApplication(1)
			f.override(gates.Applications)
			f.expect("the accepted stop", accepts(status.ApplicationStopped))
			f.always(time.Minute, "no recovery", func(s status.Status) bool { return !recovers(s) && !s.Applications.Working() })
			f.c.StartApplication()
			f.expect("the recovery", func(s status.Status) bool { return s.Applications.Working() && len(s.Problems) == 0 })
			time.Sleep(time.Minute)
			f.c.HangApplication(1)
			ok, last := f.await(5*time.Minute, raises(status.ApplicationStopped))
			f.require("a second warning", ok && !last.Applications.Working(), last)
		},
		"a lost broker has not recovered": func(f *fixture) {
			f.lose(4)
			f.expect("the accepted loss", accepts(status.NodeDown))
			f.always(time.Minute, "no recovery", func(s status.Status) bool { return !recovers(s) && accepts(status.NodeDown)(s) })
		},
		"an application does not hold a roll": func(f *fixture) {
			f.learnApplication()
			f.c.HangApplication(1)
			f.expect("the warning", raises(status.ApplicationStopped))
			f.approve("ann", time.Time{})
			f.always(20*time.Second, "one statement", func(s status.Status) bool {
				return !strings.Contains(s.Story.Why, "restarts no further node")
			})
		},
		"a retry after the repair of a full disk": func(f *fixture) {
			for id := range int32(4) {
				f.c.DieAfterStart(id+1, math.MaxInt, time.Second, diskFull)
			}
			f.approve("ann", time.Time{})
			time.Sleep(5 * time.Minute)
			down := f.expect("a block", hasRunStatus(status.Blocked)).Problems[0].Nodes[0]
			f.c.Heal()
			f.give(orchestrate.Retry)
			f.expect("the broker", func(status.Status) bool { return f.c.Serves(down) })
			s := f.expect("the end of the restoration", func(s status.Status) bool { return s.Blocked != nil && !restoring(s) })
			if text := s.Story.Headline + s.Story.Why + s.Story.ToDo; !strings.Contains(text, "runs again") || strings.Contains(text, diskFull) {
				f.t.Errorf("%+v", s.Story)
			}
			f.give(orchestrate.Retry)
			f.expect("the end of the plan", isOffered("dual-write"))
		},
		"a lag outlasts a ZooKeeper outage": func(f *fixture) {
			f.approveAndPause()
			f.c.Lag(2, true)
			time.Sleep(20 * time.Second)
			f.c.ZooKeeper(0)
			f.always(time.Minute, "the lag", func(s status.Status) bool { return s.Has("lagging") })
		},
		"a difference is not caught up": func(f *fixture) {
			f.c.SetTopicInZooKeeper("orders", "retention.ms", "1")
			if s := f.expect("the difference", raises(status.MetadataDiverged)); s.Metadata.State != status.DualWriteDiffers {
				f.t.Errorf("%+v", s.Metadata)
			}
		},
		"a lag has its own age": func(f *fixture) {
			time.Sleep(2 * time.Minute)
			began := time.Now()
			f.c.Lag(2, true)
			s := f.expect("the lag", func(s status.Status) bool { return s.Story.Problem == "lagging" })
			if _, since := s.Label(); since == nil || since.Sub(began).Abs() > 3*time.Second {
				f.t.Errorf("since %v, and not %v", since, began)
			}
		},
	}
	hybrid := checkpointAt(t, "hybrid")
	for name, test := range tests {
		t.Run(name, func(t *testing.T) { hybrid.forkUnaudited(t, test) })
	}
}

func TestStatus_AnAcceptedOutageOutranksABlock(t *testing.T) {
	t.Parallel()
	topics := []simcluster.Topic{{Name: "orders", Partitions: 4, Replicas: 3, MinISR: 1},
		{Name: "single", Partitions: 4, Replicas: 1, MinISR: 1}}
	checkpointOf(t, "hybrid", simcluster.Options{Brokers: 4, Topics: topics}).forkUnaudited(t, func(f *fixture) {
		f.lose(4)
		f.override(gates.NoOffline)
		for id := range int32(3) {
			f.c.SlowStop(id+1, time.Hour)
		}
		f.offered()
		f.approve("ann", time.Time{})
		f.override(gates.ISRWithout)
		s := f.blocked(10 * time.Minute)
		if worst := s.Problems[0]; worst.ID != status.PartitionsOffline || s.Story.Headline != worst.Headline || !s.Has(status.StepBlocked) {
			t.Errorf("%q: %+v", s.Story.Headline, s.Problems)
		}
	})
}

func TestStatus_AHarmlessEditIsNoLostConfig(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "load").fork(t, func(f *fixture) {
		f.c.EditLine(2, "num.io.threads=16")
		time.Sleep(time.Minute)
		offer := f.expect("the offer", isOffered("load"))
		if text := fmt.Sprint(offer.Plan.Summary); !strings.Contains(text, "num.io.threads") {
			t.Errorf("the plan does not name the key: %s", text)
		}
		ended := func(s status.Status) bool { return isOffered("hybrid")(s) || s.Story.Problem == gates.SettingsInForce }
		ok, last := f.attend(10*time.Minute, ended, f.approveOffers)
		f.require("the end of load", ok && isOffered("hybrid")(last), last)
		f.runsWith(2, "num.io.threads", "16")
	})
}

func TestEdit_ThatRisksRecordsNeedsAcceptanceBeforeTheFirstRestart(t *testing.T) {
	t.Parallel()
	edits := []string{"min.insync.replicas=1", "log.retention.hours=1", "offsets.retention.minutes=1", "log.cleaner.delete.retention.ms=1"}
	for _, edit := range edits {
		t.Run(edit, func(t *testing.T) {
			checkpointAt(t, "load").fork(t, func(f *fixture) {
				f.c.EditLine(2, edit)
				f.c.EditLine(3, "num.io.threads=16") // needs no acceptance
				time.Sleep(time.Minute)
				_, held := f.attend(5*time.Minute, func(s status.Status) bool { return s.Step != nil }, f.approveOffers)
				asks := strings.Contains(held.Story.Headline, "of broker 2 was") && strings.Contains(banner(held), "migrator node accept")
				if held.Step != nil || !asks {
					f.t.Fatalf("the plan is not held for the edit: %s", banner(held))
				}
				f.node("accept", 2)
				ok, last := f.attend(10*time.Minute, isOffered("hybrid"), f.approveOffers)
				f.require("the end of load", ok, last)
				key, value, _ := strings.Cut(edit, "=")
				f.runsWith(2, key, value)
			})
		})
	}
}

func TestRevert_VoidsTheSoakAndIsNoMetadataStall(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "finalize").fork(t, func(f *fixture) {
		before, begun := f.m.Status().Canary.LongestMetadataStallMS, time.Now()
		f.revert(cluster.Load)
		f.expect("the end of the revert", isOffered("hybrid"))
		took := time.Since(begun)
		time.Sleep(10 * time.Second)
		if stall := f.m.Status().Canary.LongestMetadataStallMS; stall > max(before, float64(took.Milliseconds())/2) {
			t.Errorf("a revert of %s has a metadata stall of %.0f ms", took, stall)
		}
		entries, err := f.store.Read()
		f.must(err)
		pack, err := evidence.Build(entries, f.cfg)
		if f.must(err); len(pack.Voided) != 1 || !pack.Voided[0].Soak || !pack.Voided[0].Drills {
			t.Errorf("voided: %+v", pack.Voided)
		}
	})
}
