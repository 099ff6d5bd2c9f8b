package orchestrate_test

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
)

// scenario is one step whose journal positions are explored.
type scenario struct {
	name    string
	plan    string        // the plan that contains the step
	kind    plan.StepKind // its first step of this kind; empty: the plan is scheduled, not started
	options simcluster.Options
	skips   int // so many steps of that kind precede it
	// revertAt reports when the operator turns back on the way to the step.
	revertAt     func(status.Status) bool
	stopsNothing bool // no stop command follows, so none can be lost
	// member prepares broker 4 for the scenario's plan, which then suspends the soak.
	member func(*simcluster.Cluster, int32)
	// exclude takes broker 4 out of the cluster before the revert.
	exclude   func(*searchRun) bool
	unlisted  bool // broker 4 has never been part of the cluster or of migrations.yaml
	approvals int
	// manualUntil is the plan before which an operator has migrated the cluster by hand.
	manualUntil string
	// exitsIn is the plan whose change makes the first broker exit.
	exitsIn  string
	overruns bool   // a running plan does not wait for the next change window
	critical bool   // the simulated application runs, and is marked as critical
	themed   bool   // only searchThemes select its events
	only     string // the general events that it plays; empty: all

	once    sync.Once
	world   checkpoint
	running plan.Plan // in that world
}

const backToInitial = "back-to-initial"

func searchScenarios() []*scenario {
	// The revert is approved during the metadata migration, which completes during the freeze hook.
	slowCopy := simcluster.Options{Hooks: true, HookTime: 8 * time.Second, CopyTime: 12 * time.Second}
	journey := simcluster.Options{From: "3.9.2"}
	migrated := isOffered("hybrid")
	copying := func(s status.Status) bool { return strings.HasPrefix(s.Story.Headline, "Kafka is migrating") }
	flagless := func(s status.Status) bool { // both followers are about to run without the flag
		return s.Plan != nil && s.Plan.Name == "finalize" && slices.ContainsFunc(s.Plan.Steps, func(v status.StepView) bool { return v.State == "done" })
	}
	return slices.Concat([]*scenario{
		{name: "provision", plan: "initial", kind: plan.Provision, stopsNothing: true},
		{name: "broker-roll", plan: "hybrid", kind: plan.Roll, options: simcluster.Options{Hooks: true, HookTime: 2 * time.Second}},
		{name: "protected-stop", plan: "hybrid", kind: plan.Roll, options: withAcksOne(), skips: 1},
		{name: "adaptive-batch", plan: "hybrid", kind: plan.Roll, options: simcluster.Options{Brokers: 6, Roll: config.Roll{Batch: config.Adaptive, WarmUp: 4 * time.Second}}},
		{name: "hold", plan: "load", kind: plan.Hold, stopsNothing: true},
		{name: "load-roll", plan: "load", kind: plan.Roll},
		{name: "copy", plan: "load", kind: plan.Copy, stopsNothing: true},
		{name: "drill", plan: "dual-write", kind: plan.DrillStep},
		{name: "long-sync", plan: "dual-write", kind: plan.DrillStep, options: simcluster.Options{Size: facts.ZKSize{Users: 1500, Read: time.Millisecond, Write: 2 * time.Millisecond}}},
		{name: "soak", plan: "dual-write", kind: plan.SoakEnd, stopsNothing: true},
		{name: "join", plan: plan.NodeReplace, kind: plan.Roll, options: simcluster.Options{Brokers: 4}, member: func(c *simcluster.Cluster, id int32) { c.WipeDisk(id) }, stopsNothing: true},
		{name: "leave", plan: plan.NodeRemove, kind: plan.Membership, options: simcluster.Options{Brokers: 4}, member: (*simcluster.Cluster).Evacuate},
		{name: "scheduled", plan: "finalize"},
		{name: "controller-roll", plan: "finalize", kind: plan.Roll},
		{name: "freeze-hook", plan: backToInitial, kind: plan.Freeze, options: slowCopy, revertAt: copying},
		{name: "flag-back", plan: backToInitial, kind: plan.FlagBack, revertAt: flagless},
		{name: "drain", plan: backToInitial, kind: plan.Drain, revertAt: migrated},
		{name: "stop-controllers", plan: backToInitial, kind: plan.StopControllers, revertAt: migrated},
		{name: "compare", plan: backToInitial, kind: plan.Compare, revertAt: migrated, stopsNothing: true},
		{name: "znodes", plan: backToInitial, kind: plan.Znodes, revertAt: migrated, stopsNothing: true},
		{name: "follow", plan: backToInitial, kind: plan.Follow, revertAt: migrated},
		{name: "raise", plan: "features", kind: plan.Raise, options: journey, stopsNothing: true},
		{name: "retire", plan: "retire", kind: plan.Retire, options: journey, stopsNothing: true},
		{name: "adopt-roll", plan: plan.Adoption, kind: plan.Roll, manualUntil: "hybrid"},
		{name: "revert-roll", plan: backToInitial, kind: plan.Roll, revertAt: migrated},
	}, hostScenarios(), themedScenarios(), procedureScenarios(), restorationScenarios())
}

// hostScenarios repeat steps on other kinds of host, with the events that reach the executor.
func hostScenarios() []*scenario {
	systemd := simcluster.Options{Manager: simcluster.Systemd}
	all := []*scenario{
		{name: "systemd-provision", plan: "initial", kind: plan.Provision, options: systemd, stopsNothing: true, only: "kill"},
		{name: "systemd-roll", plan: "hybrid", kind: plan.Roll, options: systemd},
		{name: "systemd-drill", plan: "dual-write", kind: plan.DrillStep, options: systemd},
		{name: "systemd-stop", plan: backToInitial, kind: plan.StopControllers, options: systemd, revertAt: isOffered("hybrid"), only: "kill window-end"},
		{name: "init-roll", plan: "hybrid", kind: plan.Roll, options: simcluster.Options{Manager: simcluster.InitScript, LogCommands: true}},
		{name: "tiered-roll", plan: "hybrid", kind: plan.Roll, only: "kill pause takeover revert",
			options: simcluster.Options{Tiered: true, Roll: config.Roll{Batch: "node", Leaders: config.AfterBatch}}},
		{name: "only-controller", plan: "dual-write", kind: plan.DrillStep, options: simcluster.Options{Controllers: 1}, only: "kill pause"},
		{name: "notifications", plan: "dual-write", kind: plan.SoakEnd, options: simcluster.Options{Notices: true}, stopsNothing: true, only: "kill takeover"},
		{name: "install-roll", plan: catalog.Software, kind: plan.Roll, options: simcluster.Options{From: "3.6.2", Manager: simcluster.Systemd}},
		{name: "watch", plan: catalog.Upgrade, kind: plan.Watch, options: simcluster.Options{From: "3.9.2"}, stopsNothing: true, only: "kill pause"},
	}
	for _, s := range all {
		s.only = cmp.Or(s.only, "kill window-end start-by-hand stop-unconfirmed")
	}
	return all
}

// procedureScenarios are the steps that differ with the procedure documented, or with a drill in load.
func procedureScenarios() []*scenario {
	guide := simcluster.Options{Procedure: config.Documented}
	const repairs = "kill pause takeover revert controller-fails scram-deleted states-lost"
	return []*scenario{
		{name: "documented-provision", plan: "initial", kind: plan.Provision, options: guide, stopsNothing: true, only: "kill pause revert"},
		{name: "documented-load-roll", plan: "load", kind: plan.Roll, options: guide, only: "kill pause takeover revert controller-fails broker-fails"},
		{name: "documented-copy", plan: "load", kind: plan.Copy, options: guide, stopsNothing: true},
		{name: "documented-roll", plan: "hybrid", kind: plan.Roll, options: guide, only: repairs},
		{name: "documented-drill", plan: "dual-write", kind: plan.DrillStep, options: guide, only: repairs},
		{name: "documented-finalize", plan: "finalize", kind: plan.Roll, options: guide, only: repairs},
		{name: "documented-drain", plan: backToInitial, kind: plan.Drain, options: guide, revertAt: isOffered("hybrid"), only: repairs},
		{name: "load-drill", plan: "load", kind: plan.DrillStep, options: simcluster.Options{DrillPhases: []cluster.Phase{cluster.Load, cluster.DualWrite}}},
	}
}

// restorationScenarios begin with the step whose broker exits, or with the restoration of that broker.
func restorationScenarios() []*scenario {
	const interruptions = "kill sigterm takeover pause revert"
	return []*scenario{
		{name: "exit-roll", plan: "hybrid", kind: plan.Roll, exitsIn: "hybrid", only: interruptions},
		{name: "restore-hybrid", plan: plan.NodeRestore, kind: plan.Roll, exitsIn: "hybrid"},
		{name: "restore-load", plan: plan.NodeRestore, kind: plan.Roll, exitsIn: "load", only: interruptions, options: simcluster.Options{Procedure: config.Documented, Hooks: true}},
		{name: "restore-batch", plan: plan.NodeRestore, kind: plan.Roll, exitsIn: "hybrid", only: interruptions, options: simcluster.Options{Brokers: 6, ByRack: true, Hooks: true}},
		{name: "restore-revert", plan: plan.NodeRestore, kind: plan.Roll, exitsIn: backToInitial, only: interruptions, revertAt: isOffered("dual-write")},
		{name: "restore-edit", plan: plan.NodeRestore, kind: plan.Roll, exitsIn: plan.NodeRestart, only: interruptions,
			options: simcluster.Options{Hooks: true, Soak: time.Minute}},
		{name: "restore-software", plan: plan.NodeRestore, kind: plan.Roll, exitsIn: catalog.Software, only: "kill sigterm takeover pause", options: simcluster.Options{From: "3.6.2", Manager: simcluster.Systemd}},
	}
}

func themedScenarios() []*scenario {
	four := simcluster.Options{Brokers: 4, Topics: []simcluster.Topic{{Name: "orders", Partitions: 4, Replicas: 3, MinISR: 1}}}
	hooked := four
	hooked.Hooks, hooked.HookTime = true, 5*time.Second // long enough for a broker to start
	lost := (*searchRun).declareLost
	removed := func(r *searchRun) bool {
		defer r.c.SwitchOff(spareBroker)
		return r.removeBroker() && r.waitUntil(time.Minute, func() bool { return isOffered("dual-write")(r.status()) })
	}
	prepared := func(r *searchRun) bool { r.c.ConfigureLike(spareBroker, 1); return true }
	all := []*scenario{
		{name: "member-roll", plan: "hybrid", kind: plan.Roll, options: four},
		{name: "critical-roll", plan: "hybrid", kind: plan.Roll, critical: true},
		{name: "member-soak", plan: "dual-write", kind: plan.SoakEnd, options: four},
		{name: "finalize-hook", plan: "finalize", kind: plan.Freeze, options: simcluster.Options{Hooks: true, HookTime: 5 * time.Second}, overruns: true},
		{name: "first-approval", plan: "finalize", approvals: 2},
		{name: "lost-roll", kind: plan.Roll, options: four, exclude: lost},
		{name: "lost-drain", kind: plan.Drain, options: four, exclude: lost},
		{name: "lost-stop", kind: plan.StopControllers, options: hooked, exclude: lost},
		{name: "lost-znodes", kind: plan.Znodes, options: four, exclude: lost},
		{name: "lost-follow", kind: plan.Follow, options: four, exclude: lost},
		{name: "removed-roll", kind: plan.Roll, options: four, exclude: removed},
		{name: "removed-stop", kind: plan.StopControllers, options: four, exclude: removed},
		{name: "unlisted-roll", kind: plan.Roll, options: four, exclude: prepared, unlisted: true},
		{name: "unlisted-stop", kind: plan.StopControllers, options: four, exclude: prepared, unlisted: true},
	}
	for _, s := range all {
		if s.themed = true; s.exclude != nil {
			s.plan, s.revertAt = backToInitial, isOffered("dual-write")
		}
	}
	return all
}

// migration is the scenario's migrations.yaml before any event.
func (s *scenario) migration(c *simcluster.Cluster) config.Migration {
	m := c.Migration()
	m.Approvals = s.approvals
	if s.critical {
		m.Gates.CriticalGroups = []string{"billing"}
	}
	m.Nodes = slices.DeleteFunc(slices.Clone(m.Nodes), func(n config.Node) bool { return s.unlisted && n.ID == spareBroker })
	return m
}

// prepared returns the cluster and the journal just before the step opens. Cases work on copies.
func (s *scenario) prepared(t *testing.T) checkpoint {
	s.once.Do(func() { synctest.Test(t, s.prepare) })
	if s.world.c == nil {
		t.Fatalf("scenario %s could not be prepared", s.name)
	}
	return s.world
}

func (s *scenario) prepare(t *testing.T) {
	o := s.options
	// A slow poll halves the cost of a case, and leaves room for events during a poll.
	o.Seed, o.Reading, o.Soak, o.FailedElections = 1, 900*time.Millisecond, cmp.Or(o.Soak, 10*time.Second), 20
	if o.Topics == nil {
		o.Topics = []simcluster.Topic{{Name: "orders", Partitions: 3, Replicas: 3, MinISR: 2}}
	}
	c := simcluster.New(o)
	if s.manualUntil != "" {
		h := newFixture(t, c, simcluster.NewStore()).start()
		h.reach(isOffered(s.manualUntil))
		h.end()
		c.AsIfByHand(omittedByHand)
	}
	if s.critical {
		c.StartApplication()
	}
	c.Audit()
	if s.unlisted {
		c.Evacuate(spareBroker)
		c.SwitchOff(spareBroker)
		c.DeclareLost(spareBroker, true)
		time.Sleep(noticeTime)
	}
	r := &searchRun{scenario: s, hosts: hosts{t: t, c: c, cfg: s.migration(c), store: simcluster.NewStore()}}
	store, captured := r.store, make(chan checkpoint, 1)
	capture := sync.OnceFunc(func() { captured <- checkpoint{at: time.Now(), c: c.Orphan(), s: store.Copy()} })
	var running plan.Plan
	var opened int
	r.onEntry = func(_ record.Kind, b record.Body, _ bool) {
		if b.Approved != nil {
			running = b.Approved.Plan
		}
		if _, ok := s.opens(running, b); ok {
			if opened++; opened > s.skips {
				capture()
			}
		}
	}
	r.start()
	defer r.close()
	reached := r.waitUntil(time.Hour, func() bool {
		switch st := r.active.m.Status(); {
		case len(captured) > 0:
		case s.revertAt != nil && !r.orders().Revert && s.revertAt(st):
			if s.exclude != nil && !s.exclude(r) {
				t.Fatalf("scenario %s: the broker was not excluded:\n%s", s.name, strings.Join(r.trace, "\n"))
			}
			if s.exitsIn == backToInitial {
				c.RejectChanges(1)
			}
			r.pause()
			r.waitUntil(time.Minute, func() bool { return r.revert(cluster.Initial) })
		case s.member != nil && soaks(st):
			s.member(c, 4)
			(&fixture{t: t, m: r.active.m}).node(strings.TrimPrefix(s.plan, "node-"), 4)
		case s.exitsIn == plan.NodeRestart && soaks(st):
			operator := &fixture{t: t, m: r.active.m}
			c.RejectChanges(1)
			c.EditLine(1, "num.partitions=7")
			r.wait(3 * time.Second)
			operator.node("accept", 1)
			c.AcceptEdits()
			operator.node("restart", 1)
		case s.kind == "" && isOffered(s.plan)(st):
			capture()
		case st.RunStatus == status.NeedsApproval:
			if st.Plan.Name == s.exitsIn {
				c.RejectChanges(st.Plan.Steps[slices.IndexFunc(st.Plan.Steps, func(v status.StepView) bool { return v.Kind == plan.Roll })].Batch[0])
			}
			r.approve(st.Plan.Name, st.Plan.Digest, time.Time{})
		}
		return len(captured) > 0
	})
	if broken := c.Violations(); !reached || len(broken) > 0 {
		t.Fatalf("scenario %s: step reached: %t, violations: %v\n%s\n%s", s.name, reached, broken, notPassing(r.status()), tail(store, 20))
	}
	s.world = <-captured
	state := fold(t, s.world.s) // a checkpoint spares each case the replay
	data, err := json.Marshal(state)
	if err != nil || s.world.s.SaveCheckpoint(state.Seq, data) != nil {
		t.Fatal(err)
	}
	if state.Run != nil {
		s.running = state.Run.Plan
	}
}

// opens returns the scenario's step if an entry opens it.
func (s *scenario) opens(running plan.Plan, b record.Body) (plan.Step, bool) {
	if b.Opened == nil || running.Called() != s.plan {
		return plan.Step{}, false
	}
	running, _ = running.Join(b.Opened.Step, b.Opened.With)
	step, _ := running.Step(b.Opened.Step)
	return step, step.Kind == s.kind && (step.MaxBatch == 0 || len(step.Batch) > 1)
}
