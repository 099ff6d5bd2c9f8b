package runbook

import (
	"testing"

	"migrator/internal/config"
	"migrator/test/pastetest"
)

func TestLogs_AreSafeToPaste(t *testing.T) {
	var n config.Node
	pastetest.Check(t, "journalctl", func(v string) string {
		n.Logs.Argv = []string{"journalctl", "-u", v}
		return logsInWords(n.Logs)
	})
}
