package lab_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/history/evidence"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/lab"
	"migrator/internal/server/notify"
	"migrator/test/monitoring/promtest"
)

// onCall is an operator whose service reports to a webhook and to a real Prometheus.
type onCall struct {
	*operator
	prometheus *promtest.Server

	mu       sync.Mutex
	messages []notify.Message
}

func newOnCall(t *testing.T, c *lab.Cluster, o lab.YAMLOptions, scrape time.Duration) *onCall {
	t.Helper()
	oc := &onCall{}
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var m notify.Message
		if err := json.NewDecoder(r.Body).Decode(&m); err != nil {
			t.Error(err)
		}
		t.Logf("%s webhook: %s: %s | %s | %s", time.Now().Format("15:04:05.0"), m.Kind, m.Headline, m.Why, m.ToDo)
		oc.mu.Lock()
		defer oc.mu.Unlock()
		oc.messages = append(oc.messages, m)
	}))
	t.Cleanup(hook.Close)
	o.CanaryInterval = "500ms"
	oc.operator = newOperatorOf(t, c, o.Name, c.MigrationsYAML(o)+fmt.Sprintf("    notify: {receivers: [{name: pager, kind: webhook, url: %q}]}\n", hook.URL))
	oc.prometheus = promtest.Start(t, promtest.Options{Target: "http://" + oc.listen, Interval: scrape})
	return oc
}

func (oc *onCall) received(kind notify.Kind) int {
	oc.mu.Lock()
	defer oc.mu.Unlock()
	return len(slices.DeleteFunc(slices.Clone(oc.messages), func(m notify.Message) bool { return m.Kind != kind }))
}

// sawNoTrouble fails if anything was reported so far. A slow step reflects the load on the test
// host, so it does not count.
func (oc *onCall) sawNoTrouble() {
	oc.t.Helper()
	raised := oc.prometheus.Query(`max_over_time(migrator_condition{condition!="step-slow"}[1h]) > 0`)
	if alerts := oc.prometheus.Fired("warning", "critical"); len(raised)+len(alerts)+oc.received(notify.Critical)+oc.received(notify.Warning) > 0 {
		oc.t.Errorf("a healthy migration raised the conditions %v and the alerts %v, or sent a notification about them", raised, alerts)
	}
}

// outage is a fault on real processes, and its repair.
type outage struct {
	name       string
	want       status.ConditionID
	nodes      []string
	begin, end func(context.Context, string) error
}

func controllersKilled(c *lab.Cluster) outage {
	return outage{"controller majority killed", status.QuorumUnavailable, []string{"3001", "3002"}, c.Kill, c.Start}
}

func zooKeeperStopped(c *lab.Cluster) outage {
	return outage{"ZooKeeper stopped", status.ZooKeeperUnavailable, c.ZooKeeperNames(), c.Stop, c.Start}
}

func brokersFrozen(c *lab.Cluster) outage {
	return outage{"two brokers frozen", status.BrokersUnavailable, []string{"1", "2"}, c.Pause, c.Resume}
}

// migrationVersionOutdated has the effect of a write to /migration whose response was lost. It
// ends only through the remedy that the status advises.
func migrationVersionOutdated(t *testing.T, c *lab.Cluster) outage {
	rewrite := func(_ context.Context, path string) error {
		put(t, connectZooKeeper(t, c), path, func(now string) []byte { return []byte(now) })
		return nil
	}
	return outage{"outdated version of /migration", status.DualWriteStopped, []string{"/migration"}, rewrite, func(context.Context, string) error { return nil }}
}

// failsOverIfAdvised follows the status for an outdated version of /migration, which any
// ZooKeeper outage can cause. It reports whether it has restarted the controller.
func (oc *onCall) failsOverIfAdvised() bool {
	oc.t.Helper()
	const kafkaLine = "KRaft Migration ZNode failed"
	for _, c := range oc.status().Conditions() {
		if c.ID != status.DualWriteStopped || !strings.Contains(c.Action, kafkaLine) {
			continue
		}
		if active := []string{fmt.Sprint(c.Nodes[0])}; oc.logged(c.Nodes[0], kafkaLine) > 1 {
			oc.apply(active, oc.c.Stop)
			oc.apply(active, oc.c.Start)
			return true
		}
	}
	return false
}

func (oc *onCall) apply(nodes []string, do func(context.Context, string) error) {
	oc.t.Helper()
	for _, name := range nodes {
		if err := do(oc.t.Context(), name); err != nil {
			oc.t.Fatal(err)
		}
	}
}

// awaitAll waits for several signals at once, and logs when each came.
func (oc *onCall) awaitAll(what string, limit time.Duration, signals map[string]func() bool) {
	oc.t.Helper()
	begun, took := time.Now(), map[string]time.Duration{}
	defer func() { oc.t.Logf("%s: %v", what, took) }()
	oc.until(what, limit, func() bool {
		for name, arrived := range signals {
			if _, done := took[name]; !done && arrived() {
				took[name] = time.Since(begun).Round(time.Second)
			}
		}
		return len(took) == len(signals)
	})
}

// survives brings an outage about, and wants it reported and resolved on every channel.
func (oc *onCall) survives(where string, o outage) {
	oc.t.Helper()
	critical, resolved := oc.received(notify.Critical), oc.received(notify.Resolved)
	oc.apply(o.nodes, o.begin)
	oc.awaitAll(where+", "+o.name+", reported", time.Minute, map[string]func() bool{
		"status": func() bool {
			return slices.ContainsFunc(oc.status().Conditions(), func(c status.Condition) bool { return c.ID == o.want })
		},
		"webhook": func() bool { return oc.received(notify.Critical) > critical },
		"alert": func() bool {
			return slices.ContainsFunc(oc.prometheus.Firing("critical"), func(a promtest.Alert) bool { return a.Name == "MigratorCritical" })
		},
	})
	for _, args := range [][]string{{"status", oc.name, "--exit-code"}, {"migration", "wait", oc.name, "--for", "running"}} {
		exit, out, errs := oc.ask(args...)
		if exit != 3 {
			oc.t.Errorf("%v exited %d, want 3:\n%s%s", args, exit, out, errs)
		}
		if args[1] == "wait" {
			oc.t.Log("\n" + out)
		}
	}
	oc.apply(o.nodes, o.end)
	failedOver := false
	oc.awaitAll(where+", "+o.name+", resolved", 2*time.Minute, map[string]func() bool{
		"status": func() bool {
			s := oc.status()
			return s.Severity == status.SeverityNone && s.RunStatus != status.Blocked
		},
		"webhook": func() bool {
			failedOver = failedOver || oc.failsOverIfAdvised()
			return oc.received(notify.Resolved) > resolved
		},
		"alert": func() bool { return len(oc.prometheus.Firing("critical")) == 0 },
	})
	if incidents := oc.evidence().Incidents; !slices.ContainsFunc(incidents, func(i evidence.Incident) bool {
		return slices.ContainsFunc(i.Conditions, func(c record.Condition) bool { return c.ID == string(o.want) && c.Until.After(c.Since) })
	}) {
		oc.t.Errorf("the evidence has no resolved %s: %+v", o.want, incidents)
	}
	if exit, out, errs := oc.ask("status", oc.name, "--exit-code"); exit != 0 && exit != 4 {
		oc.t.Errorf("after the outage, status exited %d:\n%s%s", exit, out, errs)
	}
	select {
	case err := <-oc.ended:
		oc.t.Fatalf("the service ended: %v", err)
	default:
	}
}

// pausesAfter pauses the migration once a step of that kind has stopped its node.
func (oc *onCall) pausesAfter(step func(status.Status) bool) {
	oc.t.Helper()
	oc.drive(5*time.Minute, func(s status.Status) bool { return s.Step != nil && s.Step.StoppedNode() && step(s) })
	oc.command("pause")
	oc.drive(2*time.Minute, func(s status.Status) bool { return s.RunStatus == status.Paused })
}

func (oc *onCall) command(verb string) {
	oc.t.Helper()
	if exit, out, errs := oc.ask(verb, oc.name); exit != 0 {
		oc.t.Fatalf("%s exited %d: %s%s", verb, exit, out, errs)
	}
}

// Each phase has a cluster of its own, so that -run can pick one. The service polls at
// its default interval, and Prometheus at a usual one.
func TestOnCall_OutagesAreReportedAndResolved(t *testing.T) {
	nightly(t)
	t.Parallel()
	rolls := func(p cluster.Phase, after int) func(status.Status) bool {
		return func(s status.Status) bool {
			done := slices.DeleteFunc(slices.Clone(s.Plan.Steps), func(st status.StepView) bool { return st.Kind != plan.Roll || st.State != "done" })
			return s.Plan.Phase == p && s.Step.Kind == plan.Roll && len(done) == after
		}
	}
	for where, reach := range map[string]func(*onCall){
		"initial":    func(oc *onCall) { oc.drive(3*time.Minute, complete(cluster.Initial)) },
		"load":       func(oc *onCall) { oc.drive(5*time.Minute, complete(cluster.Load)) },
		"hybrid":     func(oc *onCall) { oc.pausesAfter(rolls(cluster.Hybrid, 0)) },
		"dual-write": func(oc *onCall) { oc.drive(8*time.Minute, complete(cluster.DualWrite)) },
		"finalize":   func(oc *onCall) { oc.pausesAfter(rolls(cluster.Finalize, 2)) },
		"finished":   func(oc *onCall) { oc.drive(10*time.Minute, finished) },
	} {
		t.Run(where, func(t *testing.T) {
			t.Parallel()
			c := startCluster(t, lab.Options{})
			oc := newOnCall(t, c, lab.YAMLOptions{Name: "payments", Soak: "5s", GoodPolls: 1, DrillKinds: []string{"clean", "crash"}}, 15*time.Second)
			reach(oc)
			if s := oc.status(); where != "finished" && string(*s.Phase) != where {
				t.Fatalf("the phase is %s", *s.Phase)
			}
			oc.sawNoTrouble()
			oc.survives(where, controllersKilled(c))
			if where == "finished" {
				oc.apply(c.ZooKeeperNames(), c.Stop) // as status advises; the next outage must still resolve
			} else {
				oc.survives(where, zooKeeperStopped(c))
			}
			oc.survives(where, brokersFrozen(c))
			if where == "load" {
				oc.survives(where, migrationVersionOutdated(t, c))
			}
		})
	}
}
