package orchestrate

import (
	"maps"

	"migrator/internal/base/cmdline"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
)

// acceptEdits answers with the edited files, or journals them if the digest of that answer was named.
func (c *commander) acceptEdits(r request) error {
	_, on := r.Row()
	s, found := c.rec.state, c.table().EditsOf(on)
	built, edits, err := planner.BuildAccept(planner.Inputs{Migration: c.rec.live, Snapshot: c.eval.Snapshot, ClusterID: s.ClusterID}, s, found, c.deps.Blobs.Get)
	if err != nil {
		return refuse("no-plan", 3, "%v", err)
	}
	if phases.Outdates(s, edits) {
		first := &built.Plan.Steps[0]
		first.Warnings = append(first.Warnings, endedPlans(c.cfg.Name, s, edits)...)
	}
	if err := requireDigest(r, built.Plan); err != nil {
		return err
	}
	// The plans end first, so that none of them can overwrite an accepted edit after a crash.
	ok := c.run.storeContents(&built)
	for ok && phases.Outdates(c.rec.state, edits) {
		const why = "an edited properties file was accepted"
		if c.rec.state.Restarting() { // it is not offered again, so no later step would run its thaw hook
			if err := c.run.cancelPlan(r.Command, why); err != nil {
				return err
			}
			continue
		}
		p := c.rec.state.Run.Plan
		ok = c.run.endPlan(record.KindPlanVoid, r.Actor, record.Body{From: r.From, Plan: &record.PlanRef{Of: p.Of, Phase: p.Phase, Digest: p.Digest, Why: why}})
	}
	if !ok {
		return refuse("journal", 3, "blocked: journal: %v", c.rec.broken)
	}
	return c.note(r, record.KindEdited, record.Body{Edits: edits})
}

// endedPlans warns of each plan that the edits outdate.
func endedPlans(migration string, s record.State, edits []record.Edit) (warnings []string) {
	if s.Restarting() {
		warning := "This ends the running restart. Run " + cmdline.For(migration, "migrator node restart").Code() + " again for the remaining nodes."
		if s.Restoring() {
			warning = "This ends the restoration."
		}
		warnings = append(warnings, warning)
		s.Run, s.Suspended = s.MainRun(), nil
	}
	if phases.Outdates(s, edits) {
		warnings = append(warnings, "This ends the plan "+s.Run.Plan.Called()+", which was built from the previous file. Its remaining steps need a new approval.")
	}
	return warnings
}

// judgeEdits checks the edited files again only after a change, because that parses every file.
func (e *evaluator) judgeEdits() {
	last := e.Edits
	e.expectedFiles = phases.ExpectedFiles(e.rec.state, e.Snapshot, e.deps.Blobs.Get, &e.memo)
	e.Edits = phases.Edits(e.rec.state, e.Snapshot, e.expectedFiles, e.deps.Blobs.Get, last)
	unchanged := maps.EqualFunc(last, e.Edits, func(a, b gates.Edit) bool { return a.After == b.After && a.Finalizes == b.Finalizes })
	if !unchanged || e.editsSeq != e.rec.state.Seq {
		in := e.Situation
		in.Inventory = e.rec.inv
		e.editRisks, e.editsSeq = phases.EditRisks(e.rec.state, in, e.deps.Blobs.Get, e.deps.NewFindings), e.rec.state.Seq
	}
}
