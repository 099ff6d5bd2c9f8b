package trial

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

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
		argv := append([]string{"-c", strings.ReplaceAll(FakeJava, Dir, dir), "java"}, strings.Fields(strings.ReplaceAll(tt.args, "FILE", file))...)
		err := exec.CommandContext(t.Context(), "sh", argv...).Run()
		if got, _ := os.ReadFile(filepath.Join(dir, tt.result)); err != nil || string(got) != tt.want {
			t.Errorf("%s: %q, %v", tt.args, got, err)
		}
	}
}

func TestCase_Fault(t *testing.T) {
	const file = "node.id=1\nprocess.roles=broker\n"
	harmless := func(key string) bool { return key == "zookeeper.connect" }
	for name, tt := range map[string]struct {
		trial                 Case
		formatted, file, want string
	}{
		"as planned":                      {Case{Empty: true}, "the-id", file, ""},
		"a random cluster ID":             {Case{Empty: true}, "random", file, `with the cluster ID "random" instead of "the-id"`},
		"a secret in another config":      {Case{}, "", "node.id=1\nprocess.roles=hunter2", `process.roles is "[redacted]"`},
		"Kafka is not started":            {Case{}, "", "", "does not start Kafka"},
		"a leftover during the migration": {Case{}, "", file + "zookeeper.connect=zk", "zookeeper.connect is set"},
		"a chart with ZooKeeper":          {Case{Harmless: harmless}, "", file + "zookeeper.connect=zk", ""},
		"a chart in migration mode":       {Case{Harmless: harmless}, "", file + "zookeeper.metadata.migration.enable=true", "migration.enable is set"},
		"a chart that does not format":    {Case{MustFormat: true, Empty: true}, "", file, "does not format the volume"},
	} {
		tt.trial.Planned = map[string]string{"node.id": "1", "process.roles": "broker"}
		if got := tt.trial.Fault("the-id", tt.formatted, []byte(tt.file), Secrets{Values: []string{"hunter2"}}); !strings.Contains(got, tt.want) || (got == "") != (tt.want == "") {
			t.Errorf("%s: %q, want %q", name, got, tt.want)
		}
	}
}

func TestExit_HasNoSecret(t *testing.T) {
	s := Secrets{Values: []string{"hunter4,hunter5\n", "a=b\nssl.key.password=hunter6\n", "hunter'7", "hunter8\nhunter9\n"}}.
		With(map[string]string{"ssl.key.password": "hunter2", "sasl.jaas.config": `M required user_a="hunter3";`})
	got := s.Exit(1, "one\n\x1b[1mtwo\n\n+ tool hunter2 hunter3 hunter5 hunter6 'hunter'\\''7' hunter9\npassword=other\n")
	if !strings.HasPrefix(got, `exits with code 1 after "two | + tool`) || strings.Contains(got, "hunter") || strings.Contains(got, "other") {
		t.Error(got)
	}
}
