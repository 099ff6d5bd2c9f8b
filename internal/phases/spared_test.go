package phases

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/record"
)

// spared is a stop that the node was never told of, since the way to it broke.
func (b *story) spared(action string) *story {
	return b.intent(action).ended(action, record.Outcome{Detail: "ssh b3: no route", NotBegun: true})
}

// goesOn lets the service try again by itself, as Decide says.
func (b *story) goesOn(in Situation) *story {
	b.t.Helper()
	d := Decide(b.s, in, moment)
	if d.Verb != Again {
		b.t.Fatalf("decided %s (%s%s), want again", d.Verb, d.Why, d.Blocked.What)
	}
	return b.add(record.KindRetried, record.Body{Retried: &record.Retried{Why: d.Why}})
}

// A stop was tried for twenty seconds after its gates had been judged, and given
// although another broker had died meanwhile.
func TestAStopThatNeverBeganWaitsForItsGatesAgain(t *testing.T) {
	b := begin(t).at(cluster.Initial).approved(rackPlan(t)).opened("roll-broker-3").spared("stop-3")
	if down := b.s.StoppedByUs(); len(down) > 0 {
		t.Errorf("%v count as stopped", down)
	}
	b.goesOn(Situation{})
	if d := Decide(b.s, Situation{}, moment); d.Verb != Wait {
		t.Errorf("decided %s (%s), want wait: its gates do not pass", d.Verb, d.Why)
	}
	if diff := cmp.Diff([][]string{{"stop-3"}, {"write-3"}, {"start-3"}}, performs(b)); diff != "" {
		t.Errorf("performed (-want +got):\n%s", diff)
	}
}

func TestABatchOfWhichOneStopNeverBeganComesBackAndBeginsAnew(t *testing.T) {
	b := begin(t).at(cluster.Initial).approved(rackPlan(t)).opened("roll-broker-1-2").done("stop-1").spared("stop-2")
	if d := Decide(b.s, Situation{}, moment); d.Verb != Act || !d.Restore || len(d.Actions) != 1 || d.Actions[0].ID != "start-1" {
		t.Fatalf("decided %s %v, want broker 1 brought back", d.Verb, d.Actions)
	}
	b.done("start-1").goesOn(Situation{})
	if diff := cmp.Diff([][]string{{"stop-1", "stop-2"}, {"write-1", "write-2"}, {"start-1", "start-2"}}, performs(b)); diff != "" {
		t.Errorf("performed (-want +got):\n%s", diff)
	}
}

func TestWhatWantsAPersonAlthoughAStopNeverBegan(t *testing.T) {
	for name, tell := range map[string]func(*story){
		"it never begins": func(b *story) {
			for range mostSpared {
				b.spared("stop-1").goesOn(Situation{})
			}
			b.spared("stop-1")
		},
		"another action failed": func(b *story) { b.spared("stop-1").failed("stop-2").done("start-2") },
		"another node stopped badly": func(b *story) {
			b.s.Run.UncleanStops++ // of an earlier step
			b.spared("stop-1").intent("stop-2").ended("stop-2", record.Outcome{OK: true, Unclean: true}).done("start-2")
		},
		"a person tried it as often, too": func(b *story) {
			b.spared("stop-1").blocked().retried()
			for range mostSpared {
				b.spared("stop-1").goesOn(Situation{})
			}
			b.spared("stop-1")
		},
	} {
		t.Run(name, func(t *testing.T) {
			b := begin(t).at(cluster.Initial).approved(rackPlan(t)).opened("roll-broker-1-2")
			tell(b)
			if d := Decide(b.s, Situation{}, moment); d.Verb != Block {
				t.Errorf("decided %s (%s), want block", d.Verb, d.Why)
			}
		})
	}
}
