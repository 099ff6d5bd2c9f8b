package orchestrate_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/base/calendar"
	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/engine/fleet"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/phases/schedule"
	"migrator/internal/rehearse/simcluster"
)

// startFleet runs clusters c0, c1 and so on in one service. They all have the same hosts and
// the same ensemble unless edit changes that.
func startFleet(t *testing.T, n, maxRolling int, o simcluster.Options, edit func(i int, m *config.Migration), rewire ...func(i int, d *orchestrate.Deps)) []*fleetMember {
	var all []*fleetMember
	var configs []config.Migration
	for i := range n {
		o.Name, o.Seed = fmt.Sprint("c", i), uint64(i)
		s := &fleetMember{fixture: newFixture(t, simcluster.New(o), simcluster.NewStore())}
		s.timeout = 2 * time.Hour // a member waits for the others
		edit(i, &s.cfg)
		all, configs = append(all, s), append(configs, s.cfg)
	}
	var f fleet.Fleet
	members := fleet.Members(configs, &f)
	f.Join(members, maxRolling)
	for i, s := range all {
		s.start(withDeps(func(d *orchestrate.Deps) {
			d.Fleet = members[i]
			for _, f := range rewire {
				f(i, d)
			}
		}))
	}
	return all
}

// onSite gives the nodes of a migration the SSH hosts of a site, which other clusters may share.
func onSite(m *config.Migration, site int) {
	m.Nodes = slices.Clone(m.Nodes)
	for i := range m.Nodes {
		m.Nodes[i].Access.Host = fmt.Sprintf("%s.site%d", m.Nodes[i].Host, site)
	}
}

func TestFleet_ACriticalClusterStopsThoseThatFollowIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := startFleet(t, 3, 0, simcluster.Options{}, func(i int, m *config.Migration) {
			if onSite(m, i); i > 0 {
				m.After = []string{fmt.Sprint("c", i-1)}
			}
		})
		first, last := all[0], all[2]
		last.approve("alice", time.Time{})
		if hold := last.m.Status().Hold; hold == nil || hold.Why != "c1 has not completed the plan initial" {
			t.Fatalf("hold: %+v", hold)
		}
		for _, s := range all[:2] {
			s.forth(turn{offered: cluster.Hybrid})
		}
		last.approve("alice", time.Time{})
		last.expect("the first restart", func(st status.Status) bool { return st.Step != nil && st.Step.Kind == plan.Roll })
		last.do(orchestrate.Command{Verb: orchestrate.Pause})
		first.c.Crash(3001, true)
		first.c.Crash(3002, true)
		first.expect("the outage", status.Status.Critical)
		last.do(orchestrate.Command{Verb: orchestrate.Resume})
		if st := last.expect("the hold", onHold); st.Hold.Why != "c0, which this cluster follows, is critical" || len(last.c.Serving()) < 3 {
			t.Fatalf("%+v, and %v serve", st.Hold, last.c.Serving())
		}
		first.c.Heal()
		last.offered()
	})
}

func TestFleet_ASharedEnsembleIsRetiredLast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := startFleet(t, 2, 0, simcluster.Options{From: "3.9.2"}, func(i int, m *config.Migration) { onSite(m, i) })
		ok, st := all[0].attend(2*time.Hour, onHold, func(st status.Status) deed {
			if st.RunStatus == status.NeedsApproval {
				return all[0].advance(st)
			}
			return nil
		})
		if !ok || st.Hold.Reason != schedule.Ensemble || st.Scheduled.Plan != "retire" {
			t.Fatalf("%s, %+v", st.Detail, st.Hold)
		}
		all[1].forth(turn{offered: cluster.Finalize})
		if st := all[0].m.Status(); st.Hold == nil {
			t.Fatalf("while c1 is in dual-write: %s", st.Detail)
		}
		all[1].approve("alice", time.Time{})
		all[0].expect("the retirement", func(st status.Status) bool { return st.Scheduled == nil && st.Hold == nil && st.Canceled == nil })
	})
}

// hungJournal never completes an append, so its state machine's loop stalls.
type hungJournal struct {
	orchestrate.Journal
	release <-chan struct{}
}

func (j hungJournal) Append(string, string, int, any, func(journal.Entry) error) (journal.Entry, error) {
	<-j.release
	return journal.Entry{}, errors.New("the disk hung")
}

func TestFleet_AStuckClusterSlowsNoOther(t *testing.T) {
	took := map[bool]time.Duration{}
	for _, stuck := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			release := make(chan struct{})
			defer close(release)
			all := startFleet(t, 2, 1, simcluster.Options{}, func(int, *config.Migration) {}, func(i int, d *orchestrate.Deps) {
				if stuck && i == 0 {
					d.Journal = hungJournal{d.Journal, release}
				}
			})
			begun := time.Now()
			all[1].forth(turn{offered: cluster.Finalize})
			if took[stuck] = time.Since(begun); (all[0].m.Status().Seq == 0) != stuck {
				t.Errorf("stuck is %v, but c0 is at entry %d", stuck, all[0].m.Status().Seq)
			}
		})
	}
	if took[true] > took[false]*11/10 {
		t.Errorf("in virtual time, %s beside a stuck cluster and %s beside a healthy one", took[true], took[false])
	}
}

// span is a step that restarts nodes, as a journal shows it.
type span struct {
	of         *fleetMember
	step       plan.Step
	start, end time.Time
}

// history reads when each plan of a migration started and ended, and its restarts.
func (s *fleetMember) history() (started, ended map[string]time.Time, spans []span) {
	started, ended = map[string]time.Time{}, map[string]time.Time{}
	entries, err := s.store.Read()
	s.must(err)
	var running plan.Plan
	var open span
	for _, e := range entries {
		var b record.Body
		if len(e.Body) > 0 {
			s.must(json.Unmarshal(e.Body, &b))
		}
		switch record.Kind(e.Kind) {
		case record.KindApproved:
			running, started[b.Approved.Plan.Called()] = b.Approved.Plan, e.Time
		case record.KindPlanDone:
			ended[running.Called()] = e.Time
		case record.KindOpened:
			step, _ := running.Step(b.Opened.Step)
			open = span{of: s, step: step}
		case record.KindIntent: // until then, a step can wait for the next window, and gives up its slot
			if open.start.IsZero() {
				open.start = e.Time
			}
		case record.KindStepDone:
			if open.end = e.Time; open.step.Restarts() {
				spans = append(spans, open)
			}
		}
	}
	return started, ended, spans
}

// Three waves with random faults, on the night on which Berlin's clocks skip from 02:00 to 03:00.
// Every two clusters share their hosts. The nightly run has 100 clusters of 30 brokers.
func TestFleet_ThreeWavesBreakNoRule(t *testing.T) {
	clusters, brokers, maxRolling := 6, 3, 2
	if isNightly() {
		clusters, brokers, maxRolling = 100, 30, 25
	}
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	// In UTC: from 00:58 to 01:00, where 02:30 is skipped; from 01:04 to 01:08; and from 01:12 on.
	windows := daily(true, 60+58, 2*60+30, 3*60+4, 3*60+8, 3*60+12, 24*60)
	windows.Zone = berlin
	night := time.Date(2000, 3, 26, 0, 0, 0, 0, time.UTC)
	var allowed []calendar.Window
	for pair := range slices.Chunk([]time.Duration{58, 60, 64, 68, 72, 22 * 60}, 2) {
		allowed = append(allowed, calendar.Window{Start: night.Add(pair[0] * time.Minute), End: night.Add(pair[1] * time.Minute)})
	}
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(night.Add(55 * time.Minute)))
		wave := func(i int) int { return 3 * i / clusters }
		all := startFleet(t, clusters, maxRolling, simcluster.Options{Brokers: brokers, ByRack: brokers > 3}, func(i int, m *config.Migration) {
			onSite(m, i/2)
			m.Windows = windows
			for j := range i {
				if wave(j) == wave(i)-1 && j%2 == i%2 {
					m.After = append(m.After, fmt.Sprint("c", j))
				}
			}
		})
		measureAtRest(t, time.Until(allowed[0].Start))
		var operators sync.WaitGroup
		for i, s := range all {
			operators.Go(func() { s.operate(rand.New(rand.NewPCG(1, uint64(i)))) })
		}
		operators.Wait()
		t.Logf("%d clusters finished after %s", clusters, time.Since(allowed[0].Start).Round(time.Minute))
		checkFleetRules(t, all, maxRolling, allowed)
	})
}

// measureAtRest logs what the service and the simulator use together while no plan runs.
func measureAtRest(t *testing.T, d time.Duration) {
	cpu := func() time.Duration {
		var usage syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
			t.Fatal(err)
		}
		return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
	}
	before := cpu()
	time.Sleep(d)
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	t.Logf("at rest: %.2f cores, %d MiB", float64(cpu()-before)/float64(d), (memory.Sys-memory.HeapReleased)>>20)
}

// operate approves every plan, and now and then lets a broker lag or crash for a while.
func (s *fleetMember) operate(random *rand.Rand) {
	for deadline := time.Now().Add(12 * time.Hour); time.Now().Before(deadline); time.Sleep(5 * time.Second) {
		switch st := s.m.Status(); {
		case st.RunStatus == status.Finished:
			return
		case st.RunStatus == status.NeedsApproval:
			if s.send(s.advance(st)) != nil {
				time.Sleep(retryDelay)
			}
		case st.RunStatus == status.Blocked:
			_ = s.m.Do(s.t.Context(), orchestrate.Command{Verb: orchestrate.Retry}) // a refusal is tried again
		case st.Step == nil && random.IntN(150) == 0:
			if id := int32(1 + random.IntN(3)); random.IntN(2) == 0 {
				s.c.Crash(id, false)
				s.crashes = append(s.crashes, crash{id, time.Now()})
			} else {
				s.c.Lag(id, true)
			}
			time.Sleep(30 * time.Second)
			s.c.Heal()
		}
	}
	s.t.Errorf("%s did not finish: %s", s.cfg.Name, s.m.Status().Detail)
}

func checkFleetRules(t *testing.T, all []*fleetMember, maxRolling int, allowed []calendar.Window) {
	inWindow := func(at time.Time) bool {
		return slices.ContainsFunc(allowed, func(w calendar.Window) bool { return !at.Before(w.Start) && at.Before(w.End) })
	}
	var spans []span
	ended := map[string]map[string]time.Time{}
	for _, s := range all {
		if broken := s.c.Violations(); len(broken) > 0 {
			t.Errorf("%s: %s", s.cfg.Name, strings.Join(broken, "\n"))
		}
		started, done, own := s.history()
		ended[s.cfg.Name], spans = done, append(spans, own...)
		for name, at := range started {
			if !inWindow(at) {
				t.Errorf("%s started %s outside a window, at %s", s.cfg.Name, name, at)
			}
			for _, other := range s.cfg.After {
				if end := ended[other][name]; end.IsZero() || at.Before(end) {
					t.Errorf("%s started %s before %s had completed it", s.cfg.Name, name, other)
				}
			}
		}
	}
	most := 0
	for _, a := range spans {
		at := 1
		for _, b := range spans {
			if b.of == a.of || b.start.After(a.start) || !b.end.After(a.start) {
				continue
			}
			at++
			if slices.ContainsFunc(a.hosts(), func(host string) bool { return slices.Contains(b.hosts(), host) }) {
				t.Errorf("%s %s and %s %s ran on one host at %s", a.of.cfg.Name, a.step.ID, b.of.cfg.Name, b.step.ID, a.start)
			}
		}
		if most = max(most, at); !inWindow(a.start) && !a.followsItsCrash() {
			t.Errorf("%s %s began outside a window, at %s", a.of.cfg.Name, a.step.ID, a.start)
		}
	}
	if most != maxRolling {
		t.Errorf("at most %d clusters restarted nodes at once; max_rolling is %d", most, maxRolling)
	}
}

// crash is a broker that the test has stopped for 30 seconds.
type crash struct {
	node int32
	at   time.Time
}

// followsItsCrash reports that the only node of the batch was down, which needs no window.
func (s span) followsItsCrash() bool {
	return slices.ContainsFunc(s.of.crashes, func(c crash) bool {
		return slices.Equal(s.step.Batch, []int32{c.node}) && !s.start.Before(c.at) && s.start.Sub(c.at) < 30*time.Second+s.of.cfg.Gates.MaxFactAge
	})
}

func (s span) hosts() (hosts []string) {
	for _, n := range s.of.cfg.Nodes {
		if slices.Contains(s.step.Batch, n.ID) || s.step.Kind == plan.DrillStep && n.Role == cluster.Controller {
			hosts = append(hosts, n.Access.Host)
		}
	}
	return hosts
}

// fleetMember is one migration of a fleet.
type fleetMember struct {
	*fixture
	crashes []crash
}
