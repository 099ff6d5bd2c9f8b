package findings

import (
	"maps"
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/slashpath"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

// Storage is where a log directory is, or will be once it is created.
type Storage struct {
	Resolved   string // its path without symlinks
	FileSystem string // as stat -f names it
	Shared     bool   // it has a metadata log, and others than its owner can enter both
}

// MustBeDurable returns the log directories of a controller that must survive a reboot. A pod has
// them on its volumes.
func MustBeDurable(n config.Node) []string {
	if n.Role != cluster.Controller || n.Access.IsPod() {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(n.LogDirs), func(dir string) bool { return slashpath.Throwaway(dir, n.Properties) })
}

// MetadataLogDirs returns the directories in which a node has a metadata log, or a controller will have one.
func MetadataLogDirs(n config.Node, folders map[string]facts.Fact[Folder]) []string {
	dirs := MustBeDurable(n)
	for dir, fact := range folders {
		if f, _ := fact.Get(); slices.Contains(f.Odd, metadataFolder) && !n.Access.IsPod() {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}

var temporaryMetadata = row{Row{Code: "MIG485", Severity: Block, Kind: gates.Availability, UntilFinalized: true, Title: "A controller's log directory would not survive a reboot.",
	Why: "A reboot or a periodic cleanup deletes the metadata log. After finalize, it is the only source of the cluster's metadata.", Reference: "tmpfiles.d(5), tmpfs(5)"}, checkTemporaryMetadata}

func checkTemporaryMetadata(l *look) {
	for _, n := range l.s.Migration.Nodes {
		for _, dir := range MustBeDurable(n) {
			storage, _ := l.s.Machines[n.ID].Storage[dir].Get() // MIG360 reports an unknown one
			switch where, fix := n.Name()+" "+dir, durableRemedy(l.s.Migration.Name); {
			case storage.FileSystem == "tmpfs" || storage.FileSystem == "ramfs":
				l.about(n).found(where, "it is in memory ("+storage.FileSystem+")", fix)
			case n.Access.Container() != "": // a container's /tmp can be a volume
			case slashpath.TemporaryRoot(dir)+slashpath.TemporaryRoot(storage.Resolved) != "":
				l.about(n).found(where, "it is in a temporary directory", fix)
			}
		}
	}
}

func durableRemedy(migration string) string {
	return "Set the controllers' log_dirs, and log.dirs in their `settings`, to a directory on a persistent disk. If the plan initial has run, run " + cmdline.For(migration, "migrator revert --to initial").Code() + " first."
}

var sharedMetadata = row{Row{Code: "MIG477", Severity: Warn, Title: "Other users can read a node's metadata log.",
	Why: "The metadata log contains SCRAM credentials and passwords in plain text.", Reference: "KIP-866"}, checkSharedMetadata}

func checkSharedMetadata(l *look) {
	for _, n := range l.s.Migration.Nodes {
		dirs := l.s.Machines[n.ID].Storage
		for _, dir := range slices.Sorted(maps.Keys(dirs)) {
			if storage, _ := dirs[dir].Get(); storage.Shared {
				fix := "Make Kafka's user its owner, and run " + cmdline.New("chmod 700 -- %v", dir).Code() + "."
				l.about(n).found(n.Name()+" "+dir, "its group or all users have access", fix)
			}
		}
	}
}
