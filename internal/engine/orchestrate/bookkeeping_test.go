package orchestrate_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
)

// bookkeepingEvents last longer than a stopped node may stay down.
var bookkeepingEvents = []event{
	{name: "journal-full", class: otherEvent, apply: func(r *searchRun) bool { r.store.Fill(true); return true }},
	{name: "bystander-unreachable", class: nodeEvent, apply: func(r *searchRun) bool {
		r.delayRepair(lastingTrouble)
		r.c.Hide(simcluster.Unreachable, r.c.Bystander(cluster.Broker, r.step.Batch), false, lastingTrouble)
		return true
	}},
}

// freeJournal follows the status of a service that cannot write its journal.
func (r *searchRun) freeJournal() {
	if r.store.Fill(false); r.store.HasRefused() && r.terminate() {
		r.waitUntil(time.Hour, r.settled)
	}
}

// fillAt fills the journal just before the intent or the outcome of an action.
func (f *fixture) fillAt(entry string) {
	f.onEntry.Store(new(func(b record.Body) {
		if entryName("", b) == entry {
			f.store.Fill(true)
		}
	}))
}

func isBroken(s status.Status) bool { return s.Blocked != nil && s.Blocked.Journal }

// freeAndRestart lets the service save its backlog, unless it is killed first.
func (f *fixture) freeAndRestart(killed bool) {
	f.onEntry.Store(nil)
	if killed {
		f.kill()
	}
	f.store.Fill(false)
	time.Sleep(time.Minute)
	f.restart().awaitPoll()
}

func TestFullJournal_DoesNotHoldTheStartOfAStoppedBroker(t *testing.T) {
	t.Parallel()
	for _, entry := range []string{"outcome stop-2", "intent write-2", "outcome write-2", "intent install-2", "intent start-2"} {
		for _, killed := range []bool{false, true} {
			t.Run(fmt.Sprint(entry, " killed ", killed), func(t *testing.T) {
				simulate(t, simcluster.Options{From: "3.6.2"}, func(f *fixture) {
					f.reach(isOffered(catalog.Software))
					f.fillAt(entry)
					f.reach(isBroken)
					stops := f.stops("")
					if time.Sleep(10 * time.Minute); len(f.c.Serving()) != 3 || f.stops("") != stops {
						t.Fatalf("brokers %v serve, after %d more stops", f.c.Serving(), f.stops("")-stops)
					}
					f.freeAndRestart(killed)
					f.expect("the next plan", isOffered(catalog.Protocol))
				})
			})
		}
	}
}

func TestFullJournal_DoesNotHoldARestoration(t *testing.T) {
	t.Parallel()
	for _, killed := range []bool{false, true} {
		simulate(t, simcluster.Options{}, func(f *fixture) {
			f.reach(isOffered("hybrid"))
			before := f.stateOfNode(2)
			f.c.RejectChanges(2)
			f.fillAt("intent start-2")
			f.reach(isBroken)
			if time.Sleep(2 * time.Minute); f.stateOfNode(2) != before {
				t.Fatalf("broker 2 is %+v", f.stateOfNode(2))
			}
			if f.freeAndRestart(killed); killed { // the journal knows only the failed change
				f.expect("the offer of a restoration", offersRestoration)
				f.must(f.tryRestore())
				f.expect("the end of the restoration", func(s status.Status) bool { return s.Blocked != nil && !offersRestoration(s) })
			}
			f.expectRestored(2, before)
			f.c.AcceptChanges()
			f.give(orchestrate.Retry)
			f.expect("the next plan", isOffered("dual-write"))
		})
	}
}

func TestFullJournal_KeepsTheGuardsOfAStart(t *testing.T) {
	t.Parallel()
	topics := []simcluster.Topic{{Name: "orders", Partitions: 6, Replicas: 1, MinISR: 1}}
	for name, fault := range map[string]func(*fixture){
		"empty disk":        func(f *fixture) { f.c.Crash(1, false); f.c.WipeDisk(1) },
		"discarded configs": func(f *fixture) { f.c.DropDynamic(1, cluster.KRaft, 1) },
	} {
		simulate(t, simcluster.Options{Topics: topics}, func(f *fixture) {
			f.reach(isOffered("hybrid"))
			f.onEntry.Store(new(func(b record.Body) {
				if entry := entryName("", b); entry == "intent stop-1" {
					fault(f)
				} else if entry == "outcome write-1" {
					f.store.Fill(true)
				}
			}))
			f.reach(isBroken)
			if time.Sleep(10 * time.Minute); f.c.Serves(1) {
				t.Errorf("%s: broker 1 runs", name)
			}
		})
	}
}

func TestFullJournal_ShutdownWaitsForTheStart(t *testing.T) {
	t.Parallel()
	simulate(t, simcluster.Options{}, func(f *fixture) {
		f.reach(isOffered("hybrid"))
		f.fillAt("intent write-1")
		f.reach(isBroken)
		f.m.Drain()
		<-f.ended
		if time.Sleep(time.Minute); !f.c.Serves(1) {
			t.Error("the service has left broker 1 down")
		}
	})
}

func TestRestoration_DoesNotWaitForAnotherHost(t *testing.T) {
	t.Parallel()
	for _, role := range []cluster.Role{cluster.Broker, cluster.Controller} {
		simulate(t, simcluster.Options{}, func(f *fixture) {
			f.reach(isOffered("hybrid"))
			other := f.c.Bystander(role, []int32{1, activeController(f.c)})
			f.c.RejectChanges(1)
			f.afterStart(1, func() { f.c.Hide(simcluster.Unreachable, other, false, time.Hour) })
			f.reach(restoring)
			if time.Sleep(time.Minute); !slices.Contains(f.c.Serving(), 1) {
				t.Errorf("broker 1 waits for the host of node %d: %s", other, f.m.Status().Detail)
			}
		})
	}
}

func TestRestoration_DoesNotWaitForTheFileOfAnotherNodeOfItsBatch(t *testing.T) {
	t.Parallel()
	simulate(t, simcluster.Options{Brokers: 6, ByRack: true}, func(f *fixture) {
		f.reach(isOffered("hybrid"))
		before := f.stateOfNode(5)
		f.c.RejectChanges(5)
		f.afterStart(2, func() { f.c.Edit(2) })
		f.reach(restoring)
		if time.Sleep(2 * time.Minute); f.stateOfNode(5) != before {
			t.Errorf("broker 5 is %+v: %s", f.stateOfNode(5), f.m.Status().Detail)
		}
	})
}
