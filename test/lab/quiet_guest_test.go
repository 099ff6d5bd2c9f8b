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

// What a resting migration may cost, in requests a second beyond what the servers get
// as soon as migrator is stopped, whoever sends them: brokers ask ZooKeeper about each
// change that we make.
const (
	mostAtZooKeeper = 20
	mostAtBroker    = 5
)

// TestAQuietGuest counts at the servers what a resting migration costs, and the
// notices that it leaves, in each phase where people rest. MIGRATOR_GUEST_OF is
// another number of brokers than three.
func TestAQuietGuest(t *testing.T) {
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
	makeTopic(t.Context(), t, adminAt(t, c.Bootstrap()...), int32(4*brokers), 3, nil, "orders") // brokers follow each other anyway
	op := newOperatorOf(t, c, "payments", c.MigrationsYAML(lab.YAMLOptions{Name: "payments", Soak: "9h", GoodPolls: 2, StepTimeout: "3m"}))
	soaks := func(s status.Status) bool { return s.Step != nil && s.Step.Kind == plan.SoakEnd }
	for _, rest := range []struct {
		phase cluster.Phase
		begun func(status.Status) bool
	}{{cluster.Initial, complete(cluster.Initial)}, {cluster.Load, complete(cluster.Load)}, {cluster.DualWrite, soaks}} {
		op.drive(time.Duration(brokers)*2*time.Minute, rest.begun)
		op.pause(20 * time.Second) // notices of the steps are cleared
		with := measure(t, c)
		op.kill()
		op.pause(20 * time.Second) // its sessions end
		without := measure(t, c)
		op.start()
		notices, _, err := conn.Children("/config/changes")
		zk := with.zooKeeper - without.zooKeeper
		id, broker := with.most(without)
		t.Logf("%s, %d brokers, requests a second more: %.1f at ZooKeeper (%.1f without), %.1f at broker %d; %d notices\nbroker, with: %s\nwithout: %s\nZooKeeper, with: %s\nwithout: %s",
			rest.phase, brokers, zk, without.zooKeeper, broker, id, len(notices), said(with.brokers[id]), said(without.brokers[id]), said(with.asked), said(without.asked))
		if err != nil || zk > mostAtZooKeeper || broker > mostAtBroker || len(notices) > 10 {
			t.Errorf("%s: want at most %d and %d requests a second more, and 10 notices: %v", rest.phase, mostAtZooKeeper, mostAtBroker, err)
		}
	}
}

// traffic is what the servers got a second: each broker by who asked what.
type traffic struct {
	zooKeeper float64
	asked     map[string]float64 // of it, by question
	brokers   map[int32]map[string]float64
}

// measure goes on for longer than it is from one metadata write at rest to the next.
func measure(t *testing.T, c *lab.Cluster) traffic {
	t.Helper()
	span := max(30*time.Second, time.Duration(len(c.BrokerIDs()))*time.Second)
	tree := filepath.Join(c.Dir(), "nodes", c.ZooKeeperNames()[0], "logs", "requests.log")
	treeEnd := len(readFile(t, tree))
	ends := map[int32]int{}
	for _, id := range c.BrokerIDs() {
		ends[id] = len(readFile(t, c.LogPath(id, "requests.log")))
	}
	before := received(t, c)
	time.Sleep(span) // what is measured
	out := traffic{zooKeeper: float64(received(t, c)-before) / span.Seconds(), brokers: map[int32]map[string]float64{}}
	out.asked = counted(readFile(t, tree)[treeEnd:], treeQuestion, span)
	for id, end := range ends {
		out.brokers[id] = counted(readFile(t, c.LogPath(id, "requests.log"))[end:], question, span)
	}
	return out
}

var (
	question     = regexp.MustCompile(`"clientId":"([^"]*)","requestApiKeyName":"([^"]*)"`)
	treeQuestion = regexp.MustCompile(`type:(\w+) .*reqpath:(/?[a-z_]*/?[a-z_]*)`)
)

// counted is how often a second each question stands in a log.
func counted(log []byte, question *regexp.Regexp, span time.Duration) map[string]float64 {
	out := map[string]float64{}
	for line := range bytes.Lines(log) {
		if m := question.FindSubmatch(line); m != nil { // the last one may be written in part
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

// most is the broker that got most beyond what it had before.
func (now traffic) most(before traffic) (id int32, more float64) {
	for _, broker := range slices.Sorted(maps.Keys(now.brokers)) {
		if m := sum(now.brokers[broker]) - sum(before.brokers[broker]); id == 0 || m > more {
			id, more = broker, m
		}
	}
	return id, more
}

func sum(by map[string]float64) float64 {
	all := 0.0
	for _, n := range by {
		all += n
	}
	return all
}

func said(by map[string]float64) string {
	var parts []string
	for _, who := range slices.Sorted(maps.Keys(by)) {
		parts = append(parts, fmt.Sprintf("%s %.1f", who, by[who]))
	}
	return strings.Join(parts, ", ")
}

var packets = regexp.MustCompile(`(?m)^Received: (\d+)`)

// received is how many requests the server has got since it started.
func received(t *testing.T, c *lab.Cluster) int {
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
	said, err := io.ReadAll(conn)
	m := packets.FindSubmatch(said)
	if err != nil || m == nil {
		t.Fatalf("%v: %s", err, said)
	}
	n, err := strconv.Atoi(string(m[1]))
	if err != nil {
		t.Fatal(err)
	}
	return n
}
