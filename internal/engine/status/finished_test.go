package status

import (
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

// A finished migration must not hide an outage. For example, no topic can be created if two of
// three controllers stay down after a reboot.
func TestBuild_ReportsProblemsAfterFinish(t *testing.T) {
	stopNode := func(id int32) func(*facts.Snapshot) {
		return func(s *facts.Snapshot) {
			s.Running[id] = known(false)
			s.Quorum[id] = facts.Unknown[facts.Quorum]("connection refused", "test", moment)
			s.API[id] = facts.Unknown[facts.API]("connection refused", "test", moment)
		}
	}
	for _, tt := range []struct {
		name   string
		change []func(*facts.Snapshot)
		want   string // headline prefix
		next   string
	}{
		{"healthy cluster", nil, "The cluster runs on KRaft", "migrator migration retire"},
		{"one controller down", []func(*facts.Snapshot){stopNode(3002)}, "Controller 3002 is down.", "migrator quorum status"},
		{"majority of controllers down", []func(*facts.Snapshot){stopNode(3001), stopNode(3002)}, "The controller quorum has no majority", "migrator quorum status"},
		{"only broker down", []func(*facts.Snapshot){stopNode(1)}, "The only broker is unavailable.", "on c: systemctl start kafka"},
		{"unreachable host", []func(*facts.Snapshot){stopNode(1), func(s *facts.Snapshot) { s.Running[1] = facts.Unknown[bool]("no route", "test", moment) }}, "Broker 1 is unreachable.", "host and network"},
		{"no leader", []func(*facts.Snapshot){func(s *facts.Snapshot) { s.Quorum[3003] = known(facts.Quorum{}) }}, "The controller quorum is not making progress", "migrator quorum status"},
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
			in.State.Phase = cluster.Finalize
			for i := 0; i < 20 && tt.name == "no leader"; i++ { // an election may take a few seconds
				in.Snapshot.Begun = in.Snapshot.Begun.Add(time.Second)
				in.Snapshot.Quorum[3003] = facts.Known(facts.Quorum{}, "test", in.Snapshot.Begun)
				in.Pulse = in.Pulse.See(in.Snapshot, in.Config.Inventory().Controllers)
				in.Now = in.Snapshot.Begun
				in.Monitor = in.Monitor.Observe(in, gates.Memory{})
			}
			s := Build(in)
			if s.RunStatus != Finished || !strings.HasPrefix(s.Story.Headline, tt.want) ||
				!strings.Contains(Instruction(s.Story.ToDo, s.Story.Act), tt.next) {
				t.Errorf("%s\n%q\n%q", s.RunStatus, s.Story.Headline, Instruction(s.Story.ToDo, s.Story.Act))
			}
		})
	}
}
