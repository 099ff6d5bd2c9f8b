package status

import (
	"fmt"
	"maps"
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/base/sanitize"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/diffgroup"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// harmlessEdits returns the edited files, unless one of them raises a safety alarm.
func harmlessEdits(in *Input) []subject {
	ids := slices.Sorted(maps.Keys(in.Edits))
	if in.State.Finished || slices.ContainsFunc(ids, func(id int32) bool { return !in.Edits[id].Harmless }) {
		return nil // after the migration, the files are the operator's again
	}
	return nodeSubjects(ids)
}

func findHarmlessEdits(in *Input) reading {
	found := harmlessEdits(in)
	v, _ := in.Judgement.Verdict(gates.FilesOurs)
	return reading{affected: found, untracked: len(in.Edits) > 0, unknown: len(found) == 0 && v.Result == gates.Unknown}
}

func describeHarmlessEdits(in *Input, _ []subject) Problem {
	return Problem{causeID: gates.FilesOurs, Headline: faultOf(gates.FilesOurs), Gates: gates.EditedFile.Gates()}.aboutEdits(in)
}

// maxDiffLines of a changed file are shown.
const maxDiffLines = 6

// aboutEdits names the nodes, files and lines in place of the hashes that a gate compares.
func (p Problem) aboutEdits(in *Input) Problem {
	ids := lists.Filter(cluster.IDs(in.Inventory.Nodes()), in.fileChanged)
	var harmless []int32
	if dangerous := lists.Filter(ids, in.dangerouslyEdited); len(dangerous) > 0 { // the alarm and its remedy are about these
		ids, harmless = dangerous, lists.Without(ids, dangerous)
	}
	if len(ids) == 0 {
		return p
	}
	paths := humanize.List(lists.Map(ids, func(id int32) string {
		n, _ := in.Config.Node(id)
		return n.Host + ":" + n.Properties
	}), namedAtOnce)
	p.ofEdits, p.Nodes, p.Headline, p.Cause = true, ids, gates.MissingFile, "there is no "+paths
	if slices.ContainsFunc(ids, func(id int32) bool { return orZero(in.Snapshot.Files[id]).Exists }) {
		p.Headline = "The properties file of " + nodeList(*in, ids) + " was modified outside migrator."
		p.Cause, p.Diff = "the content differs from what migrator recorded, in "+paths, editedLines(in, ids[0])
	}
	risky, _ := in.Judgement.Verdict(gates.EditsSafe)
	if risky.Result == gates.Fail {
		p.Cause, p.Gates = humanize.Sentences(risky.Summary, p.Cause), append(p.Gates, gates.EditsSafe)
		p.then = []Remedy{{Action: risky.Action}}
	}
	if p.needsOperator = len(harmlessEdits(in)) > 0; p.needsOperator && !phases.MustFinish(in.State) && risky.Result != gates.Fail {
		return p.running("If the change is intended, accept it with %s. Otherwise, restore the file. The migration waits until then.",
			nodePlanAct(in, "accept", "Review the edit", ""))
	}
	if keys := in.Edits[ids[0]].Endangering; len(keys) > 0 && !in.State.Finished {
		p.Cause += "; " + humanize.List(keys, namedAtOnce) + " must not change during the migration"
	}
	if len(harmless) > 0 {
		p.Cause = humanize.Sentences(p.Cause, "A harmless edit on "+nodeList(*in, harmless)+" can be accepted afterward.")
	}
	return p.restoringFiles(in)
}

// restoringFiles asks for the recorded files of the problem's nodes. Each has its own, with its ID and addresses.
func (p Problem) restoringFiles(in *Input) Problem {
	named := p.Nodes[:min(len(p.Nodes), namedAtOnce)]
	file := func(id int32) *Act {
		a := act("file", "Download the recorded file", cmdline.For(in.Name, "migrator node file --node %v", id))
		if a.Node = fmt.Sprint(id); len(named) > 1 {
			a.Label += " of " + nodeList(*in, []int32{id})
		}
		return a
	}
	others := lists.Map(named[1:], func(id int32) Remedy {
		return Problem{}.running("For "+nodeList(*in, []int32{id})+", %s prints its own file.", file(id)).remedy()
	})
	if more := p.Nodes[len(named):]; len(more) > 0 {
		others = append(others, Remedy{Action: "Repeat that with the ID of each of " + nodeList(*in, more) + "."})
	}
	p.then = append(others, p.then...)
	action := "Restore the file of " + nodeList(*in, named[:1]) + " before the next start: %s prints it. Disable the tool that changed it."
	if in.State.Finished {
		action = "Check that the change is intended before the node restarts. %s prints the recorded content."
	} else if in.reverts() { // its approval may have recorded a faulty file
		action += " If the edit repairs the node, keep it instead, and run `" + revertAct(in, phases.RevertTarget(in.State)).CLI + "` again."
	}
	return p.running(action, file(named[0]))
}

// pendingRestarts names the nodes on which an accepted edit may not be effective yet.
func pendingRestarts(in *Input) []string {
	ids := lists.Filter(cluster.IDs(in.Inventory.Nodes()), in.restartPending)
	if len(ids) == 0 {
		return nil
	}
	restart := cmdline.For(in.Name, "migrator node restart --node %v", ids[0])
	return []string{"the accepted edit takes effect when migrator restarts " + nodeList(*in, ids) + ", in a plan or with " + restart.Code()}
}

// editHidesData reports that only the directories which an edit has named lack a meta.properties.
// Such a broker needs its file back, and its disk is probably intact.
func editHidesData(in *Input, id int32) bool {
	if n, _ := in.Config.Node(id); len(n.LogDirs) > 0 || !in.dangerouslyEdited(id) {
		return false
	}
	file, stored := in.recordedFile(id)
	recorded, err := configgen.LogDirs(file)
	lost := func(d facts.MetaProperties) bool { return !d.Exists && slices.Contains(recorded, d.Dir) }
	return stored && err == nil && !slices.ContainsFunc(orZero(in.Snapshot.Meta[id]), lost)
}

// editedLines are redacted.
func editedLines(in *Input, id int32) []string {
	recorded, ok := in.recordedFile(id)
	if !ok {
		return nil
	}
	lines := diffgroup.ChangedLines(plan.Diff{Unified: configgen.Diff("", recorded, orZero(in.Snapshot.Files[id]).Content)})
	shown := lists.Map(lists.First(lines, maxDiffLines), sanitize.Line)
	if more := len(lines) - len(shown); more > 0 {
		return append(shown, fmt.Sprintf("and %d more", more))
	}
	return shown
}

func (in *Input) recordedFile(id int32) ([]byte, bool) {
	if in.Blobs == nil {
		return nil, false
	}
	content, err := in.Blobs.Get(in.State.Nodes[id].File)
	return content, err == nil
}

func (in *Input) fileChanged(id int32) bool {
	_, changed := in.Edits[id]
	return changed
}

func (in *Input) restartPending(id int32) bool {
	return in.State.Nodes[id].BeforeEdit != "" && !in.State.Finished
}

// dangerouslyEdited reports whether a node must not start with its current file.
func (in *Input) dangerouslyEdited(id int32) bool {
	return in.fileChanged(id) && !in.State.Finished && !in.Edits[id].Harmless
}

// fileMode is the mode in which a node would start. It is empty if that is unknown.
func fileMode(in *Input, id int32) cluster.Mode { return orZero(in.Snapshot.Files[id]).Mode }
