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

// scene is a static quorum of voters 1 to n, of which the first few survive, and one broker.
type scene struct {
	Survey
	t    *testing.T
	wish Options
	list string
}

func history() kraftlogtest.Log { return kraftlogtest.Log{}.Elect(1).Topic("orders") }

func newScene(t *testing.T, voters, survivors, newcomers int32) *scene {
	s := &scene{t: t}
	for id := range voters {
		s.list += fmt.Sprintf("%d@c%[1]d:9093,", id+1)
	}
	for id := int32(1); id <= voters+newcomers; id++ {
		s.add(id, cluster.Controller)
		s.Observation.Controllers = append(s.Observation.Controllers, quorum.Controller{ID: id, Voter: id <= voters, Reach: quorum.Refused})
		if id <= survivors {
			s.holds(id, history())
		} else if id > voters {
			s.node(id).File = nil
		}
	}
	s.add(broker, cluster.Broker)
	s.node(broker).Running = true
	return s
}

func (s *scene) add(id int32, role cluster.Role) {
	file, err := configgen.Parse(fmt.Appendf(nil, "node.id = %d\r\nlisteners=CONTROLLER://:9093\r\ncontroller.listener.names=CONTROLLER\r\nssl.key.password=hunter2\r\ncontroller.quorum.voters=%s\r\n", id, s.list))
	if err != nil {
		s.t.Fatal(err)
	}
	s.Machines = append(s.Machines, Host{Node: config.Node{Node: cluster.Node{ID: id, Role: role, Host: fmt.Sprint("c", id), Port: 9093}}, File: file, Dirs: []string{"/data"}})
}

func (s *scene) node(id int32) *Host { return &s.Machines[slices.Index(idsOf(s.Machines), id)] }

func (s *scene) holds(id int32, log kraftlogtest.Log) {
	s.node(id).Folder = quorum.Folder{ClusterID: "ours", DirectoryID: kraftlogtest.Voter(id).DirectoryID(), Log: log.Stored(s.t)}
}

// leads has the first of these lead all of them.
func (s *scene) leads(epoch int32, voters ...int32) {
	q := facts.Quorum{IsLeader: true, Leader: voters[0], Epoch: epoch, HighWatermark: 2}
	for _, id := range voters {
		q.Voters = append(q.Voters, facts.Replica{ID: id, LogEndOffset: 2})
		if s.node(id).Folder.HasLog() {
			s.Observation.Controllers[id-1].Reach = quorum.Answers
		}
	}
	s.Observation.Moves, s.Observation.Controllers[voters[0]-1].Answer = true, q
}

// told is the refusal, or the plan as people and the journal get it.
func (s *scene) told(build func(Survey, Options) (Plan, error)) string {
	ExcludeWiped(s.Machines)
	p, err := build(s.Survey, s.wish)
	if err != nil {
		return "refused: " + err.Error()
	}
	text, _ := json.Marshal(p)
	if bytes.Contains(text, []byte("hunter2")) {
		s.t.Error("the plan shows a password")
	}
	return string(text)
}

func TestRecoverOfTwoOfFour(t *testing.T) {
	longer := history().Topic("a").Topic("b")
	for name, c := range map[string]struct {
		change func(*scene)
		want   string
	}{
		"as it is":                 {func(*scene) {}, `"sentences":\["3 is off and stays off","4 is off and stays off"\]`},
		"a longer log":             {func(s *scene) { s.holds(2, longer) }, "start controller 2 alone"},
		"a later epoch beats that": {func(s *scene) { s.holds(1, longer); s.holds(2, history().Elect(2)) }, "start controller 2 alone"},
		"a heard epoch does not":   {func(s *scene) { s.holds(2, longer); s.node(1).Folder.Heard = 1_999_999 }, "controller 2 the only voter, at epoch 3000000"},
		"a broker is ahead":        {func(s *scene) { s.holds(broker, longer) }, "give controller 1 the metadata log of broker 99"},
		"a lost disk can be read":  {func(s *scene) { s.holds(3, longer); s.wish.Lost = []int32{3} }, "the metadata log of controller 3"},
		"a broker applied more":    {func(s *scene) { s.Floors = []Floor{{9, "broker 7"}} }, `"lose at least 7 metadata records"`},
		"watch saw more":           {func(s *scene) { s.Seen = &Seen{Epoch: 1, HighWatermark: 5} }, `"lose at least 3 metadata records"`},
		"watch saw more before a wipe": {func(s *scene) {
			s.Seen = &Seen{Epoch: 1, HighWatermark: 1, BeforeCut: &Seen{Epoch: 1, HighWatermark: 5}}
		}, `"lose at least 3 metadata records"`},
		"a fork is named":                     {func(s *scene) { s.holds(broker, longer); s.holds(2, history().Elect(2)) }, `"node":99.*"topic a `},
		"a stopped broker's file comes first": {func(s *scene) { s.add(100, cluster.Broker) }, "update the properties file of broker 100.*restart broker 99"},
		"no broker answers":                   {func(*scene) {}, "NO KRaft BROKER RESPONDED"},
		"a survivor's log is cut":             {func(s *scene) { s.node(2).Folder.Log.Cut = &kraftlog.Cut{} }, `"lose an unknown number`},
		"voters had just changed": {func(s *scene) {
			s.holds(1, history().Voters(1, 3, 4).Voters(1, 2, 3, 4))
		}, `"lose an unknown number`},
		"logs from before a recovery": {func(s *scene) { s.holds(3, history()); s.holds(broker, history().Elect(2_000_001)) }, "the metadata log of broker 99"},
		"a broker out of reach":       {func(s *scene) { s.node(broker).Unread = "no route" }, "runs with controller.quorum.voters=1@c1:9093,2@c2:9093,5@c5:9093"},

		"a lost port takes connections": {func(s *scene) { s.Observation.Controllers[2].Reach = quorum.Hung }, "^refused.*answers"},
		"a lost process is running":     {func(s *scene) { s.node(4).Running = true }, "^refused.*process is running"},
		"only stopped":                  {func(s *scene) { s.holds(3, history()) }, "^refused.*not lost"},
		"a leader":                      {func(s *scene) { s.leads(1, 1) }, "^refused.*is the leader"},
		"a witness":                     {func(s *scene) { s.Observation.Witnesses = []int32{7} }, "^refused.*receives new metadata"},
		"two writers in an epoch":       {func(s *scene) { s.holds(1, longer); s.holds(2, history().Topic("z")) }, "^refused.*different metadata records"},
		"another cluster's folder":      {func(s *scene) { s.node(5).Folder.ClusterID = "theirs" }, "^refused.*theirs"},
		"the obvious edit":              {func(s *scene) { s.node(1).Folder.Listed = []int32{1, 2, 7, 8} }, "^refused.*restore the previous list"},
		"dynamic on 3.9":                {func(s *scene) { s.wish.Dynamic = true }, "^refused.*4.1"},
		"a mistyped id":                 {func(s *scene) { s.wish.Lost = []int32{broker} }, "^refused.*not a controller"},
	} {
		s := newScene(t, 4, 2, 1)
		c.change(s)
		if told := s.told(Recover); !regexp.MustCompile(c.want).MatchString(told) {
			t.Errorf("%s: no %s in %.900s", name, c.want, told)
		}
	}
}

// Whatever machines reboot between two steps, nodes without the log must never be able to outvote those with it.
func TestNoMajorityOfEmptyNodesCanEverStart(t *testing.T) {
	for voters := int32(2); voters <= 7; voters++ {
		for survivors := int32(1); survivors <= voters/2; survivors++ {
			for newcomers := range int32(6) {
				p, err := Recover(newScene(t, voters, survivors, newcomers).Survey, Options{})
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

func TestTheDigestFollowsTheLogAndNotTheElections(t *testing.T) {
	s := newScene(t, 3, 1, 2)
	digest := func() string { p, _ := Recover(s.Survey, Options{}); return p.Digest }
	first := digest()
	if s.node(1).Folder.Heard = 400; digest() != first {
		t.Error("an election voids the approval")
	}
	if s.holds(1, history().Topic("more")); digest() == first {
		t.Error("another log has the same digest")
	}
}

func TestReturn(t *testing.T) {
	recovered := func() *scene {
		s := newScene(t, 1, 1, 2)
		s.holds(1, history().Elect(2_000_001))
		s.holds(2, history().Topic("late"))
		return s
	}
	wants := func(s *scene, want string) {
		t.Helper()
		if told := s.told(Return); !regexp.MustCompile(want).MatchString(told) {
			t.Errorf("no %s in %.900s", want, told)
		}
	}
	s := recovered()
	wants(s, "^refused.*only a working quorum")
	s.leads(2_000_001, 1)
	wants(s, `"changes":\["topic late [^"]*"\].*restart broker 99`)
	s.leads(4, 2, 1, 3) // the lost site came back by itself
	wants(s, "prevent controller 2 from starting")
	s.leads(2_000_005, 2, 1, 3)
	wants(s, "^refused.*both claim to be the leader")

	s = newScene(t, 3, 2, 0)
	s.leads(1, 1, 2, 3)
	if told := s.told(Return); strings.Contains(told, `"kind":"stop"`) || strings.Contains(told, `"kind":"restart"`) || !strings.Contains(told, "start controller 3") {
		t.Errorf("a new disk needs no restart of another node: %s", told)
	}
	s.holds(3, history().Elect(2_000_001))
	wants(s, "^refused.*later recovery")

	s = newScene(t, 3, 2, 1)
	s.leads(1, 1, 2, 3)
	s.node(3).Unread = "no route"
	wants(s, "^refused.*--lost 3")
	s.wish.Lost = []int32{3}
	wants(s, "3 is off and stays off.*1@c1:9093,2@c2:9093,4@c4:9093")
}

func TestABrokerStopsOnlyWhereItCanBeSpared(t *testing.T) {
	all := []int32{1, 2, 3}
	for name, c := range map[string]struct {
		isr    []int32
		minISR map[string]int
		third  bool
		may    bool
	}{
		"all in sync":              {all, map[string]int{"t": 2}, true, true},
		"one out of sync":          {all[:2], map[string]int{"t": 2}, true, false},
		"one dead, and not fenced": {all, map[string]int{"t": 2}, false, false},
		"one dead, and not needed": {all[:2], map[string]int{"t": 1}, false, true},
		"the last one":             {all[:1], map[string]int{"t": 1}, true, false},
		"the need is unknown":      {all, nil, true, false},
	} {
		if err := CheckSafeToStop(1, []facts.Partition{{Topic: "t", Replicas: all, ISR: c.isr}}, c.minISR, map[int32]bool{1: true, 2: true, 3: c.third}); (err == nil) != c.may {
			t.Errorf("%s: %v", name, err)
		}
	}
}
