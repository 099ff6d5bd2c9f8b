package execute

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/nodectl"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
)

// dockerWithMounts has a container on /srv/old, and a Compose file that mounts $SOURCE instead.
const dockerWithMounts = `#!/bin/sh
case "$*" in
*" config "*) echo '{"services": {"kafka": {"volumes": [{"type": "bind", "source": "'"${SOURCE:?}"'", "target": "/data"}]}}}' ;;
*" ps "*) echo abc ;;
*) echo '[{"Type": "bind", "Source": "/srv/old", "Destination": "/data"}]' ;;
esac
`

// composedBroker counts as running until the file dir/stopped exists.
func composedBroker(t *testing.T, source string) (n config.Node, dir string) {
	t.Helper()
	dir = t.TempDir()
	if err := errors.Join(os.WriteFile(dir+"/docker", []byte(dockerWithMounts), 0o700), os.WriteFile(dir+"/properties", []byte("log.dirs=/data\n"), 0o600)); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	t.Setenv("SOURCE", source)
	return config.Node{Node: cluster.Node{ID: 1, Role: cluster.Broker}, Properties: dir + "/properties", Logs: config.Logs{Files: []string{dir + "/properties"}},
		Commands: config.Commands{Running: []string{"test", "!", "-e", dir + "/stopped"}}, Deliver: &config.Deliver{Compose: []string{"compose.yaml"}, Service: "kafka"}}, dir
}

func TestStart_DoesNotReplaceAContainerThatWouldLoseItsData(t *testing.T) {
	for source, says := range map[string]string{"/srv/old": "<nil>", "/srv/new": "would start without its data", "": "check the volumes of broker 1"} {
		n, dir := composedBroker(t, source)
		start := []string{"touch", dir + "/started"}
		_, err := nodectl.SendStart(t.Context(), gates.StartPermit{Replicated: true}, nodectl.Once, remote.NewLocal(), n, start)
		if _, absent := os.Stat(dir + "/started"); !strings.Contains(fmt.Sprint(err), says) || (absent == nil) != (err == nil) {
			t.Errorf("%q: %v, %v", source, err, absent)
		}
	}
}

func TestStop_IsRefusedForChangedVolumesOnlyInAPlannedRestart(t *testing.T) {
	for name, tt := range map[string]struct {
		next             plan.ActionKind
		restore, refused bool
	}{
		"a restart":         {plan.Start, false, true},
		"an emergency stop": {plan.Start, true, false},
		"a permanent stop":  {plan.Disable, false, false},
	} {
		n, dir := composedBroker(t, "/srv/new")
		e := &Executor{m: config.Migration{Nodes: []config.Node{n}, Gates: config.Gates{StepTimeout: time.Minute}}, nodes: map[int32]remote.Node{1: remote.NewLocal()}}
		task := Task{Permit: granted(), Restore: tt.restore, Action: plan.Action{Kind: plan.Stop, Node: &n.ID, Argv: []string{"touch", dir + "/stopped"}}}
		task.Step.Actions = []plan.Action{task.Action, {Kind: tt.next, Node: &n.ID}}
		_, err := e.Do(t.Context(), task)
		if _, absent := os.Stat(dir + "/stopped"); errors.Is(err, nodectl.ErrNotBegun) != tt.refused || (absent != nil) != tt.refused {
			t.Errorf("%s: %v, %v", name, err, absent)
		}
	}
}
