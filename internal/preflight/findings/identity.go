package findings

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

const reservedID = 1000 // Kafka's default of reserved.broker.max.id

var idsDiffer = row{Row{Code: "MIG302", Severity: Block, Kind: gates.Safety, Plan: true, Title: "A broker's id differs between its file, its folders and migrations.yaml.",
	Why: "The broker refuses to start, or starts as another broker with nothing of its own.", Reference: "KAFKA-17042"}, checkIdsDiffer}

// checkIdsDiffer: the id of migrations.yaml against the file and every folder. A
// broker that starts under another id is another broker.
func checkIdsDiffer(l *look) {
	const fix = "Find out which id is right: the one in /brokers/ids while the broker runs. Correct the others, the folder last."
	for _, f := range l.brokerFiles() {
		want := strconv.Itoa(int(f.node.ID))
		for _, key := range []string{"broker.id", "node.id"} {
			if v := f.value(key); v != "" && v != "-1" && v != want && !strings.Contains(v, "${") {
				l.found(f.at(key), fmt.Sprintf("%s is %s, migrations.yaml says %s", key, v, want), fix)
			}
		}
	}
	l.eachFolder(cluster.Broker, func(n config.Node, d facts.MetaProperties) {
		if want := strconv.Itoa(int(n.ID)); d.Exists && d.NodeID != "" && d.NodeID != want {
			l.found(metaOf(n, d), fmt.Sprintf("the folder belongs to broker %s, migrations.yaml says %s", d.NodeID, want), fix)
		}
	})
}

var generatedIDs = row{Row{Code: "MIG303", Severity: Info, Title: "A broker's id is generated, or lies in the range of generated ids.",
	Why: "A broker in migration mode takes no generated id, and none above reserved.broker.max.id while ids are generated, so its file changes.", Reference: "KAFKA-17543"}, checkGeneratedIDs}

// checkGeneratedIDs: KAFKA-17543. The plan writes the id of migrations.yaml into the
// file; that it is the broker's own is for MIG302 to say.
func checkGeneratedIDs(l *look) {
	for _, f := range l.zooKeeperBrokers() {
		id, off := f.value("broker.id"), f.value("broker.id.generation.enable") == "false"
		if id == "" {
			id = f.value("node.id")
		}
		limit := reservedID
		if n, err := strconv.Atoi(f.value("reserved.broker.max.id")); err == nil {
			limit = n
		}
		n, err := strconv.Atoi(id)
		switch {
		case id == "" || id == "-1":
			l.found(f.at("broker.id"), fmt.Sprintf("no id is written, so that of meta.properties counts; migrations.yaml says %d", f.node.ID), "Nothing: the plan writes broker.id into the file.")
		case err == nil && n > limit && !off:
			l.found(f.at("broker.id"), fmt.Sprintf("broker.id %d is above reserved.broker.max.id %d while ids are generated", n, limit), "Nothing: the plan writes broker.id.generation.enable=false into the file.")
		}
	}
}

var foldersWithoutMeta = row{Row{Code: foldersUnknown, Severity: Block, Kind: gates.Availability, Title: "A log folder of a broker has no meta.properties.",
	Why: "The folder is new or its disk is not mounted; a KRaft broker does not start, and in migration mode one failed folder stops the whole broker.", Reference: "KAFKA-16431"}, checkFoldersWithoutMeta}

// checkFoldersWithoutMeta: a running broker wrote the file into each folder it
// has. Where it is missing the folder is new, or its disk is not mounted.
func checkFoldersWithoutMeta(l *look) {
	l.otherFolders()
	for _, n := range l.s.Migration.Nodes {
		if n.Role != cluster.Broker {
			continue
		}
		if !l.s.Snapshot.Meta[n.ID].Known() && l.unreachable(n) {
			continue
		}
		dirs, ok := need(l, n.Name()+"'s meta.properties", l.s.Snapshot.Meta[n.ID], "Let migrator read the broker's log folders, and mend a meta.properties that is named here.")
		for _, d := range dirs {
			if !ok || d.Exists || l.onlyMetadata(n, d.Dir) {
				continue
			}
			if folders := l.mounted(n); folders != "" {
				l.found(metaOf(n, d), "missing: the broker's container has the folder under another name", "Write into this broker's entry in migrations.yaml: "+folders)
			} else {
				l.found(metaOf(n, d), "missing", "Look whether the disk is mounted. Restart the broker in ZooKeeper mode, which writes the file into a folder that was added; a KRaft broker does not start without it.")
			}
		}
	}
}

// onlyMetadata: metadata.log.dir outside log.dirs gets its meta.properties when
// the broker first starts in migration mode.
func (l *look) onlyMetadata(n config.Node, dir string) bool {
	file, doc, _ := readable(l.s.Snapshot.Files[n.ID], n.Role)
	if doc == nil {
		return false
	}
	f := propertiesFile{node: n, file: file, doc: doc}
	dirs := f.list("log.dirs")
	if len(dirs) == 0 {
		dirs = f.list("log.dir")
	}
	own := f.value("metadata.log.dir")
	return own != "" && f.outside(own) == dir && !slices.Contains(dirs, own)
}

var formattedFolders = row{Row{Code: "MIG305", Severity: Block, Kind: gates.Safety, Start: true, Title: "A broker's folder has a meta.properties that ZooKeeper mode refuses.",
	Why: "The broker cannot start in plain ZooKeeper mode: the way back ends in a broker that stays down.", Reference: "KAFKA-20762"}, checkFormattedFolders}

// checkFormattedFolders: KAFKA-20762. Only a broker in ZooKeeper mode minds.
func checkFormattedFolders(l *look) {
	l.eachFolder(cluster.Broker, func(n config.Node, d facts.MetaProperties) {
		if d.Exists && d.Version != 0 {
			l.found(metaOf(n, d), fmt.Sprintf("version %d", d.Version),
				fmt.Sprintf("Stop the broker, keep a copy of the file, write version=0, broker.id=%d and the same cluster.id (no node.id) into it, and start the broker.", n.ID))
		}
	})
}

var foreignFolders = row{Row{Code: "MIG306", Severity: Block, Kind: gates.Safety, Title: "A broker's folder belongs to another cluster.",
	Why: "The broker dies at its next start with InconsistentClusterIdException, and controllers are formatted with the id of ZooKeeper.", Reference: "Kafka 3.9 manual, provisioning the controllers"}, checkForeignFolders}

// checkForeignFolders compares every folder with /cluster/id.
func checkForeignFolders(l *look) {
	id, ok := need(l, "/cluster/id", l.s.Snapshot.ClusterID, readableZooKeeper)
	if !ok {
		return
	}
	l.eachFolder(cluster.Broker, func(n config.Node, d facts.MetaProperties) {
		switch {
		case !d.Exists || d.ClusterID == id:
		case d.ClusterID == "":
			l.found(metaOf(n, d), "no cluster.id", "Restart the broker, which writes it; look first whether the folder is this cluster's.")
		default:
			l.found(metaOf(n, d), fmt.Sprintf("cluster.id %s, and /cluster/id is %s", d.ClusterID, id),
				"Is zookeeper.connect the right ensemble and chroot? If it is, the folder comes from another cluster, or /cluster/id was made anew.")
		}
	})
}

var sharedDirectoryIDs = row{Row{Code: "MIG307", Severity: Block, Kind: gates.Safety, Title: "Two log folders have the same directory.id.",
	Why: "The second registration is refused for ever.", Reference: "KIP-858"}, checkSharedDirectoryIDs}

// checkSharedDirectoryIDs: every folder of a cluster has an id of its own (KIP-858);
// a copied disk brings its own along.
func checkSharedDirectoryIDs(l *look) {
	first := map[string]string{}
	l.eachFolder(cluster.Broker, func(n config.Node, d facts.MetaProperties) {
		switch where, taken := first[d.DirectoryID]; {
		case d.DirectoryID == "":
		case taken:
			l.found(metaOf(n, d), "directory.id "+d.DirectoryID+" is also that of "+where, "Remove the line directory.id from the copy while its broker is stopped; the broker makes a new one.")
		default:
			first[d.DirectoryID] = metaOf(n, d)
		}
	})
}

const foldersUnknown = "MIG304"

// eachFolder goes over the meta.properties of one role's folders; those that
// could not be read are MIG304's to say.
func (l *look) eachFolder(role cluster.Role, look func(config.Node, facts.MetaProperties)) {
	for _, n := range l.s.Migration.Nodes {
		if n.Role != role {
			continue
		}
		dirs, ok := l.s.Snapshot.Meta[n.ID].Get()
		if !ok {
			l.behind(foldersUnknown)
		}
		for _, d := range dirs {
			look(n, d)
		}
	}
}

func metaOf(n config.Node, d facts.MetaProperties) string {
	return n.Name() + " " + d.Dir + "/meta.properties"
}
