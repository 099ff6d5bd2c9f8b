package deliver

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/remote"
)

var (
	inZooKeeper = []byte("broker.id=1\nzookeeper.connect=zk:2181\nssl.key.password=hunter\"2\n")
	inKRaft     = []byte("node.id=1\nprocess.roles=broker\nssl.key.password=hunter\"2\n")
	forward     = Change{Migration: "payments", ClusterID: "the-id", Before: inZooKeeper, After: inKRaft}
)

func broker(d config.Deliver) config.Node {
	return config.Node{Node: cluster.Node{ID: 1, Role: cluster.Broker, Host: "b1"}, Deliver: &d}
}

func TestEnvFile_ForwardAndBack(t *testing.T) {
	path := filepath.Join(t.TempDir(), "kafka.env")
	n := broker(config.Deliver{EnvFile: path, Prefix: configgen.BitnamiPrefix})
	const kept = "\uFEFF# saved on Windows\r\nTZ=UTC\r\n\r\nKAFKA_CFG_SSL_KEY_PASSWORD=hunter\"2\r\n"
	if err := os.WriteFile(path, []byte(kept+"KAFKA_CFG_BROKER_ID=1\r\n  KAFKA_CFG_ZOOKEEPER_CONNECT=zk:2181"), 0o600); err != nil {
		t.Fatal(err)
	}
	const migrated = "KAFKA_CFG_NODE_ID=1\r\nKAFKA_CFG_PROCESS_ROLES=broker\r\nKAFKA_KRAFT_CLUSTER_ID=the-id\r\n"
	for _, step := range []struct {
		change Change
		want   string
	}{
		{forward, migrated},
		{forward, migrated},
		{Change{Before: inKRaft, After: inZooKeeper}, "KAFKA_KRAFT_CLUSTER_ID=the-id\r\nKAFKA_CFG_BROKER_ID=1\r\nKAFKA_CFG_ZOOKEEPER_CONNECT=zk:2181\r\n"},
	} {
		if err := To(t.Context(), remote.NewLocal(), n, step.change); err != nil {
			t.Fatal(err)
		}
		if got, _ := os.ReadFile(path); string(got) != kept+step.want {
			t.Fatalf("got %q, want %q", got, kept+step.want)
		}
	}
	dropped, err := Check(t.Context(), remote.NewLocal(), n, true, [][]byte{[]byte("broker.id=1\nssl.key.password=x\n")})
	if err != nil || !cmp.Equal(dropped, []string{"KAFKA_CFG_ZOOKEEPER_CONNECT"}) {
		t.Errorf("Check of an incomplete copy: %v, %v", dropped, err)
	}
	if _, err := Check(t.Context(), remote.NewLocal(), broker(config.Deliver{EnvFile: path + ".missing"}), true, nil); err == nil {
		t.Error("Check accepts a broker without its env file")
	}
}

func TestCommand_GetsTheChangeAsJSON(t *testing.T) {
	path := filepath.Join(t.TempDir(), "input")
	if err := To(t.Context(), nil, broker(config.Deliver{Command: []string{"tee", path}}), forward); err != nil {
		t.Fatal(err)
	}
	var got Input
	data, _ := os.ReadFile(path)
	if err := json.Unmarshal(data, &got); err != nil {
		t.Fatal(err)
	}
	want := Input{Migration: "payments", ClusterID: "the-id", Node: 1, Role: cluster.Broker, Host: "b1", File: string(inKRaft),
		Configs: map[string]string{"node.id": "1", "process.roles": "broker", "ssl.key.password": `hunter"2`},
		Set:     map[string]string{"node.id": "1", "process.roles": "broker"}, Removed: []string{"broker.id", "zookeeper.connect"}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestCommand_FailureDoesNotQuoteSecrets(t *testing.T) {
	err := To(t.Context(), nil, broker(config.Deliver{Command: []string{"sh", "-c", `echo "rejected $(grep -o 'h.nter..2' | head -1)" >&2; exit 7`}}), forward)
	if err == nil || !strings.Contains(err.Error(), "exited with code 7: rejected") || strings.Contains(err.Error(), "hunter") {
		t.Errorf("error: %v", err)
	}
}

func TestOverride_KeepsOtherServicesAndEscapesValues(t *testing.T) {
	one := overrideService("kafka-1", configgen.Delta{Set: map[string]string{"A": `${file:/x} "y"`}, Removed: []string{"B", "C"}}, []string{"C"})
	const want = "  \"kafka-1\":\n    environment:\n      A: \"$${file:/x} \\\"y\\\"\"\n      B: !reset null\n      C: null\n"
	if one != want {
		t.Errorf("got\n%s", one)
	}
	services := map[string]string{"kafka-1": one, "kafka-2": overrideService("kafka-2", configgen.Delta{Removed: []string{"B"}}, nil)}
	if diff := cmp.Diff(services, overrideServices(overrideFile(services))); diff != "" {
		t.Error(diff)
	}
}

func TestCompose_NeverReplacesTheUsersOverride(t *testing.T) {
	path := filepath.Join(t.TempDir(), "compose.override.yaml")
	if err := os.WriteFile(path, []byte("services: {}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	err := To(t.Context(), remote.NewLocal(), broker(config.Deliver{Compose: []string{"/compose.yaml"}, Override: path}), forward)
	if err == nil || !strings.Contains(err.Error(), "was not written by migrator") {
		t.Errorf("error: %v", err)
	}
}
