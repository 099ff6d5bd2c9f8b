package orchestrate

import (
	"fmt"
	"maps"
	"slices"

	"migrator/internal/engine/commands"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/digests"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
	"migrator/internal/revert"
)

// goesBack: somebody asks for a way back.
func (c *commander) goesBack() bool {
	return slices.ContainsFunc(c.pending, func(w waiting) bool { return w.Verb == Revert })
}

// keptRead: in the present snapshot somebody looked beside every broker's file,
// whatever came of it. A journal that began after the migration knows no originals.
func (e *evaluator) keptRead() bool {
	return !slices.ContainsFunc(e.rec.inv.Brokers, func(n cluster.Node) bool { return e.Snapshot.Kept[n.ID].Begun().IsZero() })
}

// startRevert answers with the plan of the revert. If its digest was named, it starts in place of the running plan.
func (c *commander) startRevert(r request) error {
	if !c.eval.keptRead() {
		return refuse("no-way-back", 3, "timed out while reading the backups of the brokers' properties files")
	}
	built, choice, err := c.eval.buildRevert(r.To)
	if err != nil {
		return refuse("no-way-back", 3, "%v", err)
	}
	p := built.Plan
	shown := status.Planned(p, true)
	switch {
	case r.Digest == "":
		return &Refusal{Code: "no-digest", Exit: 4, Plan: shown, Message: fmt.Sprintf("the revert to %s (route %s) has digest %s: include it in the approval", r.To, choice.Route, p.Digest)}
	case !digests.Match(r.Digest, p.Digest):
		return &Refusal{Code: "stale-digest", Exit: 4, Plan: shown, Message: fmt.Sprintf("%s: the revert to %s has digest %s; review it again", digests.Mismatch(r.Digest), r.To, p.Digest)}
	case r.Confirm != c.cfg.Name:
		return refuse("confirm", 3, "a revert restarts nodes and may delete znodes: confirm it with the name of the migration, %s", c.cfg.Name).of("confirm")
	}
	if half, err := c.recordFirstApproval(r, p); half || err != nil {
		return err
	}
	// The way back begins where the cluster is, which may be further than what
	// the forward plan, whose gates had not passed yet, had recorded.
	if l := c.eval.Located; l.OK && l.Phase.Index() > c.rec.state.Phase.Index() {
		moved := record.Moved{From: c.rec.state.Phase, To: l.Phase, Why: "at the start of the revert: " + l.Why}
		if err := c.note(r, record.KindMoved, record.Body{Moved: &moved}); err != nil {
			return err
		}
	}
	if repairs := c.eval.repairedFiles(); len(repairs.edits) > 0 && c.run.storeContents(&repairs.Built) {
		if err := c.note(r, record.KindEdited, record.Body{Edits: repairs.edits}); err != nil {
			return err
		}
	}
	return c.start(r, &built)
}

func (e *evaluator) buildRevert(to cluster.Phase) (planner.Built, revert.Choice, error) {
	row, err := commands.RevertPlan(e.rec.state, to)
	if err != nil {
		return planner.Built{}, revert.Choice{}, err
	}
	repairs := e.repairedFiles()
	s, err := record.Apply(e.rec.state, record.Event{Seq: e.rec.state.Seq, Kind: record.KindEdited, Body: record.Body{Edits: repairs.edits}})
	if err != nil {
		return planner.Built{}, revert.Choice{}, err
	}
	content := func(sha string) ([]byte, error) {
		if file, repaired := repairs.Contents[sha]; repaired {
			return file, nil
		}
		return e.deps.Blobs.Get(sha)
	}
	built, choice, err := revert.Build(revert.Inputs{State: s, Content: content, Inputs: planner.Inputs{Migration: e.rec.live,
		Snapshot: e.Snapshot, ClusterID: s.ClusterID, Plan: row, Nodes: s.Nodes, Located: e.Located.Phase, Hooked: s.HookedNodes(),
		Took: s.TookSeconds(), Rehearsed: s.RehearsedRestart(), Memo: &e.memo}})
	built.Plan = built.Plan.After(s.Reverts)
	return built, choice, err
}

// fileRepairs are edits with the contents that result from them.
type fileRepairs struct {
	planner.Built
	edits []record.Edit
}

// repairedFiles returns the harmless edits that were made during a revert, when no command can accept
// them. The revert that replaces it keeps them, or it would write back the line that stops a broker.
func (e *evaluator) repairedFiles() fileRepairs {
	s, found := e.rec.state, maps.Clone(e.Edits)
	maps.DeleteFunc(found, func(_ int32, edit gates.Edit) bool { return !edit.Harmless })
	if v, _ := e.Judgement.Verdict(gates.EditsSafe); !s.Reverting() || v.Result == gates.Fail {
		return fileRepairs{}
	}
	in := planner.Inputs{Migration: e.rec.live, Snapshot: e.Snapshot, ClusterID: s.ClusterID}
	built, edits, _ := planner.BuildAccept(in, s, found, e.deps.Blobs.Get) // on an error, the plan lists the lines that it drops
	return fileRepairs{built, edits}
}
