package plan

import (
	"path"
	"strings"
)

// QuorumFiles are what a controller's folder holds of the quorum that it joined.
// Without the first nothing starts there, so it is moved first.
func QuorumFiles() []string {
	return []string{"meta.properties", "__cluster_metadata-0", "bootstrap.checkpoint"}
}

// Inside is where an Archive action keeps those files when their folder cannot be
// renamed, as the mount point of a volume: a folder in it. A controller looks at no
// folder beside its log, and a broker refuses one of this name: it is no partition's.
func (a Action) Inside() string {
	name := "migrator-reverted"
	if len(a.Argv) > 0 {
		name = path.Base(strings.TrimPrefix(a.Argv[len(a.Argv)-1], path.Clean(a.Path)))
	}
	return path.Join(a.Path, strings.TrimLeft(name, ".")+".kept")
}
