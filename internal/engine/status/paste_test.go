package status

import (
	"testing"

	"migrator/internal/phases/record"
	"migrator/test/pastetest"
)

func TestPreflightCommand_IsSafeToPaste(t *testing.T) {
	pastetest.Check(t, "migrator", func(v string) string { return Status{Name: "payments", ConfigPath: v}.PreflightCommand() })
}

func TestBlock_OfAnEarlierReleaseGetsTheName(t *testing.T) {
	const want = "run `migrator retry payments`"
	for _, stored := range []string{"run `migrator retry`", want} {
		b := &record.BlockedState{Blocked: record.Blocked{ToDo: stored}}
		s := Build(Input{Name: "payments", State: record.State{Blocked: b}})
		if s.Blocked.ToDo != want || b.ToDo != stored {
			t.Errorf("%q is shown as %q, and the state now has %q", stored, s.Blocked.ToDo, b.ToDo)
		}
	}
}
