package lab_test

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kadm"

	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/lab"
)

// awaitQuote waits until the leading problem has this text of Kafka in its cause.
func (op *operator) awaitQuote(text string) {
	op.t.Helper()
	begun := time.Now()
	op.until("the status quotes "+text, time.Minute, func() bool {
		lead, _ := op.status().Lead()
		return strings.Contains(lead.Cause, text)
	})
	op.t.Logf("figure: quoted after %s\n%s", time.Since(begun).Round(time.Second), op.must("status", op.name))
}

func (op *operator) setZnodeACL(path string, permissions int32) {
	op.t.Helper()
	if _, err := connectZooKeeper(op.t, op.c).SetACL(path, zk.WorldACL(permissions), -1); err != nil {
		op.t.Fatal(err)
	}
}

// Kafka logs NoAuth once, and then repeats another error.
func TestQuote_NoAuthOfTheActiveController(t *testing.T) {
	nightly(t)
	t.Parallel()
	all := startTenants(t, lab.Options{})
	op := all.op
	op.drive(4*time.Minute, complete(cluster.Load))
	op.setZnodeACL("/config/changes", zk.PermRead|zk.PermAdmin)
	responses, err := all.admin.AlterTopicConfigs(t.Context(), []kadm.AlterConfig{{Name: "retention.bytes", Value: new("1000000")}}, "app-1")
	all.check(err, firstOf(responses))
	op.awaitQuote("NoAuth for /config/changes")
}

func TestQuote_AuthorizerThatIsNeverReady(t *testing.T) {
	nightly(t)
	t.Parallel()
	op := startTenants(t, lab.Options{}).op
	op.drive(4*time.Minute, complete(cluster.Load))
	op.kill()
	op.stopsAll(op.c.ControllerIDs())
	for _, id := range op.c.ControllerIDs() {
		write(t, op.c.PropertiesPath(id), replaceText(t, read(t, op.c.PropertiesPath(id)), "User:ANONYMOUS", "User:nobody"))
	}
	op.startsAll(op.c.ControllerIDs())
	op.start()
	op.awaitQuote("AuthorizerNotReadyException")
}

func TestQuote_TheFailedDiskOfABrokerThatExits(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{ExtraBroker: []string{"log.flush.offset.checkpoint.interval.ms=1000"}})
	op := newOperator(t, c, payments())
	op.drive(4*time.Minute, offers("load"))
	dirs, _ := op.property(3, "log.dirs")
	for dir := range strings.SplitSeq(dirs, ",") {
		if err := os.Rename(dir, dir+".away"); err != nil {
			t.Fatal(err)
		}
		write(t, dir, "")
	}
	op.awaitQuote("Not a directory")
}
