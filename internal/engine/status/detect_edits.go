package status

import (
	"fmt"
	"maps"
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/diffgroup"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// harmlessEdits returns the edited files, unless one of them raises a safety alarm.
func harmlessEdits(in *Input) (out []subject) {
	if in.State.Finished {
		return nil // the files are the operator's again
	}
	for _, id := range slices.Sorted(maps.Keys(in.Edits)) {
		if !in.Edits[id].Harmless {
			return nil
		}
		out = append(out, subject{id: id})
	}
	return out
}

func findHarmlessEdits(in *Input) ([]subject, bool) {
	found := harmlessEdits(in)
	v, _ := in.Judgement.Verdict(gates.FilesOurs)
	return found, len(found) > 0 || v.Result != gates.Unknown
}

func describeHarmlessEdits(in *Input, _ []subject) Problem {
	return Problem{causeID: gates.FilesOurs, Headline: faultOf(gates.FilesOurs), Gates: gates.EditedFile.Gates()}.aboutEdits(in)
}

// maxDiffLines of a changed file are shown.
const maxDiffLines = 6

// aboutEdits names the nodes, files and lines in place of the hashes that a gate compares.
func (p Problem) aboutEdits(in *Input) Problem {
	var ids, harmless []int32
	var paths []string
	dangerous := slices.ContainsFunc(in.Config.Nodes, func(n config.Node) bool { return dangerouslyEdited(in, n.ID) })
	for _, n := range in.Config.Nodes {
		switch _, changed := in.changedFile(n.ID); {
		case !changed:
		case dangerous && !dangerouslyEdited(in, n.ID): // the alarm and its remedy are about the others
			harmless = append(harmless, n.ID)
		default:
			ids, paths = append(ids, n.ID), append(paths, n.Host+":"+n.Properties)
		}
	}
	if len(ids) == 0 {
		return p
	}
	p.ofEdits, p.Nodes, p.Headline = true, ids, "The properties file of "+nodeList(*in, ids)+" was modified outside migrator."
	p.Cause = "the content differs from what migrator recorded, in " + humanize.List(paths, namedAtOnce)
	if !slices.ContainsFunc(ids, func(id int32) bool { file, _ := in.Snapshot.Files[id].Get(); return file.Exists }) {
		p.Headline, p.Cause = gates.MissingFile, "there is no "+humanize.List(paths, namedAtOnce)
	} else if in.Blobs != nil {
		if recorded, err := in.Blobs.Get(in.State.Nodes[ids[0]].File); err == nil {
			file, _ := in.Snapshot.Files[ids[0]].Get()
			lines := diffgroup.ChangedLines(plan.Diff{Unified: configgen.Diff("", recorded, file.Content)})
			for _, line := range lines[:min(len(lines), maxDiffLines)] {
				p.Diff = append(p.Diff, sanitize.Line(line))
			}
			if more := len(lines) - maxDiffLines; more > 0 {
				p.Diff = append(p.Diff, fmt.Sprintf("and %d more", more))
			}
		}
	}
	risky, _ := in.Judgement.Verdict(gates.EditsSafe)
	if risky.Result == gates.Fail {
		p.Cause, p.Gates = humanize.Sentences(risky.Summary, p.Cause), append(p.Gates, gates.EditsSafe)
		p.then = []Remedy{{Action: risky.Action}}
	}
	if p.needsOperator = len(harmlessEdits(in)) > 0; p.needsOperator && !phases.MustFinish(in.State) && risky.Result != gates.Fail {
		return p.running("If the change is intended, accept it with %s. Otherwise, restore the file. The migration waits until then.", nodePlanAct(in, "accept", "Review the edit", ""))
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
	var others []Remedy
	for _, id := range named[1:] {
		others = append(others, Problem{}.running("For "+nodeList(*in, []int32{id})+", %s prints its own file.", file(id)).remedy())
	}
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
func pendingRestarts(in *Input, nodes []Node) []string {
	var ids []int32
	for _, n := range nodes {
		if n.RestartPending {
			ids = append(ids, n.ID)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	return []string{"the accepted edit takes effect when migrator restarts " + nodeList(*in, ids) + ", in a plan or with " + cmdline.For(in.Name, "migrator node restart --node %v", ids[0]).Code()}
}

// dangerouslyEdited reports whether a node must not start with its current file.
func dangerouslyEdited(in *Input, id int32) bool {
	_, changed := in.changedFile(id)
	return changed && !in.State.Finished && !in.Edits[id].Harmless
}

// editHidesData reports that only the directories which an edit has named lack a meta.properties.
// Such a broker needs its file back, and its disk is probably intact.
func editHidesData(in *Input, id int32) bool {
	n, _ := in.Config.Node(id)
	if len(n.LogDirs) > 0 || in.Blobs == nil || !dangerouslyEdited(in, id) {
		return false
	}
	file, err := in.Blobs.Get(in.State.Nodes[id].File)
	if err != nil {
		return false
	}
	recorded, err := configgen.LogDirs(file)
	dirs, _ := in.Snapshot.Meta[id].Get()
	return err == nil && !slices.ContainsFunc(dirs, func(d facts.MetaProperties) bool { return !d.Exists && slices.Contains(recorded, d.Dir) })
}
