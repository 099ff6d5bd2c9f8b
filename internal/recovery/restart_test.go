package recovery

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/quorum"
)

// stalledScene has five running voters, of which 1 is a leader that commits nothing.
func stalledScene(t *testing.T) *fixture {
	s, ids := stoppedScene(t, 5)
	s.electLeader(recoveredEpoch, ids...)
	s.Observation.Moves, s.opts.Which = false, quorum.Selector{"x"}
	for _, id := range ids {
		s.node(id).Running = true
	}
	return s
}

func (s *fixture) setReach(reach quorum.Reach, ids ...int32) {
	for _, id := range ids {
		s.Observation.Controllers[id-1].Reach, s.node(id).Running = reach, reach != quorum.Refused
	}
}

func (s *fixture) addProperties(lines string, ids ...int32) {
	for _, id := range ids {
		s.edit(id, "listeners=", lines+"\nlisteners=")
	}
}

// migrate puts the logs into a migration state, and gives some controllers the migration property.
func (s *fixture) migrate(state byte, flagged ...int32) {
	for _, m := range s.Machines {
		s.setLog(m.ID, baseLog().Elect(recoveredEpoch).MigrationState(state))
	}
	s.addProperties("process.roles=controller\nzookeeper.metadata.migration.enable=true", flagged...)
}

func TestRestartStalled_OrdersTheVoters(t *testing.T) {
	s := stalledScene(t)
	s.setReach(quorum.Hung, 3)
	s.setReach(quorum.Silent, 4) // paused for so long that its backlog is full
	s.setReach(quorum.Refused, 5)
	p, err := RestartStalled(s.Survey, s.opts)
	if err != nil {
		t.Fatal(err)
	}
	var order []int32
	for _, step := range p.Steps[:len(p.Steps)-1] {
		order = append(order, step.Node)
	}
	if !slices.Equal(order, []int32{5, 3, 4, 2, 1}) || p.Steps[len(p.Steps)-1].Kind != VerifyCommits || len(p.Sentences) > 0 {
		t.Errorf("steps %+v, sentences %q", p.Steps, p.Sentences)
	}
	s.setReach(quorum.Silent, 3)
	s.setLog(2, baseLog().Elect(recoveredEpoch).Topic("uncommitted"))
	if later, _ := RestartStalled(s.Survey, s.opts); later.Digest != p.Digest {
		t.Error("the digest changes while the same quorum stays stalled")
	}
}

func TestRestartStalled_PlansOrRefuses(t *testing.T) {
	const planned = `^\{"verb":"restart"`
	for name, c := range map[string]struct {
		change func(*fixture)
		want   string
	}{
		"healthy":  {func(s *fixture) { s.Observation.Moves = true }, "^refused.*No restart is needed"},
		"degraded": {func(s *fixture) { s.Observation.Moves = true; s.setReach(quorum.Hung, 2) }, "^refused.*degraded.*quorum status x"},
		"stopped":  {func(s *fixture) { s.setReach(quorum.Refused, 2, 3, 4) }, "^refused.*majority-stopped.*quorum status x"},
		"lost": {func(s *fixture) {
			s.setReach(quorum.Refused, 2, 3, 4)
			s.node(2).Folder, s.node(3).Folder, s.node(4).Folder = quorum.Folder{}, quorum.Folder{}, quorum.Folder{}
		}, "^refused.*majority-lost.*quorum recover x"},
		"two leaders":            {func(s *fixture) { s.electLeader(recoveredEpoch+1, 2, 3, 4) }, "^refused.*two-leaders"},
		"a stale leader":         {func(s *fixture) { s.setLog(broker, baseLog()); s.setLog(2, baseLog().Elect(2*recoveredEpoch)) }, "^refused.*history-cut"},
		"a broker gets metadata": {func(s *fixture) { s.Observation.Witnesses = []int32{broker} }, "^refused.*broker 99 still receives"},
		"no idle records":        {func(s *fixture) { s.addProperties("metadata.max.idle.interval.ms = 0", 2) }, "^refused: controller 2 has metadata.max.idle"},
		"rare idle records":      {func(s *fixture) { s.addProperties("metadata.max.idle.interval.ms=1000", 2) }, planned},
		"a combined node":        {func(s *fixture) { s.addProperties("process.roles=broker,controller", 2) }, `goes down with it.*"sentences":\["broker 2 may stay down"\]`},
		"MIGRATION":              {func(s *fixture) { s.migrate(1, 1, 2, 3, 4, 5) }, planned},
		"MIGRATION, no flag":     {func(s *fixture) { s.migrate(1, 1, 2, 3, 5) }, "^refused.* is MIGRATION.*controller 4 lacks"},
		"PRE_MIGRATION, no flag": {func(s *fixture) { s.migrate(2, 2, 3, 4, 5) }, "^refused.* is PRE_MIGRATION.*controller 1 lacks"},
		"POST_MIGRATION":         {func(s *fixture) { s.migrate(3) }, planned},
		"an unknown state":       {func(s *fixture) { s.setLog(1, baseLog().Elect(recoveredEpoch).Unreplayable()) }, "^refused.*cannot be replayed"},
		"a newer Kafka release":  {func(s *fixture) { s.setLog(1, baseLog().Elect(recoveredEpoch).NewerVersion()) }, planned},
	} {
		s := stalledScene(t)
		c.change(s)
		if got := s.renderPlan(RestartStalled); !regexp.MustCompile(c.want).MatchString(got) {
			t.Errorf("%s: no %s in %.1500s", name, c.want, got)
		}
	}
}

func TestRestartStalled_IsOfferedOnlyIfEveryVoterCanStart(t *testing.T) {
	const command = "migrator quorum restart x"
	if advice := stalledScene(t).advice(); !strings.Contains(advice, command) {
		t.Errorf("no %s in:\n%s", command, advice)
	}
	for i, fault := range controllerFaults {
		for _, reach := range []quorum.Reach{quorum.Hung, quorum.Refused} {
			s := stalledScene(t)
			s.setReach(reach, 2)
			fault.apply(s, 2)
			_, err := RestartStalled(s.WithoutUnreplayable(), s.opts)
			if _, refused := errors.AsType[*Refusal](err); !refused || !strings.Contains(err.Error(), "controller 2") || strings.Contains(s.advice(), command) {
				t.Errorf("fault %d, %s: error %v, advice:\n%s", i, reach, err, s.advice())
			}
		}
	}
}

func TestRestartStalled_TellsHooksWhetherAMigrationIsUnfinished(t *testing.T) {
	for state, want := range map[byte]bool{1: false, 3: true} {
		s := stalledScene(t)
		s.migrate(state, 1, 2, 3, 4, 5)
		p, err := RestartStalled(s.Survey, s.opts)
		if p = WithPolicy(p, config.Migration{}, false); err != nil || p.LastPlan != want || !slices.Contains(p.Sentences, ServiceStopped) {
			t.Errorf("state %d: last plan %t, sentences %q, error %v", state, p.LastPlan, p.Sentences, err)
		}
	}
}

func TestAdvice_SuggestsNoStartThatThePlanRefuses(t *testing.T) {
	for name, c := range map[string]struct {
		change        func(*fixture)
		want, refused string
	}{
		"a running voter lacks the flag": {func(s *fixture) { s.migrate(1, 1, 2, 3, 5) }, "Do not start or restart controller 4 yet", "one at a time"},
		"a stopped voter lacks the flag": {func(s *fixture) {
			s.migrate(1, 1, 2, 3, 5)
			s.Observation.Moves = true
			s.setReach(quorum.Refused, 4)
		}, "could finalize the migration", "Start controller 4"},
		"a stopped voter has the flag": {func(s *fixture) {
			s.migrate(1, 1, 2, 3, 4, 5)
			s.setReach(quorum.Refused, 4)
		}, "Start controller 4", "could finalize"},
		"no idle records": {func(s *fixture) { s.addProperties("metadata.max.idle.interval.ms=0", 2) }, "an idle quorum looks like this", "quorum restart"},
	} {
		s := stalledScene(t)
		c.change(s)
		if advice := s.advice(); !strings.Contains(advice, c.want) || strings.Contains(advice, c.refused) {
			t.Errorf("%s:\n%s", name, advice)
		}
	}
}
