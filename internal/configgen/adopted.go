package configgen

import (
	"slices"
	"strings"

	"migrator/internal/base/lists"
	"migrator/internal/kafka/cluster"
)

// AuthorizerKey enables ACLs on a node.
const AuthorizerKey = "authorizer.class.name"

const (
	superUsersKey    = "super.users"
	allowEveryoneKey = "allow.everyone.if.no.acl.found"
)

// adoptedRows adjusts the table of a mode for a file that an operator wrote.
func adoptedRows(role cluster.Role, mode cluster.Mode, rows []row, doc *Document, s Settings) []row {
	switch {
	case role == cluster.Controller:
		return adoptedControllerRows(rows, doc, s.InterBroker)
	case mode == cluster.KRaft:
		return adoptedBrokerRows(rows, doc, s.InterBroker)
	default:
		return rows
	}
}

// adoptedControllerRows keep the addresses and identities with which the quorum has formed.
func adoptedControllerRows(rows []row, doc *Document, brokers InterBroker) []row {
	rows = slices.DeleteFunc(rows, func(r row) bool {
		return slices.Contains([]string{"listeners", "advertised.listeners", votersKey, bootstrapKey}, r.key)
	})
	kept := family{keys: append(zooKeeperClientKeys(), "config.providers.", "principal.builder.class", "ssl.principal.mapping.rules", "sasl.kerberos.principal.to.local.rules")}
	if interval, _ := doc.Value(RebalanceIntervalKey); interval == suspendedInterval { // finalize restores it
		kept.keys = append(kept.keys, RebalanceIntervalKey)
	}
	separators := map[string]string{superUsersKey: ";", "config.providers": ","}
	for i, r := range rows {
		rows[i].own = r.own || kept.has(r.key) && r.key != "zookeeper.set.acl"
		if separator, isList := separators[r.key]; isList {
			own, _ := doc.Value(r.key)
			inherited, _ := last(brokers.Carried, r.key)
			rows[i].value = text(union(own, inherited, separator))
		}
	}
	_, enforced := last(brokers.Carried, AuthorizerKey)
	_, inherited := last(brokers.Carried, allowEveryoneKey)
	if allowed, _ := boolean(doc, allowEveryoneKey); enforced && !inherited && allowed {
		rows = append(rows, row{op: opSet, key: allowEveryoneKey, value: text("false"), reason: "the brokers deny access to resources without an ACL", source: "KIP-801"})
	}
	return rows
}

// union appends the entries that a list lacks. It returns a complete list unchanged.
func union(own, inherited, separator string) string {
	if strings.TrimSpace(own) == "" {
		return inherited
	}
	for _, entry := range lists.Split(inherited, separator) {
		if !slices.Contains(lists.Split(own, separator), entry) {
			own = strings.TrimRight(own, separator+" ") + separator + entry
		}
	}
	return own
}

// adoptedBrokerRows leave the configs that KRaft mode ignores: they are no reason for a restart,
// and a revert needs them. A broker that has lost its authorizer gets that of the others.
func adoptedBrokerRows(rows []row, doc *Document, brokers InterBroker) []row {
	ignored := slices.Concat(zooKeeperKeys(), []string{"broker.id", "broker.id.generation.enable", "reserved.broker.max.id", "inter.broker.protocol.version"})
	rows = slices.DeleteFunc(rows, func(r row) bool { return r.op != opSet && slices.Contains(ignored, r.key) })
	if _, enforced := last(brokers.Carried, AuthorizerKey); !enforced || filled(doc, AuthorizerKey) {
		return rows
	}
	for _, c := range brokers.Carried {
		if slices.Contains([]string{AuthorizerKey, superUsersKey, allowEveryoneKey}, c.Key) {
			rows = append(rows, row{op: opSet, key: c.Key, value: text(c.Value), own: c.Key != AuthorizerKey, reason: "the other brokers enforce ACLs", source: "KIP-801"})
		}
	}
	return rows
}
