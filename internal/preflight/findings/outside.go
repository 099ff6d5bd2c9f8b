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

// outside is the name on the machine of a folder that a broker's file names: with
// log_dirs in migrations.yaml the one at the same place in its list.
func (f propertiesFile) outside(dir string) string {
	inside, err := configgen.LogDirs(f.file.Content)
	if i := slices.Index(inside, dir); err == nil && i >= 0 && i < len(f.node.LogDirs) && f.node.Role == cluster.Broker {
		return f.node.LogDirs[i]
	}
	return dir
}

// otherFolders: log_dirs that do not stand for those of the file, one for one. A
// metadata.log.dir, the last of them, may be left out.
func (l *look) otherFolders() {
	for _, f := range l.brokerFiles() {
		inside, err := configgen.LogDirs(f.file.Content)
		least := len(inside)
		if dir := f.value("metadata.log.dir"); dir != "" && least > 1 && inside[least-1] == dir {
			least--
		}
		if n := len(f.node.LogDirs); err == nil && n > 0 && (n < least || n > len(inside)) {
			l.found(f.at("log.dirs"), fmt.Sprintf("%d directories, but log_dirs in migrations.yaml has %d", len(inside), n),
				"Set log_dirs to the host paths of "+strings.Join(inside, ", ")+", in this order.")
		}
	}
}

// mounted is what to write for a broker whose container has its folders under
// other names; "" where that is not so.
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

// outside follows the deepest mount that a folder lies in.
func (c Container) outside(dir string) string {
	var best Mount
	for _, m := range c.Mounts {
		if slashpath.Within(dir, m.Inside) && len(m.Inside) > len(best.Inside) {
			best = m
		}
	}
	if best.Inside == "" {
		return dir
	}
	return path.Join(best.Outside, strings.TrimPrefix(dir, best.Inside))
}
