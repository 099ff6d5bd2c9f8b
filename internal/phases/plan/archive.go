package plan

import (
	"path"
	"slices"
	"strings"
)

// QuorumFiles returns the files in a controller's log directory that belong to its quorum.
// meta.properties is moved first, because no node can start without it.
func QuorumFiles() []string {
	return []string{"meta.properties", "__cluster_metadata-0", "bootstrap.checkpoint"}
}

// Inside returns the subdirectory to which an Archive action moves the QuorumFiles if the log
// directory cannot be renamed, for example because it is a mount point. A controller ignores
// directories next to its metadata log, and a broker rejects this one because its name is not a
// partition name.
func (a Action) Inside() string {
	name := "migrator-reverted"
	if len(a.Argv) > 0 {
		name = path.Base(strings.TrimPrefix(a.Argv[len(a.Argv)-1], path.Clean(a.Path)))
	}
	return path.Join(a.Path, strings.TrimLeft(name, ".")+".kept")
}

// Archives returns the directories in which an Archive action may leave the metadata log.
func (a Action) Archives() []string { return []string{a.Argv[len(a.Argv)-1], a.Inside()} }

// WithFinalImage lets the step compare read the controllers' archived logs, unless the plan has read
// them before. A revert that follows an interrupted one may have nothing else to compare with.
func (p Plan) WithFinalImage() Plan {
	readsLogs := slices.ContainsFunc(p.Steps, func(s Step) bool {
		return slices.ContainsFunc(s.Actions, func(a Action) bool { return a.Kind == SaveFinalImage })
	})
	if i := slices.IndexFunc(p.Steps, func(s Step) bool { return s.Kind == Compare }); i >= 0 && !readsLogs {
		p.Steps = slices.Clone(p.Steps)
		p.Steps[i].Actions = []Action{{ID: string(SaveFinalImage), Kind: SaveFinalImage}}
	}
	return p
}
