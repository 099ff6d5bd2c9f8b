package lab_test

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"net"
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
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/lab"
)

// Limits for an idle migration, in requests per second above the rate with migrator stopped.
// Requests from all clients count, because brokers query ZooKeeper after each change that migrator
// makes.
const (
	maxZooKeeperRate = 20
	maxBrokerRate    = 5
)

// The test measures the requests and change notifications that an idle migration causes on the
// servers, in each phase in which a cluster may stay. MIGRATOR_GUEST_OF sets the number of brokers
// (default 3).
func TestIdleMigration_LimitsRequestRate(t *testing.T) {
	nightly(t)
	t.Parallel()
	brokers := 3
	if text := os.Getenv("MIGRATOR_GUEST_OF"); text != "" {
		var err error
		if brokers, err = strconv.Atoi(text); err != nil {
			t.Fatal(err)
		}
	}
	c := startCluster(t, lab.Options{Brokers: brokers, JVM: []string{lab.LogRequests}, ZooKeeper: &lab.ZooKeeperOptions{JVM: []string{lab.LogRequests}}})
	conn := connectZooKeeper(t, c)
	makeTopic(t.Context(), t, adminAt(t, c.Bootstrap()...), int32(4*brokers), 3, nil, "orders") // so that the baseline includes replication traffic
	op := newOperatorOf(t, c, "payments", c.MigrationsYAML(lab.YAMLOptions{Name: "payments", Soak: "9h", GoodPolls: 2, StepTimeout: "3m"}))
	soaks := func(s status.Status) bool { return s.Step != nil && s.Step.Kind == plan.SoakEnd }
	for _, rest := range []struct {
		phase cluster.Phase
		begun func(status.Status) bool
	}{{cluster.Initial, complete(cluster.Initial)}, {cluster.Load, complete(cluster.Load)}, {cluster.DualWrite, soaks}} {
		op.drive(time.Duration(brokers)*2*time.Minute, rest.begun)
		op.pause(20 * time.Second) // let the steps' change notifications be deleted
		with := measureTraffic(t, c)
		op.kill()
		op.pause(20 * time.Second) // let the service's sessions expire
		without := measureTraffic(t, c)
		op.start()
		notifications, _, err := conn.Children("/config/changes")
		zk := with.zooKeeper - without.zooKeeper
		id, broker := with.largestIncrease(without)
		t.Logf("%s, %d brokers, additional requests per second: %.1f to ZooKeeper (baseline %.1f), %.1f to broker %d; %d change notifications\nbroker with migrator: %s\nbaseline: %s\nZooKeeper with migrator: %s\nbaseline: %s",
			rest.phase, brokers, zk, without.zooKeeper, broker, id, len(notifications), formatRates(with.brokers[id]), formatRates(without.brokers[id]), formatRates(with.zooKeeperByType), formatRates(without.zooKeeperByType))
		if err != nil || zk > maxZooKeeperRate || broker > maxBrokerRate || len(notifications) > 10 {
			t.Errorf("%s: want at most %d additional requests per second to ZooKeeper, %d to a broker, and 10 change notifications: %v", rest.phase, maxZooKeeperRate, maxBrokerRate, err)
		}
	}
}

// traffic contains request rates per second. Each broker's rates are keyed by client and request
// type.
type traffic struct {
	zooKeeper       float64
	zooKeeperByType map[string]float64 // the ZooKeeper rate by request type and path
	brokers         map[int32]map[string]float64
}

// measureTraffic samples for longer than the interval between metadata writes of an idle migration.
func measureTraffic(t *testing.T, c *lab.Cluster) traffic {
	t.Helper()
	span := max(30*time.Second, time.Duration(len(c.BrokerIDs()))*time.Second)
	zkLog := filepath.Join(c.Dir(), "nodes", c.ZooKeeperNames()[0], "logs", "requests.log")
	zkLogEnd := len(readFile(t, zkLog))
	ends := map[int32]int{}
	for _, id := range c.BrokerIDs() {
		ends[id] = len(readFile(t, c.LogPath(id, "requests.log")))
	}
	before := zooKeeperRequestCount(t, c)
	time.Sleep(span) // measurement window
	out := traffic{zooKeeper: float64(zooKeeperRequestCount(t, c)-before) / span.Seconds(), brokers: map[int32]map[string]float64{}}
	out.zooKeeperByType = requestRates(readFile(t, zkLog)[zkLogEnd:], zooKeeperRequestPattern, span)
	for id, end := range ends {
		out.brokers[id] = requestRates(readFile(t, c.LogPath(id, "requests.log"))[end:], brokerRequestPattern, span)
	}
	return out
}

var (
	brokerRequestPattern    = regexp.MustCompile(`"clientId":"([^"]*)","requestApiKeyName":"([^"]*)"`)
	zooKeeperRequestPattern = regexp.MustCompile(`type:(\w+) .*reqpath:(/?[a-z_]*/?[a-z_]*)`)
)

// requestRates returns the rate per second of each kind of request in a request log.
func requestRates(log []byte, pattern *regexp.Regexp, span time.Duration) map[string]float64 {
	out := map[string]float64{}
	for line := range bytes.Lines(log) {
		if m := pattern.FindSubmatch(line); m != nil { // the last line may be incomplete
			out[string(m[1])+" "+string(m[2])] += 1 / span.Seconds()
		}
	}
	return out
}

func readFile(t *testing.T, path string) []byte {
	t.Helper()
	log, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return log
}

// largestIncrease returns the broker whose request rate rose the most, and the increase.
func (now traffic) largestIncrease(before traffic) (id int32, more float64) {
	for _, broker := range slices.Sorted(maps.Keys(now.brokers)) {
		if m := sum(now.brokers[broker]) - sum(before.brokers[broker]); id == 0 || m > more {
			id, more = broker, m
		}
	}
	return id, more
}

func sum(rates map[string]float64) float64 {
	all := 0.0
	for _, n := range rates {
		all += n
	}
	return all
}

func formatRates(rates map[string]float64) string {
	var parts []string
	for _, key := range slices.Sorted(maps.Keys(rates)) {
		parts = append(parts, fmt.Sprintf("%s %.1f", key, rates[key]))
	}
	return strings.Join(parts, ", ")
}

var packets = regexp.MustCompile(`(?m)^Received: (\d+)`)

// zooKeeperRequestCount returns the number of requests that the server has received since it
// started.
func zooKeeperRequestCount(t *testing.T, c *lab.Cluster) int {
	t.Helper()
	address, _, _ := strings.Cut(c.ZooKeeperConnect(), "/")
	conn, err := net.DialTimeout("tcp", address, 5*time.Second)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if _, err := fmt.Fprint(conn, "srvr"); err != nil {
		t.Fatal(err)
	}
	output, err := io.ReadAll(conn)
	m := packets.FindSubmatch(output)
	if err != nil || m == nil {
		t.Fatalf("%v: %s", err, output)
	}
	n, err := strconv.Atoi(string(m[1]))
	if err != nil {
		t.Fatal(err)
	}
	return n
}
