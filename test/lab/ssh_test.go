package lab_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/lab"
	"migrator/internal/remote/sshtest"
)

// sshHosts are three machines, each with a broker and a controller, that only
// ssh leads to.
type sshHosts []*sshtest.Server

// startHosts starts their servers and writes the ssh_config of each node.
func startHosts(t *testing.T, c *lab.Cluster) (hosts sshHosts, configs string) {
	t.Helper()
	configs = t.TempDir()
	for i := range 3 {
		hosts = append(hosts, sshtest.Start(t, fmt.Sprintf("127.0.0.%d", i+2)))
	}
	for _, ids := range [][]int32{c.BrokerIDs(), c.ControllerIDs()} {
		for i, id := range ids {
			h := hosts[i%len(hosts)]
			write(t, filepath.Join(configs, fmt.Sprint(id)), fmt.Sprintf("Host 127.0.0.1\n  HostName %s\n  Port %d\n  User %s\n  IdentityFile %s\n  UserKnownHostsFile %s\n",
				h.Address, h.Port, h.User, h.KeyFile, h.Known))
		}
	}
	return hosts, configs
}

// overSSH is the cluster's migrations.yaml with nodes that only ssh leads to.
func overSSH(c *lab.Cluster, configs string, o lab.YAMLOptions) string {
	return strings.ReplaceAll(c.MigrationsYAML(o), "{kind: local}", `{kind: ssh, config: "`+configs+`/{id}"}`)
}

// TestOverSSH drives nodes through sshd on three addresses until the copy is
// done. Meanwhile one host's connections are cut: the way is made anew, and
// nothing counts as stopped.
func TestOverSSH(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{})
	hosts, configs := startHosts(t, c)
	op := newOperatorOf(t, c, "payments", overSSH(c, configs, lab.YAMLOptions{Name: "payments", Soak: "5s", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "2m"}))
	before := op.starts(c.BrokerIDs())
	op.drive(4*time.Minute, complete(cluster.Initial))
	for _, h := range hosts {
		if h.Connections() == 0 || h.Connections() > 2 {
			t.Errorf("host %s has %d connections, want 1 or 2", h.Address, h.Connections())
		}
	}
	hosts[0].Cut()
	op.drive(4*time.Minute, complete(cluster.Load))
	op.startedSince(before, 1)
}

// trouble makes the connections of one host after the other break: most are cut
// (SIGKILL to sshd), every fifth hangs for three seconds (SIGSTOP), every twentieth
// for longer than a silent connection is believed.
type trouble struct {
	hosts      sshHosts
	cuts, held int
	next       time.Time
	brief      bool // no host hangs longer than it is waited for while nobody leads
	hangs      *sshtest.Server
	until      time.Time
}

// goesOn is called again and again; begin says that new trouble may begin.
func (tr *trouble) goesOn(begin bool) {
	now := time.Now()
	switch {
	case tr.hangs != nil && now.Before(tr.until):
	case tr.hangs != nil:
		tr.hangs.Resume()
		tr.hangs, tr.next = nil, now.Add(2*time.Second)
	case begin && now.After(tr.next):
		n := tr.cuts + tr.held
		host := tr.hosts[n%len(tr.hosts)]
		tr.next = now.Add(2 * time.Second)
		if n%5 != 4 {
			host.Cut()
			tr.cuts++
			return
		}
		host.Pause()
		tr.held++
		tr.hangs, tr.until = host, now.Add(3*time.Second)
		if n%20 == 19 && !tr.brief {
			tr.until = now.Add(25 * time.Second)
		}
	}
}

// TestOverSSHWithLinksThatBreak goes to dual write and back, while connections are cut
// or hang in the middle of whatever happens. On the way there a step may block, where a
// host hangs for long; retry goes on, and nobody is started once too often. On the
// way back no person is needed: for a part of it the cluster has no controller.
func TestOverSSHWithLinksThatBreak(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{})
	hosts, configs := startHosts(t, c)
	op := newOperatorOf(t, c, "payments", overSSH(c, configs, lab.YAMLOptions{Name: "payments", Soak: "5s", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "2m", DrillKinds: []string{"clean"}}))
	originals, before := op.files(c.BrokerIDs()), op.starts(c.BrokerIDs())
	breaks, retries := &trouble{hosts: hosts, next: time.Now()}, 0
	op.until("dual write is reached although links break", 15*time.Minute, func() bool {
		s := op.status()
		breaks.goesOn(s.RunStatus == status.Executing)
		switch {
		case s.RunStatus == status.Blocked:
			t.Logf("blocked: %s", s.Blocked.What)
			if exit, out, errs := op.run("retry", op.name); exit != 0 {
				t.Fatalf("retry exited %d: %s%s", exit, out, errs)
			}
			retries++
		case complete(cluster.DualWrite)(s):
			return true
		case s.RunStatus == status.NeedsApproval && breaks.hangs == nil: // advance blocks this loop, which must resume the host
			op.advance(s)
		}
		return false
	})
	op.until("no host hangs any more", time.Minute, func() bool { breaks.goesOn(false); return breaks.hangs == nil })
	t.Logf("connections were cut %d times and hung %d times, %d retries", breaks.cuts, breaks.held, retries)
	op.startedSince(before, 2)
	back := &trouble{hosts: hosts, brief: true}
	op.whileReverting = func(status.Status) { back.goesOn(true) }
	op.goesBack(cluster.Initial, originals)
	t.Logf("on the way back connections were cut %d times and hung %d times", back.cuts, back.held)
}
