package recovery

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/quorum"
)

// degraded is a working quorum whose last voters have lost their disks. The last one is to be replaced.
func degraded(t *testing.T, voters, alive int32, dynamic bool) *fixture {
	s := newFixture(t, voters, alive, 1)
	var ids []int32
	for id := range voters {
		ids = append(ids, id+1)
	}
	for _, id := range ids[:alive] {
		if dynamic {
			s.setLog(id, baseLog().Voters(ids...))
		}
	}
	s.electLeader(1, ids...)
	s.opts = Options{Node: voters, With: voters, Which: []string{"payments"}, Bootstrap: map[int32][]string{broker: configgen.BootstrapAddresses(s.node(broker).File.Value)}}
	return s
}

// withNewID removes the failed voter from migrations.yaml, and replaces it by the next ID.
func (s *fixture) withNewID() {
	s.opts.With++
	s.Machines = slices.DeleteFunc(s.Machines, func(m Host) bool { return m.ID == s.opts.Node })
}

func (s *fixture) expect(name string, build func(Survey, Options) (Plan, error), want, unwanted string) {
	s.t.Helper()
	told := s.renderPlan(build)
	if !regexp.MustCompile(want).MatchString(told) || unwanted != "" && regexp.MustCompile(unwanted).MatchString(told) {
		s.t.Errorf("%s: want %s and no %s in %s", name, want, unwanted, told)
	}
}

func TestReplace(t *testing.T) {
	const restarts = `"kind":"(stop|restart)"`
	for name, c := range map[string]struct {
		dynamic        bool
		change         func(*fixture)
		want, unwanted string
	}{
		"static, same ID":     {false, func(*fixture) {}, "start controller 3", restarts + "|controller 4|advertised|leaves controller"},
		"static, new address": {false, func(s *fixture) { s.node(3).Host = "new" }, `3 is off and stays off.*"off":\["c3:9093"\].*3@new:9093.*restart broker 99`, "leaves controller"},
		"static, new ID":      {false, (*fixture).withNewID, "leaves controller 3 registered.*1@c1:9093,2@c2:9093,4@c4:9093.*restart broker 99", ""},
		"dynamic, same ID":    {true, func(*fixture) {}, "remove the failed voter 3.*advertised.listeners=CONTROLLER://c3:9093.*make controller 3 a voter", restarts},
		"dynamic, new ID":     {true, (*fixture).withNewID, "make controller 4 a voter.*broker 99 for its next start", restarts},
		"dynamic, broker started before an earlier replacement": {true, func(s *fixture) {
			s.withNewID()
			s.opts.Bootstrap[broker] = []string{"c1:9093", "gone:9093", "c3:9093"}
		}, "restart broker 99", ""},
		"dynamic, broker's list unknown": {true, func(s *fixture) { s.withNewID(); s.opts.Bootstrap = nil }, "restart broker 99", ""},
		"log still there":                {false, func(s *fixture) { s.setLog(3, baseLog()) }, `"set aside the metadata log of 3"`, ""},

		"healthy":          {false, func(s *fixture) { s.opts.Node, s.opts.With = 2, 2 }, "^refused.*is healthy.*quorum status payments", ""},
		"no majority":      {false, func(s *fixture) { s.Observation.Moves = false }, "^refused.*quorum recover payments", ""},
		"not a voter":      {false, func(s *fixture) { s.opts.Node, s.opts.With = 4, 4 }, "^refused.*quorum rejoin payments", ""},
		"a broker":         {false, func(s *fixture) { s.opts.Node = broker }, "^refused.*The voters are", ""},
		"new ID is taken":  {false, func(s *fixture) { s.opts.With = 1 }, "^refused.*already a voter", ""},
		"new ID unlisted":  {false, func(s *fixture) { s.opts.With = 7 }, "^refused.*no controller 7", ""},
		"old ID listed":    {false, func(s *fixture) { s.opts.With = 4 }, "^refused.*Remove its entry", ""},
		"host unreachable": {false, func(s *fixture) { s.node(3).Unread = "no route" }, "^refused.*no route", ""},
		"disk is full":     {false, func(s *fixture) { s.node(3).FreeKiB = new(int64(12)) }, "^refused.*controller 3: its disk is full", ""},
		"old host answers": {false, func(s *fixture) {
			s.withNewID()
			s.Observation.Controllers[2].Address, s.Observation.Controllers[2].Reach = "c3:9093", quorum.Hung
		}, "^refused.*still accepts connections", ""},
	} {
		s := degraded(t, 3, 2, c.dynamic)
		c.change(s)
		s.expect(name, Replace, c.want, c.unwanted)
	}
}

func TestReplace_LeavesOtherFailedControllersAlone(t *testing.T) {
	for _, dynamic := range []bool{false, true} {
		s := degraded(t, 5, 3, dynamic)
		s.node(4).Folder.ClusterID = "theirs"
		s.expect("same ID", Replace, "start controller 5.*controller 4 has also failed", `"node":4|"node":6`)
		s.withNewID()
		if dynamic {
			s.expect("new ID", Replace, "c3:9093,c4:9093,c6:9093", `"node":4|"kind":"restart"`)
		} else {
			s.expect("new ID", Replace, "^refused.*rejoin payments --lost 4", "")
		}
	}
}

func TestReturn_RestartsNoBrokerOnDynamicQuorum(t *testing.T) {
	s := degraded(t, 3, 2, true)
	s.withNewID()
	s.expect("return", Return, "make controller 4 a voter.*broker 99 for its next start", `"kind":"restart"`)
}

func TestReturn_AssessesAStoppedVoter(t *testing.T) {
	s := degraded(t, 3, 2, true)
	s.setLog(3, baseLog().Voters(1, 2, 3))
	s.expect("intact", Return, "controller 3 is a voter and has its metadata log", "Do not start")
	s.node(3).FreeKiB = new(int64(12))
	s.expect("full disk", Return, "Do not start controller 3: its disk is full", "")
}

func TestReturnDynamic_AdvertisesBeforeUpgrade(t *testing.T) {
	s := degraded(t, 3, 3, false)
	s.Machines = slices.DeleteFunc(s.Machines, func(m Host) bool { return m.ID == 4 })
	s.opts.Dynamic, s.Observation.CanBeDynamic = true, true
	s.node(3).File, _ = configgen.Parse(append(s.node(3).File.Bytes(), "process.roles=broker,controller\r\n"...))
	s.node(3).Beside = true
	p, err := Return(s.Survey, s.opts)
	if err != nil {
		t.Fatal(err)
	}
	var kinds []string
	for _, step := range p.Steps {
		kinds = append(kinds, string(step.Kind))
	}
	const want = "await configure start await configure start await restart await upgrade verify-addresses write write write write"
	if got := strings.Join(kinds, " "); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	// The service must recognize the final file.
	last := p.Steps[len(p.Steps)-2]
	var controllers []cluster.Node
	for _, m := range s.hostsWithRole(cluster.Controller) {
		controllers = append(controllers, m.Node.Node)
	}
	if !configgen.IsRelisted(s.node(3).File.Bytes(), p.Files[last.After], controllers[2], controllers, true) || configgen.Advertised(p.Files[last.After]) != "c3:9093" {
		t.Errorf("unexpected file:\n%s", p.Files[last.After])
	}
}

func TestReturn_CorrectsGuessedVoterAddress(t *testing.T) {
	s := degraded(t, 3, 3, true)
	s.Machines = slices.DeleteFunc(s.Machines, func(m Host) bool { return m.ID == 4 })
	s.node(2).Host = "c2.example.com" // its voter record has the short name
	s.node(2).File, _ = configgen.Parse([]byte("node.id=2\nlisteners=CONTROLLER://:9093\ncontroller.listener.names=CONTROLLER\ncontroller.quorum.bootstrap.servers=c1:9093,c2.example.com:9093,c3:9093\n"))
	s.expect("return", Return, `stop controller 2 and write its advertised address.*"addresses":\{"2":"c2.example.com:9093"\}`, "stop controller [13]")
}
