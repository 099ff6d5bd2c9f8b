package findings

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"migrator/internal/phases/gates"
)

const rightTree = "Check the ensemble and chroot: zookeeper.connect in migrations.yaml must match the brokers' value, including the chroot."

// clusterIDOf reads /cluster/id; "" with a fault when it is of no use.
func (l *look) clusterIDOf() (id, fault string, ok bool) {
	z, present, ok := l.znode("/cluster/id")
	if !ok || !present {
		return "", "", false
	}
	fields, fault := object(z.Data)
	if fault != "" {
		return "", fault, true
	}
	if json.Unmarshal(fields["id"], &id) != nil || id == "" {
		return "", `it has no "id"`, true
	}
	if raw, err := base64.RawURLEncoding.DecodeString(id); err != nil || len(raw) != 16 {
		return "", "id " + id + " is not a valid cluster ID", true
	}
	return id, "", true
}

var clusterIDBroken = row{Row{Code: noCluster, Severity: Block, Kind: gates.Safety, Gate: gates.ClusterID, Title: "/cluster/id is missing or cannot be parsed.",
	Why:       "The controllers must be formatted with the cluster's ID. With any other ID, no broker can register.",
	Reference: "Kafka 3.9 documentation, provisioning the controllers"}, checkClusterIDBroken}

func checkClusterIDBroken(l *look) {
	if t, ok := l.s.Tree.Get(); ok {
		if _, there := t.Get("/cluster/id"); !there {
			seen := "the znode does not exist, so no Kafka cluster uses this chroot"
			if cause := l.s.Snapshot.ClusterID.Cause(); cause != "" {
				seen = cause // it names where a cluster was found instead
			}
			l.found("/cluster/id", seen, rightTree)
			return
		}
	}
	if _, fault, ok := l.clusterIDOf(); ok && fault != "" {
		l.found("/cluster/id", fault, rightTree)
	}
}

var otherCluster = row{Row{Code: "MIG204", Severity: Block, Kind: gates.Safety, Title: "The brokers and ZooKeeper belong to different clusters.",
	Why:       "migrator would check one cluster and migrate another.",
	Reference: "Kafka 3.9 documentation, zookeeper.connect"}, checkOtherCluster}

// checkOtherCluster: the addresses of kafka.bootstrap lead to another cluster than zookeeper.connect.
func checkOtherCluster(l *look) {
	id, fault, ok := l.clusterIDOf()
	if !ok || fault != "" {
		return
	}
	md, ok := need(l, "the brokers' metadata", l.s.Snapshot.Metadata, "Make sure that the brokers in kafka.bootstrap are reachable.")
	if ok && md.ClusterID != id {
		l.found("the brokers of kafka.bootstrap", fmt.Sprintf("they belong to cluster %s, but /cluster/id is %s", md.ClusterID, id), "Correct kafka.bootstrap or zookeeper.connect in migrations.yaml. "+rightTree)
	}
}

// holder is /controller as JSON.
type holder struct {
	Broker *int32 `json:"brokerid"`
	Epoch  *int32 `json:"kraftControllerEpoch"`
}

func (l *look) holder() (h holder, z Znode, fault string, ok bool) {
	z, present, ok := l.znode("/controller")
	if !ok {
		return h, z, "", false
	}
	if !present {
		return h, z, "the znode is absent, so no broker is the controller", true
	}
	if _, fault = object(z.Data); fault != "" {
		return h, z, fault, true
	}
	if json.Unmarshal(z.Data, &h) != nil || h.Broker == nil {
		return h, z, `it has no "brokerid"`, true
	}
	return h, z, "", true
}

var noController = row{Row{Code: "MIG205", Severity: Block, Kind: gates.Safety, Start: true, Gate: gates.HolderBroker, Title: "No live broker is the controller.",
	Why:       "Leader elections have stopped, and the quorum would take over outdated state.",
	Reference: "KAFKA-13407"}, checkNoController}

// checkNoController: nobody acts, and nothing could hand the role over.
func checkNoController(l *look) {
	const fix = "A broker must be the controller before the migration starts: check controller.log on every broker. If the znode remains absent after you have fixed the error there, restart one broker. If it is stale, delete it and wait for a broker to claim it: zookeeper-shell.sh CONNECT delete /controller"
	h, z, fault, ok := l.holder()
	if !ok {
		return
	}
	if fault != "" {
		l.found("/controller", fault, fix)
		return
	}
	live, ok := l.liveIDs()
	switch {
	case !ok || h.Epoch != nil && *h.Epoch >= 0: // a KRaft controller has a code of its own
	case z.EphemeralOwner == 0:
		l.found("/controller", fmt.Sprintf("it names broker %d, but no session holds it", *h.Broker), fix)
	case !live[*h.Broker]:
		l.found("/controller", fmt.Sprintf("it names broker %d, which is not running", *h.Broker), fix)
	}
}

var kraftHolder = row{Row{Code: "MIG206", Severity: Block, Kind: gates.Safety, Start: true, Gate: gates.HolderBroker, Title: "A KRaft controller from an earlier migration holds /controller.",
	Why:       "A new quorum with a lower epoch is rejected (ControllerMovedException), and no broker can become the controller.",
	Reference: "KAFKA-16101"}, checkKraftHolder}

// checkKraftHolder: a new quorum may not take the role from a KRaft epoch at or above its own.
func checkKraftHolder(l *look) {
	h, _, fault, ok := l.holder()
	if ok && fault == "" && h.Epoch != nil && *h.Epoch >= 0 {
		l.found("/controller", fmt.Sprintf("KRaft controller %d at epoch %d", *h.Broker, *h.Epoch),
			"An earlier migration was not fully reverted. Make sure that none of its controllers is running, then delete the znode so that a broker claims it: zookeeper-shell.sh CONNECT delete /controller")
	}
}

var noEpoch = row{Row{Code: "MIG207", Severity: Block, Kind: gates.Safety, Copy: true, BreaksRestart: true, Title: "/controller_epoch is missing or not a number.",
	Why:       "A KRaft controller cannot take over: no ZK controller epoch present.",
	Reference: "Kafka 3.9 KafkaZkClient.tryRegisterKRaftControllerAsActiveController"}, checkNoEpoch}

// checkNoEpoch: without /controller_epoch a KRaft controller cannot claim the role.
func checkNoEpoch(l *look) {
	const path = "/controller_epoch"
	fix := func(verb string) string {
		return "Do not restart a broker yet, because the next controller needs an epoch above the one that the brokers know. " +
			`EPOCH is the highest number after "Epoch incremented to" in any broker's controller.log; a higher number is safe. ` +
			inShell(zkCommand{verb, path, "EPOCH"}, deleteController) + " If /controller does not exist, restart one broker instead of deleting it. Then find out what changed the znode."
	}
	z, present, ok := l.znode(path)
	switch {
	case !ok:
	case !present:
		l.found(path, "absent", fix("create"))
	default:
		if n, err := strconv.ParseInt(string(z.Data), 10, 32); err != nil || n < 0 {
			l.found(path, fmt.Sprintf("%d bytes that are not a valid epoch", len(z.Data)), fix("set"))
		}
	}
}

var brokenProducerIDs = row{Row{Code: "MIG208", Severity: Block, Kind: gates.Safety, Copy: true, Title: "/latest_producer_id_block cannot be parsed.",
	Why:       "The metadata migration aborts, and the active controller exits.",
	Reference: "KAFKA-15552, Kafka 3.9 ProducerIdBlockZNode"}, checkBrokenProducerIDs}

// checkBrokenProducerIDs: a block that cannot be read stops the copy; null means that none was given yet.
func checkBrokenProducerIDs(l *look) {
	const path = "/latest_producer_id_block"
	z, present, ok := l.znode(path)
	if !ok || !present || z.Data == nil {
		return
	}
	fields, fault := object(z.Data)
	if fault == "" {
		var broker *int32
		var first, last *string
		if optionalField(fields, "broker", &broker) && optionalField(fields, "block_start", &first) && optionalField(fields, "block_end", &last) &&
			broker != nil && wholeNumber(first) && wholeNumber(last) {
			return
		}
		fault = "broker, block_start or block_end is missing or not a number"
	}
	// Kafka counts from 0 in blocks of 1000, so one block per millisecond since 1970 is above
	// every ID in use, also after an earlier repair.
	first := max(z.ModifiedMs, 1e12) * 1000
	block := fmt.Sprintf(`{"version":1,"broker":0,"block_start":"%d","block_end":"%d"}`, first, first+999)
	l.found(path, fault, "Do not restore the znode from a backup, because a producer ID must never be assigned twice. Write a block above every ID in use. "+inShell(zkCommand{"set", path, block}))
}

func wholeNumber(text *string) bool {
	if text == nil {
		return false
	}
	_, err := strconv.ParseInt(strings.TrimSpace(*text), 10, 64)
	return err == nil
}

var brokenFeatures = row{Row{Code: "MIG209", Severity: Warn, Copy: true, Title: "/feature contains finalized features or cannot be parsed.",
	Why:       "Features that were finalized in ZooKeeper mode are not migrated to the metadata log.",
	Reference: "KIP-584"}, checkBrokenFeatures}

// checkBrokenFeatures: /feature is not copied; one that cannot be read keeps brokers from starting.
func checkBrokenFeatures(l *look) {
	z, present, ok := l.znode("/feature")
	if !ok || !present {
		return
	}
	fields, fault := object(z.Data)
	var features map[string]json.RawMessage
	switch {
	case fault != "":
		l.breaksRestart = true
		l.found("/feature", fault, restoreFeatures)
	case !optionalField(fields, "features", &features):
		l.breaksRestart = true
		l.found("/feature", `its "features" cannot be parsed`, restoreFeatures)
	case len(features) > 0:
		l.found("/feature", "finalized features: "+some(sortedKeys(features)), "They are not migrated. If you still need them, finalize them again with kafka-features.sh after the migration.")
	}
}
