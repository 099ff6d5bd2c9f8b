package sleep

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestFor_WaitsForDurationOrContext(t *testing.T) {
	for name, c := range map[string]struct {
		limit, took time.Duration
		want        error
	}{
		"full duration":   {time.Hour, time.Minute, nil},
		"context expires": {time.Second, time.Second, context.DeadlineExceeded},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), c.limit)
				defer cancel()
				began := time.Now()
				if err := For(ctx, time.Minute); !errors.Is(err, c.want) {
					t.Errorf("%v, want %v", err, c.want)
				}
				if took := time.Since(began); took != c.took {
					t.Errorf("took %s, want %s", took, c.took)
				}
			})
		})
	}
}

func TestPoll_PausesAfterEachAttemptUntilTheBodyLeaves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		var starts []time.Duration
		for attempt := range Poll(t.Context(), time.Minute) {
			starts = append(starts, time.Since(began))
			if attempt == 2 {
				break
			}
			if err := For(t.Context(), time.Second); err != nil { // a slow attempt
				t.Fatal(err)
			}
		}
		if want := []time.Duration{0, 61 * time.Second, 122 * time.Second}; !slices.Equal(starts, want) {
			t.Errorf("attempts began at %v, want %v", starts, want)
		}
		if took := time.Since(began); took != 122*time.Second {
			t.Errorf("took %s, want no pause after the last attempt", took)
		}
	})
}

func TestPollFor_EndsWithTheLimitOrTheContext(t *testing.T) {
	for name, c := range map[string]struct {
		timeout, limit, took time.Duration
		attempts             []int
	}{
		"the context interrupts a pause":     {90 * time.Second, time.Hour, 90 * time.Second, []int{0, 1}},
		"an ended context gets one attempt":  {0, time.Hour, 0, []int{0}},
		"one more attempt follows the limit": {time.Hour, 90 * time.Second, 2 * time.Minute, []int{0, 1, 2}},
		"an attempt at the limit is last":    {time.Hour, time.Minute, time.Minute, []int{0, 1}},
		"a limit of zero gets one attempt":   {time.Hour, 0, 0, []int{0}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), c.timeout)
				defer cancel()
				began := time.Now()
				if got := slices.Collect(PollFor(ctx, time.Minute, c.limit)); !slices.Equal(got, c.attempts) {
					t.Errorf("attempts %v, want %v", got, c.attempts)
				}
				if took := time.Since(began); took != c.took {
					t.Errorf("took %s, want %s", took, c.took)
				}
			})
		})
	}
}
