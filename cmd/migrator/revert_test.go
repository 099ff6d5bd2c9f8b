package main

import (
	"bytes"
	"io"
	"net/http/httptest"
	"strings"
	"testing"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
)

func TestRevert_WarnsWhenItIsDiscouraged(t *testing.T) {
	for availability, want := range map[status.Availability]int{status.RevertAvailable: 0, status.RevertOnHold: 1, status.RevertUnsafe: 1} {
		s := as(status.Waiting)
		s.Revert = status.Revert{Possible: true, Availability: availability, Note: "the note of the service"}
		server := httptest.NewServer(&answering{before: s, after: as(status.Reverting)})
		t.Cleanup(server.Close)
		root := newRootCommand()
		var stderr bytes.Buffer
		root.SetOut(io.Discard)
		root.SetErr(&stderr)
		root.SetArgs([]string{"revert", s.Name, "--to", "initial", "--digest", "d1", "--confirm", s.Name, "--server", server.URL})
		if err := root.ExecuteContext(t.Context()); err != nil || strings.Count(stderr.String(), s.Revert.Note) != want {
			t.Errorf("%s: error %v, stderr %q", availability, err, stderr.String())
		}
	}
}

func TestPipedStatus_FollowsTheAvailabilityOfARevert(t *testing.T) {
	for availability, want := range map[status.Availability]string{
		"":                       "possible, to initial", // an earlier service
		status.RevertAvailable:   "possible, to initial",
		status.RevertAfterStep:   "after this step",
		status.RevertInProgress:  "in progress",
		status.RevertOnHold:      "on hold",
		status.RevertUnsafe:      "not safe",
		status.RevertUnknown:     "currently unknown",
		status.RevertUnavailable: "not possible",
	} {
		r := status.Revert{Possible: true, Targets: []cluster.Phase{cluster.Initial}, Availability: availability, Note: "why"}
		if got := wayBack(r); got != want+"; why" {
			t.Errorf("%q is printed as %q", availability, got)
		}
	}
}
