package handover

import (
	"encoding/json"
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
)

func TestExport_HasNoSecretAndNoLiveTemplate(t *testing.T) {
	n, err := describe(config.Node{Node: cluster.Node{ID: 1, Role: cluster.Broker, Host: "b1"}, Properties: "/p"},
		[]byte("broker.id=1\n"), []byte("# password=hunter2\nnode.id=1\nssl.key.password=hunter2\nodd={{ x }} %{y}\n"))
	if err != nil {
		t.Fatal(err)
	}
	asJSON, _ := json.Marshal(n)
	for text, wants := range map[string][]string{
		string(asJSON):             {`"removed":["broker.id"]`, `"secrets":["ssl.key.password"]`},
		Ansible([]Node{n})[0].Text: {`"odd": !unsafe "{{ x }} %{y}"`, `- "{{ kafka_secrets.ssl_key_password }}"`},
		Hiera([]Node{n})[0].Text:   {`"odd": "{{ x }} %{literal('%')}{y}"`, `password=%{hiera('kafka_secrets::ssl_key_password')}\n`, "kafka::broker::config:"},
	} {
		for _, want := range wants {
			if !strings.Contains(text, want) || strings.Contains(text, "hunter2") {
				t.Errorf("want %s and no secret in:\n%s", want, text)
			}
		}
	}
}

func TestHelm(t *testing.T) {
	const original = "zookeeper.connect=zk\ninter.broker.protocol.version=3.9\n"
	const final = `process.roles=broker
controller.listener.names=CTRL
controller.quorum.voters=9@c:9093
listener.security.protocol.map=A:SSL, CTRL:SASL_SSL
sasl.mechanism.controller.protocol=PLAIN
listener.name.ctrl.plain.sasl.jaas.config=M required username="node" password="hunter2";
listener.name.sasl_ssl.ssl.client.auth=none
ssl.key.password=hunter2
`
	before := map[int32][]byte{1: []byte(original + "broker.id=1"), 2: []byte(original + "broker.id=2")}
	after := map[int32][]byte{1: []byte(final + "node.id=1\n"), 2: []byte(final + "node.id=2\n")}
	d, err := CommonDelta(before, after)
	if err != nil {
		t.Fatal(err)
	}
	configs, _ := configgen.Values(after[1])
	for chart, wants := range map[Chart][]string{
		{File: true}: {"kraft:\n  enabled: true\n  clusterId: \"the-id\"\n  controllerQuorumVoters: \"9@c:9093\"\n", `controller: {name: "CTRL", protocol: "SASL_SSL"}`,
			`controller: {user: "node"}`, "keys:\n#   listener.name.sasl_ssl.ssl.client.auth=none\n"},
		{Prefix: configgen.BitnamiPrefix, FirstID: 7}: {`listenerSecurityProtocolMap: "A:SSL, CTRL:SASL_SSL"`, `KAFKA_NODE_ID_COMMAND, value: "expr 7 + `, `{name: KAFKA_ZOOKEEPER_CONNECT, value: ""}`},
		{Prefix: configgen.ConfluentPrefix}:           {`"listener.security.protocol.map": "A:SSL, CTRL:SASL_SSL"`, `"listener.name.sasl__ssl.ssl.client.auth": "none"`, "customEnv: &variables\n  CLUSTER_ID: \"the-id\"\n#"},
	} {
		got, err := Helm(chart, "the-id", configs, d)
		for _, want := range append(wants, `Remove "inter.broker.protocol.version"`, `secret config "ssl.key.password"`) {
			if err != nil || !strings.Contains(got, want) || strings.Contains(got, "hunter2") || strings.Contains(got, "zookeeper.connect") {
				t.Errorf("want %s, no secret and no zookeeper.connect: %v\n%s", want, err, got)
			}
		}
	}
	after[2] = append(after[2], "num.io.threads=4\n"...)
	if _, err := CommonDelta(before, after); err == nil {
		t.Error("brokers with different changes got the same values")
	}
}
