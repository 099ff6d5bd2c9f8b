package orchestrate_test

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/simcluster"
)

// stage is a point of a migration at which a fault strikes.
type stage struct {
	name    string
	reached func(status.Status) bool
}

func stages() []stage {
	offered := func(name string) stage {
		return stage{name + " offered", func(s status.Status) bool { return s.RunStatus == status.NeedsApproval && s.Plan.Name == name }}
	}
	running := func(name string, kind plan.StepKind) stage {
		return stage{name + " " + string(kind), func(s status.Status) bool {
			if s.Step == nil || strings.Contains(s.Detail, gates.FailoverSafe) { // the stop of a controller first waits for a scan
				return false
			}
			inPlan := s.Plan.Name == name || name == "revert" && s.Plan.Revert
			return s.Step.Kind == kind && inPlan
		}}
	}
	return []stage{offered("initial"), running("initial", plan.Provision), offered("load"), running("load", plan.Roll), offered("hybrid"), running("hybrid", plan.Roll),
		running("dual-write", plan.DrillStep), running("dual-write", plan.SoakEnd), offered("finalize"), running("finalize", plan.Roll), running("revert", plan.Roll),
		{"finished", func(s status.Status) bool { return s.RunStatus == status.Finished }}}
}

func stageNamed(name string) stage {
	return stages()[slices.IndexFunc(stages(), func(s stage) bool { return s.name == name })]
}

// momentFaults are the simulator's faults. next is a broker that no open step restarts.
func momentFaults() map[string]func(c *simcluster.Cluster, next int32) {
	const long = 24 * time.Hour
	everyBroker := func(do func(c *simcluster.Cluster, id int32)) func(*simcluster.Cluster, int32) {
		return func(c *simcluster.Cluster, _ int32) {
			for id := range int32(3) {
				do(c, id+1)
			}
		}
	}
	out := map[string]func(*simcluster.Cluster, int32){
		"none":                 func(*simcluster.Cluster, int32) {},
		"broker crashes":       func(c *simcluster.Cluster, id int32) { c.Crash(id, true) },
		"all brokers crash":    everyBroker(func(c *simcluster.Cluster, id int32) { c.Crash(id, true) }),
		"broker lags":          func(c *simcluster.Cluster, id int32) { c.Lag(id, true) },
		"no broker catches up": everyBroker(func(c *simcluster.Cluster, id int32) { c.Lag(id, true) }),
		"host unreachable":     func(c *simcluster.Cluster, id int32) { c.Hide(simcluster.Unreachable, id, false, long) },
		"file edited":          func(c *simcluster.Cluster, id int32) { c.EditLine(id, "num.io.threads=16") },
		"file endangered":      func(c *simcluster.Cluster, id int32) { c.Edit(id) },
		"two brokers crash":    func(c *simcluster.Cluster, _ int32) { c.Crash(2, true); c.Crash(3, true) },
		"controller crashes":   func(c *simcluster.Cluster, _ int32) { c.Crash(3003, true) },
		"quorum lost":          func(c *simcluster.Cluster, _ int32) { c.Crash(3002, true); c.Crash(3003, true) },
		"failover":             func(c *simcluster.Cluster, _ int32) { c.Failover() },
		"leaders fail":         func(c *simcluster.Cluster, _ int32) { c.FailLeaders("Unable to apply a record") },
		"start race":           func(c *simcluster.Cluster, _ int32) { c.Race(3001, 99) },
		"one ZooKeeper down":   func(c *simcluster.Cluster, _ int32) { c.ZooKeeper(2) },
		"ZooKeeper down":       func(c *simcluster.Cluster, _ int32) { c.ZooKeeper(1) },
		"copy hangs":           func(c *simcluster.Cluster, _ int32) { c.FailCopy(true) },
		"configs hidden":       func(c *simcluster.Cluster, _ int32) { c.TellNoSettings(true) },
		"dies at start": everyBroker(func(c *simcluster.Cluster, id int32) {
			c.DieAfterStart(id, 99, time.Second, "No space left on device")
		}),
		"does not stop":         everyBroker(func(c *simcluster.Cluster, id int32) { c.SlowStop(id, long) }),
		"loses a config":        everyBroker(func(c *simcluster.Cluster, id int32) { c.LoseSetting(id, "min.insync.replicas") }),
		"drops dynamic configs": everyBroker(func(c *simcluster.Cluster, id int32) { c.DropDynamic(id, cluster.KRaft, 99) }),
		"ISR freezes":           everyBroker(func(c *simcluster.Cluster, id int32) { c.Freeze(id) }),
		"ISR change lost":       func(c *simcluster.Cluster, id int32) { c.LoseISRChange(id) },
		"loads slowly":          everyBroker(func(c *simcluster.Cluster, id int32) { c.LoadSlowly(id, 5*time.Minute) }),
		"requests time out":     func(c *simcluster.Cluster, _ int32) { c.TimeOutRequests(4 * time.Minute) },
		"sync hangs":            func(c *simcluster.Cluster, _ int32) { c.ImpairSync(1, simcluster.SyncHangs) },
		"volume missing":        func(c *simcluster.Cluster, id int32) { time.AfterFunc(4*time.Minute+29*time.Second, c.WipeDisk(id)) },
		"writes lost": func(c *simcluster.Cluster, _ int32) {
			c.LoseWrites()
			c.CreateTopic(simcluster.Topic{Name: "refunds", Partitions: 1, Replicas: 3, MinISR: 2}, nil)
		},
	}
	for _, kind := range simcluster.FactKinds() {
		out["no "+string(kind)] = func(c *simcluster.Cluster, _ int32) { c.Hide(kind, 0, false, long) }
		out["stale "+string(kind)] = func(c *simcluster.Cluster, _ int32) { c.Hide(kind, 0, true, long) }
	}
	return out
}

func TestBanner_KeepsTheDiagnosis(t *testing.T) {
	for _, tt := range []struct {
		stage, fault string
		after        time.Duration
		want         string // a regular expression
	}{
		{"load roll", "broker lags", 4 * time.Minute, `^\[Blocked, none\] Broker 3 has not rejoined the ISR after 4 min\. .*timed out.*logs simulated --node 3.*ends automatically`},
		{"load roll", "loses a config", 4 * time.Minute, `^\[Blocked, none\] Broker 1 has lost configs\. \| min.insync.replicas was "2"`},
		{"load roll", "configs hidden", 90 * time.Second, `data that migrator cannot read\. \| broker 1's configs: not authorized.* \| Check`},
		{"load roll", "dies at start", 90 * time.Second, `^\[Critical, critical\] Broker 1 exited after it was started`},
		{"hybrid roll", "quorum lost", 4 * time.Minute, `^\[Critical, critical\] The controller quorum has no majority.*\| (\(1\) )?Run .*Do not restart running brokers.*continues automatically.*revert: on-hold`},
		{"hybrid roll", "ZooKeeper down", 4 * time.Minute, `^\[Critical, critical\] ZooKeeper is unreachable\. .*\| (\(1\) )?Restore the ZooKeeper ensemble.*continues automatically.*revert: on-hold`},
		{"hybrid offered", "no machine facts", 90 * time.Second, `^\[Action required, warning\] The migration is waiting for data that migrator cannot read.*for the hosts of`},
		{"hybrid offered", "all brokers crash", 8 * time.Second, `^\[Action required, none\] All brokers are unavailable.*every client request`},
		{"hybrid roll", "all brokers crash", 8 * time.Second, `All brokers are unavailable.*\| Start brokers 2 and 3 .*node-restore`},
		{"finalize roll", "no broker catches up", 8 * time.Second, `^\[Observing, none\].*below min ISR.*Finalize continues`},
		{"dual-write soak-end", "no broker facts", 3 * time.Second, `Soak in progress.*revert: unknown`},
		{"finalize offered", "leaders fail", 270 * time.Second, `has logged \d+ faults.*Find the exception`},
		{"hybrid offered", "all brokers crash", 30 * time.Second, `^\[Critical, critical\] All brokers are unavailable`},
		{"hybrid offered", "no broker facts", 30 * time.Second, `migrator cannot reach brokers.*The canary can write`},
		{"hybrid offered", "no quorum facts", 30 * time.Second, `No controller reports the state of the quorum`},
		{"hybrid offered", "stale quorum facts", 45 * time.Second, `No controller reports the state of the quorum.*no recent response`},
		{"load roll", "broker lags", 8 * time.Second, `^\[Waiting, none\] Waiting for broker 3`},
		{"hybrid roll", "drops dynamic configs", 90 * time.Second, `migrator stopped it; do not start it manually \|`},
		{"dual-write drill", "controller crashes", 90 * time.Second, `drill is overdue.*stops no further controller`},
		{"dual-write drill", "controller crashes", 45 * time.Second, `warning\] Controller 3003 is (down|unreachable)`},
		{"hybrid offered", "stale zookeeper facts", 90 * time.Second, `^\[Action required, warning\]`},
		{"hybrid offered", "one ZooKeeper down", 8 * time.Second, `^\[Action required, none\] A ZooKeeper server is down.*zk3:2181.*Do not approve`},
		{"load offered", "quorum lost", 30 * time.Second, `no majority.*revert: available`},
		{"hybrid offered", "quorum lost", 30 * time.Second, `no majority.*revert: on-hold`},
		{"finalize offered", "writes lost", 90 * time.Second, `Do not revert or finalize.*revert: unsafe`},
		{"finalize offered", "leaders fail", 8 * time.Second, `has no leader.*revert: on-hold`},
		{"revert roll", "leaders fail", 90 * time.Second, `failing repeatedly.*restarts no further node`},
		{"hybrid offered", "writes lost", 90 * time.Second, `Do not revert or finalize.*migrator migration compare simulated.*revert: unsafe`},
		{"finished", "no quorum facts", 8 * time.Second, `first signs of a controller quorum outage`},
		{"revert roll", "writes lost", 90 * time.Second, `Nothing is lost meanwhile`},
		{"load roll", "quorum lost", 30 * time.Second, `brokers do not use the quorum yet`},
		{"finalize roll", "none", 100 * time.Millisecond, `revert: unknown`},
		{"hybrid roll", "none", 2 * time.Second, `nothing \|.* revert: after-step`},
		{"revert roll", "dies at start", 90 * time.Second, `exited after it was started.*already restored.*revert: in-progress`},
		{"hybrid offered", "controller crashes", 8 * time.Second, `Controller 3003 is down\. .*quorum status simulated.*whether a start is safe`},
		{"revert roll", "ISR freezes", 4 * time.Minute, `a Kafka bug keeps.*\| Override the gate isr-without-batch; waiting does not help`},
		{"dual-write soak-end", "leaders fail", 4 * time.Minute, `controller 300\d has logged \d+ faults`},
		{"dual-write soak-end", "writes lost", 18 * time.Second, `ZooKeeper and KRaft differ.*topic refunds is only in the metadata log`},
		{"dual-write soak-end", "one ZooKeeper down", 8 * time.Second, `clock has been paused.*A ZooKeeper server is down.*\| Bring the named servers back`},
	} {
		t.Run(tt.stage+"/"+tt.fault, func(t *testing.T) {
			t.Parallel()
			at := stageNamed(tt.stage)
			strike(t, at, tt.fault, []time.Duration{tt.after}, func(s status.Status) {
				if !regexp.MustCompile(tt.want).MatchString(banner(s)) {
					t.Errorf("got %s\nwant %s", banner(s), tt.want)
				}
			})
		})
	}
}

func TestStatus_ReportsTheQuorumWhileABrokerIsStopped(t *testing.T) {
	at := stageNamed("hybrid roll")
	strike(t, at, "does not stop", []time.Duration{30 * time.Second}, func(s status.Status) {
		if !strings.HasPrefix(s.Story.Why, "controlled shutdown is in progress") || s.Quorum == nil || s.Quorum.Alive != 3 {
			t.Errorf("quorum %+v during %s", s.Quorum, banner(s))
		}
	})
}

func TestBanner_TimeLeftFollowsTheRestartsSoFar(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newFixture(t, simcluster.New(simcluster.Options{Seed: 1, Brokers: 9, Restart: 40 * time.Second}), simcluster.NewStore()).start()
		estimate := *r.reachStage(stage{"the fourth restart", func(s status.Status) bool { return strings.Contains(s.Story.Headline, "(4 of 9)") }}).ETASeconds
		begun := time.Now()
		r.reachStage(stage{"the next plan", func(s status.Status) bool { return s.Plan != nil && s.Plan.Name == "hybrid" }})
		if took := time.Since(begun).Seconds(); estimate < 0.8*took || estimate > 1.2*took {
			t.Errorf("%.0f s were announced, and %.0f s were needed", estimate, took)
		}
	})
}

func TestBanner_AgeOfRunningIsThatOfThePlan(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newFixture(t, simcluster.New(simcluster.Options{Seed: 1}), simcluster.NewStore()).start()
		restarting := func(part string) stage {
			return stage{part, func(s status.Status) bool { return strings.Contains(s.Story.Headline, part) }}
		}
		_, first := r.reachStage(restarting("(1 of 3)")).Label()
		_, last := r.reachStage(restarting("(3 of 3)")).Label()
		if !first.Equal(*last) {
			t.Errorf("running since %s at the first broker, and since %s at the last", first, last)
		}
	})
}

// strike injects a fault at a stage, and reads the status after each wait.
func strike(t *testing.T, at stage, fault string, waits []time.Duration, read func(status.Status)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		c := simcluster.New(simcluster.Options{Seed: 1, Soak: soakFor(at)})
		r := newFixture(t, c, simcluster.NewStore()).start()
		reached := r.reachStage(at)
		if reached.Step != nil && reached.Step.Kind == plan.DrillStep {
			synctest.Wait() // a drill checks the quorum once more before it stops the controller
		}
		momentFaults()[fault](c, idleBroker(reached))
		for _, wait := range waits {
			time.Sleep(wait)
			synctest.Wait()
			read(r.m.Status())
		}
	})
}

func soakFor(at stage) time.Duration {
	if strings.HasPrefix(at.name, "dual-write") {
		return time.Hour
	}
	return 5 * time.Second
}

func (f *fixture) reachStage(at stage) status.Status {
	f.t.Helper()
	ok, s := f.attend(time.Hour, at.reached, func(s status.Status) deed {
		switch {
		case s.RunStatus != status.NeedsApproval:
			return nil
		case strings.HasPrefix(at.name, "revert") && s.Plan.Name == "dual-write":
			return func(ctx context.Context) error { return turnBack(ctx, f.m, s.Name, cluster.Initial) }
		default:
			return f.advance(s)
		}
	})
	if !ok {
		f.t.Fatalf("%s was not reached: %s", at.name, s.Detail)
	}
	return s
}

func TestHistory_NamesWhatAnAlarmObserved(t *testing.T) {
	for _, tt := range []struct {
		stage, want string
		fault       func(*simcluster.Cluster)
	}{
		{"load offered", "A broker is not registered in ZooKeeper.", func(c *simcluster.Cluster) { c.Crash(3, true) }},
		{"hybrid offered", gates.MissingFile, func(c *simcluster.Cluster) { c.Reinstall(3) }},
	} {
		synctest.Test(t, func(t *testing.T) {
			c, store := simcluster.New(simcluster.Options{Seed: 1}), simcluster.NewStore()
			r := newFixture(t, c, store).start()
			r.reachStage(stageNamed(tt.stage))
			tt.fault(c)
			time.Sleep(time.Minute)
			synctest.Wait()
			if blocks := packOf(t, c, store).Blocked; len(blocks) != 1 || blocks[0].Headline != tt.want {
				t.Errorf("%s: recorded %+v, want %q", tt.stage, blocks, tt.want)
			}
		})
	}
}

func TestBanner_OffersTheLogOfTheNodeThatFailed(t *testing.T) {
	strike(t, stageNamed("initial provision"), "controller crashes", []time.Duration{90 * time.Second}, func(s status.Status) {
		if got := s.Commands()[0].CLI; got != "migrator node logs simulated --node 3003" {
			t.Errorf("%s is offered for %s", got, banner(s))
		}
	})
}

func idleBroker(s status.Status) int32 {
	if s.Step != nil && slices.Contains(s.Step.Batch, 3) {
		return 2
	}
	return 3
}

func banner(s status.Status) string {
	label, _ := s.Label()
	text := fmt.Sprintf("[%s, %s] %s | %s | %s", label, s.Severity, s.Story.Headline, s.Story.Why, s.Story.ToDo)
	for _, c := range s.OtherProblems() {
		text += " | also: " + c.Headline
	}
	return text + " | " + s.Armed + " | revert: " + string(s.Revert.Availability)
}

var word = regexp.MustCompile(`\S*\pL\S*`)

var internals = regexp.MustCompile(`\b[0-9a-f]{12,}\b|\boffset \d|(^|[ (])/(migration|controller|brokers)\b`)

// brokenBannerRules checks what a program can check of a banner.
func brokenBannerRules(s status.Status) []string {
	var broken []string
	rule := func(isBroken bool, text string) {
		if isBroken {
			broken = append(broken, text)
		}
	}
	story := s.Story
	trouble := slices.ContainsFunc(s.Problems, func(p status.Problem) bool { return p.Severity != status.SeverityNone && !p.Recovering && !p.Transient }) || story.State == status.StoryStopped
	rule(len(word.FindAllString(strings.TrimPrefix(story.Headline, "Reverting: "), -1)) > 12, "the headline has more than 12 words")
	rule(story.ToDo == "", "there is no action")
	rule(trouble && story.Why == "", "trouble has no cause")
	rule(trouble && needsNoAction(story.ToDo), "trouble needs no action")
	rule(internals.MatchString(story.Headline+" "+story.Why), "a hash, an offset or a znode is shown")
	rule(unnamedNode.MatchString(story.Headline), "the node is not named")
	for _, g := range gates.All() {
		rule(namesGate(story.Why, g.Name), "the cause names a gate")
	}
	return broken
}

var unnamedNode = regexp.MustCompile(`restarted (node|broker)`)

func needsNoAction(todo string) bool {
	return todo == "nothing" || strings.HasPrefix(todo, "No action")
}

func namesGate(text, gate string) bool {
	forms := []string{gate + ": cannot", gate + " unknown:", gate + " fail:", "gate " + gate}
	return strings.HasPrefix(text, gate+":") || slices.ContainsFunc(forms, func(form string) bool { return strings.Contains(text, form) })
}

// The rules forbid phrases, so a rewording would otherwise disable them silently.
func TestBannerRules_MatchTheCurrentWording(t *testing.T) {
	batchGates := []string{gates.Running, gates.Restarted, gates.ModeReached, gates.CaughtUp, gates.NoFatal, gates.SettingsInForce,
		gates.ISRAsBefore, gates.ScramLoaded, gates.RemoteLogsLoaded, gates.SettingsPlanned, gates.VersionReached, gates.SameIdentity}
	for _, g := range gates.All() {
		if unnamedNode.MatchString(g.Fault) != slices.Contains(batchGates, g.Name) {
			t.Errorf("%s: unnamedNode and batchGates disagree about %q", g.Name, g.Fault)
		}
	}
	at := stageNamed("load roll")
	strike(t, at, "no broker catches up", []time.Duration{8 * time.Second}, func(s status.Status) {
		if !needsNoAction(s.Story.ToDo) {
			t.Errorf("needsNoAction does not match %q", s.Story.ToDo)
		}
		if !slices.ContainsFunc(s.Gates, func(g status.Gate) bool { return namesGate(s.Detail, g.Name) }) {
			t.Errorf("namesGate does not match %q", s.Detail)
		}
	})
}
