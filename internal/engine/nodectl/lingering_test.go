package nodectl

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/remote"
)

func TestMayRun_DoesNotRelyOnTheRunningCommandAlone(t *testing.T) {
	for name, linger := range map[string]func(t *testing.T, dir, file string) (end func() error){
		"its process exists":        runAsKafka,
		"its log directory is held": lockLogDir,
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			n := config.Node{Node: cluster.Node{ID: 7, Role: cluster.Broker}, Properties: filepath.Join(dir, "server.properties")}
			n.Commands.Running = []string{"false"}
			if err := os.WriteFile(n.Properties, []byte("log.dirs=/nowhere,"+dir+"\n"), 0o600); err != nil {
				t.Fatal(err)
			}
			end := linger(t, dir, n.Properties)
			if may, err := MayRun(t.Context(), n, remote.NewLocal()); !may || err != nil {
				t.Errorf("before the end: %v, %v", may, err)
			}
			if err := end(); err != nil {
				t.Fatal(err)
			}
			if may, err := MayRun(t.Context(), n, remote.NewLocal()); may || err != nil {
				t.Errorf("after the end: %v, %v", may, err)
			}
		})
	}
}

// runAsKafka starts a shell that has the name and the arguments of a broker.
func runAsKafka(t *testing.T, dir, file string) func() error {
	t.Helper()
	java := filepath.Join(dir, "java")
	cmd := exec.CommandContext(t.Context(), java, "-c", "echo; read -r line; true", "kafka.Kafka", file)
	in, inErr := cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()
	if err := errors.Join(inErr, outErr, os.Symlink("/bin/sh", java), cmd.Start()); err != nil {
		t.Fatal(err)
	}
	if _, err := out.Read(make([]byte, 1)); err != nil {
		t.Fatal(err)
	}
	return func() error { return errors.Join(in.Close(), cmd.Wait()) }
}

// lockLogDir takes the lock as Java does. The file remains afterward, as it does after a crash.
func lockLogDir(t *testing.T, dir, _ string) func() error {
	t.Helper()
	lock, err := os.Create(filepath.Join(dir, ".lock"))
	if err == nil {
		err = syscall.FcntlFlock(lock.Fd(), syscall.F_SETLK, &syscall.Flock_t{Type: syscall.F_WRLCK})
	}
	if err != nil {
		t.Fatal(err)
	}
	return lock.Close
}

// slowFiles is a host on which reading a file times out.
type slowFiles struct{ remote.Node }

func (slowFiles) ReadFile(context.Context, string) ([]byte, error) {
	return nil, context.DeadlineExceeded
}

func TestMayRun_IsUnknownIfTheLocksCannotBeChecked(t *testing.T) {
	n := config.Node{Properties: filepath.Join(t.TempDir(), "absent.properties"), Commands: config.Commands{Running: []string{"false"}}}
	if may, err := MayRun(t.Context(), n, remote.NewLocal()); may || err != nil {
		t.Errorf("without a file: %v, %v", may, err)
	}
	if _, err := MayRun(t.Context(), n, slowFiles{remote.NewLocal()}); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("after a timeout: %v", err)
	}
}
