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
		{"a unit that starts again", withStopScript(with("systemctl start kafka", script, unit(nil))), "MIG390", Found, "kafka has Restart=on-failure"},
		{"what to write", withStopScript(with("sudo -n systemctl start kafka", script, unit(nil))), "MIG390", Found, "stop: [sudo, -n, systemctl, stop, kafka]"},
		{"one that does not", withStopScript(with("systemctl start kafka", script, never)), "MIG390", Clear, ""},
		{"a script that may ask the manager", with("systemctl start kafka", "/usr/local/bin/stop-kafka", unit(nil)), "MIG390", Clear, ""},
		{"by its manager", with("systemctl start kafka", "sudo -n systemctl stop kafka", unit(nil)), "MIG390", Clear, ""},
		{"a container", with("docker start k1", "docker exec k1 kill 1", container("always")), "MIG390", Found, "restart policy always"},
		{"a container by its engine", with("docker start k1", "docker stop -t 300 k1", container("always")), "MIG390", Clear, ""},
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
		{"before Compose has created it", uncreated, "MIG389", Found, "controller 3001"},
		{"by default", with(true, 15*time.Second, "clean", "crash"), "MIG389", Found, "controller 3001"},
		{"with time enough", with(true, 30*time.Second, "clean", "crash"), "MIG389", Clear, ""},
		{"without a crash", with(true, 15*time.Second, "clean"), "MIG389", Clear, ""},
		{"by a port of its machine", with(false, 15*time.Second, "clean", "crash"), "MIG389", Clear, ""},
	})
}
