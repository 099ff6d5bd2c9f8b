package configgen

import (
	"slices"
	"strings"

	"migrator/internal/kafka/cluster"
)

const (
	linkTopic     = "confluent.cluster.link.metadata.topic.enable"
	ruleProviders = "confluent.authorizer.access.rule.providers"
)

// vendorRows returns the additional broker configs that vendor builds are publicly known to require
// in mode. Apache Kafka ignores these keys.
func vendorRows(mode cluster.Mode) []row {
	switch mode {
	case cluster.ZKMigrating:
		return []row{{op: opSet, key: linkTopic, when: func(in input) bool { return ofConfluent(in.doc) }, value: text("true"),
			reason: "without it Confluent Server does not start in migration mode", source: "Confluent Server: must have link coordinator enabled during migration"}}
	case cluster.KRaft:
		return []row{{op: opSet, key: ruleProviders, when: readsACLsFromZooKeeper, value: kraftProviders,
			reason: "Confluent Server does not start in KRaft mode with ZK_ACL", source: "Confluent Server authorizer"}}
	}
	return nil
}

// ofConfluent reports whether the file has Confluent-specific configs.
func ofConfluent(doc *Document) bool {
	return slices.ContainsFunc(doc.Keys(), func(key string) bool { return strings.HasPrefix(key, "confluent.") })
}

func readsACLsFromZooKeeper(in input) bool {
	value, _ := in.doc.Value(ruleProviders)
	return slices.Contains(list(value), "ZK_ACL")
}

func kraftProviders(in input) (string, error) {
	value, _ := in.doc.Value(ruleProviders)
	providers := list(value)
	for i, p := range providers {
		if p == "ZK_ACL" {
			providers[i] = "KRAFT_ACL"
		}
	}
	return strings.Join(providers, ","), nil
}
