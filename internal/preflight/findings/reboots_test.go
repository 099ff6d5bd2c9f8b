package findings

import (
	"strings"
	"testing"
	"time"

	"migrator/internal/kafka/facts"
)

// run sets a node's start and stop commands and the state that its service manager reports.
func run(s Survey, id int32, start string, seen Managed) Survey {
	for i, n := range s.Migration.Nodes {
		if n.ID == id {
			s.Migration.Nodes[i].Commands.Start = strings.Fields(start)
			s.Migration.Nodes[i].Commands.Stop = strings.Fields(strings.Replace(start, " start ", " stop ", 1))
		}
	}
	m := s.Machines[id]
	m.Managed = known(seen)
	s.Machines[id] = m
	return s
}

// unit returns a typical enabled unit, modified by change.
func unit(change func(*Unit)) Managed {
	u := Unit{Load: "loaded", File: "enabled", WantedBy: []string{"multi-user.target"}, User: "kafka", Restart: "on-failure"}
	if change != nil {
		change(&u)
	}
	return Managed{Unit: &u}
}

func TestBoot_ReportsNodesThatAreNotEnabled(t *testing.T) {
	file := func(state string, wanted ...string) Managed {
		return unit(func(u *Unit) { u.File, u.WantedBy = state, wanted })
	}
	broker := func(m Managed) Survey { return run(healthy(), 1, "sudo -n systemctl start kafka", m) }
	controller := func(m Managed) Survey { return run(healthy(), 3001, "systemctl start kafka-controller", m) }
	container := func(policy string) Survey {
		return run(healthy(), 1, "docker start kafka-1", Managed{Container: &Container{Restart: policy}})
	}
	runs := func(s Survey) Survey {
		s.Snapshot.Running = map[int32]facts.Fact[bool]{3001: known(true)}
		return s
	}
	customEnable := broker(file("disabled"))
	customEnable.Migration.Nodes[0].Commands.Enable = []string{"true"}
	masked := unit(func(u *Unit) { u.Load, u.File = "masked", "masked" })
	absent := unit(func(u *Unit) { u.Load, u.File, u.WantedBy = "not-found", "", nil })
	noSystemd := broker(unit(nil))
	noSystemd.Machines[1] = Machine{Managed: facts.Unknown[Managed]("System has not been booted with systemd", "systemctl", time.Unix(1, 0))}
	judgeAll(t, []seen{
		{"enabled", broker(unit(nil)), "MIG391", Clear, ""},
		{"never enabled", broker(file("disabled")), "MIG391", Found, "On its host: sudo -n systemctl enable kafka"},
		{"enabled until the reboot", broker(file("enabled-runtime", "multi-user.target")), "MIG391", Found, "enabled-runtime"},
		{"without [Install]", broker(file("static")), "MIG391", Found, "systemctl add-wants multi-user.target kafka"},
		{"without [Install], and another unit starts it", broker(file("static", "kafka-stack.target")), "MIG391", Clear, ""},
		{"created by systemd-run", broker(file("transient", "x.target")), "MIG391", Found, "systemd-run"},
		{"masked unit is left to the commands finding", broker(masked), "MIG391", Skipped, ""},
		{"missing unit is left to the commands finding", broker(absent), "MIG391", Skipped, ""},
		{"a container without a policy", container(""), "MIG391", Found, "docker update --restart=unless-stopped kafka-1"},
		{"container with restart policy no", container("no"), "MIG391", Found, "no restart policy"},
		{"container with restart policy unless-stopped", container("unless-stopped"), "MIG391", Clear, ""},
		{"systemd is unavailable", noSystemd, "MIG391", Unknown, "broker 1: System has not been booted"},
		{"unknown service manager", healthy(), "MIG391", Clear, ""},

		{"a controller that migrator will enable", controller(file("disabled")), "MIG392", Clear, ""},
		{"custom enable command", customEnable, "MIG391", Clear, ""},
		{"a controller that an earlier release provisioned", runs(controller(file("disabled"))), "MIG392", Found, "On its host: systemctl enable kafka-controller"},
		{"a controller's container", runs(run(healthy(), 3001, "docker start c1", Managed{Container: &Container{}})), "MIG392", Found, "docker update --restart=unless-stopped c1"},
		{"a controller that migrator has enabled", runs(controller(unit(nil))), "MIG392", Clear, ""},
		{"a masked controller", controller(masked), "MIG392", Skipped, ""},
		{"a controller that cannot be enabled", controller(file("static")), "MIG392", Found, "add-wants"},
		{"a controller without a unit", controller(absent), "MIG392", Skipped, ""},
		{"controller with an unknown service manager", healthy(), "MIG392", Clear, ""},
		{"unknown service managers are reported once", healthy(), "MIG393", Found, "controller 3001, controller 3002, controller 3003"},
		{"only controllers without a known service manager are listed", controller(unit(nil)), "MIG393", Found, "controller 3002, controller 3003"},
	})
}
