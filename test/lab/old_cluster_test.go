package lab_test

import (
	"context"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kadm"

	"migrator/internal/config"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/configdef"
	"migrator/internal/kafka/release"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/lab"
)

// defaultsOf asks a release's own JARs for each broker config and its default.
func defaultsOf(t *testing.T, version string) map[string]string {
	t.Helper()
	java := findJava(t)
	libs := filepath.Join(jarsFor(t, lab.Options{Version: version}).Home, "libs", "*")
	out, err := exec.CommandContext(t.Context(), java, "-cp", libs, "../../internal/kafka/configdef/testdata/Defaults.java").Output()
	if err != nil {
		t.Fatalf("Kafka %s: %v: %s", version, err, out)
	}
	defaults := map[string]string{}
	for line := range strings.Lines(string(out)) {
		key, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "\t")
		defaults[key] = value
	}
	return defaults
}

func TestOldCluster_TheTableOfChangesMatchesTheJARs(t *testing.T) {
	nightly(t)
	t.Parallel()
	bridge := defaultsOf(t, lab.DefaultVersion)
	var want strings.Builder
	for _, minor := range strings.Fields("2.4 2.5 2.6 2.7 2.8 3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8") {
		old := defaultsOf(t, release.LatestPatch(minor))
		for _, key := range slices.Sorted(maps.Keys(old)) {
			if now, kept := bridge[key]; !kept {
				fmt.Fprintf(&want, "%s\t%s\tremoved\t%s\n", minor, key, old[key])
			} else if now != old[key] {
				fmt.Fprintf(&want, "%s\t%s\tchanged\t%s\n", minor, key, old[key])
			}
		}
	}
	if diff := cmp.Diff(want.String(), configdef.OlderTable()); diff != "" {
		t.Errorf("internal/kafka/configdef/older.go (-Kafka's +ours); put Kafka's lines there:\n%s", diff)
	}
}

// withLegacyListeners configures the brokers as the manual of Kafka 0.8 did.
func withLegacyListeners(_ context.Context, c *lab.Cluster) error {
	listeners := regexp.MustCompile(`(?m)^listeners=PLAINTEXT://(.*):(\d+)\nadvertised.listeners=.*$`)
	for _, id := range c.BrokerIDs() {
		file, err := os.ReadFile(c.PropertiesPath(id))
		if err != nil {
			return err
		}
		if err := os.WriteFile(c.PropertiesPath(id), listeners.ReplaceAll(file, []byte("host.name=$1\nport=$2\nadvertised.host.name=localhost")), 0o600); err != nil {
			return err
		}
	}
	return nil
}

// seenByClients is each broker's address, and the ID of the topic orders.
func (tr upgrader) seenByClients() (addresses []string, topicID string) {
	tr.t.Helper()
	m, err := adminOf(tr.t, tr.c).Metadata(tr.t.Context(), "orders")
	if err != nil {
		tr.t.Fatal(err)
	}
	for _, b := range m.Brokers {
		addresses = append(addresses, fmt.Sprintf("%d=%s:%d", b.NodeID, b.Host, b.Port))
	}
	return addresses, m.Topics["orders"].ID.String()
}

// dropTopicID rewrites the znode of orders as an admin tool from before Kafka 2.8 does.
func (tr upgrader) dropTopicID() {
	tr.t.Helper()
	conn := connectZooKeeper(tr.t, tr.c)
	defer conn.Close()
	put(tr.t, conn, "/brokers/topics/orders", func(now string) []byte {
		partitions := regexp.MustCompile(`"partitions":\{[^}]*\}`).FindString(now)
		return []byte(`{"version":1,` + partitions + `}`)
	})
}

func (tr upgrader) repairs() {
	tr.t.Helper()
	exit, out, errs := tr.run("migration", "repair", tr.name)
	digest := regexp.MustCompile(`--digest (\w+)`).FindStringSubmatch(out + errs)
	if tr.t.Log(out, errs); exit != 4 || digest == nil {
		tr.t.Fatalf("repair without an approval exited %d", exit)
	}
	tr.t.Log(tr.must("migration", "repair", tr.name, "--digest", digest[1]))
}

func (op *operator) preflightBlocks(want ...string) {
	op.t.Helper()
	blocks, _, said := preflight(op.t.Context(), op.t, op.config)
	if op.t.Log(said); !slices.Equal(slices.Compact(blocks), want) {
		op.t.Fatalf("preflight blocks with %v, want %v", blocks, want)
	}
}

func (tr upgrader) lostNoRecord() {
	tr.t.Helper()
	ackedAgain(tr.t.Context(), tr.t, tr.writer, 3)
	v, err := tr.writer.Verify(tr.t.Context())
	if tr.t.Logf("%d records acknowledged, %d read back", v.Acked, v.ReadBack); err != nil || v.ReadBack != v.Acked || v.Acked == 0 {
		tr.t.Errorf("records were lost: %v", err)
	}
}

func TestOldCluster_28KeepsItsAddressesAndTopicIDs(t *testing.T) {
	nightly(t)
	t.Parallel()
	y := withKafka4Upgrade(t, quick(), config.Documented)
	y.Software = y.Software[:1]
	c := startCluster(t, lab.Options{Version: "2.8.2", ExtraBroker: []string{"quota.producer.default=1048576"}, BeforeBrokers: withLegacyListeners})
	tr := upgrader{writer: startWriter(t, c), operator: newOperator(t, c, y)}
	addresses, topicID := tr.seenByClients()
	starts := tr.starts(c.BrokerIDs())
	tr.preflightBlocks("MIG455")
	quota := kadm.AlterClientQuotaEntry{Entity: kadm.ClientQuotaEntity{{Type: "client-id"}}, Ops: []kadm.AlterClientQuotaOp{{Key: "producer_byte_rate", Value: 1048576}}}
	if _, err := adminOf(t, c).AlterClientQuotas(t.Context(), []kadm.AlterClientQuotaEntry{quota}); err != nil {
		t.Fatal(err)
	}
	tr.preflightBlocks()

	tr.dropTopicID()
	tr.preflightBlocks("MIG212")
	tr.repairs()
	tr.preflightBlocks()
	tr.startedSince(starts, 0)

	// The tool runs again after each plan's preflight, before the controller has restarted.
	for _, name := range []string{catalog.Software, string(cluster.Load)} {
		tr.drive(10*time.Minute, func(s status.Status) bool { return s.Step != nil && s.Plan.Name == name && s.Step.Kind == plan.Roll })
		tr.dropTopicID()
		tr.driveUntilGateFails(gates.TopicIDsStored, "orders")
		t.Log(tr.must("status", tr.name))
		tr.repairs()
	}
	tr.drive(10*time.Minute, finished)
	t.Log(tr.must("migration", "history", tr.name))
	if now, id := tr.seenByClients(); !slices.Equal(now, addresses) || id != topicID {
		t.Errorf("clients saw %v and topic ID %s, and now see %v and %s", addresses, topicID, now, id)
	}
	tr.lostNoRecord()
}

// releaseWithoutTranslation kept the configs that Kafka 3.0 removed, and recorded no broker's endpoints.
const releaseWithoutTranslation = "06859616"

func TestOldCluster_APlanOfAnEarlierReleaseIsOfferedAgain(t *testing.T) {
	nightly(t)
	t.Parallel()
	earlier := buildRelease(t, releaseWithoutTranslation)
	y := withKafka4Upgrade(t, quick(), config.Documented)
	y.Software = y.Software[:1]
	// The approved files keep port, which today's plan removes.
	c := startCluster(t, lab.Options{Version: "2.8.2", ExtraBroker: []string{"port={port}"}})
	tr := upgrader{writer: startWriter(t, c), operator: servedBy(t, earlier, c, y.Name, c.MigrationsYAML(y))}
	tr.drive(5*time.Minute, func(s status.Status) bool {
		return s.Step != nil && s.Plan.Name == catalog.Software && s.Step.Kind == plan.Roll && s.Step.StoppedNode()
	})

	tr.kill()
	tr.release = ""
	tr.start()
	tr.drive(5*time.Minute, func(s status.Status) bool { return s.Blocked != nil && (s.Plan == nil || !s.Plan.Running) })
	tr.must("retry", tr.name)
	offered := tr.drive(5*time.Minute, func(s status.Status) bool { return s.RunStatus == status.NeedsApproval })
	if offered.Plan.Name != catalog.Software {
		t.Fatalf("the remaining steps are not offered: %s", offered.Story.Headline)
	}
	tr.drive(5*time.Minute, func(s status.Status) bool {
		return s.RunStatus == status.NeedsApproval && s.Plan.Name != catalog.Software
	})
	tr.lostNoRecord()
}
