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

// at is a status of a cluster that was looked at and whose way back is open.
func at(state status.StoryState, change func(*status.Status)) status.Status {
	phase, seen := cluster.DualWrite, noon
	s := status.Status{Name: "payments", Phase: &phase, ObservedAt: &seen, Attempt: 1, RunStatus: status.Executing, Revert: status.Revert{Possible: true},
		Story: status.Story{State: state, Headline: "A headline.", Why: "a reason", Causes: []status.Cause{}}}
	if change != nil {
		change(&s)
	}
	return s
}

func offers(plan string) func(*status.Status) {
	return func(s *status.Status) { s.RunStatus, s.Plan = status.NeedsApproval, &status.Plan{Name: plan} }
}

func soakBecause(why string, elapsed time.Duration) func(*status.Status) {
	return func(s *status.Status) {
		s.Soak = &status.Soak{RequiredSeconds: (72 * time.Hour).Seconds(), ElapsedSeconds: elapsed.Seconds(), RestartedBecause: &why, ResetBy: gates.Reason{}.OrRecorded(why)}
	}
}

func TestWhatIsNews(t *testing.T) {
	no := false
	for _, tt := range []struct {
		name string
		s    status.Status
		want string
	}{
		{"work goes on", at(status.StoryWorking, nil), ""},
		{"it waits and goes on by itself", at(status.StoryWaiting, nil), ""},
		{"a plan waits for a person", at(status.StoryYourTurn, offers("load")), "your-turn"},
		{"a step is blocked", at(status.StoryStopped, func(s *status.Status) { s.Blocked = &status.Reason{At: noon} }), "stopped"},
		{"the soak started over", at(status.StoryWorking, soakBecause("no-restarts: broker 1", time.Minute)), "soak-restarted"},
		{"the soak started over hours ago", at(status.StoryWorking, soakBecause("no-restarts: broker 1", 5*time.Hour)), ""},
		{"past the point of no return", at(status.StoryWorking, func(s *status.Status) { s.Revert = status.Revert{} }), "way-back-closed"},
		{"a way back that would crash brokers", at(status.StoryWorking, func(s *status.Status) { s.Revert.Safe = &no }), "way-back-closed"},
		{"no way back before anything began", at(status.StoryWorking, func(s *status.Status) { phase := cluster.Initial; s.Phase, s.Revert = &phase, status.Revert{} }), ""},
		{"a way back that nobody can judge now", at(status.StoryWorking, func(s *status.Status) { s.Revert = status.Revert{Unknown: true} }), ""},
		{"done", at(status.StoryDone, func(s *status.Status) { s.RunStatus = status.Finished }), "finished"},
		{"a service that has just started", at(status.StoryLooking, func(s *status.Status) { s.ObservedAt, s.Revert = nil, status.Revert{} }), ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			all, _ := eventsIn(tt.s)
			var got []string
			for _, n := range all {
				got = append(got, string(n.kind))
			}
			if strings.Join(got, " ") != tt.want {
				t.Errorf("told %v, want %q", got, tt.want)
			}
		})
	}
}

// told plays statuses, one a second for as long as each lasts, and lists what a receiver
// gets that takes everything.
func told(l *ledger, play ...any) []string {
	var out []string
	now := noon
	for i := 0; i < len(play); i += 2 {
		for range int(play[i+1].(time.Duration) / time.Second) {
			now = now.Add(time.Second)
			l.see(play[i].(status.Status), now)
			for _, d := range l.due(hook, now) {
				l.heard(d, d.to, nil, now)
				out = append(out, string(d.entry.Kind)+" "+d.entry.news.why)
			}
		}
	}
	return out
}

func TestEachCauseIsToldOnceAndAgainWhenItComesBack(t *testing.T) {
	working, turn := at(status.StoryWorking, nil), at(status.StoryYourTurn, offers("load"))
	counted := at(status.StoryYourTurn, offers("load"))
	counted.Story.Headline = "Another figure."
	blocked := func(when time.Time) status.Status {
		return at(status.StoryStopped, func(s *status.Status) { s.Blocked = &status.Reason{At: when} })
	}
	finished := at(status.StoryDone, func(s *status.Status) { s.RunStatus = status.Finished })
	down := at(status.StoryYourTurn, func(s *status.Status) {
		s.RunStatus, s.Story.Why, s.Story.Causes = status.Finished, "broker 1", []status.Cause{{ID: "node-down"}}
	})
	for _, tt := range []struct {
		name string
		play []any
		want []string
	}{
		{"a cause that stays, with other figures", []any{turn, time.Hour, counted, time.Hour}, []string{"your-turn a reason"}},
		{"a cause that flickers", []any{turn, time.Minute, working, 30 * time.Second, turn, time.Hour}, []string{"your-turn a reason"}},
		{"a cause that comes back", []any{turn, time.Minute, working, 2 * time.Minute, turn, time.Hour}, []string{"your-turn a reason", "your-turn a reason"}},
		{"who approves at once", []any{turn, 5 * time.Second, working, time.Hour}, nil},
		{"a retry that stops again at once", []any{blocked(noon), time.Minute, working, 5 * time.Second, blocked(noon.Add(time.Hour)), time.Minute}, []string{"stopped a reason", "stopped a reason"}},
		{"a broker that goes down after the end", []any{finished, time.Minute, down, time.Hour, finished, time.Hour}, []string{"finished a reason", "your-turn broker 1"}},
		{"an end that is found with a broker down", []any{down, time.Minute, finished, time.Minute}, []string{"your-turn broker 1", "finished a reason"}},
		{"a soak that starts over twice", []any{at(status.StoryWorking, soakBecause("no-restarts: broker 1 at 11:00", 0)), time.Minute,
			at(status.StoryWorking, soakBecause("no-restarts: broker 1 at 11:01", time.Minute)), 10 * time.Minute,
			at(status.StoryWorking, soakBecause("no-restarts: broker 1 at 11:01", time.Hour)), time.Hour,
			at(status.StoryWorking, soakBecause("no-restarts: broker 2", 0)), time.Minute}, []string{"soak-restarted no-restarts: broker 1 at 11:00", "soak-restarted no-restarts: broker 2"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if got := told(&ledger{}, tt.play...); !slices.Equal(got, tt.want) {
				t.Errorf("told %q, want %q", got, tt.want)
			}
		})
	}
}

func TestAMessageIsTriedForAnHourEverMoreSeldom(t *testing.T) {
	l, turn := &ledger{}, at(status.StoryStopped, nil)
	var tries []time.Time
	for now := noon; now.Before(noon.Add(3 * time.Hour)); now = now.Add(time.Second) {
		l.see(turn, now)
		for _, d := range l.due(hook, now) {
			l.heard(d, nil, errors.New("refused"), now)
			tries = append(tries, now)
		}
	}
	last := tries[len(tries)-1].Sub(noon)
	if len(tries) < 10 || len(tries) > 25 || last < time.Hour || last > time.Hour+mostPause {
		t.Errorf("%d tries, the last after %s", len(tries), last)
	}
	for i := 2; i < len(tries); i++ {
		if tries[i].Sub(tries[i-1]) < tries[i-1].Sub(tries[i-2]) {
			t.Errorf("the pauses do not grow: %v", tries)
		}
	}
}
