package main

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
)

func TestStatusSummary_Format(t *testing.T) {
	now := time.Date(2027, 1, 2, 3, 4, 5, 0, time.UTC)
	since, phase := now.Add(-4*time.Minute), cluster.Hybrid
	s := status.Status{Name: "payments", Phase: &phase, Revert: status.Revert{Availability: status.RevertAvailable}, Story: status.Story{State: status.StoryStopped, Since: &since,
		Headline: "Broker 2 exited after it was started.", Why: "No space left on device\x1b[2J", ToDo: "Free the disk of broker 2, then:",
		Act: &status.Act{CLI: "migrator retry payments"}, Progress: &status.Progress{Done: 1, Of: 3, Unit: "brokers"}},
		Remedies: []status.Remedy{{Action: "Start broker 3."}},
		Problems: []status.Problem{{ID: status.NodeDown, Severity: status.SeverityWarning, Headline: "Broker 3 is down.", Action: "Start it."}}}
	var out strings.Builder
	if err := printStories(&out, []status.Status{s}, now); err != nil {
		t.Fatal(err)
	}
	want := `payments  Blocked for 4 min
  Broker 2 exited after it was started.
  Reason:   No space left on device\x1b[2J
  Also:     warning: Broker 3 is down.
  Action 1: Free the disk of broker 2, then:
  Command:  migrator retry payments
  Action 2: Start broker 3.
  Progress: phase hybrid, 1 of 3 brokers done
  Revert:   Available
`
	if out.String() != want {
		t.Errorf("got\n%s\nwant\n%s", &out, want)
	}
}

func TestStatusExitCode_ReflectsWorstMigration(t *testing.T) {
	inStates := func(states ...status.StoryState) (all []status.Status) {
		for _, s := range states {
			all = append(all, status.Status{Story: status.Story{State: s}})
		}
		return all
	}
	waitingFor := func(p status.Problem) []status.Status {
		return []status.Status{{Story: status.Story{State: status.StoryWaiting, Problem: p.ID}, Problems: []status.Problem{p}}}
	}
	for _, tt := range []struct {
		all  []status.Status
		want int
	}{
		{waitingFor(status.Problem{ID: status.QuorumUnavailable}), 4},
		{waitingFor(status.Problem{ID: status.QuorumUnavailable, Transient: true}), 0},
		{inStates(status.StoryWorking, status.StoryDone, status.StoryWaiting), 0},
		{inStates(status.StoryWorking, status.StoryYourTurn), 4},
		{inStates(status.StoryYourTurn, status.StoryStopped), 3},
	} {
		err := endOfStories(tt.all, true)
		var end *answered
		if errors.As(err, &end); (end == nil) != (tt.want == 0) || end != nil && end.code != tt.want {
			t.Errorf("%v exits with %v, want %d", tt.all, err, tt.want)
		}
		if err := endOfStories(tt.all, false); err != nil {
			t.Errorf("without --exit-code: %v", err)
		}
	}
}

func TestStatusSummary_RevertibleUpgradeIsNotShownAsFinalize(t *testing.T) {
	phase := cluster.Finalize
	s := status.Status{Name: "payments", Phase: &phase, PhaseComplete: true, RunStatus: status.Executing, Story: status.Story{State: status.StoryWorking, ToDo: "nothing"},
		Journey: []status.Leg{{Plan: "finalize", State: "done"}, {Plan: "upgrade", State: "here"}}, Plan: &status.Plan{Name: "upgrade", Running: true},
		Revert: status.Revert{Availability: status.RevertAvailable, Note: "to Kafka 3.9.2", Software: "3.9.2", Why: "past the point of no return"}}
	var out strings.Builder
	if err := errors.Join(printStories(&out, []status.Status{s}, time.Now()), printStatuses(&out, []status.Status{s})); err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]int{"phase finalize": 0, "no return": 0, "plan upgrade": 2, "to Kafka 3.9.2": 2} {
		if n := strings.Count(out.String(), text); n != want {
			t.Errorf("%q occurs %d times, want %d:\n%s", text, n, want, &out)
		}
	}
}

func TestStatus_OfAFleetIsShortAndLeadsWithTheOutage(t *testing.T) {
	all := make([]status.Status, 100)
	for i := range all {
		all[i] = status.Status{Name: fmt.Sprint("cluster-", i), Story: status.Story{State: status.StoryYourTurn, Headline: "Ready."},
			Nodes: []status.Node{{ID: 1, Role: cluster.Broker, Host: "b1", Running: new(false)}}}
	}
	all[99].Severity = status.SeverityCritical
	show := func(details bool) string {
		var out strings.Builder
		cmd := newStatusCommand()
		cmd.SetOut(&out)
		if err := showStatuses(cmd, all, false, details); err != nil {
			t.Fatal(err)
		}
		return out.String()
	}
	_, summaries, _ := strings.Cut(show(false), "\n\n")
	if !strings.HasPrefix(summaries, "cluster-99 ") || strings.Count(summaries, "\n") > 25 || !strings.Contains(summaries, "97 more") || strings.Contains(summaries, "broker 1") {
		t.Errorf("after the table:\n%s", summaries)
	}
	if out := show(true); strings.Count(out, "Ready.") != 100 || strings.Count(out, "broker 1 on b1: down") != 100 {
		t.Errorf("--all:\n%s", out)
	}
}
