package sshlink

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/remote/sshtest"
)

// Each host lets in its own key only and is known in a file of its own, so that
// a jump host is reached with what ssh_config says of it.
func TestJumpHostsBehindJumpHosts(t *testing.T) {
	outer, inner, server := sshtest.Start(t, "127.0.0.2"), sshtest.Start(t, "127.0.0.3"), sshtest.Start(t, "127.0.0.4")
	var sections strings.Builder
	for name, s := range map[string]*sshtest.Server{"outer": outer, "inner": inner} {
		fmt.Fprintf(&sections, "Host %s\n  HostName %s\n  Port %d\n  User %s\n  IdentityFile %s\n  UserKnownHostsFile %s\n", name, s.Address, s.Port, s.User, s.KeyFile, s.Known)
	}
	for name, tt := range map[string]struct{ jump, before string }{
		"the jump host's own ProxyJump": {jump: "inner", before: "Host inner\n  ProxyJump outer\n"},
		"ProxyJump for all hosts":       {before: "Host outer\n  ProxyJump none\nHost inner\n  ProxyJump outer\nHost *\n  ProxyJump inner\n"},
		"a list":                        {jump: "outer,inner"},
		"a list in ssh_config":          {before: "Host 127.0.0.4\n  ProxyJump outer,inner\n"},
	} {
		t.Run(name, func(t *testing.T) {
			w := NewWay(server.Access())
			w.Jump, w.Config = tt.jump, filepath.Join(t.TempDir(), "config")
			write(t, w.Config, tt.before+sections.String())
			p := newPool(t)
			if out, err := try(t, p, w, "echo $SSH_CONNECTION"); err != nil || !strings.HasPrefix(out, "127.0.0.") || !strings.Contains(out, " 127.0.0.4 ") {
				t.Fatalf("%q, %v", out, err)
			}
			for name, s := range map[string]*sshtest.Server{"outer": outer, "inner": inner} {
				if n := s.Connections(); n != 1 {
					t.Errorf("%d connections to the %s jump host, want 1", n, name)
				}
			}
			for _, s := range []*sshtest.Server{server, inner, outer} {
				s.Cut()
				nobodyIsIn(t, s)
			}
		})
	}
}

func TestAJumpHostForAllHostsIsNoneForItself(t *testing.T) {
	path := filepath.Join(t.TempDir(), "config")
	write(t, path, "ProxyJump bastion\n")
	l, err := resolve(Way{Host: "b1", SSH: config.SSH{Config: path}})
	if err != nil || l.jump == nil {
		t.Fatalf("%+v, %v", l, err)
	}
	if l, err = resolve(*l.jump); err != nil || l.jump != nil {
		t.Errorf("%+v, %v; want no jump host", l.jump, err)
	}
}

func TestJumpHostsInACircle(t *testing.T) {
	path := filepath.Join(t.TempDir(), "config")
	write(t, path, "Host a\n  ProxyJump b\nHost b\n  ProxyJump a\n")
	_, err := try(t, newPool(t), Way{Host: "a", SSH: config.SSH{Config: path}}, "true")
	says(t, err, "form a loop", "ProxyJump")
}
