package findings

import (
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
)

func TestStopCommand_BypassesServiceManager(t *testing.T) {
	with := func(start, stop string, seen Managed) Survey {
		s := run(healthy(), 1, start, seen)
		s.Migration.Nodes[0].Commands.Stop = strings.Fields(stop)
		return s
	}
	const script = "/opt/kafka/bin/kafka-server-stop.sh"
	withStopScript := func(s Survey) Survey {
		m := s.Machines[1]
		m.Sweep = &Sweep{Script: script}
		s.Machines[1] = m
		return s
	}
	container := func(policy string) Managed { return Managed{Container: &Container{Restart: policy}} }
	never := unit(func(u *Unit) { u.Restart = "no" })
	judgeAll(t, []seen{
		{"unit that restarts automatically", withStopScript(with("systemctl start kafka", script, unit(nil))), "MIG390", Found, "kafka has Restart=on-failure"},
		{"remedy includes the stop command", withStopScript(with("sudo -n systemctl start kafka", script, unit(nil))), "MIG390", Found, "stop: [sudo, -n, systemctl, stop, kafka]"},
		{"unit that does not restart", withStopScript(with("systemctl start kafka", script, never)), "MIG390", Clear, ""},
		{"script that may call the service manager", with("systemctl start kafka", "/usr/local/bin/stop-kafka", unit(nil)), "MIG390", Clear, ""},
		{"stopped through the service manager", with("systemctl start kafka", "sudo -n systemctl stop kafka", unit(nil)), "MIG390", Clear, ""},
		{"a container", with("docker start k1", "docker exec k1 kill 1", container("always")), "MIG390", Found, "restart policy always"},
		{"container stopped through its engine", with("docker start k1", "docker stop -t 300 k1", container("always")), "MIG390", Clear, ""},
		{"a container without a policy", with("docker start k1", "docker exec k1 kill 1", container("no")), "MIG390", Clear, ""},
	})
}

func TestCrashDrill_WarnsIfControllerAddressDisappears(t *testing.T) {
	with := func(ownAddress bool, limit time.Duration, kinds ...string) Survey {
		s := run(healthy(), 3001, "docker start c1", Managed{Container: &Container{Restart: "always", OwnAddress: ownAddress}})
		s.Migration.Drill.Kinds, s.Migration.Drill.MaxUnavailable = kinds, limit
		return s
	}
	uncreated := with(false, 15*time.Second, "crash")
	uncreated.Machines = nil
	uncreated.Migration.Nodes[3].Deliver = &config.Deliver{Compose: []string{"compose.yaml"}}
	judgeAll(t, []seen{
		{"container not yet created by Compose", uncreated, "MIG389", Found, "controller 3001"},
		{"by default", with(true, 15*time.Second, "clean", "crash"), "MIG389", Found, "controller 3001"},
		{"sufficient unavailability limit", with(true, 30*time.Second, "clean", "crash"), "MIG389", Clear, ""},
		{"no crash drill", with(true, 15*time.Second, "clean"), "MIG389", Clear, ""},
		{"container uses a host port", with(false, 15*time.Second, "clean", "crash"), "MIG389", Clear, ""},
	})
}
