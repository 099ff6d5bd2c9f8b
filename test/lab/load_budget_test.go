package lab_test

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/base/lists"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kafkaread"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/lab"
	"migrator/internal/rehearse/lab/porttest"
)

const (
	zooKeeperBudget = 50 // requests a second
	cpuBudget       = 5  // percent of a core
)

// productionJVM has the compiler and the collector of Kafka's start script. The lab's own options
// favor a fast start, and nearly triple the cost of a Metadata response.
var productionJVM = []string{"-XX:TieredStopAtLevel=4", "-XX:-UseSerialGC", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20", "-XX:InitiatingHeapOccupancyPercent=35", "-Xms2g",
	"-XX:-UseDynamicNumberOfCompilerThreads"} // for cpuTicks

// migrator polls most while it waits for a batch. Here that batch never finishes its start, and
// registrations without a process take its place, so that its partitions need no replicas.
func TestLoadBudget_HoldsDuringARestartAt200000Partitions(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{Brokers: 6, BrokersPerRack: 2, Heap: "2g", JVM: productionJVM})
	yaml := c.MigrationsYAML(lab.YAMLOptions{Name: "payments", StepTimeout: "1h"})
	op := newOperatorOf(t, c, "payments", yaml+"    roll: {batch: rack, first: rack}\n")
	admin := adminOf(t, c)
	op.until("the offsets topic is created while all brokers are real", time.Minute, func() bool {
		return admin.FindGroupCoordinators(t.Context(), "group-0").Error() == nil
	})
	starts := op.starts(c.BrokerIDs())
	batch := op.drive(5*time.Minute, func(s status.Status) bool { return s.Step != nil && s.Step.Kind == plan.Roll }).Step.Batch
	conn := connectZooKeeper(t, c)
	create := func(path, data string) any {
		return &zk.CreateRequest{Path: path, Data: []byte(data), Acl: zk.WorldACL(zk.PermAll)}
	}
	var znodes []any
	for _, id := range batch {
		op.until("the broker is started", time.Minute, func() bool { return op.startsOf(id) > starts[id] })
		if err := c.Pause(t.Context(), fmt.Sprint(id)); err != nil {
			t.Fatal(err)
		}
		znodes = append(znodes, create(fmt.Sprint("/brokers/ids/", id), fmt.Sprintf(
			`{"version":4,"jmx_port":-1,"timestamp":"0","host":"127.0.0.1","port":%d,"rack":"stand-in","endpoints":["PLAINTEXT://127.0.0.1:%[1]d"],"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT"}}`, porttest.Port(t))))
	}
	if _, err := conn.Multi(znodes...); err != nil {
		t.Fatal(err)
	}
	live, err := kafkaread.OpenBrokers(c.Bootstrap())
	if err != nil {
		t.Fatal(err)
	}
	defer live.Close()
	op.until("the controller knows the stand-ins", time.Minute, func() bool {
		md, err := live.Unfenced(t.Context())
		return err == nil && len(slices.DeleteFunc(md.Brokers, func(b facts.MetadataBroker) bool { return b.Rack != "stand-in" })) == len(batch)
	})
	var assignment []string
	for p := range 10 {
		assignment = append(assignment, fmt.Sprintf(`"%d":[%d,%d,999]`, p, batch[0], batch[1]))
	}
	created := 0
	for _, topics := range []int{2_000, 20_000} {
		for znodes = nil; created < topics; created++ {
			id := base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, "topic-%010d", created))
			znodes = append(znodes, create(fmt.Sprint("/config/topics/topic-", created), `{"version":1,"config":{}}`),
				create(fmt.Sprint("/brokers/topics/topic-", created), fmt.Sprintf(`{"version":3,"topic_id":%q,"partitions":{%s}}`, id, strings.Join(assignment, ","))))
		}
		for chunk := range slices.Chunk(znodes, 500) {
			if _, err := conn.Multi(chunk...); err != nil {
				t.Fatal(err)
			}
		}
		op.measureLoad(c, batch, 10*topics)
	}
	op.kill()
	op.measureListOffsets(live, lists.Without(c.BrokerIDs(), batch)[0])
}

// measureListOffsets gives the cost of the part of a sample that the stand-ins do not answer.
func (op *operator) measureListOffsets(live *kafkaread.Brokers, broker int32) {
	const count, rounds = 500, 400
	t, brokers := op.t, op.committer(7).SeedBrokers()
	create := kmsg.CreateTopicsRequest{TimeoutMillis: 120_000, Topics: []kmsg.CreateTopicsRequestTopic{assignedTopic("hosted", slices.Repeat([][]int32{{broker}}, count)...)}}
	md, err := live.Metadata(t.Context())
	if err == nil {
		_, err = create.RequestWith(t.Context(), brokers[md.Controller-1])
	}
	if err != nil {
		t.Fatal(err)
	}
	var partitions []*facts.Partition
	for p := range int32(count) {
		partitions = append(partitions, &facts.Partition{Topic: "hosted", Partition: p})
	}
	answers := func() bool {
		ends, err := live.EndOffsets(t.Context(), op.c.Bootstrap()[broker-1], partitions)
		return err == nil && len(ends) == count
	}
	op.until("the broker leads the partitions", 3*time.Minute, answers)
	pid := brokerPID(t, op.c, broker)
	before := cpuTicks(t, pid)[allThreads]
	for range rounds {
		if !answers() {
			t.Fatal("an end offset is missing")
		}
	}
	t.Logf("figure: ListOffsets costs the broker %.1f µs for each partition", (cpuTicks(t, pid)[allThreads]-before)*10_000/count/rounds)
}

// commitGroups gives each group the 40 partitions of four topics. It tries the running brokers in
// turn, because a client would also wait for the stand-ins.
func (op *operator) commitGroups(count int, running []int32) {
	brokers := op.committer(7).SeedBrokers()
	for g := range count {
		topic := func(i int) string { return fmt.Sprint("topic-", 4*g+i) }
		op.until(fmt.Sprint("the commit of group ", g), 20*time.Second, func() bool {
			return slices.ContainsFunc(running, func(id int32) bool {
				return commitOffsets(op.t.Context(), brokers[id-1], fmt.Sprint("group-", g), 10, topic(0), topic(1), topic(2), topic(3)) == nil
			})
		})
	}
	op.t.Logf("%d groups have committed", count)
}

// measureLoad compares the servers with and without the service.
func (op *operator) measureLoad(c *lab.Cluster, standIns []int32, partitions int) {
	waits := func(s status.Status) bool {
		op.pause(time.Second)
		return s.Step != nil && s.Blocked == nil && slices.ContainsFunc(s.Nodes, func(n status.Node) bool {
			return n.ID == standIns[0] && n.Replicas != nil && n.Replicas.InSync >= partitions
		})
	}
	op.drive(10*time.Minute, waits)
	running, pids := lists.Without(c.BrokerIDs(), standIns), map[int32]string{}
	op.commitGroups(partitions/40, running)
	for _, id := range running {
		pids[id] = brokerPID(op.t, c, id)
		op.warmUp(id, partitions)
	}
	measureServers(op.t, c, pids, 20*time.Second)         // the brokers compile and collect after the set-up
	with := measureServers(op.t, c, pids, 60*time.Second) // four polls at the larger size
	if s := op.status(); !waits(s) || s.Applications.Unknown != "" {
		op.t.Fatalf("the service no longer waits for the batch and reads the offsets: %+v, %+v", s.Story, s.Applications)
	}
	op.kill()
	without := measureServers(op.t, c, pids, 30*time.Second)
	op.start()
	op.t.Logf("figure: %d partitions: %.1f more ZooKeeper requests a second", partitions, with.zooKeeper-without.zooKeeper)
	if with.zooKeeper-without.zooKeeper > zooKeeperBudget {
		op.t.Errorf("the budget is %d requests a second", zooKeeperBudget)
	}
	for _, id := range running {
		more := func(threads string) float64 { return with.cpu[id][threads] - without.cpu[id][threads] }
		lasting := more(allThreads) - more(compilerThreads) // these brokers are only minutes old
		op.t.Logf("figure: %d partitions: broker %d needs %.1f%% more of a core, or %.1f%% with JIT compilation", partitions, id, lasting, more(allThreads))
		op.t.Logf("percent of a core by thread: %s\nwithout the service: %s", formatRates(with.cpu[id]), formatRates(without.cpu[id]))
		if lasting > cpuBudget {
			op.t.Errorf("the budget is %d%% of a core", cpuBudget)
		}
	}
}

// warmUp lets a broker compile its Metadata code, as its clients would have. The cost of one
// response then tells a slow host from additional requests.
func (op *operator) warmUp(id int32, partitions int) {
	const total = 2_000_000 // partitions in each of two passes
	t, broker, pid := op.t, op.committer(7).SeedBrokers()[id-1], brokerPID(op.t, op.c, id)
	var resp kmsg.Response
	var before counters
	for range 2 {
		before = cpuTicks(t, pid)
		for range total / partitions {
			op.until("a Metadata response", time.Minute, func() bool {
				var err error
				resp, err = broker.Request(t.Context(), kmsg.NewPtrMetadataRequest())
				return err == nil
			})
		}
	}
	micros := cpuTicks(t, pid).since(before, total/10_000)
	t.Logf("a Metadata response of broker %d has %d bytes, and costs %.1f µs for each partition", id, len(resp.AppendTo(nil)), micros[allThreads]-micros[compilerThreads])
}

// serverLoad is what the servers did during one span.
type serverLoad struct {
	zooKeeper float64            // requests a second
	cpu       map[int32]counters // percent of a core
}

func measureServers(t *testing.T, c *lab.Cluster, pids map[int32]string, span time.Duration) serverLoad {
	load := serverLoad{cpu: map[int32]counters{}}
	packets := zooKeeperRequestCount(t, c)
	for id, pid := range pids {
		load.cpu[id] = cpuTicks(t, pid)
	}
	time.Sleep(span)
	for id, pid := range pids {
		load.cpu[id] = cpuTicks(t, pid).since(load.cpu[id], span.Seconds())
	}
	load.zooKeeper = float64(zooKeeperRequestCount(t, c)-packets) / span.Seconds()
	return load
}
