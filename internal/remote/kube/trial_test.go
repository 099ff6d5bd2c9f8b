package kube

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestTrialPod_CannotReachDataOrServices(t *testing.T) {
	w := workloadOf(t, `{"hostNetwork": true,
		"containers": [{"name": "kafka", "image": "k", "ports": [{"hostPort": 9092}], "envFrom": [{"configMapRef": {"name": "rendered"}}],
			"env": [{"name": "POD", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}}, {"name": "ID", "valueFrom": {"secretKeyRef": {"name": "rendered", "key": "id"}}},
				{"name": "LIVE", "valueFrom": {"secretKeyRef": {"name": "live", "key": "id"}}}]}, {"name": "exporter"}],
		"initContainers": [{"name": "init", "image": "k", "securityContext": {"privileged": true, "capabilities": {"add": ["SYS_ADMIN"]}}},
			{"name": "proxy", "image": "k", "restartPolicy": "Always"}, {"name": "mkfs", "image": "other"}],
		"volumes": [{"name": "a", "hostPath": {"path": "/data"}}, {"name": "b", "persistentVolumeClaim": {"claimName": "data"}}, {"name": "c", "csi": {"driver": "disk"}},
			{"name": "d", "configMap": {"name": "rendered"}}, {"name": "e", "projected": {"sources": [{"configMap": {"name": "rendered"}}, {"serviceAccountToken": {}}]}}]}`)
	if err := json.Unmarshal([]byte(`[{"metadata": {"name": "claim"}}]`), &w.Spec.VolumeClaimTemplates); err != nil {
		t.Fatal(err)
	}
	p := trialPod{name: "t", w: w, of: pod{Metadata: metadata{Name: "kafka-0", Labels: map[string]string{"app": "selected"}}}, programs: []string{"/jre/bin/java"},
		replaced: sources{{"ConfigMap", "rendered"}: {"file": nil}, {"Secret", "rendered"}: {"id": nil}}}
	manifest, secrets, err := p.objects()
	text, _ := json.Marshal(manifest)
	if err != nil || len(secrets) != 3 {
		t.Fatalf("%d Secrets, %v", len(secrets), err)
	}
	for _, absent := range []string{"hostNetwork", "hostPort", "hostPath", "persistentVolumeClaim", "csi", "selected", "exporter", "proxy", "rendered", "configMap", "fieldRef",
		"privileged", "SYS_ADMIN", "mkfs", "serviceAccountToken"} {
		if strings.Contains(string(text), absent) {
			t.Errorf("the pod has %s: %s", absent, text)
		}
	}
	for _, present := range []string{`{"emptyDir":{},"name":"claim"}`, `{"name":"POD","value":"kafka-0"}`, `"name":"live"`, `"dnsPolicy":"None"`, `"automountServiceAccountToken":false`,
		`"secretRef":{"name":"t-1"}`, `{"name":"d","secret":{"secretName":"t-1"}}`, `"sources":[{"secret":{"name":"t-1"}}]`, `"secretKeyRef":{"key":"id","name":"t-0"}`} {
		if !strings.Contains(string(text), present) {
			t.Errorf("the pod lacks %s: %s", present, text)
		}
	}
	if got := strings.Count(string(text), `"mountPath":"/jre/bin/java"`); got != 3 {
		t.Errorf("java is replaced in %d of 3 containers", got)
	}
}

func TestFakeJava_SavesTheFileAndTheClusterID(t *testing.T) {
	for _, tt := range []struct{ args, result, want string }{
		{"-cp x kafka.Kafka FILE --override a=b", "file", "node.id=1\n"},
		{"kafka.tools.StorageTool format --cluster-id=-one -c FILE", "cluster-id", "-one"},
		{"kafka.tools.StorageTool format --config FILE --cluster-id two", "cluster-id", "two"},
		{"kafka.tools.StorageTool format -t three --ignore-formatted", "cluster-id", "three"},
	} {
		dir := t.TempDir()
		file := filepath.Join(dir, "server.properties")
		if err := os.WriteFile(file, []byte("node.id=1\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		argv := append([]string{"-c", strings.ReplaceAll(fakeJava, trialDir, dir), "java"}, strings.Fields(strings.ReplaceAll(tt.args, "FILE", file))...)
		err := exec.CommandContext(t.Context(), "sh", argv...).Run()
		if got, _ := os.ReadFile(filepath.Join(dir, tt.result)); err != nil || string(got) != tt.want {
			t.Errorf("%s: %q, %v", tt.args, got, err)
		}
	}
}

func TestTrial_Fault(t *testing.T) {
	const file = "node.id=1\nprocess.roles=broker\n"
	for name, tt := range map[string]struct {
		trial                 trial
		formatted, file, want string
	}{
		"as planned":                      {trial{empty: true}, "the-id", file, ""},
		"a random cluster ID":             {trial{empty: true}, "random", file, `with the cluster ID "random" instead of "the-id"`},
		"Kafka is not started":            {trial{}, "", "", "does not start Kafka"},
		"a leftover during the migration": {trial{}, "", file + "zookeeper.connect=zk", "zookeeper.connect is set"},
		"a chart with ZooKeeper":          {trial{byChart: true}, "", file + "zookeeper.connect=zk", ""},
		"a chart in migration mode":       {trial{byChart: true}, "", file + "zookeeper.metadata.migration.enable=true", "migration.enable is set"},
		"a chart that does not format":    {trial{byChart: true, empty: true}, "", file, "does not format the volume"},
	} {
		tt.trial.planned = map[string]string{"node.id": "1", "process.roles": "broker"}
		if got := tt.trial.fault([]byte("cluster.id=the-id\n"), tt.formatted, []byte(tt.file)); !strings.Contains(got, tt.want) || (got == "") != (tt.want == "") {
			t.Errorf("%s: %q, want %q", name, got, tt.want)
		}
	}
}

func TestExcerpt_HasNoSecret(t *testing.T) {
	got := excerpt("one\ntwo\n\n+ tool hunter2 hunter3\npassword=other\n", map[string]string{"ssl.key.password": "hunter2", "sasl.jaas.config": `M required user_a="hunter3";`})
	if !strings.HasPrefix(got, "two | ") || strings.Contains(got, "hunter") || strings.Contains(got, "other") {
		t.Error(got)
	}
}

func TestParseRendered(t *testing.T) {
	const objects = `{"kind": "ConfigMap", "metadata": {"name": "a"}, "data": {"x": "1"}}
		{"kind": "Secret", "metadata": {"name": "a"}, "data": {"x": "Mg=="}, "stringData": {"y": "3"}}
		{"kind": "StatefulSet", "metadata": {"name": "zookeeper"}} {"kind": "StatefulSet", "metadata": {"name": "kafka"}}`
	set, got, err := parseRendered([]byte(objects), "kafka")
	configMap, secret := got[source{"ConfigMap", "a"}], got[source{"Secret", "a"}]
	if err != nil || !strings.Contains(string(set), `"kafka"`) || string(configMap["x"])+string(secret["x"])+string(secret["y"]) != "123" {
		t.Errorf("%s, %q, %v", set, got, err)
	}
	if _, _, err := parseRendered([]byte(objects), "other"); err == nil || !strings.Contains(err.Error(), "does not render the StatefulSet other") {
		t.Errorf("another chart: %v", err)
	}
}
