package survey

import (
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"migrator/internal/config"
	"migrator/internal/preflight/findings"
	"migrator/internal/remote"
)

func TestProcess_IsFoundByARelativePath(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "relative.properties")
	java := filepath.Join(dir, "java17")
	if err := errors.Join(os.Symlink("/bin/sh", java), os.WriteFile(file, nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), java, "-c", "read -r _", "kafka.Kafka", "relative.properties")
	cmd.Dir, cmd.Env = dir, []string{"KAFKA_ZOOKEEPER_CONNECT=", "KAFKA_BROKER_ID=1"}
	stdin, err := cmd.StdinPipe()
	if err != nil || cmd.Start() != nil {
		t.Fatal("start:", err)
	}
	t.Cleanup(func() { _, _ = stdin.Close(), cmd.Wait() })
	p, err := looker{machine: remote.NewLocal(), node: config.Node{Properties: file}}.process(t.Context())
	if err != nil || p.File != file || !slices.Equal(p.Environment, []string{"KAFKA_BROKER_ID"}) {
		t.Errorf("%+v, %v", p, err)
	}
	other := config.Node{Properties: filepath.Join(t.TempDir(), "relative.properties")}
	if p, err := (looker{machine: remote.NewLocal(), node: other}).process(t.Context()); err == nil {
		t.Errorf("a file of the same name in another directory matches %+v", p)
	}
}

// kubectl exec exits with 1 if the program is missing, which is also how nc reports a failure.
func TestReach_AMissingToolIsNotABlockedConnection(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	tools := t.TempDir()
	for _, name := range []string{"env", "echo", "timeout", "bash"} {
		if path, err := exec.LookPath(name); err != nil || os.Symlink(path, filepath.Join(tools, name)) != nil {
			t.Fatal(name, err)
		}
	}
	access := config.Access{Kind: config.Wrapper, Argv: []string{"sh", "-c", `PATH=$0; [ -x "$0/$1" ] && exec "$@"; echo "OCI runtime exec failed" >&2; exit 1`, tools}}
	l := looker{machine: remote.NewWrapper(access.Argv, nil), node: config.Node{Access: access}}
	if r, err := fromAfar(t.Context(), l, listener.Addr().String(), new(sync.Map)); r != findings.Open {
		t.Errorf("%q, %v", r, err)
	}
}
