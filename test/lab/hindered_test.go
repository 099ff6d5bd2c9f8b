package lab_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"migrator/internal/rehearse/lab"
)

// TestPreflightNamesWhatWouldHinderAWayBack: notices that others left, more than
// Kafka's own client can list, and a login that may only read.
func TestPreflightNamesWhatWouldHinderAWayBack(t *testing.T) {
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
	if blocks, _, said := preflight(ctx, t, config); !slices.Contains(blocks, "MIG431") {
		t.Errorf("a login that may only read: blocks %v\n%s", blocks, said)
	}
	if err := conn.AddAuth("digest", []byte("admin:admin")); err != nil {
		t.Fatal(err)
	}
	if _, err := conn.SetACL("/", zk.WorldACL(zk.PermAll), -1); err != nil {
		t.Fatal(err)
	}

	const piled, atOnce = 160_000, 1000
	for first := 0; first < piled; first += atOnce {
		var ops []any
		for n := range atOnce {
			ops = append(ops, &zk.CreateRequest{Path: fmt.Sprintf("/config/changes/config_change_%010d", first+n+1000),
				Data: []byte(`{"version":2,"entity_path":"topics/orders"}`), Acl: zk.WorldACL(zk.PermAll)})
		}
		if _, err := conn.Multi(ops...); err != nil {
			t.Fatalf("notice %d: %v", first, err)
		}
	}
	_, warnings, said := preflight(ctx, t, config)
	if !slices.Contains(warnings, "MIG249") || !lineMentions(said, "MIG249", "/config/changes", fmt.Sprint(piled)) {
		t.Errorf("%d notices: warnings %v\n%s", piled, warnings, said)
	}
}
