// Package hosts_test migrates clusters on production-like hosts. Each host has its own address,
// systemd as PID 1, sshd, a user with sudo, and Kafka units that run as the user kafka. `make
// hosts` and `make nightly` run these tests.
package hosts_test

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"migrator/internal/rehearse/lab"
)

// engine is a private container engine whose containers act as hosts. Killing one simulates a power
// loss, and pausing one simulates a hang.
type engine struct {
	t      testing.TB
	daemon *exec.Cmd
	run    string // runtime directory of this test
	socket string
	cache  string // directory that keeps the root file system and images between runs
	libs   string // Kafka's jars
}

const image = "migrator-host"

// gateway is this host's address on the engine's default bridge, and the containers' upstream DNS server.
const gateway = "172.31.251.1"

// packages lists the Debian packages of a minimal server.
const packages = "systemd,systemd-sysv,dbus,openssh-server,sudo,procps,iproute2,rpm,openjdk-17-jre-headless"

// startEngine starts an engine that stops with the test, and builds the host image unless it is
// cached.
func startEngine(t testing.TB) *engine {
	t.Helper()
	e := newEngine(t)
	e.startDaemon()
	t.Cleanup(e.stopDaemon)
	e.build(image, packages)
	return e
}

// newEngine prepares an engine's directories without starting it.
func newEngine(t testing.TB) *engine {
	t.Helper()
	jars, err := lab.EnsureJars(t.Context(), "", os.Stderr)
	if err != nil {
		t.Fatal(err)
	}
	// runc rejects a root file system whose path has a symbolic link.
	cache, err := filepath.EvalSymlinks(filepath.Dir(jars.Home))
	if err != nil {
		t.Fatal(err)
	}
	// t.TempDir contains the test's name, which can make the path of a socket too long.
	run, err := os.MkdirTemp("", "engine")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := os.RemoveAll(run); err != nil {
			t.Error(err)
		}
	})
	e := &engine{t: t, run: run, socket: "unix://" + filepath.Join(run, "engine.sock"), cache: filepath.Join(cache, "hosts"), libs: filepath.Join(jars.Home, "libs")}
	if err := os.MkdirAll(e.cache, 0o700); err != nil {
		t.Fatal(err)
	}
	return e
}

func (e *engine) startDaemon() {
	e.t.Helper()
	log, err := os.Create(filepath.Join(e.cache, "engine.log"))
	if err != nil {
		e.t.Fatal(err)
	}
	defer func() { _ = log.Close() }()
	e.daemon = exec.Command("dockerd", "--iptables=false", "--ip-masq=false", "--bip="+gateway+"/24", "--dns="+gateway, "--data-root", filepath.Join(e.cache, "engine"), "--exec-root", filepath.Join(e.run, "exec"), "-p", filepath.Join(e.run, "pid"), "-H", e.socket)
	e.daemon.Stdout, e.daemon.Stderr = log, log
	e.daemon.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGTERM}
	if err := e.daemon.Start(); err != nil {
		e.t.Fatalf("start the container engine (`make hosts` installs it): %v", err)
	}
	e.until("the container engine responds", time.Minute, func() bool { _, err := e.try("info"); return err == nil })
}

// stopDaemon stops the engine and all containers. Containers with a restart policy start again with
// the engine.
func (e *engine) stopDaemon() {
	e.t.Helper()
	if err := errors.Join(e.daemon.Process.Signal(syscall.SIGTERM), e.daemon.Wait()); err != nil {
		e.t.Error(err)
	}
	// The engine leaves this mount behind if a container used the host's network.
	_ = syscall.Unmount(filepath.Join(e.run, "exec", "netns", "default"), syscall.MNT_DETACH)
}

func (e *engine) restartDaemon() {
	e.t.Helper()
	e.stopDaemon()
	e.startDaemon()
}

func (e *engine) build(name, packages string) {
	e.t.Helper()
	cached := fmt.Sprintf("system-%08x", crc32.ChecksumIEEE([]byte(packages)))
	defer func() { e.do("tag", cached, name) }()
	if _, err := e.try("image", "inspect", cached); err == nil {
		return
	}
	e.do("import", e.archive(packages), cached)
}

// installMu serializes installations into .lab by parallel tests.
var installMu sync.Mutex

// archive returns the path of a root file system archive that contains the packages.
func (e *engine) archive(packages string) string {
	e.t.Helper()
	installMu.Lock()
	defer installMu.Unlock()
	archive := filepath.Join(e.cache, fmt.Sprintf("system-%08x.tar", crc32.ChecksumIEEE([]byte(packages))))
	if _, err := os.Stat(archive); err != nil {
		e.t.Log("building the hosts' root file system (cached for later runs)")
		tmp := archive + ".new"
		if output, err := exec.CommandContext(e.t.Context(), "mmdebstrap", "--quiet", "--variant=minbase", "--include="+packages, "--format=tar", "bookworm", tmp).CombinedOutput(); err != nil {
			e.t.Fatalf("mmdebstrap: %v: %s", err, output)
		}
		if err := os.Rename(tmp, archive); err != nil {
			e.t.Fatal(err)
		}
	}
	return archive
}

// try runs a docker command against the engine.
func (e *engine) try(args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(e.t.Context()), 10*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "docker", args...)
	cmd.Env = append(os.Environ(), "DOCKER_HOST="+e.socket)
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("docker %s: %w: %s%s", strings.Join(args, " "), err, out, stderr.String())
	}
	return string(out), err
}

// do is like try, but fails the test on an error.
func (e *engine) do(args ...string) string {
	e.t.Helper()
	out, err := e.try(args...)
	if err != nil {
		e.t.Fatal(err)
	}
	return out
}

func (e *engine) until(what string, limit time.Duration, condition func() bool) {
	e.t.Helper()
	for deadline := time.Now().Add(limit); !condition(); {
		if time.Now().After(deadline) {
			e.t.Fatalf("timed out after %s waiting until %s", limit, what)
		}
		select {
		case <-e.t.Context().Done():
			e.t.Fatal(e.t.Context().Err())
		case <-time.After(time.Second): // each check starts docker or kubectl, and competes with the nodes
		}
	}
}
