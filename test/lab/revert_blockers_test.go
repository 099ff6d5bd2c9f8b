package lab_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"migrator/internal/rehearse/lab"
)

// Two conditions would prevent a revert: read-only ZooKeeper credentials, and more change
// notifications than Kafka's ZooKeeper client can list.
func TestPreflight_ReportsRevertBlockers(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{})
	ctx, cancel := within(t.Context(), 5*time.Minute)
	defer cancel()
	config := writeFile(t, c.MigrationsYAML(lab.YAMLOptions{Name: "payments", PollInterval: "200ms"}))
	conn := connectZooKeeper(t, c)

	_, stat, err := conn.GetACL("/")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := conn.SetACL("/", append(zk.WorldACL(zk.PermRead), zk.DigestACL(zk.PermAll, "admin", "admin")...), stat.Aversion); err != nil {
		t.Fatal(err)
	}
	if blocks, _, output := preflight(ctx, t, config); !slices.Contains(blocks, "MIG431") {
		t.Errorf("read-only credentials: blocks %v\n%s", blocks, output)
	}
	if err := conn.AddAuth("digest", []byte("admin:admin")); err != nil {
		t.Fatal(err)
	}
	if _, err := conn.SetACL("/", zk.WorldACL(zk.PermAll), -1); err != nil {
		t.Fatal(err)
	}

	const notifications, batchSize = 160_000, 1000
	for first := 0; first < notifications; first += batchSize {
		var ops []any
		for n := range batchSize {
			ops = append(ops, &zk.CreateRequest{Path: fmt.Sprintf("/config/changes/config_change_%010d", first+n+1000),
				Data: []byte(`{"version":2,"entity_path":"topics/orders"}`), Acl: zk.WorldACL(zk.PermAll)})
		}
		if _, err := conn.Multi(ops...); err != nil {
			t.Fatalf("create change notification %d: %v", first, err)
		}
	}
	_, warnings, output := preflight(ctx, t, config)
	if !slices.Contains(warnings, "MIG249") || !lineMentions(output, "MIG249", "/config/changes", fmt.Sprint(notifications)) {
		t.Errorf("%d change notifications: warnings %v\n%s", notifications, warnings, output)
	}
}
