package findings

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

const askMembers = "Add srvr to 4lw.commands.whitelist on every ZooKeeper server."

// members are what each configured ZooKeeper server says of itself. say is
// false in a check that blocks: it judges only what was said.
func (l *look) members(say bool) []facts.ZKMember {
	list, ok := l.s.Snapshot.Ensemble.Get()
	if !ok && say {
		l.unsure("the ZooKeeper servers: "+l.s.Snapshot.Ensemble.Cause(), readableZooKeeper)
	}
	for _, m := range list {
		if say && m.Serving == nil {
			l.unsure("ZooKeeper server "+m.Address+" does not report its state: "+m.Why, askMembers)
		}
	}
	return list
}

var oldEnsemble = row{Row{Code: "MIG405", Severity: Warn, Title: "A ZooKeeper server is older than the version that Kafka 3.9 is tested with.",
	Why: "The ZooKeeper client in Kafka 3.9 is intended for servers of version 3.8.3 or newer.", Reference: "Kafka 3.9 upgrade notes"}, checkOldEnsemble}

// checkOldEnsemble: Kafka's upgrade notes want 3.8.3 under brokers of 3.9.
func checkOldEnsemble(l *look) {
	for _, m := range l.members(true) {
		if m.Version != "" && olderThan(m.Version, []int{3, 8, 3}) && !l.tooOldToUpgrade(m) {
			l.found("ZooKeeper server "+m.Address, "version "+m.Version, "Upgrade the servers one at a time, or accept that Kafka does not test this combination of versions.")
		}
	}
}

func olderThan(version string, least []int) bool {
	for i, part := range strings.SplitN(version, ".", 3) {
		digits := part[:len(part)-len(strings.TrimLeft(part, "0123456789"))]
		n, err := strconv.Atoi(digits)
		if err != nil || i >= len(least) {
			return false
		}
		if n != least[i] {
			return n < least[i]
		}
	}
	return false
}

var evenEnsemble = row{Row{Code: "MIG406", Severity: Warn, Title: "zookeeper.connect lists an even number of servers.",
	Why: "A server may be missing from the list, and the ensemble stops if half of its servers fail.", Reference: "ZooKeeper administrator's guide"}, checkEvenEnsemble}

func checkEvenEnsemble(l *look) {
	servers, _ := splitConnect(l.s.Migration.ZooKeeper.Connect)
	if n := len(servers); n > 0 && n%2 == 0 {
		l.found("zookeeper.connect", fmt.Sprintf("%d servers", n), "Check whether a member is missing from the list. An even number of servers tolerates no more failures than one server fewer.")
	}
}

var severalEnsembles = row{Row{Code: "MIG407", Severity: Block, Kind: gates.Safety, Title: "zookeeper.connect lists servers from different ensembles.",
	Why: "The controllers could read from one ensemble and write to another.", Reference: "ZooKeeper administrator's guide"}, checkSeveralEnsembles}

// checkSeveralEnsembles: a client picks any server of its string, so two trees would
// be read by turns.
func checkSeveralEnsembles(l *look) {
	var alone, leaders []string
	for _, m := range l.members(false) {
		switch {
		case m.Mode == "standalone":
			alone = append(alone, m.Address)
		case m.Mode == "leader":
			leaders = append(leaders, m.Address)
		}
	}
	servers, _ := splitConnect(l.s.Migration.ZooKeeper.Connect)
	const fix = "Find the ensemble that holds the cluster's metadata, and list only its members, on the brokers and in migrations.yaml."
	if len(alone) > 0 && len(servers) > 1 {
		l.found("ZooKeeper server "+strings.Join(alone, ", "), "it runs standalone, but zookeeper.connect lists more servers", fix)
	}
	if slices.Sort(leaders); len(leaders) > 1 {
		l.found("ZooKeeper servers "+strings.Join(leaders, ", "), "each of them is the leader of an ensemble", fix)
	}
}

var sickMembers = row{Row{Code: "MIG408", Severity: Warn, Title: "A ZooKeeper server is not serving requests.",
	Why: "The migration writes to ZooKeeper until it is finalized, and it stalls if ZooKeeper loses its quorum.", Reference: "KIP-866"}, checkSickMembers}

func checkSickMembers(l *look) {
	for _, m := range l.members(true) {
		switch {
		case m.Mode == "read-only":
			l.found("ZooKeeper server "+m.Address, "it is read-only, because it has lost contact with the other servers", "Restore the connections between the servers.")
		case m.Serving != nil && !*m.Serving:
			l.found("ZooKeeper server "+m.Address, "it is not serving requests: "+m.Why, "Bring it back first, because the migration writes to ZooKeeper until it is finalized.")
		}
	}
}
