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

// TestKafkaTakesWhatItTookBefore renders whole files in every mode and lets
// Kafka itself read each: one that it took before it must take afterwards.
// MIGRATOR_PROPERTIES names a folder with further files.
func TestKafkaTakesWhatItTookBefore(t *testing.T) {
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
	taken := 0
	var all []made
	for i, said := range kafkaSays(t, files) {
		if said != "ok" {
			t.Logf("%s: Kafka does not take it as it is: %s", files[i], said)
			continue
		}
		taken++
		all = append(all, inEveryMode(t, files[i])...)
	}
	paths := make([]string, len(all))
	for i, m := range all {
		paths[i] = filepath.Join(t.TempDir(), fmt.Sprint(i))
		if err := os.WriteFile(paths[i], m.file, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for i, said := range kafkaSays(t, paths) {
		if said != "ok" {
			t.Errorf("Kafka took %s and refuses what it becomes for %s: %s\n%s", all[i].from, all[i].what, said, all[i].file)
		}
	}
	t.Logf("%d of %d files are taken as they are", taken, len(files))
	if taken == 0 {
		t.Error("none was rendered")
	}
}

// made is a file that a broker's one becomes.
type made struct {
	from, what string
	file       []byte
}

func inEveryMode(t *testing.T, path string) []made {
	t.Helper()
	original, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	s, broker := settingsFor(t, original)
	var all []made
	render := func(what string, node cluster.Node, mode cluster.Mode, from []byte, extra ...configgen.Setting) []byte {
		out, err := configgen.Render(node, mode, from, s, extra)
		if err != nil {
			t.Errorf("%s: %v", path, err)
			return from
		}
		all = append(all, made{path, what, out.File})
		return out.File
	}
	render("KRaft mode", broker, cluster.KRaft, render("migration mode", broker, cluster.ZKMigrating, original))
	controller := render("a controller", s.Quorum.Voters[0], cluster.KRaftMigrating, nil, configgen.Setting{Key: "log.dirs", Value: "/var/lib/kafka/metadata"})
	if controller != nil {
		render("a controller after finalize", s.Quorum.Voters[0], cluster.KRaft, controller)
	}
	return all
}

// settingsFor are those of a cluster whose brokers all have this file.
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

// kafkaSays has a line for each file: "ok" when Kafka takes it.
func kafkaSays(t *testing.T, files []string) []string {
	t.Helper()
	jars, err := lab.EnsureJars(t.Context(), "", os.Stderr)
	if err != nil {
		t.Fatal(err)
	}
	java, err := lab.FindJava(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), java, append([]string{"-cp", filepath.Join(jars.Home, "libs", "*"), "testdata/TakesConfig.java"}, files...)...)
	said, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %s", err, said)
	}
	lines := strings.Split(strings.TrimSuffix(string(said), "\n"), "\n")
	if len(lines) != len(files) {
		t.Fatalf("%d answers for %d files: %s", len(lines), len(files), said)
	}
	return lines
}
