package orchestrate

import (
	"errors"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// skip records that an operator skips an optional plan. Only the next plan can be skipped, because
// later ones have not been reviewed.
func (c *commander) skip(r request) error {
	spec, _ := catalog.Named(r.Skip)
	next, _ := c.eval.Course.First(c.rec.state.Phase)
	switch {
	case !spec.Optional:
		return refuse("usage", 2, "%q cannot be skipped: only %s, %s and %s are optional", r.Skip, catalog.Features, catalog.DynamicQuorum, catalog.Retire)
	case c.rec.state.Completed[spec.Name].Skipped:
		return nil
	case c.rec.state.Run != nil:
		return refuse("plan-runs", 3, "the plan %s is running", c.rec.state.Run.Plan.Goal())
	case !c.rec.state.Onward || next.Name != spec.Name:
		return refuse("not-now", 3, "the plan %s is not the next plan: %s", spec.Name, c.run.decision.Why)
	}
	if err := c.requireApprover(r, true); err != nil {
		return err
	}
	return c.note(r, record.KindSkipped, record.Body{Plan: &record.PlanRef{Of: spec.Name, Phase: spec.To}})
}

// revertPlan returns the catalog plan for a revert target. While a pre-migration plan is running,
// there are no controllers to stop, so a revert to initial means a downgrade.
func (j *recorder) revertPlan(to cluster.Phase) (catalog.Plan, error) {
	run := j.state.MainRun()
	upgrading := run != nil && run.Plan.Of != "" && run.Plan.Of != plan.Adoption
	switch {
	case to == plan.FormerSoftware, to == cluster.Initial && upgrading && run.Plan.Phase == cluster.Initial:
		return catalog.Downgrade(j.state.Phase), nil
	case j.state.Onward:
		return catalog.Plan{}, errors.New("the migration is past the point of no return and cannot be reverted to ZooKeeper. `--to software` reverts Kafka 4.x to 3.9")
	default:
		return catalog.RevertTo(to), nil
	}
}
