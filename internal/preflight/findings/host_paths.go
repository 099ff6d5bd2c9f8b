package findings

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"migrator/internal/base/slashpath"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
)

// outside returns the host path of a log directory in a broker's properties file. If
// migrations.yaml sets log_dirs, that is the entry at the same index.
func (f propertiesFile) outside(dir string) string {
	inside, err := configgen.LogDirs(f.file.Content)
	if i := slices.Index(inside, dir); err == nil && i >= 0 && i < len(f.node.LogDirs) && f.node.Role == cluster.Broker {
		return f.node.LogDirs[i]
	}
	return dir
}

// otherFolders reports log_dirs that do not map one to one to the directories in the properties
// file. A trailing metadata.log.dir may be omitted.
func (l *look) otherFolders() {
	for _, f := range l.brokerFiles() {
		inside, err := configgen.LogDirs(f.file.Content)
		minDirs := len(inside)
		if dir := f.value("metadata.log.dir"); dir != "" && minDirs > 1 && inside[minDirs-1] == dir {
			minDirs--
		}
		if n := len(f.node.LogDirs); err == nil && n > 0 && (n < minDirs || n > len(inside)) {
			l.found(f.at("log.dirs"), fmt.Sprintf("%d directories, but log_dirs in migrations.yaml has %d", len(inside), n),
				"Set log_dirs to the host paths of "+strings.Join(inside, ", ")+", in this order.")
		}
	}
}

// mounted returns the log_dirs line for a broker whose log directories have different paths on the
// host and in its container. Otherwise, it returns "".
func (l *look) mounted(n config.Node) string {
	m, _ := l.s.Machines[n.ID].Managed.Get()
	_, doc, _ := readable(l.s.Snapshot.Files[n.ID], n.Role)
	if m.Container == nil || doc == nil || len(n.LogDirs) > 0 {
		return ""
	}
	file, _ := l.s.Snapshot.Files[n.ID].Get()
	inside, err := configgen.LogDirs(file.Content)
	var out []string
	for _, dir := range inside {
		out = append(out, m.Container.outside(dir))
	}
	if err != nil || slices.Equal(inside, out) {
		return ""
	}
	return "log_dirs: [" + strings.Join(out, ", ") + "]"
}

// outside maps a container directory to its host path through the deepest mount that contains it.
func (c Container) outside(dir string) string {
	best, ok := slashpath.Innermost(dir, c.Mounts, func(m Mount) string { return m.Inside })
	if !ok {
		return dir
	}
	return path.Join(best.Outside, strings.TrimPrefix(dir, best.Inside))
}
