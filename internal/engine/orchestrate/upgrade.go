package orchestrate

import (
	"errors"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// skip records that a person does without an optional plan. Only the one whose turn it
// is can be skipped: nobody has read the others.
func (c *commander) skip(r request) error {
	row, _ := catalog.Named(r.Skip)
	next, _ := c.eval.Course.First(c.rec.state.Phase)
	switch {
	case !row.Optional:
		return refuse("usage", 2, "%q cannot be skipped: only %s, %s and %s are optional", r.Skip, catalog.Features, catalog.DynamicQuorum, catalog.Retire)
	case c.rec.state.Completed[row.Name].Skipped:
		return nil
	case c.rec.state.Run != nil:
		return refuse("plan-runs", 3, "the plan %s is running", c.rec.state.Run.Plan.Goal())
	case !c.rec.state.Onward || next.Name != row.Name:
		return refuse("not-now", 3, "the plan %s is not the next plan: %s", row.Name, c.run.decision.Why)
	}
	if err := c.requireApprover(r, true); err != nil {
		return err
	}
	return c.note(r, record.KindSkipped, record.Body{Plan: &record.PlanRef{Of: row.Name, Phase: row.To}})
}

// revertPlan is the row that a person means. While a plan before the migration runs there
// are no controllers to stop, and back can only mean its software.
func (j *recorder) revertPlan(to cluster.Phase) (catalog.Plan, error) {
	run := j.state.Run
	switch {
	case to == plan.FormerSoftware, to == cluster.Initial && run != nil && run.Plan.Of != "" && run.Plan.Phase == cluster.Initial:
		return catalog.Downgrade(j.state.Phase), nil
	case j.state.Onward:
		return catalog.Plan{}, errors.New("the migration is past the point of no return and cannot be reverted to ZooKeeper. `--to software` reverts Kafka 4.x to 3.9")
	default:
		return catalog.RevertTo(to), nil
	}
}
