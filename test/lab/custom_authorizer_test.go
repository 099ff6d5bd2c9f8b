package lab_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/lab"
)

func TestCustomAuthorizer_ChangesItsClassWithTheMode(t *testing.T) {
	nightly(t)
	t.Parallel()
	const key, inZooKeeper, inKRaft = "authorizer.class.name", "example.ZooKeeperAuthorizer", "example.KRaftAuthorizer"
	kafka := installation(t, lab.DefaultVersion)
	runScript(t, `out=$(mktemp -d); javac --release 8 -nowarn -d "$out" -cp "$1/libs/*" testdata/authorizer/*.java
		jar cf "$1/libs/authorizer.jar" -C "$out" example; rm -r "$out"`, kafka.Home)
	c := startCluster(t, lab.Options{ExtraBroker: []string{key + "=" + inZooKeeper, "super.users=User:ANONYMOUS"},
		BeforeBrokers: func(_ context.Context, c *lab.Cluster) (err error) {
			for _, id := range slices.Concat(c.BrokerIDs(), c.ControllerIDs()) {
				link := filepath.Join(c.Dir(), "nodes", strconv.Itoa(int(id)), "kafka")
				err = errors.Join(err, os.Remove(link), os.Symlink(kafka.Home, link))
			}
			return err
		}})
	y := quick()
	y.Name = "payments"
	op := newOperatorOf(t, c, y.Name, strings.Replace(c.MigrationsYAML(y), "    broker_defaults:\n",
		"    broker_defaults:\n      settings: [{key: "+key+", value: "+inKRaft+", modes: [kraft]}]\n", 1))
	rule := describeTopics(byLogin("alice"))
	changeACLs(op, adminOf(t, c).CreateACLs, rule)
	originals := op.files(c.BrokerIDs())
	runs := func(broker string) {
		t.Helper()
		for id, want := range map[int32]string{1: broker, 3001: inKRaft} {
			if got, _ := op.property(id, key); got != want {
				t.Errorf("node %d has the authorizer %s, want %s", id, got, want)
			}
		}
		found, err := adminOf(t, c).DescribeACLs(t.Context(), rule.AllowHosts("*"))
		if err != nil || !slices.ContainsFunc(found, func(r kadm.DescribeACLsResult) bool { return len(r.Described) == 1 }) {
			t.Errorf("with %s, the ACLs are %+v, %v", broker, found, err)
		}
	}
	op.drive(5*time.Minute, offers(string(cluster.Hybrid)))
	runs(inZooKeeper)
	op.drive(5*time.Minute, offers(string(cluster.DualWrite)))
	runs(inKRaft)
	op.goesBack(cluster.Initial, originals)
}
