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
		t.Error("the file of another broker is another one for Kafka")
	}
	for name, changes := range map[string][]string{
		"another node's id":      {"id=1", "id=2"},
		"two listeners, a port":  {"9093", "9092"},
		"a port that is none":    {"9093", "909300"},
		"a host that is none":    {"b1.example.com", "0.0.0.0"},
		"no host":                {"b1.example.com", ""},
		"one folder":             {",/data/2", ""},
		"no folder":              {"/data/1,/data/2", ""},
		"a name that Kafka uses": {"A://", "C://"},
	} {
		if equivalent(1, changes...) {
			t.Errorf("%s makes no difference", name)
		}
	}
	if equivalent(1001, "id=1", "id=1001") {
		t.Error("an id above reserved.broker.max.id makes no difference")
	}
}
