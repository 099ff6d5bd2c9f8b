package execute

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/remote"
)

// A service killed in a clean drill leaves a controller that still stops. Its
// successor saw it running, never started it, and waited in vain.
func TestAControllerStillStoppingAfterAnInterruptedDrillIsStartedOnceItIsDown(t *testing.T) {
	alive, again := filepath.Join(t.TempDir(), "alive"), filepath.Join(t.TempDir(), "started")
	if err := os.WriteFile(alive, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "controller.properties")
	if err := os.WriteFile(file, []byte("process.roles=controller\nzookeeper.metadata.migration.enable=true\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	n := config.Node{Node: cluster.Node{ID: 3001, Role: cluster.Controller}, Properties: file, Access: config.Access{Kind: "local"},
		Commands: config.Commands{Running: []string{"test", "-f", alive}, Start: []string{"touch", alive, again}}}
	n.LogDirs = []string{t.TempDir()}
	if err := os.WriteFile(filepath.Join(n.LogDirs[0], "meta.properties"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	node, err := remote.Open(n.Access)
	if err != nil {
		t.Fatal(err)
	}
	e := &Executor{m: config.Migration{Nodes: []config.Node{n}}, nodes: map[int32]remote.Node{n.ID: node}}
	looks := 0
	full := func(context.Context) (bool, string, error) {
		looks++
		if looks == 1 { // the stop given by the killed service ends only now
			return false, "controller 3001 is unreachable", os.Remove(alive)
		}
		_, err := os.Stat(again)
		if errors.Is(err, fs.ErrNotExist) {
			return false, "controller 3001 is unreachable", nil
		}
		return err == nil, "", err
	}
	if err := e.startUntil(t.Context(), Task{}, full); err != nil {
		t.Fatal(err)
	}
	if looks < 2 {
		t.Errorf("looked %d times: the controller was never seen stopping", looks)
	}
}
