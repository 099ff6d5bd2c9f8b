package lab_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/lab"
	"migrator/internal/remote"
)

// Real Ansible and Hiera read the exported files, and the manual's playbook is the dry run.
// The nodes also have a delivery command, which fails once for a controller and once for a broker.
func TestHandOver_TheLastThawWaitsForCurrentTemplates(t *testing.T) {
	nightly(t)
	t.Parallel()
	const secret = "not-for-export"
	c := startCluster(t, lab.Options{Brokers: 3, Controllers: 3})
	dir := t.TempDir()
	write := func(name, text string) string {
		t.Helper()
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	inventory := write("inventory.yaml", "all: {hosts: {127.0.0.1: }, vars: {ansible_connection: local, kafka_secrets: {plugin_password: "+secret+"}}}\n")
	playbook, err := filepath.Abs("../../docs/examples/kafka-files.yaml")
	if err != nil {
		t.Fatal(err)
	}
	deliver := fmt.Sprintf(`      deliver: {command: [sh, -c, 'cat > "$0.json" && test -e "$0.tried" || { touch "$0.tried"; test {id} != 2 -a {id} != 3002; }', "%s/delivered-{id}"]}
`, dir)
	settings := fmt.Sprintf(`      settings: [{key: plugin.password, value: {file: %q}}, {key: plugin.format, value: "{%% raw %%} %%{ x }"}]
`, write("secret", secret))
	yaml := strings.NewReplacer("    broker_defaults:\n", "    broker_defaults:\n"+deliver+settings, "    controller_defaults:\n", "    controller_defaults:\n"+deliver).
		Replace(c.MigrationsYAML(lab.YAMLOptions{Soak: "5s", DrillKinds: []string{"clean"}, CanaryInterval: "500ms"}))
	yaml += fmt.Sprintf("    hooks:\n      dry_run: [ansible-playbook, --check, --diff, -i, %q, %q]\n      thaw: [sh, -c, 'echo $MIGRATOR_PLAN > $0', %s/thawed]\n", inventory, playbook, dir)
	config := write("migrations.yaml", yaml)
	op := newOperatorOf(t, c, "lab", yaml)
	mustRun := func(args ...string) string {
		t.Helper()
		if !slices.Contains(args, "export") {
			args = append(args, "--server", "http://"+op.listen)
		}
		exit, out, complaint := runMigratorWith(t.Context(), t, op.env, args...)
		if exit != 0 || strings.Contains(out, secret) {
			t.Fatalf("%v: exit %d\n%s%s", args, exit, out, complaint)
		}
		return out
	}
	blocked := func(kind plan.ActionKind, value string) {
		t.Helper()
		s := op.drive(10*time.Minute, func(s status.Status) bool { return s.RunStatus == status.Blocked || finished(s) })
		if text, _ := json.Marshal(s); failedAction(s).Kind != kind || !mentionsAll(s.Blocked.What, value) || strings.Contains(string(text), secret) {
			t.Fatalf("want it blocked at the action %s with %q: %s", kind, value, s.Story.Headline)
		}
		t.Log(mustRun("status"))
	}
	retry := func() {
		t.Helper()
		mustRun("retry")
		op.until("the retry has begun", time.Minute, func() bool { return op.status().RunStatus != status.Blocked })
	}
	mustRun("migration", "export", "--config", config, "--phase", "load", "--format", "ansible", "--out", dir+"/host_vars")
	before := mustRun("migration", "export", "--config", config)

	for _, node := range []string{"3002", "2"} {
		blocked(plan.Write, "write-"+node)
		if _, err := os.Stat(dir + "/delivered-" + node + ".tried"); err != nil {
			t.Fatalf("the write failed before its delivery: %v", err)
		}
		retry()
	}
	blocked(plan.DryRunHook, c.Dir())
	if thawed, _ := os.ReadFile(dir + "/thawed"); string(thawed) != "dual-write\n" {
		t.Fatalf("the last thaw was that of %q", thawed)
	}
	if err := os.RemoveAll(dir + "/host_vars"); err != nil {
		t.Fatal(err)
	}
	mustRun("migration", "export", "--config", config, "--format", "ansible", "--out", dir+"/host_vars")
	retry()
	op.drive(3*time.Minute, finished)
	if thawed, _ := os.ReadFile(dir + "/thawed"); string(thawed) != "finalize\n" {
		t.Errorf("the last thaw was that of %q", thawed)
	}

	mustRun("migration", "export", "--config", config, "--format", "hiera", "--out", dir+"/hiera")
	write("hiera/common.yaml", "kafka_secrets::plugin_password: "+secret+"\n")
	hierarchy := write("hiera.yaml", fmt.Sprintf(":backends: [yaml]\n:hierarchy: [127.0.0.1, common]\n:yaml:\n  :datadir: %s/hiera\n", dir))
	looked, err := exec.CommandContext(t.Context(), "hiera", "--config", hierarchy, "--format", "json", "migrator::nodes").Output()
	var nodes []struct{ Path, File string }
	if err != nil || json.Unmarshal(looked, &nodes) != nil || len(nodes) != 6 {
		t.Fatalf("hiera: %v: %s", err, looked)
	}
	for _, n := range nodes {
		file, _ := os.ReadFile(n.Path)
		if string(file) != n.File {
			t.Errorf("Hiera has another %s:\n%s", n.Path, n.File)
		}
		if !strings.Contains(before, remote.Sum(file)) {
			t.Errorf("%s is not the file that was exported before the migration", n.Path)
		}
	}
}
