package survey

import (
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
)

func TestNormalizeProperties_MasksOnlyIrrelevantValues(t *testing.T) {
	const file = "broker.id=1\nbroker.rack=a\nlisteners=A://b1:9092,B://b1:9093\nadvertised.listeners=A://b1.example.com:9092\nlog.dirs=/data/1,/data/2\nssl.keystore.location=/etc/b1.p12\n"
	broker := func(id int32) config.Node { return config.Node{Node: cluster.Node{ID: id, Role: cluster.Broker}} }
	equivalent := func(id int32, changes ...string) bool {
		return normalizeProperties(broker(id), []byte(strings.NewReplacer(changes...).Replace(file))) == normalizeProperties(broker(1), []byte(file))
	}
	if !equivalent(2, "id=1", "id=2", "=a", "=b", "b1", "b2", "9092", "19092", "9093", "19093", "/data/1", "/srv/x") {
		t.Error("files that differ only in node-specific values are not equivalent")
	}
	for name, changes := range map[string][]string{
		"another node's id":         {"id=1", "id=2"},
		"a duplicate listener port": {"9093", "9092"},
		"an invalid port":           {"9093", "909300"},
		"a wildcard host":           {"b1.example.com", "0.0.0.0"},
		"an empty host":             {"b1.example.com", ""},
		"a single log directory":    {",/data/2", ""},
		"an empty log.dirs":         {"/data/1,/data/2", ""},
		"a different listener name": {"A://", "C://"},
	} {
		if equivalent(1, changes...) {
			t.Errorf("%s does not change the normalized file", name)
		}
	}
	if equivalent(1001, "id=1", "id=1001") {
		t.Error("an ID above reserved.broker.max.id does not change the normalized file")
	}
}
