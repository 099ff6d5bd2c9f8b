package lab_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/lab"
)

// The test renders complete properties files in every mode and has Kafka parse them. If Kafka
// accepts the original, it must accept every rendering. MIGRATOR_PROPERTIES names a directory of
// additional files.
func TestRender_KafkaAcceptsEveryMode(t *testing.T) {
	nightly(t)
	t.Parallel()
	files, err := filepath.Glob("testdata/brokers/*.properties")
	if err != nil || len(files) == 0 {
		t.Fatalf("%d files: %v", len(files), err)
	}
	if more := os.Getenv("MIGRATOR_PROPERTIES"); more != "" {
		found, err := filepath.Glob(filepath.Join(more, "*.properties"))
		if err != nil || len(found) == 0 {
			t.Fatalf("%d files in %s: %v", len(found), more, err)
		}
		files = append(files, found...)
	}
	accepted := 0
	var all []renderedFile
	for i, output := range validateWithKafka(t, files) {
		if output != "ok" {
			t.Logf("%s: Kafka rejects the original file: %s", files[i], output)
			continue
		}
		accepted++
		all = append(all, renderInEveryMode(t, files[i])...)
	}
	paths := make([]string, len(all))
	for i, m := range all {
		paths[i] = filepath.Join(t.TempDir(), fmt.Sprint(i))
		if err := os.WriteFile(paths[i], m.file, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for i, output := range validateWithKafka(t, paths) {
		if output != "ok" {
			t.Errorf("Kafka accepts %s but rejects the file rendered for %s: %s\n%s", all[i].from, all[i].what, output, all[i].file)
		}
	}
	t.Logf("Kafka accepts %d of %d original files", accepted, len(files))
	if accepted == 0 {
		t.Error("no file was rendered")
	}
}

// renderedFile is a file that was rendered from a broker's original file.
type renderedFile struct {
	from, what string
	file       []byte
}

func renderInEveryMode(t *testing.T, path string) []renderedFile {
	t.Helper()
	original, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	s, broker := settingsFor(t, original)
	var all []renderedFile
	render := func(what string, node cluster.Node, mode cluster.Mode, from []byte, extra ...configgen.Setting) []byte {
		out, err := configgen.Render(node, mode, from, s, extra)
		if err != nil {
			t.Errorf("%s: %v", path, err)
			return from
		}
		all = append(all, renderedFile{path, what, out.File})
		return out.File
	}
	render("KRaft mode", broker, cluster.KRaft, render("migration mode", broker, cluster.ZKMigrating, original))
	controller := render("a controller", s.Quorum.Voters[0], cluster.KRaftMigrating, nil, configgen.Setting{Key: "log.dirs", Value: "/var/lib/kafka/metadata"})
	if controller != nil {
		render("a controller after finalize", s.Quorum.Voters[0], cluster.KRaft, controller)
	}
	return all
}

// settingsFor returns the render settings of a cluster whose brokers all have this file.
func settingsFor(t *testing.T, original []byte) (configgen.Settings, cluster.Node) {
	t.Helper()
	const version = "3.9.2"
	doc, err := configgen.Parse(original)
	if err != nil {
		t.Fatal(err)
	}
	ibp, err := configgen.EffectiveIBP(original, version)
	if err != nil {
		t.Fatal(err)
	}
	ib, err := configgen.FromBroker(original)
	if err != nil {
		t.Fatal(err)
	}
	id := int32(1)
	for _, key := range []string{"broker.id", "node.id"} {
		if value, ok := doc.Value(key); ok && strings.TrimSpace(value) != "-1" {
			if _, err := fmt.Sscan(value, &id); err != nil {
				t.Fatal(err)
			}
		}
	}
	connect, _ := doc.Value("zookeeper.connect")
	s := configgen.Settings{ZooKeeperConnect: connect, KafkaVersion: version, MetadataVersion: ibp, InterBroker: ib,
		Quorum: configgen.Quorum{Mode: configgen.StaticQuorum, ListenerName: "KRAFT_CONTROLLER", ListenerProtocol: "PLAINTEXT"}}
	for i := range int32(3) {
		s.Quorum.Voters = append(s.Quorum.Voters, cluster.Node{ID: id + 100 + i, Role: cluster.Controller, Host: fmt.Sprintf("c%d.example", i+1), Port: 19093})
	}
	return s, cluster.Node{ID: id, Role: cluster.Broker}
}

// validateWithKafka returns one line for each file, which is "ok" if Kafka accepts the file.
func validateWithKafka(t *testing.T, files []string) []string {
	t.Helper()
	jars, err := lab.EnsureJars(t.Context(), "", os.Stderr)
	if err != nil {
		t.Fatal(err)
	}
	java := findJava(t)
	cmd := exec.CommandContext(t.Context(), java, append([]string{"-cp", filepath.Join(jars.Home, "libs", "*"), "testdata/TakesConfig.java"}, files...)...)
	output, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	lines := strings.Split(strings.TrimSuffix(string(output), "\n"), "\n")
	if len(lines) != len(files) {
		t.Fatalf("%d results for %d files: %s", len(lines), len(files), output)
	}
	return lines
}
