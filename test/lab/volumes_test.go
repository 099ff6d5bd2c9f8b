package lab_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/lab"
)

// As in containers, each controller's log directory is a mount point and cannot be renamed. In the
// first revert, every broker stop is a kill, so the broker stays registered until its ZooKeeper
// session expires. The revert must still complete, and the next migration must format the same
// directories again.
func TestRevert_WithMountPointsAndKilledBrokers(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{})
	for _, id := range c.ControllerIDs() {
		dir := c.DataDir(id)
		if err := os.MkdirAll(dir, 0o750); err != nil {
			t.Fatal(err)
		}
		if output, err := exec.Command("mount", "-t", "tmpfs", "-o", "size=256m", "tmpfs", dir).CombinedOutput(); err != nil {
			t.Fatalf("mount a volume (requires root): %v: %s", err, output)
		}
		t.Cleanup(func() {
			if output, err := exec.Command("umount", "-l", dir).CombinedOutput(); err != nil {
				t.Errorf("umount: %v: %s", err, output)
			}
		})
	}
	yaml := c.MigrationsYAML(lab.YAMLOptions{Name: "payments", Soak: "1h", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "3m", CanaryInterval: "500ms"})
	killing := strings.Replace(yaml, `"stop", "{id}"`, `"kill", "{id}"`, 1) // the brokers' commands come first
	if killing == yaml {
		t.Fatalf("no stop command in\n%s", yaml)
	}
	op := newOperatorOf(t, c, "payments", yaml)
	originals := op.files(c.BrokerIDs())
	for _, stops := range []string{killing, yaml} {
		op.drive(6*time.Minute, complete(cluster.Load))
		op.kill()
		if err := os.WriteFile(op.config, []byte(stops), 0o600); err != nil {
			t.Fatal(err)
		}
		op.start()
		op.pardons = 1 // one retry for all brokers that are killed
		op.goesBack(cluster.Initial, originals)
		op.kill()
		if err := os.WriteFile(op.config, []byte(yaml), 0o600); err != nil {
			t.Fatal(err)
		}
		op.start()
	}
}
