package configgen

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/lists"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/jaas"
)

// renewableKeys may change on a listener between nodes. A wrong value fails the first restarted
// node, or LoginConflicts finds it. Every other security key of such a listener is pinned, because
// a node that has it may reject the nodes that still run without it, and only after an election.
var renewableKeys = []string{jaasKey, "ssl.keystore.", "ssl.key.password", "ssl.truststore.", "sasl.login.", "sasl.kerberos.ticket.", "sasl.kerberos.min.time.", "sasl.server.max.receive.size"}

// acceptingLists may gain entries.
var acceptingLists = []string{"sasl.enabled.mechanisms", "ssl.enabled.protocols", "ssl.cipher.suites", superUsersKey}

// nodeListeners returns the listeners on which nodes connect to each other, in lower case.
func nodeListeners(configs map[string]string) []string {
	interBroker := cmp.Or(configs["inter.broker.listener.name"], configs["security.inter.broker.protocol"], "PLAINTEXT")
	return list(strings.ToLower(interBroker + "," + configs["controller.listener.names"] + "," + configs["control.plane.listener.name"]))
}

// locksOutNodes reports whether a new value can keep other nodes from logging in to this one.
func locksOutNodes(old map[string]string, key, value string) bool {
	base, prefixed := cutListenerPrefix(key)
	applies := slices.ContainsFunc(nodeListeners(old), func(listener string) bool {
		if prefixed && !strings.HasPrefix(key, "listener.name."+listener+".") {
			return false
		}
		protocol := ListenerProtocol(old, listener)
		authorizes := old[AuthorizerKey] != "" && slices.Contains([]string{superUsersKey, "principal.builder.class", "allow.everyone.if.no.acl.found"}, base)
		return authorizes || strings.Contains(base, "sasl.") && strings.Contains(protocol, "SASL") || strings.HasPrefix(base, "ssl.") && strings.HasSuffix(protocol, "SSL")
	})
	if !applies || slices.ContainsFunc(renewableKeys, func(renewable string) bool { return strings.Contains(base, renewable) }) {
		return false
	}
	was := strings.TrimSpace(old[key])
	if !slices.Contains(acceptingLists, base) {
		return !Alike(was, value)
	}
	entries := func(text string) []string {
		if base == superUsersKey {
			return strings.FieldsFunc(strings.ReplaceAll(text, " ", ""), func(r rune) bool { return r == ';' })
		}
		return list(text)
	}
	narrowsDefault := was == "" && base != superUsersKey
	return narrowsDefault || len(lists.Without(entries(was), entries(value))) > 0
}

// NodeFiles are the file with which a node runs, and the one with which it would start.
type NodeFiles struct {
	Node          cluster.Node
	Running, Next []byte
}

// plainLogin is a node's JAAS config for the mechanism PLAIN on one listener.
type plainLogin struct {
	node          cluster.Node
	running, next jaas.Module
}

func accepts(server, client jaas.Module) bool {
	password := client.Option("password")
	return password != "" && server.Option("user_"+client.Option("username")) == password
}

// LoginConflicts describes, by listener, a PLAIN login between two nodes that works now, and would
// fail at some point of a rolling restart. It shows no credentials.
func LoginConflicts(nodes []NodeFiles) map[string]string {
	clients, servers := map[string][]plainLogin{}, map[string][]plainLogin{}
	for _, n := range nodes {
		running, _ := Values(n.Running) // such a file is rejected for its syntax
		next, _ := Values(n.Next)
		for _, listener := range nodeListeners(running) {
			key := "listener.name." + listener + ".plain." + jaasKey
			login := plainLogin{node: n.Node}
			login.running, _ = jaas.Parse(running[key]) // an invalid entry accepts nobody
			login.next, _ = jaas.Parse(next[key])
			clients[listener] = appendDistinct(clients[listener], login)
			if ofControllers := slices.Contains(list(strings.ToLower(running["controller.listener.names"])), listener); ofControllers == (n.Node.Role == cluster.Controller) {
				servers[listener] = appendDistinct(servers[listener], login)
			}
		}
	}
	conflicts := map[string]string{}
	for listener := range servers {
		for _, server := range servers[listener] {
			for _, client := range clients[listener] {
				always := accepts(server.next, client.running) && accepts(server.running, client.next) && accepts(server.next, client.next)
				if accepts(server.running, client.running) && !always && conflicts[listener] == "" {
					conflicts[listener] = fmt.Sprintf("%ss could reject the login of %ss on the listener %s, during or after a rolling restart", server.node.Role, client.node.Role, sanitize.Line(strings.ToUpper(listener)))
				}
			}
		}
	}
	return conflicts
}

// appendDistinct keeps the comparison small on a large cluster, whose nodes mostly share their logins.
func appendDistinct(logins []plainLogin, login plainLogin) []plainLogin {
	if slices.ContainsFunc(logins, func(other plainLogin) bool {
		return slices.Equal(other.running.Options, login.running.Options) && slices.Equal(other.next.Options, login.next.Options)
	}) {
		return logins
	}
	return append(logins, login)
}

// EnforcesMigratedACLs reports whether a broker's authorizer uses the ACLs that Kafka migrates.
func EnforcesMigratedACLs(file []byte) bool {
	configs, _ := Values(file) // Kafka would not start with it
	class := strings.TrimSpace(configs[AuthorizerKey])
	return class == standardAuthorizer || class == aclAuthorizer && configs["authorizer.zookeeper.url"] == ""
}
