package quorum

import (
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/facts"
)

func working() Observation {
	return Observation{Moves: true, Controllers: []Controller{{ID: 1, Reach: Answers, Answer: leaderResponse(1, 50)}, {ID: 2, Reach: Answers}, {ID: 3, Reach: Answers}}}
}

func TestJudge_HealthyNeedsBrokersThatFollow(t *testing.T) {
	now := time.Unix(1000, 0)
	applied := func(offset int64) map[int32]int64 { return map[int32]int64{7: offset} }
	for name, c := range map[string]struct {
		sample  BrokerSample
		fetched time.Duration // ago
		want    string
	}{
		"follows":                  {BrokerSample{Applied: applied(50)}, 0, ""},
		"catches up":               {BrokerSample{Applied: applied(11)}, 0, ""},
		"stopped":                  {BrokerSample{Offline: []int32{7}}, time.Minute, ""},
		"unreachable but fetching": {BrokerSample{Silent: []int32{7}}, 0, ""},
		"stuck":                    {BrokerSample{Applied: applied(10)}, 0, "broker 7 is not applying"},
		"cut off":                  {BrokerSample{Applied: applied(50)}, time.Minute, "broker 7 is not fetching"},
		"never registers":          {BrokerSample{Silent: []int32{7}}, time.Minute, "broker 7 is not fetching"},
		"cannot send heartbeats":   {BrokerSample{Offline: []int32{7}}, 0, "broker 7 is running but fenced"},
	} {
		c.sample.Leader = leaderResponse(1, 50)
		c.sample.Leader.Voters[0].LastFetch = now
		c.sample.Leader.Observers = []facts.Replica{{ID: 7, LogEndOffset: 11, LastFetch: now.Add(-c.fetched)}}
		o := working()
		o.Brokers = c.sample.Brokers(48, BrokerSample{Applied: applied(10)})
		if h := Judge(o); (h.Verdict == Healthy) != (c.want == "") || !h.Verdict.Commits() || !strings.Contains(h.Headline, c.want) {
			t.Errorf("%s: %s: %s", name, h.Verdict, h.Headline)
		}
	}
}

func TestJudge_HealthyNeedsUsableAddresses(t *testing.T) {
	o := working()
	o.Controllers[1].Advertised, o.Controllers[1].AddressProblem = "localhost:9093", HostProblem("localhost", true)
	h := Judge(o)
	if todo := strings.Join(h.ToDo([]string{"x"}, config.Migration{}), "\n"); h.Verdict != Degraded || !strings.Contains(h.Headline, "localhost:9093, which is a loopback") || !strings.Contains(todo, "advertised.listeners of controller 2") {
		t.Errorf("%s: %s\n%s", h.Verdict, h.Headline, todo)
	}
}

func TestToDo_SuspectsTheLeadersAddressWhenBrokersAreFenced(t *testing.T) {
	o := working()
	o.Brokers, o.Controllers[0].Address, o.Controllers[0].Advertised = []Broker{{7, Fenced}}, "c1:9093", "inner:9093"
	if todo := strings.Join(Judge(o).ToDo([]string{"x"}, config.Migration{}), "\n"); !strings.Contains(todo, "advertises inner:9093 instead of c1:9093") {
		t.Error(todo)
	}
}

func TestToDo_PointsToReplaceForOneFailedController(t *testing.T) {
	o := working()
	o.Controllers[2].Reach, o.Controllers[2].Assessment = Refused, &Assessment{Problem: NoMetadataLog}
	for _, quorumOnly := range []bool{false, true} {
		todo := strings.Join(Judge(o).ToDo([]string{"x"}, config.Migration{Nodes: make([]config.Node, 1), QuorumOnly: quorumOnly}), "\n")
		if !strings.Contains(todo, "`migrator quorum replace x --node 3`") || strings.Contains(todo, "Stop `migrator serve`") == quorumOnly {
			t.Errorf("without ZooKeeper: %t\n%s", quorumOnly, todo)
		}
	}
}
