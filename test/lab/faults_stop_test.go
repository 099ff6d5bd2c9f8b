package lab_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/lab"
)

// brokerSession shortens the waits after a broker is killed. It equals KRaft's default.
const brokerSession = 9 * time.Second

func shortBrokerSession() []string {
	return []string{fmt.Sprint("zookeeper.session.timeout.ms=", brokerSession.Milliseconds())}
}

// The cases share a cluster: the first three each use one step of the plan load, and the
// last one uses the revert. Each can also run alone.
func TestInterruptedStop_LeavesTheClusterAvailable(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{ExtraBroker: shortBrokerSession()})
	stops, yaml := recordStops(t, c, c.MigrationsYAML(lab.YAMLOptions{Name: "payments", Soak: "1h", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "3m", CanaryInterval: "500ms"}))
	op := newOperatorOf(t, c, "payments", yaml)
	l := &stopLab{operator: op, owner: t, stops: stops, originals: op.files(c.BrokerIDs())}
	op.drive(3*time.Minute, offers("load"))

	l.scenario("ServiceKilledAndBrokerStartedManually", l.killServiceAfterStop)
	l.scenario("CommandLost", l.loseStopCommand)
	l.scenario("ServiceFrozenBeyondItsLock", l.freezeServiceDuringLostStop)
	l.scenario("SIGTERMWhileControllersStop", l.terminateDuringRevert)
}

type stopLab struct {
	*operator
	owner     *testing.T // owns what outlives a case
	stops     *stopRecorder
	originals map[int32]string
}

func (l *stopLab) scenario(name string, run func()) {
	passed := l.owner.Run(name, func(t *testing.T) {
		l.t = t
		defer func() { l.t = l.owner }()
		run()
	})
	if !passed {
		l.owner.FailNow() // the cluster is in an unknown state
	}
}

// nextStop starts or resumes the plan load, and returns its next stop command.
func (l *stopLab) nextStop() stopCall {
	l.t.Helper()
	seen := len(l.stops.calls())
	if s := l.status(); s.RunStatus == status.Paused {
		l.must("resume", l.name)
	} else {
		l.advance(l.drive(time.Minute, offers("load")))
	}
	return l.awaitStop(seen)
}

// awaitStop returns the stop command that follows those already seen.
func (l *stopLab) awaitStop(seen int) stopCall {
	l.t.Helper()
	l.until("a stop command runs", 2*time.Minute, func() bool { return len(l.stops.calls()) > seen })
	return l.stops.calls()[seen]
}

// failAnotherBroker kills a broker other than the given one.
func (l *stopLab) failAnotherBroker(not int32) int32 {
	l.t.Helper()
	other := not%3 + 1
	l.killNode(fmt.Sprint(other))
	return other
}

func (l *stopLab) killServiceAfterStop() {
	l.dies(death{orchestrate.AfterEffect, plan.Stop})
	seq := l.status().Seq
	stop := l.nextStop()
	l.until("the service dies after the stop", time.Minute, func() bool { return l.died(0) })
	startAndWait(l.t, l.c, fmt.Sprint(stop.node))
	failed := l.failAnotherBroker(stop.node)
	l.start()
	l.waitsForGates(stop, failed, seq)
	l.finishesStep(stop, failed)
}

func (l *stopLab) loseStopCommand() {
	seq := l.status().Seq
	release := l.stops.hold()
	defer release()
	l.stops.loseNext()
	stop := l.nextStop()
	failed := l.failAnotherBroker(stop.node)
	release()
	l.waitsForGates(stop, failed, seq)
	l.finishesStep(stop, failed)
}

// The first service reaches the mirror through a link. Without the link it cannot see
// the takeover there, so only the lock in ZooKeeper can stop it.
func (l *stopLab) freezeServiceDuringLostStop() {
	t := l.t
	mirror, mount := l.owner.TempDir(), filepath.Join(t.TempDir(), "mount")
	if err := os.Symlink(mirror, mount); err != nil {
		t.Fatal(err)
	}
	l.signal(syscall.SIGTERM)
	l.awaitExit(time.Minute)
	l.mirror = mount
	l.start()
	l.polls(2)

	seq := l.status().Seq
	release := l.stops.hold()
	defer release()
	l.stops.loseNext()
	stop := l.nextStop()
	l.signal(syscall.SIGSTOP)
	release()
	if err := os.Remove(mount); err != nil {
		t.Fatal(err)
	}
	failed := l.failAnotherBroker(stop.node)

	old := l.operator
	old.mirror, old.t = mirror, l.owner
	l.operator = old.standby()
	l.t, old.t, l.refused = t, t, old.refused
	defer func() { old.t = l.owner }()
	l.answers()
	l.showsGate(gates.OneDriver, "pass", "")

	old.signal(syscall.SIGCONT)
	old.showsGate(gates.OneDriver, "fail", "")
	old.polls(30) // longer than the 10 s for which the executor watches a lost command
	l.waitsForGates(stop, failed, seq)
	l.finishesStep(stop, failed)
	for _, call := range l.stops.calls() {
		if call.caller == stop.caller && call.at.After(stop.at) {
			t.Errorf("the old service acted without the lock: %s", call)
		}
	}
	old.kill()
}

// stopOutcome is the first recorded outcome of a node's stop action.
func stopOutcome(events []record.Event, node int32) *record.Event {
	for _, e := range events {
		if e.Body.Outcome != nil && e.Body.Outcome.Action == fmt.Sprint("stop-", node) {
			return &e
		}
	}
	return nil
}

func (l *stopLab) stoppedNothingSince(stop stopCall) {
	l.t.Helper()
	calls := l.stops.calls()
	if last := calls[len(calls)-1]; last.at.After(stop.at) {
		l.t.Fatalf("a stop was repeated while another broker was down: first the %s, then the %s", stop, last)
	}
}

// waitsForGates checks that an interrupted stop is not repeated while another broker is down.
func (l *stopLab) waitsForGates(stop stopCall, failed int32, seq uint64) {
	l.t.Helper()
	var outcome *record.Event
	l.until("the interrupted stop has an outcome", time.Minute, func() bool {
		l.stoppedNothingSince(stop)
		outcome = stopOutcome(l.events(seq), stop.node)
		return outcome != nil
	})
	if o := outcome.Body.Outcome; o.OK || !o.NotBegun {
		l.t.Errorf("the outcome of the stop is %+v, want not_begun", *o)
	}
	l.until("the journal has a retried entry", time.Minute, func() bool {
		return slices.ContainsFunc(l.events(outcome.Seq), func(e record.Event) bool { return e.Kind == record.KindRetried })
	})
	l.showsGate(gates.NoOtherDown, "fail", brokerName(failed))
	l.awaitSessionExpiry(failed)
	l.polls(6)
	l.stoppedNothingSince(stop)
	if !l.brokerRuns(stop.node) {
		l.t.Fatalf("broker %d is down beside broker %d", stop.node, failed)
	}
}

// finishesStep starts the failed broker. The step must then continue without an operator.
// The plan is paused afterward, so that the next case has the next step.
func (l *stopLab) finishesStep(stop stopCall, failed int32) {
	l.t.Helper()
	seen, pid := len(l.stops.calls()), nodePID(l.c, fmt.Sprint(stop.node))
	startAndWait(l.t, l.c, fmt.Sprint(failed))
	if again := l.awaitStop(seen); again.node != stop.node {
		l.t.Fatalf("the plan continued with the %s, want broker %d", again, stop.node)
	}
	l.until("the broker has stopped", time.Minute, func() bool { return nodePID(l.c, fmt.Sprint(stop.node)) != pid })
	l.must("pause", l.name)
	l.drive(3*time.Minute, func(s status.Status) bool {
		return s.RunStatus == status.Paused && slices.Contains(s.BrokersIn(cluster.ZKMigrating), stop.node)
	})
}

func (l *stopLab) terminateDuringRevert() {
	t := l.t
	if l.status().RunStatus == status.Paused {
		l.must("resume", l.name)
	}
	seq := l.drive(4*time.Minute, complete(cluster.Load)).Seq
	seen := len(l.stops.calls())
	release := l.stops.hold()
	defer release()
	l.approveRevert()
	if stop := l.awaitStop(seen); !slices.Contains(l.c.ControllerIDs(), stop.node) {
		t.Fatalf("the revert began with the %s, want a controller", stop)
	}
	l.signal(syscall.SIGTERM)
	release()
	if code := l.awaitExit(2 * time.Minute); code != 0 {
		t.Errorf("the service exited %d, want 0", code)
	}
	exited := time.Now()

	if l.znode("/controller").EphemeralOwner == 0 || l.znode("/migration").Czxid != 0 {
		running := slices.DeleteFunc(l.c.ControllerIDs(), func(id int32) bool { return !l.brokerRuns(id) })
		t.Fatalf("the service exited before a broker was the controller; controllers %v are running", running)
	}
	if _, err := adminOf(t, l.c).CreateTopic(t.Context(), 1, 3, nil, "after-sigterm"); err != nil {
		t.Errorf("create a topic after the service exited: %v", err)
	}
	l.start()
	if !slices.ContainsFunc(l.events(seq), func(e record.Event) bool {
		return e.Body.StepDone != nil && e.Body.StepDone.Step == "follow" && e.Time.Before(exited)
	}) {
		t.Error("the step follow was not done when the service exited")
	}
	l.drive(4*time.Minute, reverted)
	l.isPlainZooKeeper(l.originals)
}
