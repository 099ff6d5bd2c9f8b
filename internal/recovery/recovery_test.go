package recovery

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/kafka/kraftlog/kraftlogtest"
	"migrator/internal/quorum"
)

const broker = 99

// fixture is a cluster with one broker and a static quorum of voters 1 to n, of which the first few
// survive.
type fixture struct {
	Survey
	t         *testing.T
	opts      Options
	voterList string
}

func baseLog() kraftlogtest.Log { return kraftlogtest.Log{}.Elect(1).Topic("orders") }

func newFixture(t *testing.T, voters, survivors, newcomers int32) *fixture {
	s := &fixture{t: t}
	for id := range voters {
		s.voterList += fmt.Sprintf("%d@c%[1]d:9093,", id+1)
	}
	for id := int32(1); id <= voters+newcomers; id++ {
		s.addNode(id, cluster.Controller)
		s.Observation.Controllers = append(s.Observation.Controllers, quorum.Controller{ID: id, Voter: id <= voters, Reach: quorum.Refused})
		if id <= survivors {
			s.setLog(id, baseLog())
		} else if id > voters {
			s.node(id).File = nil
		}
	}
	s.addNode(broker, cluster.Broker)
	s.node(broker).Running = true
	return s
}

func (s *fixture) addNode(id int32, role cluster.Role) {
	file, err := configgen.Parse(fmt.Appendf(nil, "node.id = %d\r\nlisteners=CONTROLLER://:9093\r\ncontroller.listener.names=CONTROLLER\r\nssl.key.password=hunter2\r\ncontroller.quorum.voters=%s\r\n", id, s.voterList))
	if err != nil {
		s.t.Fatal(err)
	}
	s.Machines = append(s.Machines, Host{Node: config.Node{Node: cluster.Node{ID: id, Role: role, Host: fmt.Sprint("c", id), Port: 9093}}, File: file, Dirs: []string{"/data"}})
}

func (s *fixture) node(id int32) *Host { return &s.Machines[slices.Index(idsOf(s.Machines), id)] }

func (s *fixture) setLog(id int32, log kraftlogtest.Log) {
	s.node(id).Folder = quorum.Folder{ClusterID: "ours", DirectoryID: kraftlogtest.Voter(id).DirectoryID(), Log: log.Stored(s.t)}
}

// electLeader makes the first of the voters their leader.
func (s *fixture) electLeader(epoch int32, voters ...int32) {
	q := facts.Quorum{IsLeader: true, Leader: voters[0], Epoch: epoch, HighWatermark: 2}
	for _, id := range voters {
		q.Voters = append(q.Voters, facts.Replica{ID: id, LogEndOffset: 2})
		if s.node(id).Folder.HasLog() {
			s.Observation.Controllers[id-1].Reach = quorum.Answers
		}
	}
	s.Observation.Moves, s.Observation.Controllers[voters[0]-1].Answer = true, q
}

// renderPlan returns the plan as JSON, or the refusal.
func (s *fixture) renderPlan(build func(Survey, Options) (Plan, error)) string {
	ExcludeWiped(s.Machines)
	p, err := build(s.Survey, s.opts)
	if err != nil {
		return "refused: " + err.Error()
	}
	text, _ := json.Marshal(p)
	if bytes.Contains(text, []byte("hunter2")) {
		s.t.Error("the plan shows a password")
	}
	return string(text)
}

func TestRecover_TwoOfFourVotersLost(t *testing.T) {
	longer := baseLog().Topic("a").Topic("b")
	for name, c := range map[string]struct {
		change func(*fixture)
		want   string
	}{
		"baseline":                             {func(*fixture) {}, `"sentences":\["3 is off and stays off","4 is off and stays off"\]`},
		"a longer log":                         {func(s *fixture) { s.setLog(2, longer) }, "start controller 2 alone"},
		"a later epoch wins over a longer log": {func(s *fixture) { s.setLog(1, longer); s.setLog(2, baseLog().Elect(2)) }, "start controller 2 alone"},
		"a quorum-state epoch does not win":    {func(s *fixture) { s.setLog(2, longer); s.node(1).Folder.Heard = 1_999_999 }, "controller 2 the only voter, at epoch 3000000"},
		"a broker is ahead":                    {func(s *fixture) { s.setLog(broker, longer) }, "give controller 1 the metadata log of broker 99"},
		"a lost disk can be read":              {func(s *fixture) { s.setLog(3, longer); s.opts.Lost = []int32{3} }, "the metadata log of controller 3"},
		"a broker applied more":                {func(s *fixture) { s.Floors = []Floor{{9, "broker 7"}} }, `"lose at least 7 metadata records"`},
		"watch saw a higher offset":            {func(s *fixture) { s.Seen = &Seen{Epoch: 1, HighWatermark: 5} }, `"lose at least 3 metadata records"`},
		"watch saw a higher offset before a wipe": {func(s *fixture) {
			s.Seen = &Seen{Epoch: 1, HighWatermark: 1, BeforeCut: &Seen{Epoch: 1, HighWatermark: 5}}
		}, `"lose at least 3 metadata records"`},
		"a diverged log is reported":          {func(s *fixture) { s.setLog(broker, longer); s.setLog(2, baseLog().Elect(2)) }, `"node":99.*"topic a `},
		"a stopped broker's file comes first": {func(s *fixture) { s.addNode(100, cluster.Broker) }, "update the properties file of broker 100.*restart broker 99"},
		"no broker responds":                  {func(*fixture) {}, "NO KRaft BROKER RESPONDED"},
		"a survivor's log is truncated":       {func(s *fixture) { s.node(2).Folder.Log.Cut = &kraftlog.Cut{} }, `"lose an unknown number`},
		"voters had just changed": {func(s *fixture) {
			s.setLog(1, baseLog().Voters(1, 3, 4).Voters(1, 2, 3, 4))
		}, `"lose an unknown number`},
		"logs from before a recovery": {func(s *fixture) { s.setLog(3, baseLog()); s.setLog(broker, baseLog().Elect(2_000_001)) }, "the metadata log of broker 99"},
		"an unreachable broker":       {func(s *fixture) { s.node(broker).Unread = "no route" }, "runs with controller.quorum.voters=1@c1:9093,2@c2:9093,5@c5:9093"},

		"a lost voter accepts connections": {func(s *fixture) { s.Observation.Controllers[2].Reach = quorum.Hung }, "^refused.*answers"},
		"a lost voter is running":          {func(s *fixture) { s.node(4).Running = true }, "^refused.*process is running"},
		"a voter is only stopped":          {func(s *fixture) { s.setLog(3, baseLog()) }, "^refused.*not lost"},
		"a leader exists":                  {func(s *fixture) { s.electLeader(1, 1) }, "^refused.*is the leader"},
		"a broker receives metadata":       {func(s *fixture) { s.Observation.Witnesses = []int32{7} }, "^refused.*receives new metadata"},
		"two writers in an epoch":          {func(s *fixture) { s.setLog(1, longer); s.setLog(2, baseLog().Topic("z")) }, "^refused.*different metadata records"},
		"another cluster's directory":      {func(s *fixture) { s.node(5).Folder.ClusterID = "theirs" }, "^refused.*theirs"},
		"manually edited voter list":       {func(s *fixture) { s.node(1).Folder.Listed = []int32{1, 2, 7, 8} }, "^refused.*restore the previous list"},
		"dynamic on 3.9":                   {func(s *fixture) { s.opts.Dynamic = true }, "^refused.*4.1"},
		"a mistyped id":                    {func(s *fixture) { s.opts.Lost = []int32{broker} }, "^refused.*not a controller"},
	} {
		s := newFixture(t, 4, 2, 1)
		c.change(s)
		if got := s.renderPlan(Recover); !regexp.MustCompile(c.want).MatchString(got) {
			t.Errorf("%s: no %s in %.900s", name, c.want, got)
		}
	}
}

// Nodes without the log must never be able to outvote nodes that have it, regardless of which hosts
// reboot between two steps.
func TestRecover_EmptyNodesNeverFormAMajority(t *testing.T) {
	for voters := int32(2); voters <= 7; voters++ {
		for survivors := int32(1); survivors <= voters/2; survivors++ {
			for newcomers := range int32(6) {
				p, err := Recover(newFixture(t, voters, survivors, newcomers).Survey, Options{})
				if err != nil {
					t.Fatal(err)
				}
				empty, barred, saved := map[int32]bool{}, map[int32]bool{}, int32(0)
				for _, step := range p.Steps {
					switch step.Kind {
					case Backup:
						saved++
					case SetAside:
						barred[step.Node] = true
					case Format:
						if barred[step.Node] {
							empty[step.Node] = true
						}
					case Await:
						maps.DeleteFunc(empty, func(id int32, _ bool) bool { return slices.Contains(step.Voters, id) })
					}
					if len(empty) >= quorum.Majority(int(survivors+newcomers)) || step.Kind == Force && saved != survivors || step.Kind == Configure && step.Node != p.Source && !barred[step.Node] {
						t.Fatalf("%d of %d and %d new, at %q: empty %v, %d backups", survivors, voters, newcomers, step.Text, empty, saved)
					}
				}
			}
		}
	}
}

func TestRecover_DigestDependsOnLogNotElections(t *testing.T) {
	s := newFixture(t, 3, 1, 2)
	digest := func() string { p, _ := Recover(s.Survey, Options{}); return p.Digest }
	first := digest()
	if s.node(1).Folder.Heard = 400; digest() != first {
		t.Error("an election changed the digest")
	}
	if s.setLog(1, baseLog().Topic("more")); digest() == first {
		t.Error("plans for different logs have the same digest")
	}
}

func TestReturn_PlansAndRefusals(t *testing.T) {
	recovered := func() *fixture {
		s := newFixture(t, 1, 1, 2)
		s.setLog(1, baseLog().Elect(2_000_001))
		s.setLog(2, baseLog().Topic("late"))
		return s
	}
	assertPlan := func(s *fixture, want string) {
		t.Helper()
		if got := s.renderPlan(Return); !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("no %s in %.900s", want, got)
		}
	}
	s := recovered()
	assertPlan(s, "^refused.*only a working quorum")
	s.electLeader(2_000_001, 1)
	assertPlan(s, `"changes":\["topic late [^"]*"\].*restart broker 99`)
	s.electLeader(4, 2, 1, 3) // the lost site restarted automatically
	assertPlan(s, "prevent controller 2 from starting")
	s.electLeader(2_000_005, 2, 1, 3)
	assertPlan(s, "^refused.*both claim to be the leader")

	s = newFixture(t, 3, 2, 0)
	s.electLeader(1, 1, 2, 3)
	if got := s.renderPlan(Return); strings.Contains(got, `"kind":"stop"`) || strings.Contains(got, `"kind":"restart"`) || !strings.Contains(got, "start controller 3") {
		t.Errorf("replacing a disk must not restart other nodes: %s", got)
	}
	s.setLog(3, baseLog().Elect(2_000_001))
	assertPlan(s, "^refused.*later recovery")

	s = newFixture(t, 3, 2, 1)
	s.electLeader(1, 1, 2, 3)
	s.node(3).Unread = "no route"
	assertPlan(s, "^refused.*--lost 3")
	s.opts.Lost = []int32{3}
	assertPlan(s, "3 is off and stays off.*1@c1:9093,2@c2:9093,4@c4:9093")
}

func TestCheckSafeToStop_RequiresEnoughLiveReplicas(t *testing.T) {
	all := []int32{1, 2, 3}
	for name, c := range map[string]struct {
		isr        []int32
		minISR     map[string]int
		thirdAlive bool
		wantSafe   bool
	}{
		"all in sync":              {all, map[string]int{"t": 2}, true, true},
		"one out of sync":          {all[:2], map[string]int{"t": 2}, true, false},
		"one dead, and not fenced": {all, map[string]int{"t": 2}, false, false},
		"one dead, and not needed": {all[:2], map[string]int{"t": 1}, false, true},
		"last in-sync replica":     {all[:1], map[string]int{"t": 1}, true, false},
		"minimum ISR is unknown":   {all, nil, true, false},
	} {
		if err := CheckSafeToStop(1, []facts.Partition{{Topic: "t", Replicas: all, ISR: c.isr}}, c.minISR, map[int32]bool{1: true, 2: true, 3: c.thirdAlive}); (err == nil) != c.wantSafe {
			t.Errorf("%s: %v", name, err)
		}
	}
}
