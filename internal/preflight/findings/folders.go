package findings

import (
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/phases/gates"
)

const metadataFolder = "__cluster_metadata-0"

const readableFolders = "Allow migrator to run find in the broker's log directories."

// eachBrokerFolder goes over what is odd in the folders of brokers, sorted.
func (l *look) eachBrokerFolder(say bool, look func(config.Node, string, Folder)) {
	for _, n := range l.brokerNodes() {
		m := l.s.Machines[n.ID]
		if say && l.unreachable(n) {
			continue
		}
		dirs := sortedKeys(m.Folders)
		if say && len(dirs) == 0 {
			l.about(n).unsure("the log directories of "+n.Name()+" were not inspected", readableFolders)
		}
		for _, dir := range dirs {
			f := m.Folders[dir]
			folder, ok := f.Get()
			if !ok && say {
				l.about(n).unsure(n.Name()+" "+dir+": "+f.Cause(), readableFolders)
			}
			if ok {
				look(n, dir, folder)
			}
		}
	}
}

var unseenFolders = row{Row{Code: "MIG360", Severity: Warn, Title: "Log directories could not be inspected.",
	Why: "Old metadata logs and partitions without a topic ID would show only when a broker fails to start.", Reference: "KAFKA-16814, KAFKA-16463"}, checkUnseenFolders}

// checkUnseenFolders is a warning of its own, so that what is found in folders can
// block without blocking where nobody can look.
func checkUnseenFolders(l *look) {
	l.eachBrokerFolder(true, func(config.Node, string, Folder) {})
	for _, n := range l.s.Migration.Nodes {
		if f := l.s.Machines[n.ID].StartupHazards; !f.Known() && !f.Begun().IsZero() {
			l.about(n).unsure("the files that "+n.Name()+" needs at startup: "+f.Cause(), Remedy("MIG360"))
		}
		for _, dir := range MustBeDurable(n) {
			if f, read := l.s.Machines[n.ID].Storage[dir]; read {
				need(l.about(n), "the file system of "+n.Name()+" "+dir, f, "Check that it is on a persistent disk.")
			}
		}
	}
}

// metadataDir is where a broker keeps the metadata log: the first folder
// unless metadata.log.dir says another.
func (l *look) metadataDir(n config.Node) string {
	file, doc, _ := readable(l.s.Snapshot.Files[n.ID], n.Role)
	if doc == nil {
		return ""
	}
	f := propertiesFile{node: n, file: file, doc: doc}
	if dir := f.value("metadata.log.dir"); dir != "" {
		return f.outside(dir)
	}
	for _, key := range []string{"log.dirs", "log.dir"} {
		if dirs := f.list(key); len(dirs) > 0 {
			return f.outside(dirs[0])
		}
	}
	return ""
}

var oldMetadataLogs = row{Row{Code: "MIG355", Severity: Block, Kind: gates.Safety, Start: true, Title: "A broker has a metadata log in an unexpected directory.",
	Why: "The broker fails to start in KRaft mode with \"unexpected metadata location\".", Reference: "KAFKA-16463"}, checkOldMetadataLogs}

// checkOldMetadataLogs: Kafka 3.9 deletes the one in the metadata folder itself
// (KAFKA-16463); any other keeps a KRaft broker from starting.
func checkOldMetadataLogs(l *look) {
	l.eachBrokerFolder(false, func(n config.Node, dir string, f Folder) {
		if slices.Contains(f.Odd, metadataFolder) && dir != l.metadataDir(n) {
			l.about(n).found(n.Name()+" "+dir+"/"+metadataFolder, "a metadata log outside the metadata log directory", moveMetadataLog)
		}
	})
}

var leftMetadataLogs = row{Row{Code: "MIG356", Severity: Info, Start: true, Title: "A broker has a metadata log from an earlier migration attempt.",
	Why: "Kafka versions before 3.8 failed on such a log.", Reference: "KAFKA-16463"}, checkLeftMetadataLogs}

func checkLeftMetadataLogs(l *look) {
	l.eachBrokerFolder(false, func(n config.Node, dir string, f Folder) {
		if slices.Contains(f.Odd, metadataFolder) && dir == l.metadataDir(n) {
			l.about(n).found(n.Name()+" "+dir+"/"+metadataFolder, "a metadata log from an earlier attempt", "No action is needed. The broker deletes it when it starts in migration mode.")
		}
	})
}

var strayFolders = row{Row{Code: "MIG357", Severity: Warn, Title: "A log directory contains stray partitions.",
	Why: "Kafka never removes them, and they may contain data that you need.", Reference: "KAFKA-15605"}, checkStrayFolders}

func checkStrayFolders(l *look) {
	l.eachBrokerFolder(false, func(n config.Node, dir string, f Folder) {
		for _, name := range f.Odd {
			if strings.HasSuffix(name, "-stray") {
				l.about(n).found(n.Name()+" "+dir+"/"+name, "a partition that Kafka marked as stray", "Check whether its topic exists and whether you need the data. Kafka does not remove it.")
			}
		}
	})
}

var startupHazards = row{Row{Code: "MIG462", Severity: Block, Kind: gates.Safety, Title: "A node would fail on a file or directory at its next start.",
	Why: "The node keeps running, but after a stop it exits or loses a log directory.", Reference: "Kafka 3.9 LogManager, LogLoader"}, checkStartupHazards}

func checkStartupHazards(l *look) {
	for _, n := range l.s.Migration.Nodes {
		hazards, _ := l.s.Machines[n.ID].StartupHazards.Get()
		for file, h := range hazards {
			l.about(n).found(n.Name()+" "+file, h.Seen, h.Fix)
		}
	}
}
