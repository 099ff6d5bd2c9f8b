package findings

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

const reservedID = 1000 // Kafka's default of reserved.broker.max.id

var idsDiffer = row{Row{Code: "MIG302", Severity: Block, Kind: gates.Safety, Plan: true, Title: "A broker's ID differs between its properties file, its log directories and migrations.yaml.",
	Why: "The broker refuses to start, or it starts as a different broker without its data.", Reference: "KAFKA-17042"}, checkIdsDiffer}

// checkIdsDiffer: the id of migrations.yaml against the file and every folder. A
// broker that starts under another id is another broker.
func checkIdsDiffer(l *look) {
	const fix = "The correct ID is the one in /brokers/ids while the broker is running. Correct the other places, and the log directory last."
	for _, f := range l.brokerFiles() {
		want := strconv.Itoa(int(f.node.ID))
		for _, key := range []string{"broker.id", "node.id"} {
			if v := f.value(key); v != "" && v != "-1" && v != want && !strings.Contains(v, "${") {
				l.about(f.node).found(f.at(key), fmt.Sprintf("%s is %s, but migrations.yaml has %s", key, v, want), fix)
			}
		}
	}
	l.eachFolder(cluster.Broker, func(n config.Node, d facts.MetaProperties) {
		if want := strconv.Itoa(int(n.ID)); d.Exists && d.NodeID != "" && d.NodeID != want {
			l.about(n).found(metaOf(n, d), fmt.Sprintf("the directory belongs to broker %s, but migrations.yaml has %s", d.NodeID, want), fix)
		}
	})
}

var generatedIDs = row{Row{Code: "MIG303", Severity: Info, Title: "A broker's ID is generated, or is in the range of generated IDs.",
	Why: "In migration mode, a broker cannot use a generated ID, or an ID above reserved.broker.max.id while ID generation is enabled. The plan changes its properties file accordingly.", Reference: "KAFKA-17543"}, checkGeneratedIDs}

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
			l.found(f.at("broker.id"), fmt.Sprintf("broker.id is not set, so the ID in meta.properties applies; migrations.yaml has %d", f.node.ID), "No action is needed. The plan adds broker.id to the file.")
		case err == nil && n > limit && !off:
			l.found(f.at("broker.id"), fmt.Sprintf("broker.id %d is above reserved.broker.max.id %d, and ID generation is enabled", n, limit), "No action is needed. The plan adds broker.id.generation.enable=false to the file.")
		}
	}
}

var foldersWithoutMeta = row{Row{Code: foldersUnknown, Severity: Block, Kind: gates.Availability, Title: "A broker's log directory has no meta.properties.",
	Why: "The directory is new, or its disk is not mounted. A KRaft broker does not start without the file, and in migration mode one failed directory stops the whole broker.", Reference: "KAFKA-16431"}, checkFoldersWithoutMeta}

// checkFoldersWithoutMeta: a running broker wrote the file into each folder it
// has. Where it is missing the folder is new, or its disk is not mounted.
func checkFoldersWithoutMeta(l *look) {
	l.otherFolders()
	for _, n := range l.brokerNodes() {
		if !l.s.Snapshot.Meta[n.ID].Known() && l.unreachable(n) {
			continue
		}
		dirs, ok := need(l, n.Name()+"'s meta.properties", l.s.Snapshot.Meta[n.ID], "If the read timed out, repeat preflight. Otherwise, check that migrator may read the broker's log directories. Edit a meta.properties only if the error quotes a fault in its content, and never delete it.")
		for _, d := range dirs {
			if !ok || d.Exists || l.onlyMetadata(n, d.Dir) {
				continue
			}
			if folders := l.mounted(n); folders != "" {
				l.about(n).found(metaOf(n, d), "missing, because the directory has a different path inside the broker's container", "Add this to the broker's entry in migrations.yaml: "+folders)
			} else {
				l.about(n).found(metaOf(n, d), "missing", "Check that the disk is mounted. Restart the broker in ZooKeeper mode, which creates the file in a new directory; a KRaft broker does not start without it. "+beforeEmptyDisk)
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

var formattedFolders = row{Row{Code: "MIG305", Severity: Block, Kind: gates.Safety, Start: true, Title: "A broker's meta.properties is incompatible with ZooKeeper mode.",
	Why: "The broker cannot start in ZooKeeper mode, so it would stay down after a revert.", Reference: "KAFKA-20762"}, checkFormattedFolders}

// checkFormattedFolders: KAFKA-20762. Only a broker in ZooKeeper mode minds.
func checkFormattedFolders(l *look) {
	l.eachFolder(cluster.Broker, func(n config.Node, d facts.MetaProperties) {
		if d.Exists && d.Version != 0 {
			l.found(metaOf(n, d), fmt.Sprintf("version %d", d.Version),
				fmt.Sprintf("Stop the broker and back up the file. Rewrite it with version=0, broker.id=%d and the same cluster.id, and without node.id. Then start the broker.", n.ID))
		}
	})
}

var foreignFolders = row{Row{Code: "MIG306", Severity: Block, Kind: gates.Safety, Title: "A node's log directory belongs to a different cluster.",
	Why: "The broker exits at its next start with InconsistentClusterIdException. The controllers are formatted with the cluster ID from ZooKeeper.", Reference: "Kafka 3.9 documentation, provisioning the controllers"}, checkForeignFolders}

// checkForeignFolders compares every folder with /cluster/id.
func checkForeignFolders(l *look) {
	id, ok := need(l, "/cluster/id", l.s.Snapshot.ClusterID, readableZooKeeper)
	if !ok {
		return
	}
	var sameID, otherID bool
	l.eachFolder(cluster.Broker, func(n config.Node, d facts.MetaProperties) {
		switch {
		case !d.Exists:
		case d.ClusterID == id:
			sameID = true
		case d.ClusterID == "":
			l.found(metaOf(n, d), "no cluster.id", "Check that the directory belongs to this cluster, then add the line cluster.id="+sanitize.Line(id)+" to the file. No restart is needed.")
		case d.Version != 0 && l.s.Snapshot.Migrated():
			l.found(metaOf(n, d), fmt.Sprintf("it was formatted with cluster.id %s, but /cluster/id is %s", d.ClusterID, id),
				"Check that the correct volume is mounted. If the directory has this broker's partitions and was only formatted with the wrong ID, correct cluster.id in this file. Otherwise, see docs/brokers.md to replace the disk.")
		default:
			otherID = true
			l.found(metaOf(n, d), fmt.Sprintf("cluster.id is %s, but /cluster/id is %s", d.ClusterID, id),
				noRestartYet+"Check that zookeeper.connect has the correct ensemble and chroot. If it does and every broker has this ID, /cluster/id was recreated, so write the ID back. "+
					inShell(zkCommand{"set", "/cluster/id", `{"version":"1","id":"ID"}`})+" Otherwise, the directory comes from another cluster: stop the broker, replace the directory with an empty one, and start the broker. "+beforeEmptyDisk)
		}
	})
	for _, n := range l.controllerNodes() {
		if !l.s.Snapshot.API[n.ID].Known() { // the plan initial checks the others
			continue
		}
		dirs, _ := need(l, n.Name()+"'s meta.properties", l.s.Snapshot.Meta[n.ID], "Check the controller's log_dirs and access in migrations.yaml.")
		for _, d := range dirs {
			if foreign := d.Exists && d.ClusterID != id; foreign && sameID {
				l.found(metaOf(n, d), fmt.Sprintf("cluster.id is %s, but /cluster/id is %s, so no broker can register", d.ClusterID, id),
					"If this controller serves another cluster, correct migrations.yaml. Otherwise, run "+cmdline.For(l.s.Migration.Name, "migrator revert --to initial").Code()+", and let migrator provision the controllers.")
			}
		}
	}
	l.breaksRestart = otherID && !sameID // /cluster/id was recreated
}

var sharedDirectoryIDs = row{Row{Code: "MIG307", Severity: Block, Kind: gates.Safety, Title: "Two log directories have the same directory.id.",
	Why: "The second broker registration with this ID is always rejected.", Reference: "KIP-858"}, checkSharedDirectoryIDs}

// checkSharedDirectoryIDs: every folder of a cluster has an id of its own (KIP-858);
// a copied disk brings its own along.
func checkSharedDirectoryIDs(l *look) {
	first := map[string]string{}
	l.eachFolder(cluster.Broker, func(n config.Node, d facts.MetaProperties) {
		switch where, taken := first[d.DirectoryID]; {
		case d.DirectoryID == "":
		case taken:
			l.found(metaOf(n, d), "directory.id "+d.DirectoryID+" is also used by "+where, "Stop the broker and remove the directory.id line from the copied file. The broker generates a new ID.")
		default:
			first[d.DirectoryID] = metaOf(n, d)
		}
	})
}

const foldersUnknown = "MIG304"

// eachFolder goes over the meta.properties of one role's folders; those that
// could not be read are MIG304's to say.
func (l *look) eachFolder(role cluster.Role, look func(config.Node, facts.MetaProperties)) {
	for _, n := range l.nodesOf(role) {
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
