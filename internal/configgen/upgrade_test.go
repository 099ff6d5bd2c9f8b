package configgen

import (
	"bytes"
	"maps"
	"strings"
	"testing"

	"migrator/internal/kafka/cluster"
)

func TestEdited_AppliesUpgradeEdits(t *testing.T) {
	const jmx = "org.apache.kafka.common.metrics.JmxReporter"
	s := Settings{KafkaVersion: "3.7.2", Quorum: Quorum{Voters: []cluster.Node{{ID: 3001, Host: "c1", Port: 9093}}}}
	for _, tt := range []struct {
		name  string
		edit  Edit
		file  string
		extra []Setting
		want  map[string]string
	}{
		{"protocol is pinned to the current version", PinProtocol, "a=1\r\n", nil, map[string]string{"a": "1", ProtocolKey: "3.7"}},
		{"older pinned protocol is kept", PinProtocol, ProtocolKey + " : 2.8\n", nil, map[string]string{ProtocolKey: "2.8"}},
		{"protocol is raised", RaiseProtocol, ProtocolKey + "=2.8-IV1\n", nil, map[string]string{ProtocolKey: "3.9"}},
		{"equivalent protocol version is unchanged", RaiseProtocol, ProtocolKey + "=3.9-IV0\n", nil, map[string]string{ProtocolKey: "3.9-IV0"}},
		{"JMX stays enabled", ForKafka4, "metric.reporters=x.Y\n", nil, map[string]string{"metric.reporters": "x.Y," + jmx}},
		{"JMX stays disabled", ForKafka4, "metric.reporters=\nauto.include.jmx.reporter=false\n", nil, map[string]string{"metric.reporters": "", "auto.include.jmx.reporter": "false"}},
		{"delegation token key is renamed", ForKafka4, "delegation.token.master.key=hunter2\n", nil, map[string]string{"delegation.token.secret.key": "hunter2"}},
		{"overrides apply except for ZooKeeper configs", ForKafka4, "log.segment.bytes=100\n", []Setting{{"log.segment.bytes", "1048576"}, {"zookeeper.set.acl", "true"}}, map[string]string{"log.segment.bytes": "1048576"}},
		{"bootstrap servers replace static voters", FindQuorum, "controller.quorum.voters=3001@c1:9093\n", nil, map[string]string{"controller.quorum.bootstrap.servers": "c1:9093"}},
		{"plugin's ZooKeeper key is removed", DropZooKeeper, "zookeeper.of.plugin=1\nmy.zookeeper.x=2\n", nil, map[string]string{"my.zookeeper.x": "2"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			node := cluster.Node{ID: 1, Role: cluster.Broker}
			out, err := Edited(node, tt.edit, []byte(tt.file), s, tt.extra)
			if err != nil {
				t.Fatal(err)
			}
			doc, _ := Parse(out.File)
			got := map[string]string{}
			for _, key := range doc.Keys() {
				got[key], _ = doc.Value(key)
			}
			if diff := out.Unified("f", false); !maps.Equal(got, tt.want) || strings.Contains(diff, "hunter2") {
				t.Errorf("%v, want %v and no secret in\n%s", got, tt.want, diff)
			}
			if again, _ := Edited(node, tt.edit, out.File, s, tt.extra); !bytes.Equal(again.File, out.File) {
				t.Errorf("edit is not idempotent; second result:\n%s", again.File)
			}
		})
	}
}
