package execute

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/remote"
)

func TestRestart_NeedsALogDirectoryThatKafkaLoads(t *testing.T) {
	for name, loads := range map[string]bool{
		"orders-0": true, "a.b-c-12": true, "orders-0.5f1c-delete": true, "a.b-1.5f1c-future": true, "orders-0.5f1c-stray": true,
		"__cluster_metadata-0": true, "remote-log-index-cache": true, strings.Repeat("t", 249) + "-0": true,
		"backup": false, "lost+found": false, ".snapshot": false, "orders-0.old": false, "to-delete": false, "backup-20270102120000": false,
	} {
		dir := t.TempDir()
		n := config.Node{LogDirs: []string{dir}}
		n.Role = cluster.Broker
		if err := os.Symlink(t.TempDir(), filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
		if err := requireRestartable(t.Context(), &remote.Local{}, n); err != nil {
			t.Errorf("%s in a directory that holds no partitions: %v", name, err)
		}
		if err := os.WriteFile(filepath.Join(dir, "recovery-point-offset-checkpoint"), nil, 0o600); err != nil {
			t.Fatal(err)
		}
		if err := requireRestartable(t.Context(), &remote.Local{}, n); errors.Is(err, ErrNotBegun) == loads {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// systemdUnits answers systemctl show with the properties of each unit.
type systemdUnits struct {
	remote.Node
	properties map[string]string
}

func (s systemdUnits) Run(_ context.Context, argv []string) (remote.Result, error) {
	if argv[0] != "systemctl" || argv[1] != "show" {
		return remote.Result{Exit: 1}, nil
	}
	return remote.Result{Stdout: s.properties[argv[len(argv)-1]]}, nil
}

func TestRetire_StopsNoOtherService(t *testing.T) {
	for dependents, want := range map[string]string{
		"RequiredBy=":              "<nil>",
		"RequiredBy=old.service":   "<nil>",
		"RequiredBy=kafka.service": "also stop kafka.service:",
		"BoundBy=stack.target":     "also stop kafka.service:",
		"ConsistsOf=mute.service":  "cannot determine",
	} {
		host := systemdUnits{properties: map[string]string{
			"zookeeper":     "Id=zookeeper.service\nActiveState=active\n" + dependents,
			"kafka.service": "ActiveState=active",
			"old.service":   "ActiveState=inactive",
			"stack.target":  "ActiveState=active\nConsistsOf=kafka.service zookeeper.service",
		}}
		for _, stop := range []string{"sudo -n systemctl stop zookeeper", "systemctl disable --now zookeeper"} {
			if err := requireNoDependents(t.Context(), host, strings.Fields(stop)); !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("%s, %s: %v", dependents, stop, err)
			}
		}
	}
}
