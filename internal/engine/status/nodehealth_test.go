package status

import (
	"testing"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/quorum"
)

func TestHealthOf_TellsPlannedStopsFromFailures(t *testing.T) {
	roll := &StepView{Step: plan.Step{Kind: plan.Roll, Batch: []int32{1}}}
	drill := &StepView{Step: plan.Step{Kind: plan.DrillStep}}
	problem := []Problem{{Nodes: []int32{1}}}
	up, exited, idle := Node{Mode: new(cluster.KRaft)}, Node{Running: new(false)}, Node{Running: new(false), Idle: true}
	leader := Node{Mode: up.Mode, Leader: true}
	for name, c := range map[string]struct {
		s    Status
		node Node
		want NodeState
	}{
		"in a roll":             {Status{Step: roll}, idle, NodeRestarting},
		"up in a paused roll":   {Status{Step: roll}, up, NodeHealthy},
		"down in a paused roll": {Status{Step: roll}, exited, NodeFailed},
		"in a drill":            {Status{Step: drill}, exited, NodeRestarting},
		"failed in a drill":     {Status{Step: drill, Problems: problem}, exited, NodeFailed},
		"not provisioned":       {Status{}, idle, NodePending},
		"silent":                {Status{}, Node{}, NodeUnknown},
		"named by a problem":    {Status{Problems: problem}, up, NodeDegraded},
		"without a majority":    {Status{Quorum: &quorum.Summary{Verdict: quorum.Down}, Problems: []Problem{{}}}, up, NodeDegraded},
		"active controller":     {Status{}, leader, NodeLeading},
		"leads no broker":       {Status{QuorumUnused: true}, leader, NodeHealthy},
	} {
		c.node.ID, c.node.Role = 1, cluster.Controller
		if got := c.s.HealthOf(c.node); got.State != c.want {
			t.Errorf("%s: %+v, want state %d", name, got, c.want)
		}
	}
}
