package phases

import (
	"maps"
	"strings"
	"testing"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/record"
)

// soak plays snapshots, one poll apart, through the clock as the service does.
type soak struct {
	t       *testing.T
	b       *story
	clock   Clock
	now     time.Time
	timeout time.Duration
}

const poll = 2 * time.Second

func beginSoak(t *testing.T) *soak {
	k := record.Soak{Phase: cluster.DualWrite, Required: time.Minute, Running: true}
	b := begin(t).at(cluster.DualWrite).approved(built(t, cluster.DualWrite, dualWriting()).Plan).add(record.KindSoak, record.Body{Soak: &k}).closed("soak-begin")
	return &soak{t: t, b: b, clock: Clock{Soak: k}, now: moment}
}

// seen is one judged snapshot after a span; it says whether the clock was journalled.
func (k *soak) seen(after time.Duration, j gates.Judgement) bool {
	k.now = k.now.Add(after)
	snap := dualWriting()
	snap.Begun = k.now
	clock, write := Account(k.clock, k.b.s, j, snap, 11*time.Second, k.timeout, k.now)
	k.clock = clock
	if write != "" {
		k.b.add(write, clock.Entry(write))
	}
	return write != ""
}

func good() gates.Judgement { return passing(SoakSet) }

func bad(gate string, r gates.Result) gates.Judgement { return refuses(passing(), SoakSet, gate, r) }

func (k *soak) want(what string, elapsed time.Duration) {
	k.t.Helper()
	if k.clock.Elapsed != elapsed {
		k.t.Errorf("%s: %s counted, want %s", what, k.clock.Elapsed, elapsed)
	}
}

func TestTheSoakCountsOnlySpansBetweenTwoPassingSnapshots(t *testing.T) {
	k := beginSoak(t)
	k.seen(0, good())
	k.want("the first snapshot ends no span", 0)
	k.seen(poll, good())
	k.want("two passing snapshots", poll)
	k.seen(poll, bad(gates.Ensemble, gates.Fail))
	k.want("the span into a failure", poll)
	k.seen(poll, good())
	k.want("the span out of a failure", poll)
	k.seen(poll, good())
	k.want("the next whole span", 2*poll)
}

func TestTimeInWhichNobodyWatchedIsNotCounted(t *testing.T) {
	k := beginSoak(t)
	k.seen(0, good())
	k.seen(poll, good())
	k.seen(time.Minute, good())
	k.want("a gap longer than the limit", poll)
	k.seen(poll, good())
	k.want("after the gap", 2*poll)
	k.seen(0, good())
	k.want("the same snapshot once more", 2*poll)
	k.seen(-poll, good())
	k.want("a snapshot from before", 2*poll)
}

func TestAStrictSoakRestartsOrPausesByTheGateThatFails(t *testing.T) {
	restarts := map[string]bool{gates.Parity: true, gates.DualWrite: true, gates.SameLeader: true, gates.NoOffline: true, gates.BrokersSteady: true, gates.CanaryHealthy: true}
	for _, gate := range catalog.Soak() {
		t.Run(gate, func(t *testing.T) {
			k := beginSoak(t)
			k.b.s.Run.Plan.Limits.TolerantSoak = false
			k.seen(0, good())
			k.seen(poll, good())
			k.seen(poll, bad(gate, gates.Unknown))
			k.want("an unknown only holds the clock", poll)
			if k.clock.PausedBecause == "" || k.clock.RestartedBecause != "" {
				t.Errorf("unknown: paused %q, restarted %q", k.clock.PausedBecause, k.clock.RestartedBecause)
			}
			write := k.seen(poll, bad(gate, gates.Fail))
			if !restarts[gate] {
				k.want("a failure holds the clock", poll)
				return
			}
			k.want("a failure voids the time so far", 0)
			if !strings.Contains(k.clock.RestartedBecause, gate) || !write {
				t.Errorf("restarted because %q, journalled %v: the reason must survive", k.clock.RestartedBecause, write)
			}
			k.seen(poll, good())
			k.seen(poll, good())
			k.want("it counts again from the next passing span", poll)
			if k.clock.PausedBecause != "" || k.clock.RestartedBecause == "" {
				t.Errorf("paused %q, restarted %q: a person must still read why it began again", k.clock.PausedBecause, k.clock.RestartedBecause)
			}
		})
	}
}

func TestASetThatWasNotJudgedHoldsTheClock(t *testing.T) {
	k := beginSoak(t)
	k.seen(0, good())
	k.seen(poll, gates.Judgement{})
	k.seen(poll, good())
	k.want("nothing counted around an unjudged snapshot", 0)
}

func TestASoakSurvivesTheServiceByItsJournal(t *testing.T) {
	k := beginSoak(t)
	k.seen(0, good())
	for range 15 {
		k.seen(poll, good())
	}
	lived := k.clock.Elapsed
	journalled := k.b.s.Soak.Elapsed
	if lost := lived - journalled; journalled == 0 || lost > 5*time.Second {
		t.Errorf("a kill now loses %s of %s", lost, lived)
	}
	k.clock = Clock{Soak: *k.b.s.Soak} // a new service
	k.seen(poll, good())
	k.want("the time the service was away", journalled)
	k.seen(poll, good())
	k.want("the first span it saw", journalled+poll)
}

func TestTheEndOfASoakIsJournalledAtOnce(t *testing.T) {
	k := beginSoak(t)
	k.seen(0, good())
	for k.clock.Elapsed < k.clock.Required {
		k.seen(poll, good())
	}
	if k.b.s.Soak.Elapsed < k.b.s.Soak.Required {
		t.Errorf("%s of %s journalled although the soak is whole", k.b.s.Soak.Elapsed, k.b.s.Soak.Required)
	}
}

func TestADrillStopsTheClockAndItsElectionIsExpected(t *testing.T) {
	k := beginSoak(t)
	k.seen(0, good())
	k.seen(poll, good())
	k.b.opened("drill-clean")
	if k.seen(poll, good()) {
		t.Error("the clock was journalled during a drill")
	}
	k.seen(poll, bad(gates.SameLeader, gates.Fail))
	k.want("during the drill", poll)
	after := dualWriting()
	edit(&after.Log, func(l *facts.Log) { l.Leader, l.Epoch = 3003, 8 })
	k.clock = AfterDrill(k.clock, after)
	if k.clock.Leader != 3003 || k.clock.LeaderEpoch != 8 {
		t.Errorf("the clock expects leader %d at epoch %d, want the one the drill made", k.clock.Leader, k.clock.LeaderEpoch)
	}
	k.b.done("drill-clean").closed("drill-clean")
	k.seen(poll, good())
	k.seen(poll, good())
	k.want("after the drill", 2*poll)
}

func TestAnUnreadableLogDoesNotForgetTheLeaderOfTheSoak(t *testing.T) {
	k := beginSoak(t)
	k.seen(0, good())
	blind := dualWriting()
	blind.Log = unknown[facts.Log]("no leader")
	if c := AfterDrill(k.clock, blind); c.Leader != 3002 || !c.HasLeader {
		t.Errorf("leader %d, want 3002 kept", c.Leader)
	}
}

func TestARestartTakesTheNewLeaderAndBrokersForTheNextSpan(t *testing.T) {
	k := beginSoak(t)
	k.seen(0, good())
	snap := dualWriting()
	snap.Begun = k.now.Add(poll)
	edit(&snap.Log, func(l *facts.Log) {
		l.Leader, l.Epoch = 3001, 9
		l.Image.Brokers[2] = kraftlog.Broker{ID: 2, Incarnation: "again"}
	})
	c, _ := Account(k.clock, k.b.s, bad(gates.BrokersSteady, gates.Fail), snap, 11*time.Second, 0, snap.Begun)
	if c.Leader != 3001 || c.LeaderEpoch != 9 || c.Incarnations[2] != "again" {
		t.Errorf("the new span begins with leader %d/%d and broker 2 %q; it would restart for ever", c.Leader, c.LeaderEpoch, c.Incarnations[2])
	}
}

func TestNoSoakNoClock(t *testing.T) {
	for name, s := range map[string]record.State{
		"no plan":              record.New(),
		"before the soak step": begin(t).at(cluster.DualWrite).approved(built(t, cluster.DualWrite, dualWriting()).Plan).s,
		"after the soak":       begin(t).at(cluster.DualWrite).approved(built(t, cluster.DualWrite, dualWriting()).Plan).closed("soak-begin", "drill-clean", "drill-crash", "soak-end").s,
	} {
		c, write := Account(Clock{LastPass: moment}, s, good(), dualWriting(), time.Minute, 0, moment.Add(poll))
		if c.Elapsed != 0 || write != "" || !c.LastPass.IsZero() {
			t.Errorf("%s: counted %s, journalled %q", name, c.Elapsed, write)
		}
	}
}

// days plays a soak of eight days for a week, one look a minute, and answers the
// entries that it leaves.
func days(t *testing.T, judged func(look int) gates.Judgement) []record.Kind {
	k := record.Soak{Phase: cluster.DualWrite, Required: 8 * 24 * time.Hour, Running: true}
	b := begin(t).at(cluster.DualWrite).approved(built(t, cluster.DualWrite, dualWriting()).Plan).add(record.KindSoak, record.Body{Soak: &k}).closed("soak-begin")
	clock, now, snap := Clock{Soak: k}, moment, dualWriting()
	var written []record.Kind
	for look := range 7 * 24 * 60 {
		now = now.Add(time.Minute)
		snap.Begun = now
		next, write := Account(clock, b.s, judged(look), snap, 2*time.Minute, 0, now)
		clock = next
		if write != "" {
			b.add(write, clock.Entry(write))
			written = append(written, write)
		}
		if lost := clock.Elapsed - b.s.Soak.Elapsed; lost > max(time.Minute, min(time.Hour, now.Sub(moment)/10)) {
			t.Fatalf("look %d: a kill now loses %s of %s", look, lost, clock.Elapsed)
		}
	}
	if clock.Incarnations == nil || !maps.Equal(clock.Incarnations, b.s.Soak.Incarnations) || clock.Leader != b.s.Soak.Leader {
		t.Errorf("a restart would compare with %+v, not with %+v", b.s.Soak, clock.Soak)
	}
	return written
}

// A minute's entry with every broker's start left 151 MB of 400 brokers in a week.
func TestAWeekAtRestLeavesFewAndSmallEntries(t *testing.T) {
	written := days(t, func(int) gates.Judgement { return good() })
	if len(written) > 250 {
		t.Errorf("%d entries", len(written))
	}
	for i, kind := range written {
		if (kind == record.KindSoak) != (i == 0) {
			t.Errorf("entry %d is %s: the brokers' starts belong into the first alone", i, kind)
		}
	}
}

// A gate that was unknown for a moment every few seconds left 14,469 entries a day.
func TestMomentsOfDoubtAreNotJournalled(t *testing.T) {
	written := days(t, func(look int) gates.Judgement {
		if look%2 == 1 {
			return bad(gates.Ensemble, gates.Unknown)
		}
		return good()
	})
	if len(written) > 250 {
		t.Errorf("%d entries", len(written))
	}
}

func TestAGateThatFailsAgainAndAgainIsJournalledOnce(t *testing.T) {
	written := days(t, func(look int) gates.Judgement {
		if look%2 == 1 {
			return bad(gates.Parity, gates.Fail)
		}
		return good()
	})
	if len(written) > 2 {
		t.Errorf("%d entries, although nothing was ever counted", len(written))
	}
}

func TestAPauseThatLastsIsJournalledWithItsEnd(t *testing.T) {
	k := beginSoak(t)
	k.seen(0, good())
	k.seen(poll, good())
	for range 3 {
		k.seen(poll, bad(gates.Ensemble, gates.Unknown))
	}
	if !strings.Contains(k.b.s.Soak.PausedBecause, gates.Ensemble) || k.b.s.Soak.Elapsed != poll {
		t.Errorf("journalled %+v, want the pause with its reason", k.b.s.Soak)
	}
	if !k.seen(poll, good()) || k.b.s.Soak.PausedBecause != "" {
		t.Errorf("journalled %+v, want that the clock runs again", k.b.s.Soak)
	}
}
