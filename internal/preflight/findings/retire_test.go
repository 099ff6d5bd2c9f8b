package findings

import (
	"testing"
	"time"

	"migrator/internal/kafka/facts"
)

func TestRetireCommand_IsReportedUnlessItCanRun(t *testing.T) {
	with := func(f facts.Fact[[]Unusable]) Survey {
		s := healthy()
		s.RetireCommands = map[string]facts.Fact[[]Unusable]{"zk1:2181": f}
		return s
	}
	judgeAll(t, []seen{
		{"allowed", with(known([]Unusable{})), "MIG473", Clear, ""},
		{"denied", with(known([]Unusable{{"stop", "sudo systemctl", Forbidden}})), "MIG473", Found, "zookeeper.retire.stop: sudo requires"},
		{"another sudo", with(known([]Unusable{{"stop", "sudo", Unverified}})), "MIG473", Unknown, "not confirmed"},
		{"unreachable", with(facts.Unknown[[]Unusable]("timeout", "programs", time.Unix(1, 0))), "MIG473", Unknown, "timeout"},
	})
}
