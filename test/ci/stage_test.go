package ci_test

import (
	"os/exec"
	"strings"
	"testing"
)

func TestStage_ShowsOutputOnlyAfterAFailure(t *testing.T) {
	t.Setenv("V", "")
	for command, exit := range map[string]int{"echo detail >&2": 0, "echo detail >&2; exit 7": 7} {
		cmd := exec.CommandContext(t.Context(), "sh", "../../deploy/package/stage.sh", "Label", "sh", "-c", command)
		out, err := cmd.CombinedOutput()
		if cmd.ProcessState.ExitCode() != exit || !strings.HasPrefix(string(out), "Label") || strings.Contains(string(out), "detail") != (exit != 0) {
			t.Errorf("%s: %v: %s", command, err, out)
		}
	}
}
