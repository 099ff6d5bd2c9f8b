package lab_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/lab"
)

// TestAWayBackWhereABrokerFreezesItsISR: once the ZooKeeper controller is back, a
// broker loses the thread that asks for changes of the ISR as it wants to take back
// the replicas of the first one that is restarted. Nobody is needed all the same.
func TestAWayBackWhereABrokerFreezesItsISR(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{JVM: []string{"-javaagent:" + orphanAgent(t)}})
	op := newOperator(t, c, lab.YAMLOptions{Name: "payments", Soak: "1h", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "2m"})
	originals := op.files(c.BrokerIDs())
	op.drive(5*time.Minute, complete(cluster.Load))
	started := op.starts(c.BrokerIDs())
	var order []int32
	for _, s := range op.wayBack(cluster.Initial).Steps {
		if strings.HasPrefix(s.ID, "back-to-zookeeper-") {
			order = append(order, s.Batch...)
		}
	}
	// The new ZooKeeper controller is restarted last, so either of the first two may go first.
	victim := order[len(order)-1]
	wish := filepath.Join(filepath.Dir(c.PropertiesPath(victim)), "orphan")
	if err := os.WriteFile(wish, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	op.until("the broker is prepared", 10*time.Second, func() bool { _, err := os.Stat(wish); return os.IsNotExist(err) })
	op.goesBack(cluster.Initial, originals)
	log, err := os.ReadFile(c.LogPath(victim, "server.log"))
	if err != nil || !bytes.Contains(log, []byte("alter-partition-channel-manager]: Error due to")) {
		t.Errorf("broker %d did not lose its thread, %v", victim, err)
	}
	op.startedSince(started, 1)
}

// orphanAgent builds testdata/Orphan.java.
func orphanAgent(t *testing.T) string {
	t.Helper()
	jars, err := lab.EnsureJars(t.Context(), "", os.Stderr)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	manifest, agent := filepath.Join(dir, "manifest"), filepath.Join(dir, "orphan.jar")
	if err := os.WriteFile(manifest, []byte("Premain-Class: Orphan\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, argv := range [][]string{
		{"javac", "-cp", filepath.Join(jars.Home, "libs", "*"), "-d", filepath.Join(dir, "classes"), "testdata/Orphan.java"},
		{"jar", "cfm", agent, manifest, "-C", filepath.Join(dir, "classes"), "."},
	} {
		if said, err := exec.CommandContext(t.Context(), argv[0], argv[1:]...).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", strings.Join(argv, " "), err, said)
		}
	}
	return agent
}
