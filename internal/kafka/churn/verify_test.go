package churn

import (
	"context"
	"errors"
	"slices"
	"testing"
)

func TestOnlyTheLastAcknowledgedStateIsClaimed(t *testing.T) {
	c := &Churn{claims: map[subject]string{}, acked: map[string]int{}, errs: map[string]string{}}
	change := func(kind, name, state string, err error) {
		c.change(t.Context(), kind, name, state, func(context.Context) error { return err })
	}
	for _, name := range []string{"kept", "lost", "revived", "deleted", "in doubt"} {
		change(Topics, name, present, nil)
	}
	change(Topics, "revived", absent, nil)
	change(Topics, "deleted", absent, nil)
	change(Topics, "in doubt", absent, errors.New("timed out"))
	change(Configs, "kept", "2", nil)
	got := differences(c.claims, map[subject]string{{Topics, "kept"}: present, {Topics, "revived"}: present, {Configs, "kept"}: "1"})
	want := []string{
		"configs: kept is 1, but was acknowledged as 2",
		"topics: lost is absent, but was acknowledged as present",
		"topics: revived is present, but was acknowledged as absent",
	}
	if !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
}
