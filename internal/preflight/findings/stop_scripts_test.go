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
	direct := with(Sweep{}, user("kafka"), user("kraft"))
	direct.Machines[1].Sweep.InUnit = false
	judgeAll(t, []seen{
		{"script runs outside the unit, as another user", direct, "MIG395", Found, "controller 3001"},
		{"neighbor is restarted", with(Sweep{}, nil, nil), "MIG395", Found, "controller 3001 (Restart=on-failure restarts it)"},
		{"restarted neighbor is not reported as staying down", with(Sweep{}, nil, nil), "MIG394", Clear, ""},
		{"neighbor stays down", with(Sweep{}, nil, restart("on-abnormal")), "MIG394", Found, "controller 3001 (Restart=on-abnormal does not restart it)"},
		{"neighbor's unit treats exit code 143 as success", with(Sweep{}, nil, restart("on-failure", "143")), "MIG394", Found, "does not restart it"},
		{"neighbor is always restarted", with(Sweep{}, nil, restart("always", "143")), "MIG395", Found, "Restart=always"},
		{"neighbor was not inspected", uninspected, "MIG394", Found, "nothing is known to restart it"},
		{"remedy includes the unit override", with(Sweep{}, nil, nil), "MIG395", Found, `On its host: printf '[Service]\nExecStop=\n' | sudo -n install -D -m 644 /dev/stdin /etc/systemd/system/kafka.service.d/own-stop.conf && sudo -n systemctl daemon-reload`},
		{"separate hosts", separateHosts, "MIG395", Clear, ""},
		{"by role, neighbor has a different role", with(Sweep{Role: "broker"}, nil, nil), "MIG395", Clear, ""},
		{"by role, neighbor has that role", with(Sweep{Role: "controller"}, nil, nil), "MIG395", Found, "controller 3001"},
		{"by id", with(Sweep{ID: "1"}, nil, nil), "MIG395", Clear, ""},
		{"user cannot signal the neighbor", with(Sweep{}, user("kafka"), user("kraft")), "MIG395", Clear, ""},
		{"root can signal every process", with(Sweep{}, user(""), user("kraft")), "MIG395", Found, "controller 3001"},
		{"no stop script", healthy(), "MIG394", Clear, ""},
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
		{"by an ID that is set in the file", with(Sweep{ID: "1"}, "node.id=1\n"), "MIG396", Clear, ""},
		{"no filter", with(Sweep{}, ""), "MIG396", Clear, ""},
		{"in a unit, where systemd stops the process", with(Sweep{Role: "broker", InUnit: true}, ""), "MIG396", Clear, ""},
	})
	if f := judged(t, with(Sweep{}, ""), "MIG394"); f.Verdict != Found || !strings.Contains(f.Items[0].Fix, "commands.stop") {
		t.Errorf("want a finding for a stop command that stops all nodes on the host: %+v", f)
	}
}
