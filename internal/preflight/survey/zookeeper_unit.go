package survey

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"migrator/internal/remote/noderead"
)

var (
	zooKeeperMain = regexp.MustCompile(`\.(QuorumPeerMain|ZooKeeperServerMain)$`)
	// Another unit, such as an agent's or sshd's, has only started the server.
	zooKeeperUnit = regexp.MustCompile(`(?i)zookeeper|\bzk\b`)
)

// findZooKeeperUnit returns the unit of a host's only ZooKeeper server. Of several, one may serve another system.
func (l looker) findZooKeeperUnit(ctx context.Context) string {
	all, _ := noderead.ListJVMs(ctx, l.machine, "") // without a unit, an operator stops the server
	servers := slices.DeleteFunc(noderead.WithArgs(ctx, l.machine, all...), func(p noderead.JVM) bool {
		return !slices.ContainsFunc(p.Args, zooKeeperMain.MatchString)
	})
	if len(servers) != 1 {
		return ""
	}
	groups, _ := l.machine.ReadFile(ctx, "/proc/"+servers[0].PID+"/cgroup")
	if unit := unitFromCgroups(strings.Fields(string(groups))); zooKeeperUnit.MatchString(unit) {
		return strings.TrimSuffix(unit, ".service")
	}
	return ""
}
