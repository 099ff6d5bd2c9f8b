package notify

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
)

var noon = time.Date(2026, 11, 30, 12, 0, 0, 0, time.UTC)

// newStatus returns the status of a cluster that has been polled and can be reverted.
func newStatus(state status.StoryState, change func(*status.Status)) status.Status {
	phase, seen := cluster.DualWrite, noon
	s := status.Status{Name: "payments", Phase: &phase, ObservedAt: &seen, Attempt: 1, RunStatus: status.Executing, Revert: status.Revert{Possible: true},
		Story: status.Story{State: state, Headline: "A headline.", Why: "a reason"}}
	if change != nil {
		change(&s)
	}
	return s
}

func withOfferedPlan(plan string) func(*status.Status) {
	return func(s *status.Status) { s.RunStatus, s.Plan = status.NeedsApproval, &status.Plan{Name: plan} }
}

func withSoakReset(reason string, elapsed time.Duration) func(*status.Status) {
	return func(s *status.Status) {
		gate, _, _ := strings.Cut(reason, ": ")
		s.Soak = &status.Soak{RequiredSeconds: (72 * time.Hour).Seconds(), ElapsedSeconds: elapsed.Seconds(), RestartedBecause: &reason,
			ResetBy: gates.Reason{Gate: gate, Summary: reason}}
	}
}

func TestEventsIn_Kinds(t *testing.T) {
	no := false
	for _, tt := range []struct {
		name string
		s    status.Status
		want string
	}{
		{"running", newStatus(status.StoryWorking, nil), ""},
		{"waiting", newStatus(status.StoryWaiting, nil), ""},
		{"a plan needs approval", newStatus(status.StoryYourTurn, withOfferedPlan("load")), "your-turn"},
		{"a step is blocked", newStatus(status.StoryStopped, func(s *status.Status) { s.Blocked = &status.Reason{At: noon} }), "stopped"},
		{"the soak started over", newStatus(status.StoryWorking, withSoakReset("no-restarts: broker 1", time.Minute)), "soak-restarted"},
		{"the soak started over hours ago", newStatus(status.StoryWorking, withSoakReset("no-restarts: broker 1", 5*time.Hour)), ""},
		{"past the point of no return", newStatus(status.StoryWorking, func(s *status.Status) { s.Revert = status.Revert{} }), "way-back-closed"},
		{"a revert would crash brokers", newStatus(status.StoryWorking, func(s *status.Status) { s.Revert.Safe = &no }), "way-back-closed"},
		{"nothing to revert before the migration starts", newStatus(status.StoryWorking, func(s *status.Status) { phase := cluster.Initial; s.Phase, s.Revert = &phase, status.Revert{} }), ""},
		{"a revert on hold is not closed", newStatus(status.StoryWorking, func(s *status.Status) { s.Revert.Availability = status.RevertOnHold }), ""},
		{"revert availability is unknown", newStatus(status.StoryWorking, func(s *status.Status) { s.Revert = status.Revert{Unknown: true} }), ""},
		{"done", newStatus(status.StoryDone, func(s *status.Status) { s.RunStatus = status.Finished }), "finished"},
		{"a service that has just started", newStatus(status.StoryLooking, func(s *status.Status) { s.ObservedAt, s.Revert = nil, status.Revert{} }), ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			all, _ := eventsIn(tt.s)
			var got []string
			for _, n := range all {
				got = append(got, string(n.kind))
			}
			if strings.Join(got, " ") != tt.want {
				t.Errorf("events %v, want %q", got, tt.want)
			}
		})
	}
}

// replayStatuses feeds pairs of a status and a duration to the ledger, once per second. It returns
// the messages delivered to a receiver that accepts all of them.
func replayStatuses(l *ledger, play ...any) []string {
	var out []string
	now := noon
	for i := 0; i < len(play); i += 2 {
		for range int(play[i+1].(time.Duration) / time.Second) {
			now = now.Add(time.Second)
			l.observe(play[i].(status.Status), now)
			for _, d := range l.due(hook, now) {
				l.recordResult(d, d.to, nil, now)
				out = append(out, string(d.entry.Kind)+" "+d.entry.event.reason)
			}
		}
	}
	return out
}

func TestLedger_NotifiesOncePerOccurrence(t *testing.T) {
	working, pending := newStatus(status.StoryWorking, nil), newStatus(status.StoryYourTurn, withOfferedPlan("load"))
	counted := newStatus(status.StoryYourTurn, withOfferedPlan("load"))
	counted.Story.Headline = "Another figure."
	blocked := func(when time.Time) status.Status {
		return newStatus(status.StoryStopped, func(s *status.Status) { s.Blocked = &status.Reason{At: when} })
	}
	finished := newStatus(status.StoryDone, func(s *status.Status) { s.RunStatus = status.Finished })
	down := newStatus(status.StoryYourTurn, func(s *status.Status) {
		s.RunStatus, s.Story.Why, s.Story.CauseID = status.Finished, "broker 1", "node-down"
	})
	for _, tt := range []struct {
		name string
		play []any
		want []string
	}{
		{"a persistent cause with a changed headline", []any{pending, time.Hour, counted, time.Hour}, []string{"your-turn a reason"}},
		{"a flapping cause", []any{pending, time.Minute, working, 30 * time.Second, pending, time.Hour}, []string{"your-turn a reason"}},
		{"a recurring cause", []any{pending, time.Minute, working, 2 * time.Minute, pending, time.Hour}, []string{"your-turn a reason", "your-turn a reason"}},
		{"an immediate approval", []any{pending, 5 * time.Second, working, time.Hour}, nil},
		{"a retry that is blocked again immediately", []any{blocked(noon), time.Minute, working, 5 * time.Second, blocked(noon.Add(time.Hour)), time.Minute}, []string{"stopped a reason", "stopped a reason"}},
		{"a broker that goes down after the migration", []any{finished, time.Minute, down, time.Hour, finished, time.Hour}, []string{"finished a reason", "your-turn broker 1"}},
		{"a migration that finishes with a broker down", []any{down, time.Minute, finished, time.Minute}, []string{"your-turn broker 1", "finished a reason"}},
		{"a soak that starts over twice", []any{newStatus(status.StoryWorking, withSoakReset("no-restarts: broker 1 at 11:00", 0)), time.Minute,
			newStatus(status.StoryWorking, withSoakReset("no-restarts: broker 1 at 11:01", time.Minute)), 10 * time.Minute,
			newStatus(status.StoryWorking, withSoakReset("no-restarts: broker 1 at 11:01", time.Hour)), time.Hour,
			newStatus(status.StoryWorking, withSoakReset("no-restarts: broker 2", 0)), time.Minute}, []string{"soak-restarted no-restarts: broker 1 at 11:00", "soak-restarted no-restarts: broker 2"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if got := replayStatuses(&ledger{}, tt.play...); !slices.Equal(got, tt.want) {
				t.Errorf("sent %q, want %q", got, tt.want)
			}
		})
	}
}

func TestLedger_RetriesWithBackoffForAnHour(t *testing.T) {
	l, stopped := &ledger{}, newStatus(status.StoryStopped, nil)
	var tries []time.Time
	for now := noon; now.Before(noon.Add(3 * time.Hour)); now = now.Add(time.Second) {
		l.observe(stopped, now)
		for _, d := range l.due(hook, now) {
			l.recordResult(d, nil, errors.New("refused"), now)
			tries = append(tries, now)
		}
	}
	last := tries[len(tries)-1].Sub(noon)
	if len(tries) < 10 || len(tries) > 25 || last < time.Hour || last > time.Hour+mostPause {
		t.Errorf("%d attempts, the last after %s", len(tries), last)
	}
	for i := 2; i < len(tries); i++ {
		if tries[i].Sub(tries[i-1]) < tries[i-1].Sub(tries[i-2]) {
			t.Errorf("the backoff decreased: %v", tries)
		}
	}
}
