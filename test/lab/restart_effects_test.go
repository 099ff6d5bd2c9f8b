package lab_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/rehearse/lab"
)

// initScript is like Bigtop's: stop only signals, and it deletes the PID file that status reads.
// Its arguments are the action, the node's directory, and the lab's command for the action.
const initScript = `action=$1 dir=$2; shift 2
case $action in
start) test -e "$dir/%[1]s" && touch "$dir/started-twice"; rm -f "$dir/pid-file-deleted"; exec "$@" ;;
stop) touch "$dir/pid-file-deleted"; "$@" >/dev/null 2>&1 & ;;
running) test ! -e "$dir/pid-file-deleted" ;;
esac
`

// withInitScript has the brokers of a lab's migrations.yaml started and stopped by initScript.
func withInitScript(t *testing.T, yaml string) string {
	t.Helper()
	brokers, rest, _ := strings.Cut(yaml, "    controller_defaults:\n")
	process := regexp.MustCompile(`running: \["test", "-e", "(.*)"\]`).FindStringSubmatch(brokers)[1]
	script := filepath.Join(t.TempDir(), "kafka-server")
	write(t, script, fmt.Sprintf(initScript, filepath.Base(process)))
	prefix := fmt.Sprintf(`$1: ["sh", %q, "$1", %q, `, script, filepath.Dir(process))
	return regexp.MustCompile(`(start|stop|running): \[`).ReplaceAllString(brokers, prefix) + "    controller_defaults:\n" + rest
}

// The brokers take their address from a file that no plan reads, and that has changed since they started.
func TestRestart_ANewAddressHoldsTheRollAfterOneBroker(t *testing.T) {
	nightly(t)
	t.Parallel()
	site := filepath.Join(t.TempDir(), "site.properties")
	c := startCluster(t, lab.Options{MorePorts: 1,
		ExtraBroker: []string{"config.providers=file", "config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider",
			"listeners=PLAINTEXT://127.0.0.1:{port},PUBLIC://127.0.0.1:{port1}", "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,PUBLIC:PLAINTEXT",
			"advertised.listeners=PLAINTEXT://127.0.0.1:{port},PUBLIC://${file:" + site + ":host}:{port1}"},
		BeforeBrokers: func(context.Context, *lab.Cluster) error {
			return os.WriteFile(site, []byte("host=localhost\n"), 0o600)
		}})
	y := quick()
	y.Name = "payments"
	tr := upgrader{writer: startWriter(t, c), operator: newOperatorOf(t, c, y.Name, withInitScript(t, c.MigrationsYAML(y)))}
	originals := tr.files(c.BrokerIDs())
	tr.driveUntilOffered(string(cluster.Load))
	before := tr.starts(c.BrokerIDs())

	write(t, site, "host=127.0.0.1\n")
	tr.drive(3*time.Minute, func(s status.Status) bool {
		return gateMentions(s, gates.SameIdentity, "fail", "PUBLIC", "localhost", "127.0.0.1")
	})
	t.Log(tr.must("status", tr.name))
	now := tr.starts(c.BrokerIDs())
	if restarted := slices.DeleteFunc(c.BrokerIDs(), func(id int32) bool { return now[id] == before[id] }); len(restarted) != 1 {
		t.Errorf("brokers %v were restarted", restarted)
	}

	// The revert restores the earlier address, which is no reason to hold it.
	write(t, site, "host=localhost\n")
	tr.goesBack(cluster.Initial, originals)
	tr.drive(5*time.Minute, offers(string(cluster.Hybrid)))
	for _, id := range c.BrokerIDs() {
		if _, err := os.Stat(filepath.Join(c.Dir(), "nodes", strconv.Itoa(int(id)), "started-twice")); err == nil {
			t.Errorf("broker %d was started beside its old process", id)
		}
	}
	tr.lostNoRecord()
}
