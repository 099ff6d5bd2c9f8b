package execute

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
)

// container leads into one that restarts: a file says how many commands still
// come through; the three after those do not.
const container = `n=$(cat "$0"); echo $((n-1)) > "$0"
case $n in 0|-1|-2) echo "Error response from daemon: the container is restarting" >&2; exit 1;; esac
"$@"`

func behindContainer(t *testing.T, comeThrough int) (node remote.Node, left string) {
	t.Helper()
	left = filepath.Join(t.TempDir(), "left")
	if err := os.WriteFile(left, fmt.Append(nil, comeThrough), 0o600); err != nil {
		t.Fatal(err)
	}
	return remote.NewWrapper([]string{"sh", "-c", container, left}, nil), left
}

// A container that restarted as its node was stopped or started ended the command
// with 137 or 1, and the step blocked whatever had become of the node.
func TestAContainerThatRestartsUnderACommand(t *testing.T) {
	for name, ends := range map[string]string{"killed": `echo 0 > "$1"; exit 137`, "no container": `echo 0 > "$1"; exit 1`, "killed, and back at once": "exit 137"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			node, left := behindContainer(t, 1000)
			alive := filepath.Join(t.TempDir(), "alive")
			n := config.Node{Node: cluster.Node{ID: 7, Role: cluster.Broker}, Logs: config.Logs{None: true}, Commands: config.Commands{Running: []string{"test", "-e", alive}}}
			m := config.Migration{Nodes: []config.Node{n}}
			m.Gates.StepTimeout = time.Minute
			e := &Executor{m: m, nodes: map[int32]remote.Node{n.ID: node}}
			for kind, does := range map[plan.ActionKind]string{plan.Start: `touch "$0"`, plan.Stop: `rm -f "$0"`} {
				argv := []string{"sh", "-c", does + "; " + ends, alive, left}
				if _, err := e.Do(t.Context(), Task{Permit: granted(), Start: gates.StartPermit{Trusted: true}, Action: plan.Action{Kind: kind, Node: &n.ID, Argv: argv}}); err != nil {
					t.Errorf("%s: %v", kind, err)
				}
			}
		})
	}
}

// So did one that restarted at any moment while a file was written.
func TestAContainerThatRestartsUnderAWrite(t *testing.T) {
	t.Parallel()
	want := []byte("a=2\n")
	through, step := 0, 1
	if testing.Short() {
		step = 6
	}
	for ; through < 100; through += step {
		path := filepath.Join(t.TempDir(), "server.properties")
		if err := os.WriteFile(path, []byte("a=1\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		node, left := behindContainer(t, through)
		n := config.Node{Node: cluster.Node{ID: 7, Role: cluster.Broker}, Properties: path}
		e := &Executor{m: config.Migration{Nodes: []config.Node{n}}, blobs: blobsOf{remote.Sum(want): want}, nodes: map[int32]remote.Node{n.ID: node}}
		do := Task{Action: plan.Action{ID: "write-7", Kind: plan.Write, Node: &n.ID, Path: path, Before: remote.Sum([]byte("a=1\n")), After: remote.Sum(want)}}
		if _, err := e.Do(t.Context(), do); err != nil {
			t.Errorf("after %d commands: %v", through, err)
		}
		if got, err := os.ReadFile(path); err != nil || string(got) != string(want) {
			t.Errorf("after %d commands: %q, %v", through, got, err)
		}
		if still, err := os.ReadFile(left); err != nil || still[0] != '-' {
			break // it was written before the container restarted
		}
	}
	if through < 10 {
		t.Errorf("a write takes only %d commands", through)
	}
}
