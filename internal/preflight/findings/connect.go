package findings

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/phases/gates"
)

// How two connect strings are related, by their texts alone.
type relation int

const (
	sameEnsemble relation = iota // the same servers in any order, and the same chroot
	otherServers                 // the same chroot, other or fewer server names
	otherTree                    // another chroot
)

// compareConnect reads both as Kafka does: the chroot stands once, after the
// last host; a missing port is 2181.
func compareConnect(a, b string) relation {
	as, ac := splitConnect(a)
	bs, bc := splitConnect(b)
	switch {
	case ac != bc:
		return otherTree
	case !slices.Equal(as, bs):
		return otherServers
	}
	return sameEnsemble
}

func splitConnect(text string) (servers []string, chroot string) {
	hosts, path, _ := strings.Cut(strings.TrimSpace(text), "/")
	for _, h := range items(hosts) {
		if at := strings.LastIndexByte(h, ':'); at < 0 || strings.HasSuffix(h, "]") {
			h += ":2181"
		}
		servers = append(servers, strings.ToLower(h))
	}
	slices.Sort(servers)
	return slices.Compact(servers), strings.TrimSuffix(path, "/")
}

var otherTrees = row{Row{Code: "MIG314", Severity: Block, Kind: gates.Safety, Title: "A broker's zookeeper.connect has a different chroot.",
	Why: "At its next start, the broker registers in a different cluster than the one being migrated.", Reference: "Kafka 3.9 documentation, zookeeper.connect"}, checkOtherTrees}

// checkOtherTrees: the broker would register elsewhere at its next start, and the
// controllers copy the tree of migrations.yaml.
func checkOtherTrees(l *look) {
	for _, f := range l.zooKeeperBrokers() {
		got := f.value("zookeeper.connect")
		switch {
		case got == "":
			l.found(f.at("zookeeper.connect"), "zookeeper.connect is not set", "Set the same value as on the other brokers.")
		case strings.Contains(got, "${"): // MIG316
		case compareConnect(got, l.s.Migration.ZooKeeper.Connect) == otherTree:
			l.found(f.at("zookeeper.connect"), fmt.Sprintf("%s, but migrations.yaml has %s", got, l.s.Migration.ZooKeeper.Connect),
				"First check under which chroot the broker is registered now. Then use the same chroot everywhere, written once after the last host.")
		}
	}
}

var otherServerNames = row{Row{Code: "MIG315", Severity: Warn, Title: "A broker lists different ZooKeeper servers than migrations.yaml.",
	Why: "They may be aliases for the same ensemble, or they may be a different ensemble.", Reference: "Kafka 3.9 documentation, zookeeper.connect"}, checkOtherServerNames}

// checkOtherServerNames is often harmless: names of the same hosts, or fewer of them.
func checkOtherServerNames(l *look) {
	for _, f := range l.zooKeeperBrokers() {
		got := f.value("zookeeper.connect")
		if got != "" && !strings.Contains(got, "${") && compareConnect(got, l.s.Migration.ZooKeeper.Connect) == otherServers {
			l.found(f.at("zookeeper.connect"), fmt.Sprintf("%s, but migrations.yaml has %s", got, l.s.Migration.ZooKeeper.Connect),
				"Make sure that all of them belong to one ensemble, then list all members everywhere.")
		}
	}
}

// zooKeeperBrokers are the files of brokers that are not yet in KRaft mode.
func (l *look) zooKeeperBrokers() []propertiesFile {
	return slices.DeleteFunc(l.brokerFiles(), func(f propertiesFile) bool { return f.value("process.roles") != "" })
}
