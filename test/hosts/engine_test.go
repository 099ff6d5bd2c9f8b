// Package hosts_test migrates machines as administrators have them: each has an
// address of its own, systemd as its first process, sshd, a user with sudo, and
// Kafka as units of the user kafka. `make hosts` runs it, `make nightly` too.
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

// engine is a container engine of the tests' own. Its containers are the hosts:
// killed they have lost their power, paused they hang.
type engine struct {
	t      testing.TB
	daemon *exec.Cmd
	run    string // its folder of this run
	socket string
	cache  string // what the next run finds again: the system and the engine's images
	libs   string // Kafka's jars
}

const image = "migrator-host"

// gateway is this host's address on the engine's default bridge, and the containers' upstream DNS server.
const gateway = "172.31.251.1"

// packages are those of a small server.
const packages = "systemd,systemd-sysv,dbus,openssh-server,sudo,procps,iproute2,rpm,openjdk-17-jre-headless"

// startEngine starts an engine that ends with the test, and builds the hosts'
// system once.
func startEngine(t testing.TB) *engine {
	t.Helper()
	e := newEngine(t)
	e.starts()
	t.Cleanup(e.ends)
	e.build(image, packages)
	return e
}

// newEngine prepares its directories only.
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
	run := t.TempDir()
	e := &engine{t: t, run: run, socket: "unix://" + filepath.Join(run, "engine.sock"), cache: filepath.Join(cache, "hosts"), libs: filepath.Join(jars.Home, "libs")}
	if err := os.MkdirAll(e.cache, 0o700); err != nil {
		t.Fatal(err)
	}
	return e
}

func (e *engine) starts() {
	e.t.Helper()
	log, err := os.Create(filepath.Join(e.cache, "engine.log"))
	if err != nil {
		e.t.Fatal(err)
	}
	defer log.Close()
	e.daemon = exec.Command("dockerd", "--iptables=false", "--ip-masq=false", "--bip="+gateway+"/24", "--dns="+gateway, "--data-root", filepath.Join(e.cache, "engine"), "--exec-root", filepath.Join(e.run, "exec"), "-p", filepath.Join(e.run, "pid"), "-H", e.socket)
	e.daemon.Stdout, e.daemon.Stderr = log, log
	e.daemon.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGTERM}
	if err := e.daemon.Start(); err != nil {
		e.t.Fatalf("start an engine (`make hosts` installs it): %v", err)
	}
	e.until("the engine answers", time.Minute, func() bool { _, err := e.try("info"); return err == nil })
}

// ends takes all containers down; those with a restart policy come back with the engine.
func (e *engine) ends() {
	e.t.Helper()
	if err := errors.Join(e.daemon.Process.Signal(syscall.SIGTERM), e.daemon.Wait()); err != nil {
		e.t.Error(err)
	}
	// The engine leaves this mount behind if a container used the host's network.
	_ = syscall.Unmount(filepath.Join(e.run, "exec", "netns", "default"), syscall.MNT_DETACH)
}

func (e *engine) restarts() {
	e.t.Helper()
	e.ends()
	e.starts()
}

func (e *engine) build(name, packages string) {
	e.t.Helper()
	cached := fmt.Sprintf("system-%08x", crc32.ChecksumIEEE([]byte(packages)))
	defer func() { e.do("tag", cached, name) }()
	if _, err := e.try("image", "inspect", cached); err == nil {
		return
	}
	e.do("import", e.system(packages), cached)
}

// installing serializes what parallel tests install into .lab.
var installing sync.Mutex

// system returns an archive of a root file system with the packages.
func (e *engine) system(packages string) string {
	e.t.Helper()
	installing.Lock()
	defer installing.Unlock()
	system := filepath.Join(e.cache, fmt.Sprintf("system-%08x.tar", crc32.ChecksumIEEE([]byte(packages))))
	if _, err := os.Stat(system); err != nil {
		e.t.Log("building the hosts' system from packages, once")
		aside := system + ".new"
		if said, err := exec.CommandContext(e.t.Context(), "mmdebstrap", "--quiet", "--variant=minbase", "--include="+packages, "--format=tar", "bookworm", aside).CombinedOutput(); err != nil {
			e.t.Fatalf("mmdebstrap: %v: %s", err, said)
		}
		if err := os.Rename(aside, system); err != nil {
			e.t.Fatal(err)
		}
	}
	return system
}

// try runs a command of the engine.
func (e *engine) try(args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(e.t.Context()), 10*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "docker", args...)
	cmd.Env = append(os.Environ(), "DOCKER_HOST="+e.socket)
	var complaint strings.Builder
	cmd.Stderr = &complaint
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("docker %s: %w: %s%s", strings.Join(args, " "), err, out, complaint.String())
	}
	return string(out), err
}

// do is try where nothing may go wrong.
func (e *engine) do(args ...string) string {
	e.t.Helper()
	out, err := e.try(args...)
	if err != nil {
		e.t.Fatal(err)
	}
	return out
}

func (e *engine) until(what string, limit time.Duration, holds func() bool) {
	e.t.Helper()
	for deadline := time.Now().Add(limit); !holds(); {
		if time.Now().After(deadline) {
			e.t.Fatalf("not within %s: %s", limit, what)
		}
		select {
		case <-e.t.Context().Done():
			e.t.Fatal(e.t.Context().Err())
		case <-time.After(time.Second): // each check starts docker or kubectl, and competes with the nodes
		}
	}
}
