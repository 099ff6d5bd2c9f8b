package findings

import (
	"fmt"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
)

var sharedIDs = row{Row{Code: "MIG231", Severity: Block, Kind: gates.Safety, Copy: true, Title: "A controller has the ID of a current or former broker.",
	Why:       "Brokers and controllers share one ID space. The broker would exit when it restarts in KRaft mode, and its partitions would be assigned to a controller.",
	Reference: "KIP-866, Kafka 3.9 KafkaConfig"}, checkSharedIDs}

// checkSharedIDs: brokers and controllers have one range of ids.
func checkSharedIDs(l *look) {
	controllers := l.s.Migration.Inventory().Controllers
	live, ok := l.liveIDs()
	if !ok {
		return
	}
	assigned := map[int32]string{}
	for _, t := range l.topics() {
		for _, p := range t.partitions {
			for _, id := range p.replicas {
				if _, noted := assigned[id]; !noted {
					assigned[id] = fmt.Sprintf("%s-%d", t.name, p.number)
				}
			}
		}
	}
	configured := map[string]bool{}
	for _, e := range l.entities("brokers") {
		configured[e.name] = true
	}
	for _, c := range controllers {
		l.sharedID(c, live, assigned, configured)
	}
}

func (l *look) sharedID(c cluster.Node, live map[int32]bool, assigned map[int32]string, configured map[string]bool) {
	const fix = "In migrations.yaml, give the controller an ID that no broker has ever used, such as 3001."
	if live[c.ID] {
		l.found(c.Name(), fmt.Sprintf("broker %d is registered with this ID", c.ID), fix)
	}
	if where, ok := assigned[c.ID]; ok && !live[c.ID] {
		l.found(c.Name(), "its ID is in the replica list of "+where, fix)
	}
	if configured[fmt.Sprint(c.ID)] {
		l.found(c.Name(), fmt.Sprintf("/config/brokers/%d contains broker configs", c.ID), fix)
	}
}

// pileLimit is how many notices make a child list slow to read; Kafka deletes
// its own after 15 minutes.
const pileLimit = 5000

var piledUp = row{Row{Code: "MIG249", Severity: Warn, Copy: true, Title: "Change notifications have accumulated in ZooKeeper.",
	Why:       "A long list of children exceeds jute.maxbuffer, so clients that read it fail, including the controllers.",
	Reference: "ZooKeeper documentation, jute.maxbuffer"}, checkPiledUp}

// checkPiledUp are notices that nobody deletes.
func checkPiledUp(l *look) {
	t, ok := l.tree()
	if !ok {
		return
	}
	for _, path := range []string{"/config/changes", "/kafka-acl-changes", "/kafka-acl-extended-changes", "/isr_change_notification", "/log_dir_event_notification", "/delegation_token/token_changes"} {
		if n := len(t.Children(path)); n > pileLimit {
			l.found(path, fmt.Sprintf("%d notifications", n), "Every broker reads this list. "+trimNotices)
		}
	}
}
