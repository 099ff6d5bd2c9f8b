package status

import (
	"testing"

	"migrator/test/pastetest"
)

func TestPreflightCommand_IsSafeToPaste(t *testing.T) {
	pastetest.Check(t, "migrator", func(v string) string { return Status{Name: "payments", ConfigPath: v}.PreflightCommand() })
}
