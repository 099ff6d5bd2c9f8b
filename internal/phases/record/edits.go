package record

import (
	"cmp"

	"migrator/internal/phases/plan"
)

// Edit is a changed properties file that an operator has accepted. Files are named by SHA-256.
type Edit struct {
	Node int32    `json:"node"`
	Keys []string `json:"keys"`
	File string   `json:"file"`
	// Original and Migrating are the files for a revert, with the same change. They are empty if there are none.
	Original  string `json:"original,omitempty"`
	Migrating string `json:"migrating,omitempty"`
}

func (s *State) edited(edits []Edit) {
	for _, e := range edits {
		s.Nodes.update(e.Node, func(n *Node) {
			if n.BeforeEdit == "" {
				n.BeforeEdit, n.Unedited = n.File, Edit{File: n.File, Original: n.Original, Migrating: n.Migrating}
			}
			n.Edited = Edit{File: e.File, Original: cmp.Or(e.Original, n.Original), Migrating: cmp.Or(e.Migrating, n.Migrating)}
			n.use(n.Edited)
			n.EditUndone = false
		})
	}
}

func (n *Node) use(files Edit) {
	n.File, n.Original, n.Migrating = files.File, files.Original, files.Migrating
}

// TriesEdit reports that a write was planned from an accepted edit with which migrator has not restarted the node yet.
func (n Node) TriesEdit(write plan.Action) bool {
	return n.BeforeEdit != "" && write.Before == n.Edited.File
}

// Replaces returns the file that a write expects to find. A restoration may have undone the edit
// that the write was planned from.
func (n Node) Replaces(write plan.Action) string {
	if n.EditUndone && write.Before == n.Edited.File {
		return n.File
	}
	return write.Before
}

// followEdit keeps the files for a revert in step with a write that undoes an edit, or repeats it.
// Otherwise a revert would start the node with the edit that it has failed with.
func (n *Node) followEdit(write plan.Action, restoring bool) {
	undoes := restoring && write.After == n.BeforeEdit
	if undoes {
		n.use(n.Unedited)
	} else if n.Replaces(write) != write.Before {
		n.BeforeEdit = n.File
		n.use(n.Edited)
	}
	n.EditUndone = undoes
}

// editsApplied follows a step whose nodes may have restarted with their edited files.
func (s *State) editsApplied(step plan.Step) {
	for _, id := range s.Left(step.Batch) {
		if step.Starts(id) {
			s.Nodes.update(id, func(n *Node) { n.BeforeEdit = "" })
		}
	}
}
