package findings

import (
	"fmt"
	"slices"
)

// authorizerSessions counts, by client address, the brokers whose authorizer has its own ZooKeeper session.
func (l *look) authorizerSessions(clients []ZKClient, tree Tree) map[string]int {
	counts := map[string]int{}
	for _, f := range l.brokerFiles() {
		registration, _ := tree.Get(fmt.Sprint("/brokers/ids/", f.node.ID))
		i := slices.IndexFunc(clients, func(c ZKClient) bool { return c.Session == registration.EphemeralOwner })
		if class := f.value(authorizerKey); i >= 0 && (class == aclAuthorizer || class == simpleAuthorizer) {
			counts[addressOf(clients[i])]++
		}
	}
	return counts
}
