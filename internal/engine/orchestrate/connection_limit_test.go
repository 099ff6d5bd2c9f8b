package orchestrate_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
)

// withAcksOne has a producer with acks=1. The simulator's rules fail a test in which it loses records.
func withAcksOne() simcluster.Options {
	return simcluster.Options{Seed: 1, AcksOne: "orders", Roll: config.Roll{Batch: "node", Leaders: config.AfterBatch},
		Topics: []simcluster.Topic{{Name: "orders", Partitions: 3, Replicas: 3, MinISR: 2}}}
}

func setsLimit(b record.Body) bool { return b.Intent != nil && b.Intent.Limit != nil }

func removesLimit(b record.Body) bool { return b.Repair != nil && b.Repair.LimitRemoved != nil }

// limitsUntil returns how many stops announce a limit on the way.
func (f *fixture) limitsUntil(offered string) (limits int) {
	f.onEntry.Store(new(func(b record.Body) {
		if setsLimit(b) {
			limits++
		}
	}))
	f.reachUnblocked(isOffered(offered))
	f.onEntry.Store(nil)
	if left := f.c.Limited(); len(left) > 0 {
		f.t.Errorf("brokers %v still have a limit", left)
	}
	return limits
}

// killWhileLimited returns a running broker whose limit is in effect, and no service.
func (f *fixture) killWhileLimited() int32 {
	f.restart(killedAt(meanwhile, func(_ uint64, _ string, b record.Body) bool { return setsLimit(b) }))
	f.expect("the offer", isOffered("hybrid"))
	f.approve("anna", time.Time{})
	<-f.ended
	time.Sleep(time.Second) // dual write delivers it
	limited := f.c.Limited()
	if len(limited) != 1 {
		f.t.Fatalf("brokers %v have a limit", limited)
	}
	return limited[0]
}

func warningsOf(s status.Status) string {
	var all []string
	for _, step := range s.Plan.Steps {
		all = append(all, step.Warnings...)
	}
	return strings.Join(all, "\n")
}

func TestProtectedStop_IsUsedOnlyWhereRecordsWouldBeLost(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		topic, procedure, refusal string
		limits                    int
		warning                   string
	}{
		"acks=1":                 {topic: "orders", limits: 2}, // the first broker has no successor in KRaft mode
		"idempotent":             {},
		"documented":             {topic: "orders", procedure: config.Documented, warning: "such producers: orders."},
		"documented, idempotent": {procedure: config.Documented, warning: "no such producer now"},
		"refused":                {topic: "orders", refusal: "no broker configs", warning: "(no broker configs)"},
	} {
		t.Run(name, func(t *testing.T) {
			o := withAcksOne()
			o.AcksOne, o.Procedure = tt.topic, tt.procedure
			simulate(t, o, func(f *fixture) {
				f.c.RefuseBrokerConfigs(tt.refusal)
				warnings := warningsOf(f.reach(isOffered("hybrid")))
				if !strings.Contains(warnings, tt.warning) || strings.Count(warnings, "acks=1") != min(len(tt.warning), 1) {
					t.Errorf("the plan warns: %q", warnings)
				}
				if limits := f.limitsUntil("dual-write"); limits != tt.limits {
					t.Errorf("%d limits, want %d", limits, tt.limits)
				}
			})
		})
	}
}

func TestAdoption_SuspendsRebalancingWhileItCanLoseRecords(t *testing.T) {
	t.Parallel()
	for next, restarts := range map[string]int{"hybrid": 3, "dual-write": 0} {
		checkpointOf(t, next, withAcksOne()).fork(t, func(f *fixture) {
			f.byHand(configgen.RebalanceIntervalKey, func() {})
			warnings := warningsOf(f.reach(isOffered(next)))
			if stops := f.stops(catalog.Correct); stops != restarts || strings.Contains(warnings, "acks=1") {
				f.t.Errorf("after %d restarts, %s warns: %q", stops, next, warnings)
			}
			f.reach(hasRunStatus(status.Finished))
			if file := string(f.c.FileOf(3001)); strings.Contains(file, configgen.SuspendedRebalancing) {
				f.t.Errorf("rebalancing is still suspended after finalize:\n%s", file)
			}
		})
	}
}

func TestProtectedStop_PlanNamesControllersThatStillRebalance(t *testing.T) {
	t.Parallel()
	checkpointOf(t, "hybrid", withAcksOne()).fork(t, func(f *fixture) {
		f.acceptLine(3001, configgen.RebalanceIntervalKey+"=300")
		if warnings := warningsOf(f.reach(isOffered("hybrid"))); !strings.Contains(warnings, configgen.SuspendedRebalancing) {
			f.t.Errorf("the plan warns: %q", warnings)
		}
	})
}

func TestProtectedStop_EndsItsLimit(t *testing.T) {
	t.Parallel()
	checkpointOf(t, "hybrid", withAcksOne()).forkEach(t, map[string]func(*fixture){
		"and restores the broker's own values": func(f *fixture) {
			own := map[string]string{"max.connections": "5000", "listener.name.plaintext.max.connections": "4000", "num.io.threads": "9"}
			for id := range int32(3) {
				for key, value := range own {
					f.c.AlterBroker(id+1, map[string]*string{key: &value})
				}
			}
			f.awaitPoll()
			f.limitsUntil("dual-write")
			for id := range int32(3) {
				if got := f.c.BrokerConfigs(id + 1); !maps.Equal(got, own) {
					f.t.Errorf("broker %d has %v", id+1, got)
				}
			}
		},
		"first after a crash, also in a pause": func(f *fixture) {
			id := f.killWhileLimited()
			var entries []record.Body
			f.onEntry.Store(new(func(b record.Body) {
				if b.Intent != nil || removesLimit(b) {
					entries = append(entries, b)
				}
			}))
			f.start().give(orchestrate.Pause)
			time.Sleep(time.Minute)
			if f.end(); len(f.c.Limited()) > 0 || !removesLimit(entries[0]) {
				f.t.Errorf("limited: %v; first entry: %+v", f.c.Limited(), entries[0])
			}
			f.wantServing(id, cluster.ZKMigrating)
		},
		"if the journal is lost, and no file keeps it": func(f *fixture) {
			id := f.killWhileLimited()
			f.c.ForgetJournal()
			f.store = simcluster.NewStore()
			f.start().limitsUntil("dual-write")
			if file := string(f.c.FileOf(id)); strings.Contains(file, "max.connections") {
				f.t.Error(file)
			}
		},
		"before a revert": func(f *fixture) {
			f.killWhileLimited()
			f.start().give(orchestrate.Pause)
			f.expect("the pause", hasRunStatus(status.Paused))
			f.revertToInitial()
			if left := f.c.Limited(); len(left) > 0 {
				f.t.Errorf("brokers %v still have a limit", left)
			}
		},
		"or names it with its undo": func(f *fixture) {
			id := f.killWhileLimited()
			f.c.RefuseBrokerConfigs("no broker configs")
			s := f.start().expect("the condition", raises(status.ConnectionLimited))
			p, _ := s.Lead()
			if !s.Critical() || !slices.Equal(p.Nodes, []int32{id}) || !strings.Contains(p.Cause+p.Action, "migrator node remove-limit") {
				f.t.Errorf("%+v", p)
			}
			f.c.RefuseBrokerConfigs("")
			f.limitsUntil("dual-write")
		},
		"and stops no broker if it is refused unannounced": func(f *fixture) {
			f.approve("anna", time.Time{})
			f.c.RefuseBrokerConfigs("no broker configs")
			s := f.blocked(time.Hour)
			if len(s.BrokersIn(cluster.KRaft)) != 1 || !strings.Contains(s.Blocked.What, "no broker configs") {
				f.t.Errorf("%+v", s.Blocked)
			}
		},
	})
}
