package status

import (
	"slices"
	"testing"
	"time"

	"migrator/internal/kafka/facts"
)

func TestNewErrors_ReturnsTheFirstAndOneThatLasts(t *testing.T) {
	now := time.Unix(1000, 0)
	logged := func(text string, first, last time.Duration) facts.LoggedError {
		return facts.LoggedError{Text: text, First: now.Add(-first * time.Second), Last: now.Add(-last * time.Second)}
	}
	old, once, repeated := logged("old", 500, 1), logged("once", 30, 30), logged("repeated", 29, 1)
	for name, tt := range map[string]struct {
		errors  []facts.LoggedError
		running bool
		want    []string
	}{
		"only an old error":           {[]facts.LoggedError{old}, true, nil},
		"a cause and its consequence": {[]facts.LoggedError{old, once, repeated}, true, []string{"once", "repeated"}},
		"the first error lasts":       {[]facts.LoggedError{repeated, logged("later", 20, 1)}, true, []string{"repeated"}},
		"the process has ended":       {[]facts.LoggedError{once, logged("exit", 29, 29)}, false, []string{"once"}},
		// Two new controllers race to create /migration, and the loser logs NodeExists.
		"the process survived the first error": {[]facts.LoggedError{once, logged("cause", 10, 10), logged("exit", 10, 10)}, false, []string{"once", "cause"}},
	} {
		var in Input
		in.Snapshot = facts.Snapshot{Running: map[int32]facts.Fact[bool]{1: facts.Known(tt.running, "test", now)},
			Errors: map[int32]facts.Fact[[]facts.LoggedError]{1: facts.Known(tt.errors, "test", now)}}
		var got []string
		for _, e := range newErrors(&in, []int32{1}, now.Add(-time.Minute)) {
			got = append(got, e.Text)
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: %q, want %q", name, got, tt.want)
		}
	}
}
