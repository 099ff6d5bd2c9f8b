package manual

import (
	"errors"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var offeredCommand = regexp.MustCompile(`(?m)^\s*Command:\s+(migrator .*)$`)

// An operator can complete a migration by pasting only what status offers.
func TestOfferedCommandsRunAsPrinted(t *testing.T) {
	s := newSession(t, build(t))
	writeConfig(t, s.cluster, filepath.Join(s.dir, "migrations.yaml"))
	s.serve(t.Name())
	run := func(command, reply string) string {
		t.Helper()
		said, err := s.runInTerminal(command, reply)
		if err != nil {
			t.Fatalf("%s: %v\n%s", command, err, said)
		}
		return said
	}
	paste := func(status string) string {
		t.Helper()
		found := offeredCommand.FindStringSubmatch(status)
		if found == nil {
			t.Fatalf("no command is offered:\n%s", status)
		}
		reply := "yes"
		if strings.Contains(found[1], "--confirm") {
			t.Errorf("%s confirms for the operator", found[1])
		}
		if strings.Contains(status, "Ready to finalize") {
			reply = "payments"
		}
		run(found[1], reply)
		return strings.Fields(strings.Replace(found[1], "migrator migration ", "migrator ", 1))[1]
	}

	run("migrator pause payments", "")
	pasted := []string{paste(run("migrator migration wait payments --for paused", ""))}
	for range 6 {
		pasted = append(pasted, paste(run("migrator migration wait payments --for needs-approval,finished", "")))
	}
	if got, want := strings.Join(pasted, " "), "resume advance advance advance advance advance evidence"; got != want {
		t.Errorf("status offered %q, want %q", got, want)
	}
}

func TestPlanExitsWith3WhenPreflightBlocksIt(t *testing.T) {
	s := newSession(t, build(t))
	s.cluster.Nodes[0].Commands.Start = []string{"/nowhere/start-kafka"}
	writeConfig(t, s.cluster, filepath.Join(s.dir, "migrations.yaml"))

	said, err := s.runInTerminal("migrator plan payments", "")
	var exit *exec.ExitError
	if !errors.As(err, &exit) || exit.ExitCode() != 3 || !strings.Contains(said, "Plan initial for payments") || !strings.Contains(said, "this plan cannot start yet:\n  MIG") {
		t.Fatalf("%v:\n%s", err, said)
	}
	_, preflight, _ := strings.Cut(said, "For the remedies, run: ")
	if said, _ := s.runInTerminal(preflight, ""); !strings.Contains(said, "/nowhere/start-kafka") {
		t.Errorf("%s does not name the cause:\n%s", preflight, said)
	}
}
