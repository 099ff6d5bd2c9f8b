package status

import (
	"slices"

	"migrator/internal/base/lists"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/quorum"
)

// NodeState classifies a node's health.
type NodeState int

// Node states, the worst first.
const (
	NodeFailed NodeState = iota
	NodeUnknown
	NodeDegraded
	NodeRestarting
	NodePending
	NodeLeading
	NodeHealthy
)

// NodeHealth is what every surface shows for a node.
type NodeHealth struct {
	State NodeState
	Text  string
}

// HealthOf returns the first row that applies to the node.
func (s *Status) HealthOf(node Node) NodeHealth {
	switch n := (nodeInStatus{node, s}); {
	case n.Lost:
		return NodeHealth{NodeFailed, n.Excluded()}
	case n.rolling():
		return NodeHealth{NodeRestarting, "restarting"}
	case n.provisioning():
		return NodeHealth{NodeRestarting, "starting"}
	case n.drilled():
		return NodeHealth{NodeRestarting, "restarting for the drill"}
	case n.Idle && n.offline():
		return NodeHealth{NodePending, "not running, as planned"}
	case n.exited():
		return NodeHealth{NodeFailed, "down"}
	case n.Mode == nil && n.followsLeader():
		return NodeHealth{NodeUnknown, "in the quorum, mode unknown"}
	case n.Mode == nil:
		return NodeHealth{NodeUnknown, "unreachable"}
	case n.ISRFull != nil && !*n.ISRFull:
		return NodeHealth{NodeDegraded, "out of the ISR"}
	case n.hasProblem():
		return NodeHealth{NodeDegraded, "running, with a problem"}
	case n.isController() && s.quorumUnconfirmed():
		return NodeHealth{NodeDegraded, "running, quorum not confirmed"}
	case n.awaitsMode() && n.restartBlocked():
		return NodeHealth{NodeDegraded, "restarted, still in " + n.Mode.Name()}
	case n.awaitsMode() && n.leadsQuorum():
		return NodeHealth{NodePending, "active controller, restart pending"}
	case n.awaitsMode():
		return NodeHealth{NodePending, "pending, in " + n.Mode.Name()}
	case n.leadsQuorum() && s.QuorumUnused:
		return NodeHealth{NodeHealthy, "quorum leader, not yet in charge of the brokers"}
	case n.Leader:
		return NodeHealth{NodeLeading, "active controller"}
	default:
		return NodeHealth{NodeHealthy, "in " + n.Mode.Name()}
	}
}

// PlannedStops lists the controllers that need not be in the quorum now.
func (s Status) PlannedStops() []int32 {
	// A drill can stop any controller between two polls. Without a phase, every controller is idle.
	idle := lists.Filter(s.Nodes, func(node Node) bool {
		n := nodeInStatus{node, &s}
		mayBeStopped := n.Idle || n.mayBeDrilled()
		return n.isController() && s.Phase != nil && mayBeStopped
	})
	return lists.Map(idle, func(n Node) int32 { return n.ID })
}

// InBatch reports whether the open step works on the node.
func (s *Status) InBatch(id int32) bool { return s.Step != nil && slices.Contains(s.Step.Batch, id) }

// nodeInStatus has the conditions of HealthOf.
type nodeInStatus struct {
	Node
	s *Status
}

func (n nodeInStatus) isController() bool { return n.Role == cluster.Controller }
func (n nodeInStatus) leadsQuorum() bool  { return n.isController() && n.Leader }
func (n nodeInStatus) exited() bool       { return n.Running != nil && !*n.Running }
func (n nodeInStatus) offline() bool      { return n.exited() || n.Mode == nil }
func (n nodeInStatus) awaitsMode() bool   { return n.WantedMode != nil && *n.WantedMode != *n.Mode }

func (n nodeInStatus) hasProblem() bool {
	return slices.ContainsFunc(n.s.Problems, func(p Problem) bool { return !p.Recovering && slices.Contains(p.Nodes, n.ID) })
}

// inStep is false while a pause or a hold keeps the step from beginning: the node is not idle then.
func (n nodeInStatus) inStep(kind plan.StepKind) bool {
	return n.Idle && n.s.runsStep(kind) && n.s.InBatch(n.ID)
}

func (n nodeInStatus) provisioning() bool { return n.inStep(plan.Provision) && n.offline() }

// rolling ends early for a node that is back and has a problem.
func (n nodeInStatus) rolling() bool {
	return n.inStep(plan.Roll) && !(n.hasProblem() && n.s.batchIsBack())
}

func (n nodeInStatus) restartBlocked() bool {
	return n.s.InBatch(n.ID) && n.s.Blocked != nil && n.s.Step.StoppedNode()
}

// drilled infers the controller that a drill has stopped, because the step does not name it.
func (n nodeInStatus) drilled() bool {
	missing := n.exited() || n.Mode == nil && !n.s.quorumHealthy()
	return missing && n.mayBeDrilled()
}

func (n nodeInStatus) mayBeDrilled() bool {
	return n.isController() && n.s.runsStep(plan.DrillStep) && (n.Idle || !n.hasProblem() && !n.s.hasQuorumProblem())
}

func (n nodeInStatus) followsLeader() bool {
	caughtUp := n.Lag != nil && *n.Lag == 0 && !n.hasProblem()
	return n.isController() && (n.s.quorumHealthy() || n.s.Quorum == nil && caughtUp)
}

func (s *Status) runsStep(kind plan.StepKind) bool {
	return s.Step != nil && s.Step.Kind == kind && s.Blocked == nil
}

func (s *Status) batchIsBack() bool {
	return !slices.ContainsFunc(gates.With(gates.ProvesRejoin), func(name string) bool {
		return !slices.ContainsFunc(s.Gates, func(g Gate) bool { return g.Name == name && g.Verdict == "pass" && !g.Later })
	})
}

func (s *Status) quorumHealthy() bool { return s.Quorum != nil && s.Quorum.Verdict == quorum.Healthy }

func (s *Status) hasQuorumProblem() bool {
	return slices.ContainsFunc(s.OpenProblems(), func(p Problem) bool { return slices.Contains(p.Gates, gates.QuorumFormed) })
}

// quorumUnconfirmed is false during an election that the plan has caused.
func (s *Status) quorumUnconfirmed() bool {
	if s.Quorum == nil {
		return s.hasQuorumProblem()
	}
	leaderless := !slices.ContainsFunc(s.Nodes, func(n Node) bool { return n.Leader })
	unplanned := s.Story.ToDo != nothing && len(s.OpenProblems()) > 0 || s.Revert.Discouraged()
	return leaderless && s.hasQuorumProblem() || !s.Quorum.Verdict.Commits() && unplanned
}
