package demo

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
)

// play runs a demo in simulated time.
func play(t *testing.T, o Options, check func(*testing.T, *Demo)) {
	t.Helper()
	playScripts(t, o, nil, check)
}

// playScripts replaces the lineup, unless scripts is nil.
func playScripts(t *testing.T, o Options, scripts []script, check func(*testing.T, *Demo)) {
	t.Helper()
	t.Parallel()
	o.Clusters, o.Speed, o.DataDir, o.Log = max(o.Clusters, 1), 1, t.TempDir(), slog.New(slog.DiscardHandler)
	synctest.Test(t, func(t *testing.T) {
		if scripts == nil {
			scripts = lineup(o)
		}
		d, err := open(o, scripts)
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		var wg sync.WaitGroup
		wg.Go(func() { d.Play(ctx) })
		wg.Go(func() {
			if err := d.Service.Run(ctx, nil); err != nil {
				t.Error(err)
			}
		})
		defer func() {
			cancel()
			wg.Wait()
			if err := d.Service.Close(); err != nil {
				t.Error(err)
			}
			time.Sleep(time.Hour) // virtual time, in which an interrupted drill brings its controller back
		}()
		check(t, d)
	})
}

func awaitHeadline(t *testing.T, d *Demo, name, part string) status.Status {
	t.Helper()
	var s status.Status
	for range 600 {
		if s = d.cluster(name).machine.Status(); strings.Contains(s.Story.Headline, part) {
			return s
		}
		time.Sleep(500 * time.Millisecond)
	}
	t.Fatalf("%s never said %q; it says %q", name, part, s.Story.Headline)
	return s
}

func inject(t *testing.T, d *Demo, fault string) {
	t.Helper()
	if err := d.Inject(Name, fault); err != nil {
		t.Fatal(err)
	}
}

func TestDefaultClustersReachDifferentStates(t *testing.T) {
	play(t, Options{Clusters: DefaultClusters, Brokers: 6}, func(t *testing.T, d *Demo) {
		for _, want := range [][2]string{{"demo-payments", "Restarting broker"}, {Name, "Ready to provision"}, {"demo-search", "2 blocking findings"},
			{"demo-telemetry", "exited after it was started"}, {"demo-orders", "Soak in progress"}, {"demo-billing", "runs on KRaft"},
			{"demo-logs", "waiting for a change window"}, {"demo-maps", "Ready to migrate the metadata"}} {
			if s := awaitHeadline(t, d, want[0], want[1]); !s.Simulated {
				t.Errorf("%s is not marked as simulated", s.Name)
			}
		}
	})
}

func TestLineupHasUniqueNames(t *testing.T) {
	var names []string
	for _, s := range lineup(Options{Clusters: 100}) {
		names = append(names, s.name)
	}
	if unique := slices.Compact(slices.Sorted(slices.Values(names))); len(unique) != 100 || names[0] != Name {
		t.Errorf("names: %v", names)
	}
}

func TestScenarios(t *testing.T) {
	want := map[string]struct{ trouble, afterRepair string }{
		"blocked-preflight": {"Not ready to migrate", "Ready to provision"},
		"broker-failure":    {"Broker 1 exited", ""}, // the step needs a retry
		"lost-quorum":       {"no majority", "Ready to move the brokers"},
		Waves:               {"Ready to provision", ""},
		"upgrade":           {"with Kafka 4.", ""},
	}
	for _, name := range Scenarios() {
		t.Run(name, func(t *testing.T) {
			play(t, Options{Scenario: name}, func(t *testing.T, d *Demo) {
				if want[name].trouble == "" {
					t.Fatal("the scenario has no expectation")
				}
				awaitHeadline(t, d, Name, want[name].trouble)
				if after := want[name].afterRepair; after != "" {
					inject(t, d, repair)
					awaitHeadline(t, d, Name, after)
				}
			})
		})
	}
}

func TestAFailedBrokerHasALogAndContinuesAfterItsRepair(t *testing.T) {
	play(t, Options{Scenario: "broker-failure"}, func(t *testing.T, d *Demo) {
		awaitHeadline(t, d, Name, "Broker 1 exited")
		files, err := d.Service.Log(t.Context(), Name, 1, 1)
		if err != nil || len(files[0].Lines) != 1 || !strings.Contains(files[0].Lines[0], "No space left on device") {
			t.Errorf("log: %v, %v", files, err)
		}
		inject(t, d, repair)
		retryAfterRestoration(t, d)
		awaitHeadline(t, d, Name, "Ready to move the brokers")
	})
}

// retryAfterRestoration completes a restoration that has met the same fault, and repeats the step.
func retryAfterRestoration(t *testing.T, d *Demo) {
	t.Helper()
	retry := func() {
		if err := d.cluster(Name).machine.Do(t.Context(), orchestrate.Command{Verb: orchestrate.Retry, Actor: "test"}); err != nil {
			t.Fatal(err)
		}
	}
	headline := "was restored"
	if s := d.cluster(Name).machine.Status(); s.Blocked != nil && s.Plan.Name == "node-restore" {
		headline = "runs again"
		retry()
	}
	awaitHeadline(t, d, Name, headline)
	retry()
}

func TestEveryFaultShowsAndIsRepaired(t *testing.T) {
	want := map[string]string{
		"crash-broker": "Broker 3 is down", "lag-broker": "roker 3 ", "isolate-broker": "Broker 3 is unreachable", "edit-file": "file of broker 3 was modified",
		faultBadStart: "exited after it was started", faultRejected: "was restored", "hang-stop": "has not stopped", "crash-controller": "is down", faultQuorum: "no majority",
		"stop-zookeeper": "ZooKeeper is unreachable", "diverge": "diverged", "tune-file": "file of broker 3 was modified", "stop-application": "billing has not committed",
	}
	for _, f := range faults() {
		t.Run(f.id, func(t *testing.T) {
			play(t, Options{}, func(t *testing.T, d *Demo) {
				c := d.cluster(Name)
				approveUntil := func(reached func(status.Status) bool) {
					ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
					defer cancel()
					if err := c.approveUntil(ctx, reached); err != nil {
						t.Fatalf("%v: %+v", err, c.machine.Status().Story)
					}
				}
				if f.id == "stop-application" {
					time.Sleep(time.Minute) // the group becomes steady, in virtual time
				}
				approveUntil(func(s status.Status) bool { return s.Step != nil && s.Plan.Name == "hybrid" })
				inject(t, d, f.id)
				if want[f.id] == "" || len(d.Panel(Name).Injected) != 1 {
					t.Fatalf("no expectation, or not listed: %v", d.Panel(Name).Injected)
				}
				awaitHeadline(t, d, Name, want[f.id])
				inject(t, d, repair)
				if f.id == faultBadStart || f.id == faultRejected {
					retryAfterRestoration(t, d)
				}
				approveUntil(func(s status.Status) bool {
					return s.Plan != nil && s.Plan.Name == "dual-write" && s.Severity == status.SeverityNone
				})
			})
		})
	}
}

func TestAFaultThatCannotApplyIsRejected(t *testing.T) {
	play(t, Options{}, func(t *testing.T, d *Demo) {
		for fault, why := range map[string]string{faultQuorum: "no controller is running", "diverge": "dual write runs only", "other": "there is no fault"} {
			if err := d.Inject(Name, fault); err == nil || !strings.Contains(err.Error(), why) {
				t.Errorf("%s: %v, want %q", fault, err, why)
			}
		}
		if injected := d.Panel(Name).Injected; len(injected) > 0 {
			t.Errorf("listed as injected: %v", injected)
		}
	})
}

func TestPanel_NamesTheCrashedBroker(t *testing.T) {
	play(t, Options{}, func(t *testing.T, d *Demo) {
		awaitHeadline(t, d, Name, "Ready to provision")
		inject(t, d, "crash-broker")
		if got := d.Panel(Name).Injected; !slices.Equal(got, []string{"Broker 3 has crashed."}) {
			t.Errorf("injected: %q", got)
		}
	})
}
