package planner

import (
	"fmt"
	"maps"
	"slices"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
)

// maxEditedKeys are named in a warning.
const maxEditedKeys = 10

// noteEdits names what an operator has changed in the files that migrator has not written yet. Such an
// edit needs no acceptance, and the diff of the restart does not show it.
func (b *Builder) noteEdits() {
	byKeys := map[string][]int32{}
	for _, step := range b.Steps {
		for i, d := range step.Diffs {
			if keys := b.editedKeys(d.Node); step.Kind == plan.Roll && len(keys) > 0 {
				named := sanitize.Line(humanize.List(keys, maxEditedKeys))
				step.Diffs[i].Edited, byKeys[named] = keys, append(byKeys[named], d.Node)
			}
		}
	}
	for _, keys := range slices.Sorted(maps.Keys(byKeys)) {
		b.Steps[0].Warnings = append(b.Steps[0].Warnings, fmt.Sprintf("The restart also applies an edit of %s since the last plan: %s.",
			cluster.Role("node").NameNodes(byKeys[keys]), keys))
	}
}

// editedKeys is empty if the earlier file is unknown. The comparison after the restart then reports the change.
func (b *Builder) editedKeys(id int32) []string {
	file, _ := b.In.Snapshot.Files[id].Get()
	recorded := b.In.Nodes[id].File
	if b.In.Stored == nil || recorded == file.SHA256 {
		return nil
	}
	before, err := b.In.Stored(recorded)
	if err != nil {
		return nil
	}
	keys, _ := configgen.Rewritten(before, file.Content)
	return keys
}
