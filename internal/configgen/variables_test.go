package configgen

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

func TestVariableName(t *testing.T) {
	for _, tt := range []struct{ prefix, key, want string }{
		{ConfluentPrefix, "listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config", "KAFKA_LISTENER_NAME_SASL__SSL_SCRAM___SHA___512_SASL_JAAS_CONFIG"},
		{ConfluentPrefix, "zookeeper.clientCnxnSocket", "KAFKA_ZOOKEEPER_CLIENT_CNXN_SOCKET"},
		{BitnamiPrefix, "node.id", "KAFKA_CFG_NODE_ID"},
		{BitnamiPrefix, "listener.name.sasl_ssl.plain.sasl.jaas.config", "KAFKA_CFG_LISTENER_NAME_SASL_SSL_PLAIN_SASL_JAAS_CONFIG"},
		{BitnamiPrefix, "listener.name.my_own.plain.sasl.jaas.config", ""},
		{BitnamiPrefix, "listener.name.sasl.ssl.client.auth", ""},
		{ConfluentPrefix, "my.Plugin", ""},
		{ConfluentPrefix, "a._b", ""},
		{ConfluentPrefix, "a=b\nc", ""},
	} {
		name, err := VariableName(tt.prefix, tt.key)
		if name != tt.want || (err != nil) != (tt.want == "") {
			t.Errorf("%q: %q, %v; want %q", tt.key, name, err, tt.want)
		}
		if key, _ := variableKey(tt.prefix, name); err == nil && key != tt.key {
			t.Errorf("%s reads back as %q", name, key)
		}
	}
}

func TestVariablesFor_ChangesOnlyConfigs(t *testing.T) {
	env := map[string]string{"KAFKA_BROKER_ID": "1", "KAFKA_ZOOKEEPER_CONNECT": "zk:2181", "KAFKA_MY_PLUGIN": "on", "KAFKA_LOG_DIRS": " /data",
		"KAFKA_HEAP_OPTS": "-Xmx2g", "KAFKA_SSL_KEYSTORE_FILENAME": "a.jks", "TZ": "UTC"}
	before := "broker.id=1\nzookeeper.connect=zk:2181\nmy.plugin=on\nlog.dirs=/data\nheap.opts=-Xmx1g\n"
	after := "node.id=1\nprocess.roles=broker\nlog.dirs=/data\nheap.opts=-Xmx1g\nssl.principal.mapping.rules=RULE:^CN=(\\\\w+)/$1/\n"
	got, err := VariablesFor(env, ConfluentPrefix, "the-id", []byte(before), []byte(after))
	want := Delta{Removed: []string{"KAFKA_BROKER_ID", "KAFKA_MY_PLUGIN", "KAFKA_ZOOKEEPER_CONNECT"}, Set: map[string]string{
		"KAFKA_NODE_ID": "1", "KAFKA_PROCESS_ROLES": "broker", "CLUSTER_ID": "the-id", "KAFKA_SSL_PRINCIPAL_MAPPING_RULES": `RULE:^CN=(\\w+)/$1/`}}
	if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); err != nil || diff != "" {
		t.Errorf("%v\n%s", err, diff)
	}
}

func TestVariablesFor_RemovesBitnamiAliasesThatWouldOverride(t *testing.T) {
	env := map[string]string{"KAFKA_BROKER_ID": "1", "KAFKA_ZOOKEEPER_CONNECT": "zk:2181", "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": "A:SSL", "KAFKA_LOGS_DIRS": "/data",
		"KAFKA_ZOOKEEPER_PROTOCOL": "SASL", "KAFKA_LOG_DIR": "/logs"}
	before := "broker.id=1\nzookeeper.connect=zk:2181\nlistener.security.protocol.map=A:SSL\nlog.dirs=/data\n"
	got, err := VariablesFor(env, BitnamiPrefix, "", []byte(before), []byte("node.id=1\nlistener.security.protocol.map=A:SSL,B:SSL\nlog.dirs=/data\n"))
	want := Delta{Removed: []string{"KAFKA_BROKER_ID", "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "KAFKA_ZOOKEEPER_CONNECT"},
		Set: map[string]string{"KAFKA_CFG_NODE_ID": "1", "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP": "A:SSL,B:SSL"}}
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Errorf("%v\n%s", err, diff)
	}
}

func TestVariablesFor_UnspellableKeyFailsOnlyIfItMustChange(t *testing.T) {
	const scram = "listener.name.internal.scram-sha-512.sasl.jaas.config="
	for name, tt := range map[string]struct {
		before, after string
		fails         bool
	}{
		"unchanged":                 {scram + "a", scram + "a", false},
		"generated for a new node":  {"", scram + "a", false},
		"changed":                   {scram + "a", scram + "b", true},
		"added":                     {"node.id=1", scram + "a", true},
		"another key of a new node": {"", "my-plugin.on=true", true},
	} {
		if got, err := VariablesFor(nil, BitnamiPrefix, "", []byte(tt.before), []byte(tt.after)); (err != nil) != tt.fails || len(got.Set) > 0 {
			t.Errorf("%s: %v, %v", name, got, err)
		}
	}
}

func TestMoved_IgnoresOnlyAddressesOfListeners(t *testing.T) {
	for other, want := range map[string]bool{"A://10.1.2.3:9092": true, "A://[fd00::1]:9092": true, "A://10.1.2.3:9093": false, "A://kafka-0:9092": false} {
		if Moved("advertised.listeners", "A://pod-ip:9092", other) != want {
			t.Errorf("%s: want %v", other, want)
		}
	}
	if Moved("sasl.oauthbearer.jwks.endpoint.url", "https://10.0.0.1:1", "https://10.0.0.2:1") {
		t.Error("the address in another config was ignored")
	}
}

func TestParts_RejoinToTheSameBytes(t *testing.T) {
	const file = "# comment\r\na=1\r\nssl.key.password = hunter2\r\nb=2"
	parts, err := Parts([]byte(file))
	var joined string
	for _, p := range parts {
		if strings.Contains(p.Text, "hunter2") {
			t.Errorf("a text part has the secret: %q", p.Text)
		}
		joined += p.Text + map[string]string{"ssl.key.password": "hunter2"}[p.SecretKey]
	}
	if err != nil || joined != file {
		t.Errorf("%q, %v", joined, err)
	}
}
