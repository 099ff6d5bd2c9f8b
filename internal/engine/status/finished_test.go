package status

import (
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

// Two of three controllers stayed off after their machines were rebooted, no
// topic could be created, and the status said only that all was finished.
func TestWhatIsWrongAfterTheEndComesFirst(t *testing.T) {
	refused := func(id int32) func(*facts.Snapshot) {
		return func(s *facts.Snapshot) {
			s.Running[id] = known(false)
			s.Quorum[id] = facts.Unknown[facts.Quorum]("connection refused", "test", moment)
			s.API[id] = facts.Unknown[facts.API]("connection refused", "test", moment)
		}
	}
	for _, tt := range []struct {
		name   string
		change []func(*facts.Snapshot)
		want   string // what the headline begins with
		next   string
	}{
		{"nothing", nil, "finished: ", "ZooKeeper; keep the"},
		{"one controller", []func(*facts.Snapshot){refused(3002)}, "controller 3002 on c is down. ", "`systemctl start kafka` on c"},
		{"the majority", []func(*facts.Snapshot){refused(3001), refused(3002)}, "the controller quorum has no majority (1 of 3 controllers are reachable)", "`systemctl enable kafka`"},
		{"a broker", []func(*facts.Snapshot){refused(1)}, "broker 1 on c is down. ", "start broker 1"},
		{"a machine that is gone", []func(*facts.Snapshot){refused(1), func(s *facts.Snapshot) { delete(s.Running, 1) }}, "broker 1 on c is unreachable. ", "start broker 1"},
		{"no leader", []func(*facts.Snapshot){func(s *facts.Snapshot) { s.Quorum[3003] = known(facts.Quorum{}) }}, "there is no active controller", "logs"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			in := resting()
			in.State.Finished, in.Config.Nodes = true, nil
			for _, id := range []int32{1, 3001, 3002, 3003} {
				n := config.Node{Node: cluster.Node{ID: id, Role: cluster.Controller, Host: "c"}, Commands: config.Commands{Start: []string{"systemctl", "start", "kafka"}}}
				if id == 1 {
					n.Role = cluster.Broker
				}
				in.Config.Nodes = append(in.Config.Nodes, n)
				in.Snapshot.Running[id], in.Snapshot.API[id] = known(true), known(facts.API{DescribeQuorum: true})
				if id > 1 {
					in.Snapshot.Quorum[id] = known(facts.Quorum{IsLeader: id == 3003, Leader: 3003, HasLeader: true})
				}
			}
			for _, change := range tt.change {
				change(&in.Snapshot)
			}
			s := Build(in)
			if s.RunStatus != Finished || !strings.HasPrefix(s.Headline, tt.want) || !strings.Contains(s.Headline, "finished: the cluster runs without ZooKeeper") || !strings.Contains(s.Next, tt.next) {
				t.Errorf("%s\n%q\n%q", s.RunStatus, s.Headline, s.Next)
			}
		})
	}
}
