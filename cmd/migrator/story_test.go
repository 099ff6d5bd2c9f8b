package main

import (
	"errors"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
)

func TestAStoryFitsAFewLines(t *testing.T) {
	now := time.Date(2027, 1, 2, 3, 4, 5, 0, time.UTC)
	since, phase := now.Add(-4*time.Minute), cluster.Hybrid
	s := status.Status{Name: "payments", Phase: &phase, Revert: status.Revert{Possible: true}, Story: status.Story{State: status.StoryStopped, Since: &since,
		Headline: "Broker 2 started and died again.", Why: "No space left on device\x1b[2J", ToDo: "Free the disk of broker 2, then:",
		Act: &status.Act{CLI: "migrator retry payments"}, Progress: &status.Progress{Done: 1, Of: 3, Unit: "brokers"}, More: 2}}
	var out strings.Builder
	if err := printStories(&out, []status.Status{s}, now); err != nil {
		t.Fatal(err)
	}
	want := `payments  STOPPED for 4 min
  Broker 2 started and died again.
  why    No space left on device\x1b[2J
         and 2 more: migrator status payments --all
  do     Free the disk of broker 2, then: migrator retry payments
  where  phase hybrid, 1 of 3 brokers done; way back open
`
	if out.String() != want {
		t.Errorf("got\n%s\nwant\n%s", &out, want)
	}
}

func TestTheExitCodeIsThatOfTheWorstMigration(t *testing.T) {
	of := func(states ...status.StoryState) (all []status.Status) {
		for _, s := range states {
			all = append(all, status.Status{Story: status.Story{State: s}})
		}
		return all
	}
	for _, tt := range []struct {
		all  []status.Status
		want int
	}{
		{of(status.StoryWorking, status.StoryDone, status.StoryWaiting), 0},
		{of(status.StoryWorking, status.StoryYourTurn), 4},
		{of(status.StoryYourTurn, status.StoryStopped), 3},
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
