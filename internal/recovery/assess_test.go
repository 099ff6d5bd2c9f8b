package recovery

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/facts"
	"migrator/internal/quorum"
)

// controllerFaults break a stopped controller whose log is otherwise that of the cluster.
var controllerFaults = []struct {
	want  quorum.Problem
	apply func(s *fixture, id int32)
}{
	{quorum.NotInspected, func(s *fixture, id int32) { s.node(id).Folder, s.node(id).Unread = quorum.Folder{}, "no route" }},
	{quorum.ForeignCluster, func(s *fixture, id int32) { s.node(id).Folder.ClusterID = fmt.Sprint("theirs", id) }},
	{quorum.WrongNodeID, func(s *fixture, id int32) { s.node(id).Folder.NodeID = "77" }},
	{quorum.WrongNodeID, func(s *fixture, id int32) { s.edit(id, "node.id = ", "node.id = 7") }},
	{quorum.EditedVoters, func(s *fixture, id int32) { s.edit(id, "voters=1@", "voters=9@") }},
	{quorum.NoConfig, func(s *fixture, id int32) { s.node(id).File = nil }},
	{quorum.NoMetaProperties, func(s *fixture, id int32) { s.node(id).Folder.ClusterID = "" }},
	{quorum.DiskFull, func(s *fixture, id int32) { s.node(id).FreeKiB = new(int64(12)) }},
	{quorum.NoMetadataLog, func(s *fixture, id int32) { s.node(id).Folder = quorum.Folder{} }},
	{quorum.DamagedLog, func(s *fixture, id int32) {
		s.node(id).Folder.Log, s.node(id).Folder.Damage = nil, "its log is damaged"
	}},
	{quorum.DamagedLog, func(s *fixture, id int32) {
		s.node(id).Folder.Log = baseLog().Elect(recoveredEpoch).Unreplayable().Stored(s.t)
	}},
	{quorum.StaleLog, func(s *fixture, id int32) { s.node(id).Folder.Log = baseLog().Stored(s.t) }},
}

const recoveredEpoch = 2_000_001

func (s *fixture) edit(id int32, from, to string) {
	file, err := configgen.Parse(bytes.Replace(s.node(id).File.Bytes(), []byte(from), []byte(to), 1))
	if err != nil {
		s.t.Fatal(err)
	}
	s.node(id).File = file
}

// stoppedScene is a static quorum that was once recovered, with all controllers intact and stopped.
func stoppedScene(t *testing.T, voters int32) (s *fixture, ids []int32) {
	s = newFixture(t, voters, voters, 0)
	for id := range voters {
		ids = append(ids, id+1)
	}
	s.addNode(broker+1, s.node(broker).Role)
	for _, m := range s.Machines {
		s.setLog(m.ID, baseLog().Elect(recoveredEpoch))
		s.node(m.ID).Folder.Listed = ids
	}
	return s, ids
}

func (s *fixture) advice() string {
	return strings.Join(quorum.Judge(s.WithoutUnreplayable().Assessed()).ToDo([]string{"x"}, config.Migration{}), "\n")
}

func TestAdvice_StatesEachBlockerOnce(t *testing.T) {
	s, _ := stoppedScene(t, 3)
	foreign := map[int32]string{1: "controllers-cluster", broker: "brokers-cluster"}
	for id, clusterID := range foreign {
		s.node(id).Folder.ClusterID = clusterID
	}
	for _, clusterID := range foreign {
		if advice := s.advice(); strings.Count(advice, clusterID) != 1 {
			t.Errorf("want %s once in:\n%s", clusterID, advice)
		}
	}
}

func TestAssess_FindsEachProblem(t *testing.T) {
	for i, fault := range controllerFaults {
		s, _ := stoppedScene(t, 3)
		fault.apply(s, 1)
		survey := s.WithoutUnreplayable()
		if a := survey.Assess(1); a.Problem != fault.want || a.Reason == "" {
			t.Errorf("fault %d: got %+v, want %s", i, a, fault.want)
		}
		if a := survey.Assess(2); !a.MayStart() {
			t.Errorf("fault %d also blocks an intact controller: %+v", i, a)
		}
	}
}

func TestStatus_NeverAdvisesWhatAPlanRefuses(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	starts, refusals := 0, 0
	for round := range 1000 {
		s, ids := stoppedScene(t, 3+2*random.Int32N(2))
		var faulty, stopped, running []int32
		for _, id := range ids {
			switch random.IntN(3) {
			case 0:
				faulty = append(faulty, id)
				controllerFaults[random.IntN(len(controllerFaults))].apply(s, id)
			case 1:
				stopped = append(stopped, id)
			default:
				running = append(running, id)
			}
		}
		build, verbs := Recover, "recover"
		if len(running) >= quorum.Majority(len(ids)) {
			s.electLeader(recoveredEpoch, slices.Concat(running, stopped, faulty)...)
			build, verbs = Return, "return|replace"
		}
		for _, id := range ids {
			s.Observation.Controllers[id-1].Reach = quorum.Refused
			if s.node(id).Running = slices.Contains(running, id); s.node(id).Running {
				s.Observation.Controllers[id-1].Reach = quorum.Answers
			}
		}
		advice := s.advice()
		plan, err := build(s.WithoutUnreplayable(), Options{})
		for _, id := range ids {
			if !strings.Contains(advice, fmt.Sprint("Start controller ", id)) {
				continue
			}
			starts++
			refused := err != nil && regexp.MustCompile(fmt.Sprintf(`controller %d\b`, id)).MatchString(strings.Split(err.Error(), "\n  ")[0])
			lost := slices.Contains(plan.Sentences, fmt.Sprintf("%d is off and stays off", id))
			if !slices.Contains(stopped, id) || refused || lost {
				t.Fatalf("round %d: status advises starting %d (faulty: %v; plan: %v):\n%s", round, id, faulty, err, advice)
			}
		}
		if err != nil && regexp.MustCompile("belongs to|restore the previous list").MatchString(err.Error()) {
			if refusals++; regexp.MustCompile("migrator quorum (" + verbs + ")").MatchString(advice) {
				t.Fatalf("round %d: status offers a plan that is refused (%v):\n%s", round, err, advice)
			}
		}
	}
	if starts < 200 || refusals < 40 {
		t.Errorf("the surveys cover only %d starts and %d refusals", starts, refusals)
	}
}

func TestStatus_NamesTheCauseInsteadOfTheNetwork(t *testing.T) {
	s, _ := stoppedScene(t, 3)
	for _, id := range []int32{1, 2} {
		s.node(id).Running, s.Observation.Controllers[id-1].Reach = true, quorum.Answers
	}
	if advice := s.advice(); !strings.Contains(advice, "network") {
		t.Errorf("without a cause, the network is a suspect:\n%s", advice)
	}
	s.node(2).Cause = &facts.Cause{Summary: "its TLS handshake fails", Quote: "SSL handshake failed"}
	s.node(3).Cause = &facts.Cause{Summary: "its port is in use"}
	advice := s.advice()
	if !strings.Contains(advice, "SSL handshake failed") || !strings.Contains(advice, "3 exited because its port is in use") || regexp.MustCompile("network|restart the|Start controller").MatchString(advice) {
		t.Errorf("with a cause:\n%s", advice)
	}
}

func TestRecover_AvoidsALogThatCannotBeReplayed(t *testing.T) {
	corrupt := baseLog().Topic("a").Unreplayable().Topic("b")
	for name, c := range map[string]struct {
		change func(*fixture)
		want   string
	}{
		"a broker has a sound log":    {func(s *fixture) { s.setLog(broker, baseLog()) }, `UP TO 3 METADATA RECORDS ARE LOST.*"lose up to 3 metadata records.*give controller 1 the metadata log of broker 99`},
		"no log is sound":             {func(*fixture) {}, `CANNOT BE REPLAYED.*"force a metadata log that cannot be replayed"`},
		"the broker's is the bad one": {func(s *fixture) { s.setLog(1, baseLog()); s.setLog(broker, corrupt) }, `controller 1 has the newest metadata log.*UP TO 3`},
		"the sound log predates a recovery": {func(s *fixture) {
			s.setLog(1, baseLog().Elect(recoveredEpoch).Unreplayable())
			s.setLog(broker, baseLog())
		}, `"force a metadata log`},
		"a newer version is not corrupt": {func(s *fixture) { s.setLog(1, baseLog().NewerVersion()); s.setLog(broker, baseLog()) },
			`controller 1 has the newest metadata log.*"sentences":\["2 is off and stays off","3 is off and stays off","lose an unknown number of metadata records from offset 3"\]`},
	} {
		s := newFixture(t, 3, 1, 0)
		s.setLog(1, corrupt)
		c.change(s)
		if told := s.renderPlan(Recover); !regexp.MustCompile(c.want).MatchString(told) {
			t.Errorf("%s: no %s in %.1800s", name, c.want, told)
		}
	}
}

func TestRecover_SaysHowToBootALostHost(t *testing.T) {
	s := newFixture(t, 3, 1, 0)
	m := s.node(2)
	m.Unread, m.Access.Kind, m.Commands.Start = "no route", config.Local, []string{"systemctl", "start", "kafka"}
	manager, _ := m.Manager()
	m.Commands.Enable, m.Commands.Disable = manager.Enable(), manager.Disable() // as config.Parse does for a controller
	if told := s.renderPlan(Recover); !regexp.MustCompile("systemd.mask=kafka.service.*`systemctl disable kafka`.*`systemctl enable kafka`").MatchString(told) {
		t.Errorf("no boot advice in %s", told)
	}
}
