package lab_test

import (
	"cmp"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/engine/observe"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/lab"
	"migrator/internal/remote/connect/certtest"
	"migrator/test/delayproxy"
)

// With ZooKeeper 100 ms away, a ZooKeeper-mode leader learns of its successor seconds too late.
// MIGRATOR_PROCEDURE=documented shows the loss without the protection.
func TestAcksOne_HybridLosesNoMoreThanLoad(t *testing.T) {
	nightly(t)
	t.Run("one listener", func(t *testing.T) {
		c := startCluster(t, lab.Options{ExtraBroker: []string{"log.index.size.max.bytes=65536"}})
		bootstrap := []string{"bootstrap.servers=" + strings.Join(c.Bootstrap(), ",")}
		compareLoss(t, c, bootstrap, bootstrap)
	})
	t.Run("TLS client listener", func(t *testing.T) {
		ca, keystore := issueBrokerCertificate(t)
		// A second client listener must not keep the broker from exiting.
		const listeners = "PLAINTEXT://127.0.0.1:{port},SSL://127.0.0.1:{port1},OTHER://127.0.0.1:{port2}"
		c := startCluster(t, lab.Options{MorePorts: 2, ExtraBroker: []string{"log.index.size.max.bytes=65536", "listeners=" + listeners,
			"advertised.listeners=" + listeners, "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SSL:SSL,OTHER:PLAINTEXT",
			"listener.name.ssl.ssl.keystore.type=PEM", "listener.name.ssl.ssl.keystore.location=" + keystore}})
		other, err := kgo.NewClient(kgo.SeedBrokers(listenerAddresses(t, c, "OTHER")...), kgo.ConsumeTopics("java-default"))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(other.Close)
		go func() {
			for t.Context().Err() == nil {
				other.PollFetches(t.Context())
			}
		}()
		tls := []string{"bootstrap.servers=" + strings.Join(listenerAddresses(t, c, "SSL"), ","), "security.protocol=SSL"}
		compareLoss(t, c, append(tls, "ssl.truststore.type=PEM", "ssl.truststore.location="+ca), append(slices.Clip(tls), "ssl.ca.location="+ca))
	})
}

func compareLoss(t *testing.T, c *lab.Cluster, java, librdkafka []string) {
	admin, proxy := adminOf(t, c), delayproxy.Start(t, c.ZooKeeperConnect(), 0)
	var idle []string
	for i := range 30 {
		idle = append(idle, fmt.Sprint("idle-", i))
	}
	createSpreadTopics(t, admin, 1, idle...)
	createSpreadTopics(t, admin, linePartitions, "java-default", "java-acks-1", "librdkafka-default", "librdkafka-acks-1")
	o := quick()
	o.Name, o.CanaryInterval, o.StepTimeout = "payments", "500ms", "6m"
	yaml := replaceText(t, c.MigrationsYAML(o), c.ZooKeeperConnect(), proxy.Address) + "    roll: {leaders: after-batch}\n" +
		"    procedure: " + cmp.Or(os.Getenv("MIGRATOR_PROCEDURE"), config.Tuned) + "\n"
	op := newOperatorOf(t, c, o.Name, yaml)
	op.drive(6*time.Minute, offers("load"))
	proxy.SetDelay(100 * time.Millisecond)
	producers := []*lineProducer{
		startJavaProducer(t, "java-default", java...), startJavaProducer(t, "java-acks-1", append(slices.Clip(java), "acks=1")...),
		startLibrdkafkaProducer(t, "librdkafka-default", librdkafka...),
		startLibrdkafkaProducer(t, "librdkafka-acks-1", append(slices.Clip(librdkafka), "acks=1")...),
	}
	op.drive(10*time.Minute, offers("hybrid"))
	t.Log(op.must("plan", op.name, "--config", op.config))
	hybrid := time.Now()
	op.drive(10*time.Minute, offers("dual-write"))
	t.Log(op.must("migration", "history", op.name))
	for _, p := range producers {
		var inLoad, inHybrid int
		for _, lost := range p.finish(t, c) {
			early, _ := slices.BinarySearchFunc(lost, hybrid, time.Time.Compare)
			inLoad, inHybrid = max(inLoad, early), max(inHybrid, len(lost)-early)
		}
		t.Logf("figure: %s: the worst partition lost %d records in load, and %d in hybrid", p.topic, inLoad, inHybrid)
		tolerated := inLoad + int(200*time.Millisecond/recordInterval)
		if inHybrid > tolerated || strings.HasSuffix(p.topic, "default") && inLoad+inHybrid > 0 {
			t.Errorf("%s has lost too many records", p.topic)
		}
	}
}

func issueBrokerCertificate(t *testing.T) (ca, keystore string) {
	authority := certtest.Issue(t, "ca", nil, nil)
	broker := certtest.Issue(t, "broker", &authority, func(c *x509.Certificate) { c.IPAddresses = []net.IP{net.IPv4(127, 0, 0, 1)} })
	key, err := x509.MarshalPKCS8PrivateKey(broker.TLS().PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	ca, keystore = filepath.Join(t.TempDir(), "ca.pem"), filepath.Join(t.TempDir(), "broker.pem")
	write(t, ca, string(authority.PEM()))
	write(t, keystore, string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}))+string(broker.PEM()))
	return ca, keystore
}

func listenerAddresses(t *testing.T, c *lab.Cluster, name string) (addresses []string) {
	for _, id := range c.BrokerIDs() {
		properties, err := configgen.Parse([]byte(read(t, c.PropertiesPath(id))))
		if err != nil {
			t.Fatal(err)
		}
		for _, listener := range properties.List("advertised.listeners") {
			if address, found := strings.CutPrefix(listener, name+"://"); found {
				addresses = append(addresses, address)
			}
		}
	}
	return addresses
}

// With one listener, a limit that stays behind cuts a broker off from everything but the controller's dual write.
func TestProtectedStop_ServiceIsKilledAtEachStep(t *testing.T) {
	nightly(t)
	c := startCluster(t, lab.Options{})
	admin, conn := adminOf(t, c), connectZooKeeper(t, c)
	createSpreadTopics(t, admin, linePartitions, "plain", "idempotent", "mixed", "idle")
	const ownKey, ownValue = "max.connections", "5000"
	for _, id := range c.BrokerIDs() {
		if _, err := admin.AlterBrokerConfigs(t.Context(), []kadm.AlterConfig{{Name: ownKey, Value: new(ownValue)}}, id); err != nil {
			t.Fatal(err)
		}
	}
	o := quick()
	o.Name = "payments"
	op := newOperator(t, c, o)
	op.drive(10*time.Minute, offers("hybrid"))
	produceSteadily(t, c, 20*time.Millisecond, []string{"idempotent", "mixed"})
	produceSteadily(t, c, 5*time.Second, []string{"plain", "mixed"}, kgo.RequiredAcks(kgo.LeaderAck()), kgo.DisableIdempotentWrite())
	op.observesWrites(map[string]bool{"plain": false, "mixed": false, "idempotent": true, "idle": true})

	inKRaft := func(brokers int) func(status.Status) bool {
		return func(s status.Status) bool { return len(s.BrokersIn(cluster.KRaft)) >= brokers }
	}
	limited := func() (broker int32) {
		for _, id := range c.BrokerIDs() {
			if data, _, _ := conn.Get(fmt.Sprint("/config/brokers/", id)); strings.Contains(string(data), cluster.LimitMark) {
				broker = id
			}
		}
		return broker
	}
	killWhileLimited := func() (broker int32) {
		ctx, cancel := within(t.Context(), 3*time.Minute)
		defer cancel()
		for range sleep.Poll(ctx, 10*time.Millisecond) {
			if broker = limited(); broker != 0 {
				op.kill()
				op.until("the limit cuts the broker off", time.Minute, func() bool { return !acceptsClients(t, c, broker) })
				return broker
			}
		}
		t.Fatal("no broker got a connection limit")
		return 0
	}
	op.drive(5*time.Minute, inKRaft(1))
	started := op.starts(c.BrokerIDs())

	broker := killWhileLimited()
	exit, _, errs := runMigrator(t.Context(), t, "plan", op.name, "--config", op.config)
	if !strings.Contains(errs, "migrator node remove-limit "+op.name) {
		t.Errorf("plan exits with %d, and does not name the undo: %s", exit, errs)
	}
	t.Log(runMigrator(t.Context(), t, "node", "remove-limit", op.name, "--config", op.config))
	op.until("the command has ended the limit", time.Minute, func() bool { return acceptsClients(t, c, broker) })
	op.start()
	broker = killWhileLimited()
	op.deaths = []death{{orchestrate.BeforeIntent, plan.Stop}, {orchestrate.AfterIntent, plan.Stop}}
	op.start()
	op.until("the resumed service has ended the limit", time.Minute, func() bool { return acceptsClients(t, c, broker) })
	op.drive(5*time.Minute, inKRaft(2))
	// At these points, the last broker is down and has the limit.
	op.dies(death{orchestrate.AfterEffect, plan.Stop}, death{orchestrate.AfterOutcome, plan.Stop})
	op.drive(10*time.Minute, offers("dual-write"))
	op.dies()

	t.Log(op.must("migration", "history", op.name))
	restarts := 0
	for id, n := range op.starts(c.BrokerIDs()) {
		restarts += n - started[id]
		described, err := admin.DescribeBrokerConfigs(t.Context(), id)
		if err != nil {
			t.Fatal(err)
		}
		for _, config := range described[0].Configs {
			isLimit := config.Source == kmsg.ConfigSourceDynamicBrokerConfig && cluster.IsConnectionLimit(config.Key, config.MaybeValue())
			if isLimit || config.Key == ownKey && config.MaybeValue() != ownValue {
				t.Errorf("broker %d has %s=%s", id, config.Key, config.MaybeValue())
			}
		}
	}
	if restarts > len(c.BrokerIDs()) || limited() != 0 {
		t.Errorf("%d restarts; broker with a limit in ZooKeeper: %d", restarts, limited())
	}
}

func acceptsClients(t *testing.T, c *lab.Cluster, broker int32) bool {
	client, err := kgo.NewClient(kgo.SeedBrokers(c.Bootstrap()[broker-1]), kgo.RequestRetries(0), kgo.RequestTimeoutOverhead(2*time.Second))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	return client.Ping(t.Context()) == nil
}

func produceSteadily(t *testing.T, c *lab.Cluster, every time.Duration, topics []string, options ...kgo.Opt) {
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(c.Bootstrap()...), kgo.RecordPartitioner(kgo.ManualPartitioner()))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	go func() {
		for range sleep.Poll(t.Context(), every) {
			for _, topic := range topics {
				for partition := range int32(linePartitions) {
					client.Produce(t.Context(), &kgo.Record{Topic: topic, Partition: partition}, nil)
				}
			}
		}
	}()
}

// observesWrites checks which topics a new observer finds to have only idempotent producers.
func (op *operator) observesWrites(want map[string]bool) {
	file, loadErr := config.Load(op.config)
	observer, err := observe.New(file.Migrations[0], observe.Deps{})
	if err = errors.Join(loadErr, err); err != nil {
		op.t.Fatal(err)
	}
	defer func() { _ = observer.Close() }()
	var writes facts.Writes
	op.until("the observer has compared two samples", 3*time.Minute, func() bool {
		writes, _ = observer.Round(op.t.Context(), observe.Want{Log: true, Writes: true}).Writes.Get()
		return len(writes.Idempotent) > 0
	})
	for topic, idempotent := range want {
		for partition := range int32(linePartitions) {
			if got, known := writes.Idempotent[facts.PartitionKey{Topic: topic, Partition: partition}]; !known || got != idempotent {
				op.t.Errorf("%s-%d: idempotent %t, known %t", topic, partition, got, known)
			}
		}
	}
	if writes.LimitRefused != "" {
		op.t.Errorf("the controller refuses the limit: %s", writes.LimitRefused)
	}
}
