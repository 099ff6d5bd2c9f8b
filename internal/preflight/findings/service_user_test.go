package findings

import (
	"fmt"
	"testing"
	"time"

	"migrator/internal/kafka/facts"
)

func TestServiceUser_ReportsMissingPermissions(t *testing.T) {
	with := func(m Managed, tried facts.Fact[[]Tried]) Survey {
		s := run(healthy(), 3001, "systemctl start kafka-controller", m)
		seen := s.Machines[3001]
		seen.Tried = tried
		s.Machines[3001] = seen
		return s
	}
	withAccess := func(use Use, path, denied string) Survey {
		return with(unit(nil), known([]Tried{{Usage: Usage{use, path, "ssl.keystore.location"}, Denied: denied}}))
	}
	untested := facts.Unknown[[]Tried]("cannot run commands as kafka: sudo (not there)", "x", time.Unix(1, 0))
	root := unit(func(u *Unit) { u.User = "" })
	judgeAll(t, []seen{
		{"keystore owned by root", withAccess(Read, "/etc/k.jks", "/etc/k.jks"), "MIG397", Found, "its user kafka has no permission to read /etc/k.jks (ssl.keystore.location)"},
		{"directory owned by root", withAccess(Enter, "/etc/kafka", "/etc/kafka"), "MIG397", Found, "chmod o+x /etc/kafka"},
		{"all files readable", withAccess(Read, "/etc/k.jks", ""), "MIG397", Clear, ""},
		{"log directory under a parent owned by root", withAccess(Write, "/var/lib/meta", "/var/lib"), "MIG398", Found, "install -d -o kafka /var/lib/meta"},
		{"unwritable log directory does not block", withAccess(Write, "/var/lib/meta", "/var/lib"), "MIG397", Clear, ""},
		{"permissions cannot be checked", with(unit(nil), untested), "MIG399", Unknown, "sudo (not there)"},
		{"unchecked permissions do not block", with(unit(nil), untested), "MIG397", Clear, ""},
		{"service runs as root", with(root, facts.Fact[[]Tried]{}), "MIG399", Clear, ""},
		{"unknown service user", healthy(), "MIG399", Clear, ""},
	})
	s := controllerSetting(healthy(), "ssl.truststore.location", "/etc/ts.jks")
	if got := fmt.Sprint(Usages(s, s.Migration.Nodes[4])); got != "[{enter /etc/kafka properties} {read /etc/ts.jks ssl.truststore.location} {write /var/lib/kafka/metadata log directory}]" {
		t.Errorf("controller 3002 uses %s", got)
	}
	if got := fmt.Sprint(Usages(s, s.Migration.Nodes[0])); got != "[{enter /etc/kafka properties} {write /d1/a log directory} {write /d1/b log directory}]" {
		t.Errorf("broker 1 uses %s", got)
	}
}
