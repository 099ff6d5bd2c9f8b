package kube

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/config"
	"migrator/internal/configgen"
)

func workloadOf(t *testing.T, spec string) workload {
	t.Helper()
	w := workload{properties: "/etc/kafka/server.properties"}
	if err := json.Unmarshal([]byte(spec), &w.Spec.Template.Spec); err != nil {
		t.Fatal(err)
	}
	w.main = w.spec().Containers[0]
	return w
}

const (
	configMount = `"volumeMounts": [{"name": "config", "mountPath": "/etc/kafka"}]`
	fileSpec    = `{"containers": [{` + configMount + `}], "initContainers": [{` + configMount + `}], "volumes": [{"name": "config", "emptyDir": {}}]}`
	envSpec     = `{"containers": [{"command": ["run"], "env": [{"name": "KAFKA_ZOOKEEPER_CONNECT"}]}]}`
)

func TestLayout(t *testing.T) {
	for spec, want := range map[string]string{
		fileSpec: "file",
		envSpec:  "variables",
		strings.Replace(fileSpec, "emptyDir", "configMap", 1):   "all pods share",
		strings.Replace(envSpec, `"command": ["run"], `, "", 1): "has no `command`",
		`{"containers": [{"command": ["run"]}]}`:                "is neither written",
	} {
		layout, err := workloadOf(t, spec).layout()
		if string(layout) != want && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%s: %q, %v; want %q", spec, layout, err, want)
		}
	}
}

// runScript runs a script of the pod template, with dir in place of the Secret's mount.
func runScript(t *testing.T, script string, entries map[string][]byte, args ...string) (string, error) {
	t.Helper()
	if strings.Contains(script, "$(") || strings.Contains(script, "$$") {
		t.Fatal("Kubernetes would expand a part of the script")
	}
	dir := t.TempDir()
	for name, data := range entries {
		if err := os.WriteFile(filepath.Join(dir, name), data, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	// A script that would wait is terminated instead, as by the deletion of its pod.
	script = "sleep() { kill -TERM $$; }\n" + strings.ReplaceAll(script, mountDir+"/", dir+"/")
	cmd := exec.CommandContext(t.Context(), "sh", append([]string{"-c", script, "migrator"}, args...)...)
	cmd.Env = append(os.Environ(), podEnv+"=kafka-0", "KAFKA_ZOOKEEPER_CONNECT=zk")
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func TestInitScript_HoldsUnlessItsOwnEntrySaysRun(t *testing.T) {
	for _, entries := range []map[string][]byte{nil, {"kafka-0.state": []byte("hold\n")}, {"kafka-1.state": []byte("run\n")}} {
		if out, err := runScript(t, initScript, entries, ""); err == nil || !strings.Contains(out, "keeps this pod stopped") {
			t.Errorf("%q: %q, %v", entries, out, err)
		}
	}
}

func TestInitScript_AppliesTheChanges(t *testing.T) {
	const original = "# a comment \\\r\n broker.id : 1\r\nzookeeper.connect=a,\\\r\n  b\r\nzookeeper.connect.x=C:\\\\\r\nmap=A,\\\n  broker.id=kept\nlisteners=A://$HOST:1"
	const planned = "zookeeper.connect.x=C:\\\\\nmap=A,broker.id=kept\nlisteners=A://$HOST:1\nnode.id=1\nodd=$(id) 'q' \\\\\n"
	n := &Node{Pod: config.Pod{Name: "kafka-0"}}
	entries, err := n.entries(workloadOf(t, fileSpec), "", []byte(original), []byte(planned))
	file := filepath.Join(t.TempDir(), "server.properties")
	if err != nil || os.WriteFile(file, []byte(original), 0o600) != nil {
		t.Fatal(err)
	}
	entries["kafka-0.state"] = []byte("run\n")
	want, _ := configgen.Values([]byte(planned))
	for range 2 { // the kubelet may run an init container again
		if out, err := runScript(t, initScript, entries, file); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		edited, _ := os.ReadFile(file)
		got, _ := configgen.Values(edited)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatalf("%s\n%s", diff, edited)
		}
	}
}

func TestExportScript_PassesValuesLiterally(t *testing.T) {
	n := &Node{Pod: config.Pod{Name: "kafka-0"}}
	entries, err := n.entries(workloadOf(t, envSpec), "the-id", []byte("zookeeper.connect=zk\n"), []byte("process.roles=broker\nodd=$(id) `id` 'q'\n"))
	if err != nil {
		t.Fatal(err)
	}
	out, err := runScript(t, exportScript, entries, "sh", "-c", `echo "$KAFKA_ODD|$CLUSTER_ID|${KAFKA_ZOOKEEPER_CONNECT-unset}"`)
	if out != "$(id) `id` 'q'|the-id|unset\n" {
		t.Errorf("%q, %v", out, err)
	}
	if out, err := runScript(t, exportScript, nil, "echo", "started"); err == nil || strings.Contains(out, "started") {
		t.Errorf("without its entry, the container starts: %q", out)
	}
}

func TestBashEnv_GivesBitnamisEntrypointTheClusterID(t *testing.T) {
	w := workloadOf(t, strings.ReplaceAll(fileSpec, "/etc/kafka", bitnamiDir))
	w.properties = bitnamiDir + "/server.properties"
	if added, _ := json.Marshal(w.additions(InitFile)); !strings.Contains(string(added), `"path":"/spec/template/spec/containers/0/env/-","value":{"name":"BASH_ENV"`) {
		t.Errorf("BASH_ENV does not follow the pod's name: %s", added)
	}
	const original = "zookeeper.connect=zk\n"
	for file, want := range map[string]string{original: "|true\n", "process.roles=broker\n": "the-id|false\n"} {
		entries, err := (&Node{Pod: config.Pod{Name: "kafka-0"}}).entries(w, "the-id", []byte(original), []byte(file))
		if err != nil {
			t.Fatal(err)
		}
		out, err := runScript(t, `BASH_ENV=/migrator/kafka-0.env KAFKA_ZOOKEEPER_BOOTSTRAP_SCRAM_USERS=true bash -c "$1"`, entries, `echo "$KAFKA_KRAFT_CLUSTER_ID|$KAFKA_ZOOKEEPER_BOOTSTRAP_SCRAM_USERS"`)
		if out != want {
			t.Errorf("%q: %q, %v", file, out, err)
		}
	}
}
