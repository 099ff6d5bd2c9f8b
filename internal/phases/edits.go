package phases

import (
	"maps"
	"slices"
	"strings"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/sanitize"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
)

// ExpectedFiles returns the hashes that the nodes' files must have. An operator may edit a file that
// no plan has written, unless the edit can lose records. After the migration, no command accepts an
// edit, so every file for KRaft mode is the operator's own.
func ExpectedFiles(s record.State, snap facts.Snapshot, stored planner.Contents, memo *planner.Memo) map[int32]string {
	files := s.Expected()
	for id, recorded := range s.Nodes.Files() {
		file, _ := snap.Files[id].Get()
		if s.Run == nil && s.Provisioned() && slices.ContainsFunc(memo.EditedKeys(recorded, file, stored), risksRecords) {
			files[id] = recorded
		}
	}
	for _, id := range s.BesideRestoration() { // their step judges them again afterward
		delete(files, id)
	}
	maps.DeleteFunc(files, func(id int32, want string) bool {
		file, _ := snap.Files[id].Get()
		return s.Finished && file.Mode == cluster.KRaft && file.SHA256 != want
	})
	return files
}

func risksRecords(key string) bool {
	return slices.Contains(gates.ImportantKeys(), key) || configgen.GovernsDeletion(key)
}

// Edits classifies the files that differ from the journal. It reuses the results of the last poll.
func Edits(s record.State, snap facts.Snapshot, expected map[int32]string, stored planner.Contents,
	last map[int32]gates.Edit) map[int32]gates.Edit {
	edits := map[int32]gates.Edit{}
	open, _ := s.OpenStep()
	admitted := !AwaitsAdmission(s)
	for id, want := range expected {
		file, read := snap.Files[id].Get()
		beingWritten := admitted && slices.Contains(open.Batch, id)
		if !read || file.SHA256 == want || beingWritten || s.Nodes[id].Lost {
			continue
		}
		if e := last[id]; e.Before == want && e.After == file.SHA256 {
			edits[id] = afterFinalization(e, file, snap)
			continue
		}
		e := gates.Edit{Before: want, After: file.SHA256}
		if before, err := stored(want); err == nil && file.Exists {
			e.Endangering, err = configgen.Endangering(before, file.Content)
			e.Harmless = err == nil && len(e.Endangering) == 0
		}
		edits[id] = afterFinalization(e, file, snap)
	}
	return edits
}

// afterFinalization makes the edit of a manual finalization harmless, once that cannot be undone.
func afterFinalization(e gates.Edit, file facts.File, snap facts.Snapshot) gates.Edit {
	stillPinned := func(key string) bool { return !strings.HasPrefix(key, "zookeeper.") }
	if snap.Ended() && file.Mode == cluster.KRaft && len(e.Endangering) > 0 && !slices.ContainsFunc(e.Endangering, stillPinned) {
		e.Endangering, e.Harmless, e.Finalizes = nil, true, true
	}
	return e
}

// Outdates reports that the running or the suspended plan was built from an edited file's old content.
func Outdates(s record.State, edits []record.Edit) bool {
	return slices.ContainsFunc(s.Unfinished(), func(run *record.Run) bool {
		return slices.ContainsFunc(run.Plan.Steps, func(step plan.Step) bool {
			writes := func(e record.Edit) bool { return step.Writes(e.Node) != "" || step.Kind == plan.Provision }
			return run.Done[step.ID].IsZero() && slices.ContainsFunc(edits, writes)
		})
	})
}

// MustFinish reports that the running or the suspended plan would not be offered again if it ended early.
func MustFinish(s record.State) bool {
	s.Run = s.MainRun()
	reverts := s.Runs(plan.RevertRole)
	return reverts || s.Finalizing() && !s.Uncommitted()
}

// WhyNotReplan explains why an accepted edit cannot end the running plan now. It is empty if it can.
func WhyNotReplan(s record.State, in Situation, busy bool) string {
	step, open := s.OpenStep()
	suspendedStep := s.Suspended != nil && s.Suspended.Run != nil && len(s.Suspended.Run.Actions) > 0
	switch {
	case MustFinish(s):
		return "the plan in progress must not be interrupted: restore the file, and repeat the edit afterward"
	case busy || open && !step.Harmless() && !AwaitsAdmission(s):
		return "a step is in progress: repeat the command when it has ended"
	case suspendedStep:
		return "run " + cmdline.For(in.Migration, "migrator migration abandon").Code() + ", and repeat the command when the suspended step has ended"
	}
	return ""
}

// startedWith returns the file from which a node's process has its configs.
func startedWith(s record.State, snap facts.Snapshot, id int32, stored planner.Contents) []byte {
	if sha := s.Nodes[id].BeforeEdit; sha != "" {
		if file, err := stored(sha); err == nil {
			return file
		}
	}
	file, _ := snap.Files[id].Get()
	return file.Content
}

// EditRisks checks the edited files together. newFindings repeats preflight for them, and may be nil.
func EditRisks(s record.State, in Situation, stored planner.Contents, newFindings func(recorded, edited facts.Snapshot) []gates.EditRisk) (risks []gates.EditRisk) {
	if len(in.Edits) == 0 {
		return nil
	}
	recorded := in.Snapshot
	recorded.Files = maps.Clone(recorded.Files)
	for id, e := range in.Edits {
		if e.Finalizes { // preflight would miss the migration flag
			continue
		}
		f := recorded.Files[id]
		file, _ := f.Get()
		file.SHA256 = e.Before
		file.Content, _ = stored(e.Before) // without it, the edit is not harmless
		recorded.Files[id] = facts.Known(file, f.Source(), f.Begun())
	}
	var nodes []configgen.NodeFiles
	for _, n := range in.Inventory.Nodes() {
		next, _ := in.Snapshot.Files[n.ID].Get()
		if next.Exists {
			nodes = append(nodes, configgen.NodeFiles{Node: n, Running: startedWith(s, recorded, n.ID, stored), Next: next.Content})
		}
	}
	conflicts := configgen.LoginConflicts(nodes)
	for _, listener := range slices.Sorted(maps.Keys(conflicts)) {
		risks = append(risks, gates.EditRisk{Subject: "logins on " + sanitize.Line(listener), Text: conflicts[listener],
			Fix: "Change a password in three rounds, each with a restart: add a second user, log in as that user, and remove the first one."})
	}
	if newFindings != nil {
		risks = append(risks, newFindings(recorded, in.Snapshot)...)
	}
	return risks
}
