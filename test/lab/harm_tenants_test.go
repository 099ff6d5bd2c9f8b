package lab_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kadm"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/rehearse/lab"
)

// withSCRAMListener adds a listener for tenants. The nodes and migrator use the one without a login.
func withSCRAMListener(o lab.Options) lab.Options {
	const listeners = "PLAINTEXT://127.0.0.1:{port},SASL_PLAINTEXT://127.0.0.1:{port1}"
	o.MorePorts = 1
	o.ExtraBroker = append(o.ExtraBroker, "listeners="+listeners, "advertised.listeners="+listeners,
		"sasl.enabled.mechanisms=SCRAM-SHA-256", "listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config="+scramModule+";",
		"authorizer.class.name="+aclAuthorizer, "super.users=User:ANONYMOUS")
	return o
}

// withShortSnapshots makes a snapshot interval pass in five seconds instead of an hour, and the
// controllers' retention in 30 seconds instead of a week.
func withShortSnapshots(o lab.Options) lab.Options {
	const interval = "metadata.log.max.snapshot.interval.ms=5000"
	o.ExtraBroker = append(o.ExtraBroker, interval)
	o.ExtraController = append(o.ExtraController, interval, "metadata.max.retention.ms=30000", "metadata.log.segment.ms=10000")
	return o
}

func startTenants(t *testing.T, o lab.Options) *tenants {
	o.Brokers = 2
	c := startCluster(t, withSCRAMListener(o))
	all := &tenants{admin: adminOf(t, c), op: newOperator(t, c, payments())}
	for i := range 10 {
		all.add(fmt.Sprint("app-", i))
	}
	return all
}

func (all *tenants) deleteUsers(names ...string) {
	all.op.t.Helper()
	var deletions []kadm.DeleteSCRAM
	for _, name := range names {
		deletions = append(deletions, kadm.DeleteSCRAM{User: name, Mechanism: kadm.ScramSha256})
	}
	results, err := all.admin.AlterUserSCRAMs(all.op.t.Context(), deletions, nil)
	all.check(err, results.Error())
	all.names = slices.DeleteFunc(all.names, func(name string) bool { return slices.Contains(names, name) })
}

// outlastSnapshots waits for more than six intervals of withShortSnapshots, at two metadata records a second.
func (op *operator) outlastSnapshots() {
	offset := func() int64 { return observedFact[struct{ HighWatermark int64 }](op, "Log").HighWatermark }
	var from int64
	op.until("the metadata log is known", time.Minute, func() bool { from = offset(); return from > 0 })
	op.until("every controller has written snapshots", time.Minute, func() bool { return offset() > from+80 })
}

// outlastRetention restarts the service when the controllers have deleted the records so far, which
// makes those records as old for migrator as the hours would. The brokers still have them.
func (op *operator) outlastRetention() {
	op.t.Helper()
	offset := observedFact[struct{ HighWatermark int64 }](op, "Log").HighWatermark
	for _, id := range op.c.ControllerIDs() {
		dir, _ := op.property(id, "log.dirs")
		op.until("the old segments are deleted", 3*time.Minute, func() bool {
			segments, _ := filepath.Glob(filepath.Join(dir, "__cluster_metadata-0", "*.log")) // the pattern is valid
			return offset > 0 && len(segments) > 0 && filepath.Base(segments[0]) > fmt.Sprintf("%020d.log", offset)
		})
	}
	op.kill()
	op.start()
	op.drive(time.Minute, complete(cluster.Load))
}

func TestScramReplay_ABrokerFromZooKeeperModeKeepsItsLogins(t *testing.T) {
	nightly(t)
	t.Parallel()
	all := startTenants(t, withShortSnapshots(lab.Options{}))
	op := all.op
	op.drive(4*time.Minute, complete(cluster.Load))
	op.outlastRetention()
	all.deleteUsers("app-7") // the first of the ten in a Java HashMap
	all.drive(func(s status.Status) bool { return len(s.BrokersIn(cluster.KRaft)) == 1 })
	op.must("pause", op.name)
	all.await(func(s status.Status) bool { return s.RunStatus == status.Paused })

	all.deleteUsers(kraftlog.ScramGuards()...)
	op.must("resume", op.name)
	all.drive(offers("dual-write"))
	for _, id := range op.c.BrokerIDs() {
		for _, name := range all.names {
			all.check(op.scramLogin(id, tenantUser(name)))
		}
	}
}

// The service is down while the user is deleted and the broker restarts, so no prediction can help.
func TestOutcomes_ABrokerWithoutLoginsIsCriticalAndGetsNoLeaders(t *testing.T) {
	nightly(t)
	t.Parallel()
	all := startTenants(t, lab.Options{ExtraBroker: []string{"leader.imbalance.check.interval.seconds=5"}})
	op := all.op
	op.drive(6*time.Minute, offers("dual-write"))
	op.kill()
	all.deleteUsers("app-7")
	op.stopsAll([]int32{1})
	startAndWait(t, op.c, "1")
	if op.scramLogin(1, tenantUser("app-1")) == nil {
		t.Fatal("Kafka has kept the credentials")
	}
	op.start()
	op.awaitCondition("broker-logins-missing")

	leads := func() (count int) {
		topics, err := all.admin.ListTopics(t.Context())
		all.check(err)
		topics.EachPartition(func(p kadm.PartitionDetail) {
			if p.Leader == 1 && len(p.Replicas) > 1 {
				count++
			}
		})
		return count
	}
	op.outlastSnapshots() // and a check of the rebalancer
	if n := leads(); n > 0 {
		t.Errorf("broker 1 leads %d partitions", n)
	}
	op.followOfferedRestart()
	all.check(op.scramLogin(1, tenantUser("app-1")))
}

// followOfferedRestart approves the restart that the status offers, and waits for a healthy cluster.
func (op *operator) followOfferedRestart() {
	op.t.Helper()
	var id int32
	op.await("a restart is offered", func(s status.Status) (offered bool) { id, offered = s.OfferedRestart(); return offered })
	op.approveNodePlan("restart", "--node", fmt.Sprint(id))
	op.await("the cluster is healthy", func(s status.Status) bool { return s.RunStatus == status.NeedsApproval && !s.Critical() })
}

func TestOutcomes_TopicsThatNoBrokerReceivedAreCriticalAndRepaired(t *testing.T) {
	nightly(t)
	t.Parallel()
	all := startTenants(t, lab.Options{})
	op := all.op
	op.drive(4*time.Minute, complete(cluster.Load))

	// Both changes must be in one batch of the metadata log.
	var created []string
	other := adminOf(t, op.c)
	for i := range 40 {
		name := fmt.Sprint("new-", i)
		all.check(all.alterQuota(name, false))
		var wg sync.WaitGroup
		wg.Go(func() { _, _ = other.CreateTopic(t.Context(), 1, 2, nil, name) }) // it is listed below if it exists
		all.check(all.alterQuota(name, true))
		wg.Wait()
		created = append(created, name)
	}
	missing := func() []string {
		topics, err := adminOf(t, op.c).ListTopics(t.Context())
		all.check(err)
		return slices.DeleteFunc(slices.Clone(created), topics.Has)
	}
	op.awaitCondition("broker-metadata-stale")
	t.Logf("figure: %d of %d topics did not reach the brokers", len(missing()), len(created))
	op.followOfferedRestart()
	if left := missing(); len(left) > 0 {
		t.Errorf("the brokers still lack %v", left)
	}
}

// Dual write updates the znode, but no broker is notified, so the two stores match.
func TestOutcomes_ARevokedACLThatBrokersStillEnforceIsCritical(t *testing.T) {
	nightly(t)
	t.Parallel()
	all := startTenants(t, lab.Options{})
	op := all.op
	op.drive(4*time.Minute, complete(cluster.Load))
	op.setZnodeACL("/kafka-acl-changes", zk.PermRead|zk.PermAdmin)
	_, err := all.admin.DeleteACLs(t.Context(), tenantACL("app-1"))
	all.check(err)
	op.awaitCondition("broker-metadata-stale")
	op.setZnodeACL("/kafka-acl-changes", zk.PermAll)
	for _, id := range op.c.BrokerIDs() {
		op.await("the restart is offered", func(s status.Status) bool { node, offered := s.OfferedRestart(); return offered && node == id })
		op.approveNodePlan("restart", "--node", fmt.Sprint(id))
	}
	op.await("the cluster is healthy", func(s status.Status) bool { return s.RunStatus == status.NeedsApproval && !s.Critical() })
	for _, address := range op.c.Bootstrap() {
		if view, err := describeThrough(t.Context(), address, nil); err != nil || view.acls["app-1"] || !view.acls["app-2"] {
			t.Errorf("ACLs at %s: %v, %v", address, view.acls, err)
		}
	}
}
