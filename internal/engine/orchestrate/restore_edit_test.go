package orchestrate_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/simcluster"
)

const badEdit = "metric.reporters=" + simcluster.MissingClass

func (f *fixture) acceptLine(id int32, line string) {
	f.t.Helper()
	f.c.EditLine(id, line)
	time.Sleep(time.Minute)
	f.node("accept", id)
}

func restarted(s status.Status) bool {
	return s.Plan != nil && s.Plan.Name != plan.NodeRestart && !restoring(s)
}

func TestRestoration_UndoesAnAcceptedEdit(t *testing.T) {
	t.Parallel()
	restart := func(id int32) func(*fixture) { return func(f *fixture) { f.node("restart", id) } }
	for name, c := range map[string]struct {
		at    func(status.Status) bool
		node  int32
		start func(*fixture)
	}{
		"restart":            {isOffered("hybrid"), 2, restart(2)},
		"restart in a soak":  {soaks, 2, restart(2)},
		"controller restart": {soaks, 3002, restart(3002)},
		"hybrid":             {isOffered("hybrid"), 2, func(f *fixture) { f.approve("ann", time.Time{}) }},
		"revert":             {isOffered("dual-write"), 2, func(f *fixture) { f.revert(cluster.Load) }},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, simcluster.Options{Hooks: true, Soak: time.Hour}, func(f *fixture) {
				original := f.c.FileOf(2)
				f.reach(c.at)
				before := f.stateOfNode(c.node)
				f.acceptLine(c.node, badEdit)
				c.start(f)
				for try := range 2 {
					if try > 0 { // without a fix, it has the same end
						f.restart().give(orchestrate.Retry)
						f.expect("the next try", hasRunStatus(status.Executing))
					}
					if why := f.expectRestored(c.node, before).Story.Why; !strings.Contains(why, "before the accepted edit") {
						t.Errorf("the status does not say that the edit was undone: %s", why)
					}
				}
				f.revert(cluster.Initial)
				if f.expect("the end of the revert", isOffered("initial")); !bytes.Equal(f.c.FileOf(2), original) {
					t.Errorf("after a revert, broker 2 has the file\n%s", f.c.FileOf(2))
				}
			})
		})
	}
}

func TestRestoration_OfAnEditInASoak(t *testing.T) {
	t.Parallel()
	const line = "num.partitions=7"
	for name, fix := range map[string]func(*fixture){
		"a retry repeats the edit": func(f *fixture) { f.give(orchestrate.Retry) },
		"a corrected edit replaces it": func(f *fixture) {
			f.acceptLine(2, line)
			f.node("restart", 2)
		},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, simcluster.Options{Soak: time.Hour}, func(f *fixture) {
				f.reach(soaks)
				time.Sleep(time.Minute)
				before := f.stateOfNode(2)
				f.c.RejectChanges(2)
				f.acceptLine(2, line)
				f.node("restart", 2)
				f.expectRestored(2, before)
				f.c.AcceptChanges()
				fix(f)
				f.keepsSoaking()
				f.runsWith(2, "num.partitions", "7")
				f.revert(cluster.Initial)
				f.expect("the end of the revert", isOffered("initial"))
				f.runsWith(2, "num.partitions", "7")
			})
		})
	}
}

// The journal has not seen the restart that applied the edit. Its older file would delete records.
func TestRestoration_KeepsAnEditThatTheBrokerRanWith(t *testing.T) {
	t.Parallel()
	simulate(t, simcluster.Options{}, func(f *fixture) {
		f.reach(isOffered("hybrid"))
		f.acceptLine(2, "log.retention.hours=10000")
		restartByHand(t, f.c, 2)
		time.Sleep(time.Minute)
		before := f.stateOfNode(2)
		f.c.RejectChanges(2)
		f.expectRestored(2, before)
	})
}

func TestRestart_WithoutAnEditAnnouncesNoRestoration(t *testing.T) {
	t.Parallel()
	simulate(t, simcluster.Options{}, func(f *fixture) {
		f.reach(isOffered("hybrid"))
		plain := f.node("restart", 2)
		f.expect("the end of the restart", restarted)
		f.acceptLine(2, "num.partitions=7")
		if got := []bool{plain.Restores, f.node("restart", 2).Restores}; !slices.Equal(got, []bool{false, true}) {
			t.Errorf("without and with an edit, the plan announces a restoration: %v", got)
		}
	})
}

func TestRevert_KeepsTheRepairOfAnAcceptedEditOnEveryBroker(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "hybrid").forkUnaudited(t, func(f *fixture) {
		brokers, _ := f.c.NodeIDs()
		for _, id := range brokers {
			f.c.EditLine(id, badEdit)
		}
		time.Sleep(time.Minute)
		f.nodes("accept", "")
		f.revert(cluster.Initial)
		f.reach(hasRunStatus(status.Blocked))
		for _, id := range brokers {
			f.must(f.c.PutFile(id, bytes.ReplaceAll(f.c.FileOf(id), []byte(badEdit+"\n"), nil)))
		}
		time.Sleep(time.Minute)
		f.revert(cluster.Initial)
		f.expect("the end of the revert", isOffered("initial"))
		for _, id := range brokers {
			if bytes.Contains(f.c.FileOf(id), []byte(badEdit)) {
				f.t.Errorf("broker %d has the bad line again", id)
			}
		}
	})
}
