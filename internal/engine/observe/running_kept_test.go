package observe

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/remote"
)

const (
	unitsGroup  = ":/system.slice/kafka.service"
	othersGroup = ":/system.slice/tomcat.service"
	aContainer  = "1111111111111111111111111111111111111111111111111111111111111111"
)

// managed is a machine whose processes show, but no properties file among them.
type managed struct {
	machine
	exit  int // of the running command
	runs  []string
	id    string // what docker inspect says
	java  remote.Java
	blind bool           // the shell does not answer
	late  func(*managed) // happens once, while a command has answered and not returned
}

func (m *managed) Run(_ context.Context, argv []string) (remote.Result, error) {
	m.runs = append(m.runs, argv[0])
	if argv[0] == "docker" {
		return remote.Result{Stdout: m.id + "\n"}, nil
	}
	exit := m.exit
	if late := m.late; late != nil {
		m.late = nil
		late(m)
	}
	return remote.Result{Exit: exit}, nil
}

func (m *managed) Find(context.Context, string) (remote.Process, error) {
	return remote.Process{}, errors.New("no process shows the file")
}

func (m *managed) Lives(_ context.Context, p remote.Process) bool {
	_, there := m.java.Groups[p]
	return there && !m.blind
}

func (m *managed) Java(context.Context) (remote.Java, error) {
	if m.blind {
		return remote.Java{}, errors.New("no response within")
	}
	return m.java, nil
}

// has puts processes onto the machine: "PID GROUP".
func (m *managed) has(processes ...string) {
	m.java.Groups = map[remote.Process][]string{}
	for _, p := range processes {
		pid, group, _ := strings.Cut(p, " ")
		m.java.Groups[remote.Process{PID: pid, Born: "1"}] = []string{group}
	}
}

func TestWhatTheProcessesOfAMachineSayOfANodeWithoutItsFile(t *testing.T) {
	const asked, kept = 8, 0 // commands a minute: each half of max_fact_age, or none
	type period struct {
		what     string
		change   func(*managed)
		minutes  int
		commands int
	}
	starts := func(m *managed) { m.exit = 0; m.has("7 "+othersGroup, "8 "+unitsGroup) }
	for _, tt := range []struct {
		name, start, access string
		exit                int
		processes           []string
		periods             []period
	}{
		{"a stopped unit", "sudo -n systemctl start kafka", "ssh", 3, []string{"7 " + othersGroup}, []period{
			{"first", nil, 1, 1},
			{"at rest", nil, 8, kept},
			{"a second signal each ten minutes", nil, 30, 3},
			{"another's process ends", func(m *managed) { m.has() }, 1, kept},
			{"another's process begins", func(m *managed) { m.has("9 " + othersGroup) }, 1, 1},
			{"the shell fails", func(m *managed) { m.blind = true }, 1, asked},
			{"the shell is back", func(m *managed) { m.blind = false }, 1, 1},
			{"another shell", func(m *managed) { m.java.Life++ }, 1, 1},
			{"it starts", starts, 1, 1},
			{"it runs", nil, 60, kept},
			{"it ends", func(m *managed) { m.exit = 3; m.has("7 " + othersGroup) }, 1, 1},
		}},
		{"a unit that starts while its command says no", "systemctl start kafka", "ssh", 3, nil, []period{
			{"first", func(m *managed) { m.late = func(m *managed) { m.has("8 " + othersGroup) } }, 1, 2},
		}},
		{"a unit whose process is not ready", "systemctl start kafka", "local", 3, []string{"8 " + unitsGroup}, []period{{"first", nil, 1, asked}}},
		{"a stopped unit elsewhere", "systemctl -H b2 start kafka", "ssh", 3, nil, []period{{"first", nil, 1, asked}}},
		{"a unit with two processes", "systemctl start kafka", "ssh", 0, []string{"7 " + unitsGroup, "8 " + unitsGroup}, []period{{"first", nil, 1, asked}}},
		{"a container", "docker start kafka", "ssh", 0, []string{"8 :/system.slice/docker-" + aContainer + ".scope"}, []period{
			{"first", nil, 1, 2},
			{"at rest", nil, 60, kept},
			{"made anew", func(m *managed) { m.id = strings.Repeat("2", 64); m.has("9 :/docker/" + m.id) }, 1, 2},
		}},
		{"a container elsewhere", "docker start kafka", "ssh", 0, []string{"8 :/docker/" + strings.Repeat("3", 64)}, []period{
			{"first", nil, 1, asked + 1},
			{"asked for its id each ten minutes", nil, 10, 76},
		}},
		{"a container that does not say its id", "docker start kafka", "ssh", 0, []string{"8 :/docker/" + aContainer}, []period{
			{"first", func(m *managed) { m.id = "" }, 1, asked + 1},
		}},
		{"a stopped container", "docker start kafka", "ssh", 1, nil, []period{{"first", nil, 1, asked}}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				on := &managed{exit: tt.exit, id: aContainer}
				on.has(tt.processes...)
				s, m := healthy(), threeAndThree()
				s.nodes.open = func(config.Access) (remote.Node, error) { return on, nil }
				m.Nodes, m.Gates.MaxFactAge = m.Nodes[:1], 15*time.Second
				m.Nodes[0].Access.Kind, m.Nodes[0].Commands.Start = tt.access, strings.Fields(tt.start)
				o := newObserver(m, Deps{}, s)
				for _, p := range tt.periods {
					on.runs = nil
					if p.change != nil {
						p.change(on)
					}
					for range p.minutes * 30 {
						f := o.Round(t.Context(), Want{Rest: true}).Running[1]
						if yes, known := f.Get(); !known || yes != (on.exit == 0) || time.Since(f.Begun()) > m.Gates.MaxFactAge/2+time.Second {
							t.Fatalf("%s: runs %v, known %v, %s old", p.what, yes, known, time.Since(f.Begun()))
						}
						time.Sleep(2 * time.Second)
					}
					if len(on.runs) != p.commands {
						t.Errorf("%s: %d commands in %d minutes, want %d: %q", p.what, len(on.runs), p.minutes, p.commands, slices.Compact(on.runs))
					}
				}
				on.runs = nil
				for range 5 {
					o.Round(t.Context(), Want{})
				}
				if len(on.runs) != 5 {
					t.Errorf("%d commands in 5 rounds of a step, want 5", len(on.runs))
				}
				closed(t, o)
			})
		})
	}
}
