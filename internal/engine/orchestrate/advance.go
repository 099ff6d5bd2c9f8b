package orchestrate

import (
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/digests"
	"migrator/internal/phases/planner"
)

// approve journals the approval of the offered plan.
func (c *commander) approve(r request) error {
	built := c.eval.offer.built
	p := built.Plan
	irreversible := catalog.Irreversible(p.Called())
	switch {
	case r.Digest == "":
		return refuse("no-digest", 4, "an approval must include the digest of the reviewed plan: plan %s has digest %s", p.Called(), p.Digest)
	case !r.matches(p.Digest):
		return refuse("stale-digest", 4, "%s: the plan %s has digest %s; review it again", digests.Mismatch(r.Digest), p.Goal(), p.Digest)
	case irreversible && r.Confirm == "":
		return refuse("confirm", 3, "%s cannot be reverted: confirm it with the name of the migration, %s", p.Called(), c.cfg.Name).of("confirm")
	}
	notAfter, err := c.checkStart(r, p)
	if err != nil {
		return err
	}
	if irreversible {
		if needsSecond, err := c.recordFirstApproval(r, p); needsSecond || err != nil {
			return err
		}
	}
	return c.startOrSchedule(r, built, notAfter)
}

// startDrill runs an additional drill while the cluster is idle in load or dual-write.
func (c *commander) startDrill(r request) error {
	in := planner.Inputs{Migration: c.cfg, Snapshot: c.eval.Snapshot, ClusterID: c.rec.state.ClusterID, Located: c.rec.state.Phase}
	p, err := planner.BuildDrill(in, r.Kind)
	// In load, the operator must have seen the time without a controller, which the dashboard shows above the name.
	if needsReview := p.Phase == cluster.Load && r.Confirm == ""; err == nil && needsReview {
		err = requireDigest(r, p)
	}
	if err != nil {
		return err
	}
	return c.start(r, &planner.Built{Plan: p})
}

func (c *commander) start(r request, built *planner.Built) error {
	if !c.run.approve(built, r.Command) {
		return refuse("journal", 3, "blocked: journal: %v", c.rec.broken)
	}
	return nil
}
