package startcheck

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/remote"
)

func TestScripts_NameWhyTheJVMDidNotFinish(t *testing.T) {
	timeout, err := exec.LookPath("timeout")
	if err != nil {
		t.Fatal(err)
	}
	dir, pid := t.TempDir(), strconv.Itoa(os.Getpid())
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	for arguments, want := range map[string]string{
		`0.01 sleep 600`: "the check timed out",
		`600 sh -c 'printf "java\t17"; kill -9 $$'`: "the check was killed",
		`600 sh -c 'echo no main class; exit 1'`:    `the check printed "no main class"`,
	} {
		// The real timeout command runs these arguments instead of the JVM.
		if err := os.WriteFile(filepath.Join(dir, "timeout"), []byte("#!/bin/sh\nexec "+timeout+" "+arguments), 0o700); err != nil {
			t.Fatal(err)
		}
		p := probe{pid: pid, java: "/bin/sh"}
		if got, err := p.run(t.Context(), remote.NewLocal(), facts.StartCheck{}); err != nil || !strings.HasPrefix(got.NotRun, want) {
			t.Errorf("start check: %+v, %v, want %q", got, err, want)
		}
		answer, err := runAs(t.Context(), remote.NewLocal(), nil, [][]string{nil}, []string{runLogins, "sh", pid}, []byte(loginsClass+"\n"))
		if got, _ := interpretLogins(answer); err != nil || !strings.HasPrefix(got.NotRun, want) {
			t.Errorf("login check: %+v, %v, want %q", got, err, want)
		}
	}
}

// failingHost fails every command and read.
type failingHost struct{ remote.Node }

func (failingHost) Run(context.Context, []string) (remote.Result, error) {
	return remote.Result{}, remote.ErrByHand
}

func (failingHost) ReadFile(context.Context, string) ([]byte, error) { return nil, remote.ErrByHand }

func TestCheckProcess_WaitsOnlyForChecksOnTheSameHost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		expect := func(host string, want error) {
			t.Helper()
			ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
			defer cancel()
			r := Request{Node: config.Node{Node: cluster.Node{ID: 2, Host: host}}}
			if _, err := checkProcess(ctx, failingHost{}, r, jvm{pid: "1", argv: []string{"java", "kafka.Kafka"}}, facts.StartCheck{}); !errors.Is(err, want) {
				t.Errorf("on %s: %v, want %v", host, err, want)
			}
		}
		unlock, err := lockHost(t.Context(), config.Node{Node: cluster.Node{ID: 1, Host: "k1"}})
		if err != nil {
			t.Fatal(err)
		}
		expect("k1", context.DeadlineExceeded)
		expect("k2", remote.ErrByHand)
		unlock()
		expect("k1", remote.ErrByHand)
		expect("k1", remote.ErrByHand) // a failed check releases the host
	})
}
