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
	before := map[int32][]byte{1: []byte("broker.id=1\nzookeeper.connect=zk\n"), 2: []byte("broker.id=2\nzookeeper.connect=zk\n")}
	after := map[int32][]byte{1: []byte("node.id=1\nprocess.roles=broker\nssl.key.password=hunter2\n"), 2: []byte("node.id=2\nprocess.roles=broker\nssl.key.password=hunter2\n")}
	d, err := CommonDelta(before, after)
	if err != nil {
		t.Fatal(err)
	}
	for chart, want := range map[Chart]string{
		{File: "a={{b\nzookeeper.connect=zk"}: "  config: |2\n    a={{ \"{{\" }}b\n    process.roles=broker\n",
		{Prefix: configgen.ConfluentPrefix}:   "customEnv:\n  CLUSTER_ID: \"the-id\"\n  KAFKA_PROCESS_ROLES: \"broker\"\n",
	} {
		if got, err := Helm(chart, "the-id", d); err != nil || !strings.HasSuffix(got, want) || strings.Contains(got, "hunter2") {
			t.Errorf("%v\n%s", err, got)
		}
	}
	after[2] = append(after[2], "num.io.threads=4\n"...)
	if _, err := CommonDelta(before, after); err == nil {
		t.Error("brokers with different changes got the same values")
	}
}
