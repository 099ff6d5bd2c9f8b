package execute

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"

	"migrator/internal/phases/plan"
	"migrator/internal/remote"
)

// supervised is a machine whose manager says what it does with a node after a
// reboot, and may refuse to change that.
type supervised struct {
	machine
	state   string
	refuses bool
	breaks  []error
}

func (s *supervised) Run(_ context.Context, argv []string) (remote.Result, error) {
	line := strings.Join(argv, " ")
	if strings.Contains(line, "is-enabled") || strings.Contains(line, "inspect") {
		return remote.Result{Exit: 1, Stdout: s.state + "\n"}, nil
	}
	var broken error
	if len(s.breaks) > 0 {
		broken, s.breaks = s.breaks[0], s.breaks[1:]
	}
	if broken != nil && broken != lostAfter {
		return remote.Result{}, broken
	}
	if s.refuses {
		return remote.Result{Exit: 1, Stderr: "refused"}, nil
	}
	s.given = append(s.given, line)
	return remote.Result{}, broken
}

// After finalize two machines were rebooted, and both controllers stayed off:
// their units had been started and never enabled.
func TestAControllerComesBackAfterAReboot(t *testing.T) {
	systemctl, docker := []string{"sudo", "-n", "systemctl", "start", "kafka-controller"}, []string{"docker", "start", "c1"}
	for _, tt := range []struct {
		name    string
		start   []string
		state   string
		refuses bool
		given   string
		fails   bool
	}{
		{"a unit that nobody enabled", systemctl, "disabled", false, "sudo -n systemctl enable kafka-controller", false},
		{"one that is enabled, perhaps by hand", systemctl, "enabled", true, "", false},
		{"one that may not be enabled", systemctl, "disabled", true, "", true},
		{"one without [Install]", systemctl, "static", true, "", false},
		{"one that a generator made", systemctl, "generated", true, "", false},
		{"one that is linked", systemctl, "linked", true, "", false},
		{"a container", docker, "no", false, "docker update --restart=unless-stopped c1", false},
		{"a container with a policy of its own", docker, "always", false, "", false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := &supervised{state: tt.state, refuses: tt.refuses}
			e, task := s.provisioning("", tt.start...)
			n := e.m.Nodes[0]
			e.nodes[n.ID] = s
			m, _ := n.Manager()
			do := task(plan.Enable)
			do.Action.Argv = m.Enable()
			res, err := e.Do(t.Context(), do)
			if err != nil != tt.fails || strings.Join(s.given, "; ") != tt.given || err == nil && res.Detail == "" {
				t.Errorf("given %q, %+v, %v", s.given, res, err)
			}
		})
	}
}

func TestALinkCutWhileAControllerIsEnabled(t *testing.T) {
	for _, broken := range []error{notStarted, lostBefore, lostAfter} {
		synctest.Test(t, func(t *testing.T) {
			s := &supervised{state: "disabled", breaks: []error{broken}}
			e, task := s.provisioning("", "systemctl", "start", "kafka-controller")
			e.nodes[e.m.Nodes[0].ID] = s
			do := task(plan.Enable)
			do.Action.Argv = []string{"systemctl", "enable", "kafka-controller"}
			if _, err := e.Do(t.Context(), do); err != nil || len(s.given) == 0 {
				t.Errorf("%v: given %q, %v", broken, s.given, err)
			}
		})
	}
}

// A way back stands without any controller when this is refused.
func TestAManagerThatRefusesHoldsNoWayBack(t *testing.T) {
	for _, tt := range []struct {
		argv  []string
		fails bool
	}{{[]string{"systemctl", "disable", "kafka-controller"}, false}, {[]string{"/opt/keep-off"}, true}} {
		s := &supervised{refuses: true}
		e, task := s.provisioning("", "systemctl", "start", "kafka-controller")
		e.nodes[e.m.Nodes[0].ID] = s
		do := task(plan.Disable)
		do.Action.Argv = tt.argv
		if _, err := e.Do(t.Context(), do); err != nil != tt.fails {
			t.Errorf("%q: %v", tt.argv, err)
		}
	}
}
