package lab_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"migrator/internal/config"
	"migrator/internal/kafka/release"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/lab"
)

// javaLink is a link to a Java that a test can replace, as update-alternatives does.
type javaLink string

func linkJava(t *testing.T, major string) javaLink {
	t.Helper()
	link := javaLink(filepath.Join(t.TempDir(), "java"))
	link.use(t, major)
	return link
}

// use selects Java 8 or 11, or the lab's own Java if major is empty.
func (l javaLink) use(t *testing.T, major string) {
	t.Helper()
	java := findJava(t)
	if major != "" {
		home, err := filepath.Abs("../../.lab/java-" + major)
		if err != nil {
			t.Fatal(err)
		}
		if out, err := exec.CommandContext(t.Context(), "sh", "java.sh", major, home).CombinedOutput(); err != nil {
			t.Fatalf("install Java %s: %v\n%s", major, err, out)
		}
		java = filepath.Join(home, "bin", "java")
	}
	_ = os.Remove(string(l)) // absent the first time
	if err := os.Symlink(java, string(l)); err != nil {
		t.Fatal(err)
	}
}

// upgradesFrom reverts from the middle of the first roll, and then goes to the end.
func (tr upgrader) upgradesFrom(version string, beforeKafka4 func()) {
	tr.t.Helper()
	tr.nothingInTheWay()
	tr.revertAfterFirstBroker(catalog.Software, plan.FormerSoftware, catalog.Software)
	tr.checkVersion(version, tr.c.BrokerIDs()...)
	tr.driveUntilOffered(catalog.Upgrade)
	beforeKafka4()
	tr.finishAndVerify()
}

func TestOldRelease_24OnJava8ReachesTheNewest(t *testing.T) {
	nightly(t)
	t.Parallel()
	java := linkJava(t, "8")
	// Most such clusters never pinned their protocol version.
	tr := newUpgrader(t, lab.Options{Version: "2.4.1", Java: string(java), Unpinned: true}, config.Documented)
	tr.upgradesFrom("2.4.1", func() { java.use(t, "") })
}

func TestOldRelease_34ReachesTheNewest(t *testing.T) {
	nightly(t)
	t.Parallel()
	newUpgrader(t, lab.Options{Version: "3.4.1"}, config.Documented).upgradesFrom("3.4.1", func() {})
}

func TestOldRelease_28OverSSHWithOldMessageFormats(t *testing.T) {
	nightly(t)
	t.Parallel()
	y := withKafka4Upgrade(t, quick(), config.Documented)
	y.CanaryInterval = "500ms"
	c := startCluster(t, lab.Options{Version: "2.8.2", ExtraBroker: []string{"inter.broker.protocol.version=2.7"}})
	makeTopic(t.Context(), t, adminOf(t, c), 1, 3, map[string]*string{"message.format.version": kadm.StringPtr("0.10.2")}, "legacy")
	client, err := kgo.NewClient(kgo.SeedBrokers(c.Bootstrap()...), kgo.DisableIdempotentWrite())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	if err := client.ProduceSync(t.Context(), &kgo.Record{Topic: "legacy", Value: []byte("format 1")}).FirstErr(); err != nil {
		t.Fatal(err)
	}
	_, configs := startHosts(t, c)
	tr := upgrader{writer: startWriter(t, c), operator: newOperatorOf(t, c, y.Name, overSSH(c, configs, y))}
	tr.upgradesFrom("2.8.2", func() {})

	reader, err := kgo.NewClient(kgo.SeedBrokers(c.Bootstrap()...), kgo.ConsumeTopics("legacy"))
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	ctx, cancel := within(t.Context(), time.Minute)
	defer cancel()
	if got := reader.PollFetches(ctx).Records(); len(got) != 1 || string(got[0].Value) != "format 1" {
		t.Errorf("the record in the old format was read as %v", got)
	}
}

// Each release must be distinguished from its neighbors by its API versions alone (MIG275).
func TestOldRelease_EachPassesPreflight(t *testing.T) {
	nightly(t)
	t.Parallel()
	for _, minor := range []string{"2.5", "2.6", "2.7", "3.0", "3.1", "3.2", "3.3", "3.5"} {
		t.Run(minor, func(t *testing.T) {
			t.Parallel()
			y := withKafka4Upgrade(t, quick(), config.Documented)
			c := startCluster(t, lab.Options{Version: release.LatestPatch(minor), Java: string(linkJava(t, "11"))})
			file := filepath.Join(t.TempDir(), "migrations.yaml")
			y.Software = y.Software[:1]
			write(t, file, c.MigrationsYAML(y))
			(&operator{t: t, name: y.Name, config: file}).nothingInTheWay()
		})
	}
}
