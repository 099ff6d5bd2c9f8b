package execute

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"

	"migrator/internal/phases/plan"
	"migrator/internal/remote"
)

// supervisedHost has a service manager that reports a boot state and may reject changes to it.
type supervisedHost struct {
	ownershipHost
	state    string
	refuses  bool
	connErrs []error
}

func (s *supervisedHost) Run(_ context.Context, argv []string) (remote.Result, error) {
	line := strings.Join(argv, " ")
	if strings.Contains(line, "is-enabled") || strings.Contains(line, "inspect") {
		return remote.Result{Exit: 1, Stdout: s.state + "\n"}, nil
	}
	var connErr error
	if len(s.connErrs) > 0 {
		connErr, s.connErrs = s.connErrs[0], s.connErrs[1:]
	}
	if connErr != nil && connErr != lostAfter {
		return remote.Result{}, connErr
	}
	if s.refuses {
		return remote.Result{Exit: 1, Stderr: "refused"}, nil
	}
	s.changes = append(s.changes, line)
	return remote.Result{}, connErr
}

// A unit that is started but not enabled stays down after a reboot.
func TestEnable_StartsControllerAtBoot(t *testing.T) {
	systemctl, docker := []string{"sudo", "-n", "systemctl", "start", "kafka-controller"}, []string{"docker", "start", "c1"}
	for _, tt := range []struct {
		name        string
		start       []string
		state       string
		refuses     bool
		wantCommand string
		fails       bool
	}{
		{"disabled unit", systemctl, "disabled", false, "sudo -n systemctl enable kafka-controller", false},
		{"already enabled unit", systemctl, "enabled", true, "", false},
		{"enable command is rejected", systemctl, "disabled", true, "", true},
		{"unit without [Install]", systemctl, "static", true, "", false},
		{"generated unit", systemctl, "generated", true, "", false},
		{"linked unit", systemctl, "linked", true, "", false},
		{"container without a restart policy", docker, "no", false, "docker update --restart=unless-stopped c1", false},
		{"container with a restart policy", docker, "always", false, "", false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := &supervisedHost{state: tt.state, refuses: tt.refuses}
			e, task := s.newProvisionStep("", tt.start...)
			n := e.m.Nodes[0]
			e.nodes[n.ID] = s
			m, _ := n.Manager()
			do := task(plan.Enable)
			do.Action.Argv = m.Enable()
			res, err := e.Do(t.Context(), do)
			if err != nil != tt.fails || strings.Join(s.changes, "; ") != tt.wantCommand || err == nil && res.Detail == "" {
				t.Errorf("got commands %q, result %+v, error %v", s.changes, res, err)
			}
		})
	}
}

func TestEnable_RetriesAfterConnectionLoss(t *testing.T) {
	for _, connErr := range []error{notStarted, lostBefore, lostAfter} {
		synctest.Test(t, func(t *testing.T) {
			s := &supervisedHost{state: "disabled", connErrs: []error{connErr}}
			e, task := s.newProvisionStep("", "systemctl", "start", "kafka-controller")
			e.nodes[e.m.Nodes[0].ID] = s
			do := task(plan.Enable)
			do.Action.Argv = []string{"systemctl", "enable", "kafka-controller"}
			if _, err := e.Do(t.Context(), do); err != nil || len(s.changes) == 0 {
				t.Errorf("%v: got commands %q, %v", connErr, s.changes, err)
			}
		})
	}
}

// A revert that is blocked at this point would leave the cluster without a controller.
func TestDisable_ServiceManagerFailureDoesNotBlockRevert(t *testing.T) {
	for _, tt := range []struct {
		argv  []string
		fails bool
	}{{[]string{"systemctl", "disable", "kafka-controller"}, false}, {[]string{"/opt/keep-off"}, true}} {
		s := &supervisedHost{refuses: true}
		e, task := s.newProvisionStep("", "systemctl", "start", "kafka-controller")
		e.nodes[e.m.Nodes[0].ID] = s
		do := task(plan.Disable)
		do.Action.Argv = tt.argv
		if _, err := e.Do(t.Context(), do); err != nil != tt.fails {
			t.Errorf("%q: %v", tt.argv, err)
		}
	}
}
