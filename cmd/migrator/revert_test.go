package main

import (
	"bytes"
	"io"
	"net/http/httptest"
	"strings"
	"testing"

	"migrator/internal/engine/status"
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
