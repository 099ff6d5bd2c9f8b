package planner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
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
			file, _ := b.In.Snapshot.Files[d.Node].Get()
			if keys := b.In.Memo.EditedKeys(b.In.Nodes[d.Node].File, file, b.In.Stored); step.Kind == plan.Roll && len(keys) > 0 {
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

// EditedKeys returns the configs in which a file differs from the recorded one. It is empty if either
// is unknown. The comparison after the restart then reports the change.
func (k *Memo) EditedKeys(recorded string, file facts.File, stored Contents) []string {
	if stored == nil || !file.Exists || recorded == file.SHA256 {
		return nil
	}
	k = cmp.Or(k, &Memo{})
	pair := [2]string{recorded, file.SHA256}
	if keys, ok := k.edited[pair]; ok {
		return keys
	}
	before, err := stored(recorded)
	if err != nil {
		return nil
	}
	if k.edited == nil || len(k.edited) >= maxKept {
		k.edited = map[[2]string][]string{}
	}
	k.edited[pair], _ = configgen.Rewritten(before, file.Content)
	return k.edited[pair]
}
