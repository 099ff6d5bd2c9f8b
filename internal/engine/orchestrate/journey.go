package orchestrate

import (
	"errors"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// leaveZooKeeper lets a migration that has ended do without it.
func (m *Machine) leaveZooKeeper(s *facts.Snapshot) {
	if m.state.Onward || m.cfg.Journey() && s.Ended() {
		s.LeaveZooKeeper()
	}
}

// skip records that a person does without an optional plan. Only the one whose turn it
// is can be skipped: nobody has read the others.
func (m *Machine) skip(r request) error {
	row, _ := catalog.Named(r.Skip)
	next, _ := m.course.First(m.state.Phase)
	switch {
	case !row.Optional:
		return refuse("usage", 2, "%q cannot be skipped: only %s, %s and %s can", r.Skip, catalog.Features, catalog.DynamicQuorum, catalog.Retire)
	case m.state.Completed[row.Name].Skipped:
		return nil
	case m.state.Run != nil:
		return refuse("plan-runs", 3, "the plan %s is running", m.state.Run.Plan.Goal())
	case !m.state.Onward || next.Name != row.Name:
		return refuse("not-now", 3, "the plan %s is not the next one: %s", row.Name, m.decision.Why)
	}
	if err := m.mayApprove(r, true); err != nil {
		return err
	}
	return m.note(r, record.KindSkipped, record.Body{Plan: &record.PlanRef{Of: row.Name, Phase: row.To}})
}

// wayBack is the row that a person means. While a plan before the migration runs there
// are no controllers to stop, and back can only mean its software.
func (m *Machine) wayBack(to cluster.Phase) (catalog.Plan, error) {
	run := m.state.Run
	switch {
	case to == plan.FormerSoftware, to == cluster.Initial && run != nil && run.Plan.Of != "" && run.Plan.Phase == cluster.Initial:
		return catalog.SoftwareBack(m.state.Phase), nil
	case m.state.Onward:
		return catalog.Plan{}, errors.New("the point of no return is passed: no way leads back to ZooKeeper. `--to software` leads from 4.x back to 3.9")
	default:
		return catalog.BackTo(to), nil
	}
}
