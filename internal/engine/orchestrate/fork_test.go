package orchestrate_test

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
)

// fork continues a copy of a migration, so that many cases share the way to their start.
type fork struct {
	healing
	cfg config.Migration
	// onEntry is called on the service's loop before each journal entry.
	onEntry atomic.Pointer[func(record.Body)]
}

// worldAt migrates four brokers with hooks until the named plan is offered.
func worldAt(t *testing.T, offered string) world {
	return worldOf(t, offered, simcluster.Options{Seed: 1, Brokers: 4, Hooks: true, Topics: []simcluster.Topic{{Name: "orders", Partitions: 4, Replicas: 3, MinISR: 2}}})
}

func worldOf(t *testing.T, offered string, o simcluster.Options) (w world) {
	simulate(t, o, func(h *healing) {
		h.reach(isOffered(offered))
		h.end()
		w = world{name: offered, at: time.Now(), c: h.c.Orphan(), s: h.store.Copy()}
	})
	return w
}

// fork runs a test from the moment at which the world's plan is offered.
func (w world) fork(t *testing.T, test func(*fork)) {
	w.forkUnaudited(t, func(f *fork) {
		test(f)
		if broken := f.c.Violations(); len(broken) > 0 {
			f.t.Errorf("rules were broken: %v", broken)
		}
	})
}

// forkUnaudited is for tests whose own faults break the simulator's rules.
func (w world) forkUnaudited(t *testing.T, test func(*fork)) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(w.at))
		f := &fork{healing: healing{t: t, c: w.c.Orphan(), store: w.s.Copy()}, cfg: w.c.Migration()}
		f.start()
		defer func() { f.end() }()
		f.expect("the offer", isOffered(w.name))
		test(f)
	})
}

// forkEach runs all tests in the long suite. If short names some, a plain run has only those.
func (w world) forkEach(t *testing.T, tests map[string]func(*fork), short ...string) {
	if isNightly() || len(short) == 0 {
		short = slices.Sorted(maps.Keys(tests))
	}
	for _, name := range short {
		t.Run(name, func(t *testing.T) { w.fork(t, tests[name]) })
	}
}

func (f *fork) start() {
	f.run = beginWith(f.t, f.cfg, f.c, f.store, afterEntry, func(_ uint64, _ string, b record.Body) bool {
		if call := f.onEntry.Load(); call != nil {
			(*call)(b)
		}
		return false
	})
}

// restart starts another service, whose migrations.yaml has the edits.
func (f *fork) restart(edits ...func(*config.Migration)) {
	f.end()
	for _, edit := range edits {
		edit(&f.cfg)
	}
	f.start()
	f.expect("a poll", func(s status.Status) bool { return s.ObservedAt != nil })
}

// before runs an event once, just before an action whose "step/action" has the prefix.
func (f *fork) before(prefix string, event func()) {
	once := sync.OnceFunc(event)
	f.onEntry.Store(new(func(b record.Body) {
		if b.Intent != nil && strings.HasPrefix(b.Intent.Step+"/"+b.Intent.Action, prefix) {
			once()
		}
	}))
}

// expect waits for a status without giving any command.
func (f *fork) expect(what string, holds func(status.Status) bool) status.Status {
	f.t.Helper()
	ok, last := f.await(10*time.Minute, holds)
	if !ok {
		f.t.Fatalf("waiting for %s: %s\n%+v\n%s\n%s", what, last.Detail, last.Story, notPassing(last), tail(f.store, 6))
	}
	return last
}

func (f *fork) as(user string, c orchestrate.Command) {
	f.t.Helper()
	if err := doAsApprover(f.t, f.run, user, c); err != nil {
		f.t.Fatalf("%s: %v", c.Verb, err)
	}
}

func (f *fork) give(verb orchestrate.Verb) {
	f.t.Helper()
	f.as("ann", orchestrate.Command{Verb: verb})
}

func (f *fork) approve(user string, at time.Time) {
	f.t.Helper()
	s := f.expect("an offer", hasRunStatus(status.NeedsApproval))
	f.as(user, orchestrate.Command{Verb: orchestrate.Advance, Digest: s.Plan.Digest, At: at})
}

// approveAndPause leaves the offered plan paused before its first stop.
func (f *fork) approveAndPause() {
	f.t.Helper()
	f.approve("ann", time.Time{})
	f.give(orchestrate.Pause)
	f.expect("the pause", hasRunStatus(status.Paused))
}

func (f *fork) revert(to cluster.Phase) {
	f.t.Helper()
	if err := turnBack(f.t.Context(), f.m, f.cfg.Name, to); err != nil {
		f.t.Fatal(err)
	}
}

func (f *fork) override(names ...string) {
	f.t.Helper()
	for _, gate := range names {
		f.expect("a failure of "+gate, func(s status.Status) bool { return gateReads(s, gate, "fail") })
		f.as("ann", orchestrate.Command{Verb: orchestrate.Advance, Accept: gate, Reason: "known"})
	}
}

// lose kills a broker and declares it lost.
func (f *fork) lose(id int32) {
	f.t.Helper()
	f.c.Crash(id, true)
	time.Sleep(30 * time.Second) // its session expires
	f.as("ann", orchestrate.Command{Verb: orchestrate.Advance, Accept: nodeName(id), Reason: "hardware"})
}

// stops counts the stop commands of the steps whose IDs have the prefix.
func (f *fork) stops(prefix string) (n int) {
	for _, e := range f.c.Effects() {
		if e.Action.Kind == plan.Stop && strings.HasPrefix(e.Step, prefix) {
			n++
		}
	}
	return n
}

// stopsNothing fails if a node is stopped during the events, or within a minute after them.
func (f *fork) stopsNothing(events func()) {
	f.t.Helper()
	before := f.stops("")
	events()
	if time.Sleep(time.Minute); f.stops("") != before {
		f.t.Fatalf("a node was stopped: %s\n%s", f.m.Status().Detail, tail(f.store, 6))
	}
}
