package recovery

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog/kraftlogtest"
	"migrator/internal/quorum"
)

func (s *fixture) wipe(ids ...int32) {
	for _, id := range ids {
		s.setLog(id, kraftlogtest.Log{Millis: 1000}.Elect(1).Elect(7).Topic("since"))
	}
	ExcludeWiped(s.Machines)
}

func TestRefusal_CodeAndMessage(t *testing.T) {
	for code, c := range map[RefusalCode]struct {
		build  func(Survey, Options) (Plan, error)
		change func(*fixture)
		want   string
	}{
		HasLeader:       {Recover, func(s *fixture) { s.electLeader(1, 1) }, "nothing to recover"},
		MajorityIntact:  {Recover, func(s *fixture) { s.setLog(2, baseLog()) }, "the majority is not lost"},
		LostNodeRunning: {Recover, func(s *fixture) { s.node(2).Running = true }, "controller 2 would count as lost"},
		QuorumWiped:     {Return, func(s *fixture) { s.wipe(2, 3); s.electLeader(7, 2, 3, 1) }, "started again from empty"},
		StaleLeader:     {Return, func(s *fixture) { s.electLeader(1, 1); s.setLog(2, baseLog().Elect(recoveredEpoch)) }, "has the metadata log of a later recovery"},
		VoterHealthy:    {Replace, func(s *fixture) { s.electLeader(1, 1); s.opts.Node = 1 }, "controller 1 is healthy"},
		OtherRefusal:    {Return, func(*fixture) {}, "only a working quorum"},
	} {
		s := newFixture(t, 3, 1, 0)
		c.change(s)
		_, err := c.build(s.Survey, s.opts)
		if refusal, ok := errors.AsType[*Refusal](err); !ok || refusal.Code != code || !strings.Contains(refusal.Message, c.want) {
			t.Errorf("got %#v, want %s with %q", err, code, c.want)
		}
	}
}

func TestRecover_ReportsLossesAndRaisesEpochsForEach(t *testing.T) {
	for want, c := range map[string]struct {
		change func(*fixture)
		losses []Loss
	}{
		"Nothing is lost": {func(*fixture) {}, nil},
		"lose an unknown number of metadata records": {func(s *fixture) { s.node(2).Unread, s.node(2).Folder = "no route", quorum.Folder{} }, []Loss{{Kind: LossUnknown}}},
		"AT LEAST 3 COMMITTED METADATA RECORDS WILL BE LOST (changes to topics, configs, ACLs or leaders): `quorum watch`": {
			func(s *fixture) { s.Seen = &Seen{Epoch: 1, HighWatermark: 5} }, []Loss{{LossCommitted, 3}}},
		"lose up to 2 metadata records":              {func(s *fixture) { s.setLog(broker, baseLog().Topic("a").Unreplayable()) }, []Loss{{LossUnreplayable, 2}}},
		"lose the 3 metadata records since the wipe": {func(s *fixture) { s.wipe(3, 4) }, []Loss{{LossSinceWipe, 3}}},
	} {
		s := newFixture(t, 4, 2, 0)
		c.change(s)
		p, err := Recover(s.Survey, s.opts)
		if err != nil || !slices.Equal(p.Losses, c.losses) || p.RaiseEpochs != (len(c.losses) > 0) {
			t.Errorf("%s: losses %v, raises epochs %t, %v", want, p.Losses, p.RaiseEpochs, err)
		}
		if text := strings.Join(slices.Concat(p.Price, p.Sentences), "\n"); !strings.Contains(text, want) {
			t.Errorf("no %q in:\n%s", want, text)
		}
	}
}

func TestPlan_Wording(t *testing.T) {
	s := newFixture(t, 3, 1, 0)
	s.expect("source", Recover, "controller 1 has the newest metadata log: [^;]*; topics: 1, configs: 0", "")
	s.expect("epochs", Recover, "Every leader epoch and the next producer ID are raised", "")
	s.expect("service", func(s Survey, w Options) (Plan, error) {
		p, err := Recover(s, w)
		return WithPolicy(p, config.Migration{}, false), err
	}, `"the service is stopped"`, "")
	s.edit(1, "listeners=", "process.roles=broker,controller\r\nlisteners=")
	s.node(1).Beside = true
	s.expect("combined", Recover, "controller 1 is also a broker, so its partitions are not served", "")

	s = newFixture(t, 1, 1, 1)
	s.setLog(1, baseLog().Elect(recoveredEpoch))
	s.setLog(2, baseLog())
	s.electLeader(recoveredEpoch, 1)
	s.expect("old log", Return, "has no topic or config that the cluster lacks", "")
}

func TestAssessed_ReportsFreeSpaceAndAForeignCluster(t *testing.T) {
	s, _ := stoppedScene(t, 3)
	s.node(1).FreeKiB, s.node(1).Folder.Dir = new(int64(100<<10)), "/data"
	if got := s.Assessed().Controllers[0].Evidence; got != "100 MiB free in /data" {
		t.Errorf("evidence: %q", got)
	}
	for _, id := range []int32{1, 3} {
		s.node(id).Running, s.Observation.Controllers[id-1].Reach = true, quorum.Answers
	}
	s.node(3).Folder.ClusterID = "theirs"
	if advice := s.advice(); !strings.Contains(advice, "belongs to cluster theirs") || strings.Contains(advice, "network") {
		t.Errorf("advice:\n%s", advice)
	}
}

func TestStatus_ExplainsAStoppedMinority(t *testing.T) {
	for want, change := range map[string]func(*fixture){
		"Controller 3 exited because its port is in use":      func(s *fixture) { s.node(3).Cause = &facts.Cause{Summary: "its port is in use"} },
		"Do not start controller 3: controller.quorum.voters": func(s *fixture) { s.edit(3, "voters=1@", "voters=9@") },
		"check the network": func(s *fixture) { s.node(3).Running = true },
	} {
		s := degraded(t, 3, 2, false)
		s.Observation.Controllers = s.Observation.Controllers[:3]
		s.setLog(3, baseLog())
		change(s)
		if advice := s.advice(); !strings.Contains(advice, want) || strings.Contains(advice, "network") != s.node(3).Running {
			t.Errorf("want %q, and the network as a suspect only without a cause:\n%s", want, advice)
		}
	}
}

func TestCheckSafeToStop_NamesThePartitionAndTheMissingBroker(t *testing.T) {
	err := CheckSafeToStop(1, []facts.Partition{{Topic: "orders", Replicas: []int32{1, 2}, ISR: []int32{1}}}, map[string]int{"orders": 1}, map[int32]bool{1: true})
	if err == nil || !strings.Contains(err.Error(), "orders-0") || !strings.Contains(err.Error(), "restore brokers 2") {
		t.Error(err)
	}
}
