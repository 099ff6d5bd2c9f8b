package findings

import (
	"strings"
	"testing"
)

func TestStopCommand_StopsNeighbors(t *testing.T) {
	const script = "/opt/kafka/bin/kafka-server-stop.sh"
	// Broker 1 and controller 3001 run as units on the same host.
	with := func(sweep Sweep, broker, controller func(*Unit)) Survey {
		s := run(run(healthy(), 1, "sudo -n systemctl start kafka", unit(broker)), 3001, "sudo -n systemctl start kafka-controller", unit(controller))
		for i, n := range s.Migration.Nodes {
			s.Migration.Nodes[i].Access.Kind = "ssh"
			if n.ID == 3001 {
				s.Migration.Nodes[i].Host = "B1"
			}
		}
		m := s.Machines[1]
		sweep.Script, sweep.InUnit = script, true
		m.Sweep = &sweep
		s.Machines[1] = m
		return s
	}
	restart := func(policy string, clean ...string) func(*Unit) {
		return func(u *Unit) { u.Restart, u.Clean = policy, clean }
	}
	user := func(name string) func(*Unit) { return func(u *Unit) { u.User = name } }
	separateHosts := with(Sweep{}, nil, nil)
	separateHosts.Migration.Nodes[3].Host = "c1"
	uninspected := with(Sweep{}, nil, nil)
	delete(uninspected.Machines, 3001)
	judgeAll(t, []seen{
		{"one that comes back", with(Sweep{}, nil, nil), "MIG395", Found, "controller 3001 (Restart=on-failure restarts it)"},
		{"and does not stay off", with(Sweep{}, nil, nil), "MIG394", Clear, ""},
		{"one that stays off", with(Sweep{}, nil, restart("on-abnormal")), "MIG394", Found, "controller 3001 (Restart=on-abnormal does not restart it)"},
		{"one whose unit takes 143 for success", with(Sweep{}, nil, restart("on-failure", "143")), "MIG394", Found, "does not restart it"},
		{"one that is always started", with(Sweep{}, nil, restart("always", "143")), "MIG395", Found, "Restart=always"},
		{"one of which nothing is known", uninspected, "MIG394", Found, "nothing is known to restart it"},
		{"the lines to write", with(Sweep{}, nil, nil), "MIG395", Found, `On its host: printf '[Service]\nExecStop=\n' | sudo -n install -D -m 644 /dev/stdin /etc/systemd/system/kafka.service.d/own-stop.conf && sudo -n systemctl daemon-reload`},
		{"each on a machine of its own", separateHosts, "MIG395", Clear, ""},
		{"by role, and the other has another", with(Sweep{Role: "broker"}, nil, nil), "MIG395", Clear, ""},
		{"by role, and the other has it too", with(Sweep{Role: "controller"}, nil, nil), "MIG395", Found, "controller 3001"},
		{"by id", with(Sweep{ID: "1"}, nil, nil), "MIG395", Clear, ""},
		{"a user who may not end the other", with(Sweep{}, user("kafka"), user("kraft")), "MIG395", Clear, ""},
		{"root ends everybody", with(Sweep{}, user(""), user("kraft")), "MIG395", Found, "controller 3001"},
		{"no such stop", healthy(), "MIG394", Clear, ""},
	})
}

func TestStopCommand_MissesZooKeeperModeBroker(t *testing.T) {
	with := func(sweep Sweep, file string) Survey {
		s := withFile(healthy(), 1, file)
		sweep.Script = "kafka-server-stop.sh"
		s.Machines[1] = Machine{Sweep: &sweep}
		return s
	}
	judgeAll(t, []seen{
		{"by role", with(Sweep{Role: "broker"}, ""), "MIG396", Found, "process.roles=broker"},
		{"by id", with(Sweep{ID: "1"}, ""), "MIG396", Found, "node.id=1"},
		{"by an id that the file has", with(Sweep{ID: "1"}, "node.id=1\n"), "MIG396", Clear, ""},
		{"all", with(Sweep{}, ""), "MIG396", Clear, ""},
		{"in a unit, whose process systemd ends", with(Sweep{Role: "broker", InUnit: true}, ""), "MIG396", Clear, ""},
	})
	if f := judged(t, with(Sweep{}, ""), "MIG394"); f.Verdict != Found || !strings.Contains(f.Items[0].Fix, "commands.stop") {
		t.Errorf("all nodes of this machine are ended by a stop command: %+v", f)
	}
}
