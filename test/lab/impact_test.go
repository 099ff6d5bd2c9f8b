package lab_test

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/base/sleep"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/lab"
	"migrator/test/delayproxy"
)

type impactShape struct {
	name               string
	topics, partitions int
	delay              time.Duration // of the controllers' and migrator's requests to ZooKeeper
}

// The benchmark compares migrator with Kafka's documented procedure, and prints the median of each
// figure. It asserts counts, but no times.
func TestClientImpact_ComparedWithTheDocumentedProcedure(t *testing.T) {
	nightly(t)
	trials, err := strconv.Atoi(cmp.Or(os.Getenv("MIGRATOR_TRIALS"), "3"))
	if err != nil {
		t.Fatal(err)
	}
	figures := map[string][]float64{}
	run := func(shape impactShape, procedure string, migrate func(*impactTrial)) {
		t.Run(shape.name+"-"+procedure, func(t *testing.T) {
			migrate(newImpactTrial(t, shape, func(name string, value float64) {
				name = shape.name + ", " + name + ", " + procedure
				figures[name] = append(figures[name], value)
				t.Logf("trial: %s: %.2f", name, value)
			}))
		})
	}
	for range trials {
		for _, shape := range []impactShape{{"narrow", 120, 1, 60 * time.Millisecond}, {"wide", 6, 100, 200 * time.Millisecond}} {
			run(shape, "migrator", (*impactTrial).withMigrator)
			run(shape, "documented", (*impactTrial).byHand)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(figures)) {
		values := slices.Sorted(slices.Values(figures[name]))
		t.Logf("figure: %s: %.2f of %.2f", name, values[len(values)/2], values)
	}
}

type impactTrial struct {
	impactShape
	t      *testing.T
	c      *lab.Cluster
	zk     *zk.Conn
	client *kgo.Client
	proxy  *delayproxy.Proxy
	sample map[string]map[int32]kgo.Offset
	report func(name string, value float64)
}

func newImpactTrial(t *testing.T, shape impactShape, report func(string, float64)) *impactTrial {
	c := startCluster(t, lab.Options{ExtraBroker: []string{"log.index.size.max.bytes=65536"}})
	client, err := kgo.NewClient(kgo.SeedBrokers(c.Bootstrap()...), kgo.MetadataMinAge(100*time.Millisecond))
	r := &impactTrial{shape, t, c, connectZooKeeper(t, c), client,
		delayproxy.Start(t, c.ZooKeeperConnect(), shape.delay), map[string]map[int32]kgo.Offset{}, report}
	r.check(err)
	t.Cleanup(client.Close)
	create := kmsg.CreateTopicsRequest{TimeoutMillis: 60_000}
	for i := range shape.topics {
		name, assignment := fmt.Sprint("topic-", i), make([][]int32, shape.partitions)
		for p := range assignment {
			first := int32(i + p)
			assignment[p] = []int32{1 + first%3, 1 + (first+1)%3, 1 + (first+2)%3}
		}
		create.Topics = append(create.Topics, assignedTopic(name, assignment...))
		if i%max(shape.topics/24, 1) == 0 {
			r.sample[name] = map[int32]kgo.Offset{}
			for p := range min(shape.partitions, 4) {
				r.sample[name][int32(p)] = kgo.NewOffset().AtStart()
			}
		}
	}
	_, err = create.RequestWith(t.Context(), client)
	r.check(err)
	return r
}

func (r *impactTrial) check(errs ...error) {
	r.t.Helper()
	if err := errors.Join(errs...); err != nil {
		r.t.Fatal(err)
	}
}

func (r *impactTrial) await(holds func() bool) {
	r.t.Helper()
	ctx, cancel := within(r.t.Context(), 4*time.Minute)
	defer cancel()
	for !holds() {
		r.check(sleep.For(ctx, 200*time.Millisecond))
	}
}

// displaced counts the partitions that are under-replicated, and those without their preferred
// leader, as the most pessimistic broker reports them.
func (r *impactTrial) displaced() (underReplicated, otherLeader int) {
	for _, id := range r.c.BrokerIDs() {
		md, err := kmsg.NewPtrMetadataRequest().RequestWith(r.t.Context(), r.client.SeedBrokers()[id-1])
		short, other := r.topics*r.partitions, r.topics*r.partitions
		for i := 0; err == nil && i < len(md.Topics); i++ {
			if *md.Topics[i].Topic == cluster.HoldTopic {
				r.t.Errorf("broker %d reports the placeholder topic", id)
			}
			for _, p := range md.Topics[i].Partitions {
				ours := strings.HasPrefix(*md.Topics[i].Topic, "topic-")
				if ours && len(p.ISR) == 3 {
					short--
				}
				if ours && p.Leader == p.Replicas[0] {
					other--
				}
			}
		}
		underReplicated, otherLeader = max(underReplicated, short), max(otherLeader, other)
	}
	return underReplicated, otherLeader
}

func (r *impactTrial) znodeNumber(path, field string) float64 {
	var fields map[string]any
	if data, _, err := r.zk.Get(path); err == nil {
		r.check(json.Unmarshal(data, &fields))
	}
	number, _ := fields[field].(float64)
	return number
}

// observeTakeover returns how many partitions and brokers were impaired while there was no controller.
func (r *impactTrial) observeTakeover() (impaired int) {
	r.await(func() bool { return r.znodeNumber("/controller", "kraftControllerEpoch") > 0 })
	begun, first := time.Now(), 0.0
	withoutIDs := r.client.SeedBrokers()
	r.await(func() bool {
		withoutIDs = slices.DeleteFunc(withoutIDs, func(b *kgo.Broker) bool {
			resp, err := kmsg.NewPtrInitProducerIDRequest().RequestWith(r.t.Context(), b)
			return err == nil && resp.ErrorCode == 0
		})
		first = r.znodeNumber("/migration", "kraft_metadata_offset")
		return first > 0
	})
	underReplicated, _ := r.displaced()
	r.await(func() bool { return r.znodeNumber("/migration", "kraft_metadata_offset") > first })
	r.report("takeover: seconds", time.Since(begun).Seconds())
	r.report("takeover: under-replicated partitions", float64(underReplicated))
	r.report("takeover: brokers without producer IDs", float64(len(withoutIDs)))
	return underReplicated + len(withoutIDs)
}

func (r *impactTrial) reportImpact(p *producers, periods map[string]timeSpan) {
	p.finish(r.t, r.c)
	for name, when := range periods {
		wait, lost := p.during(when)
		r.report(name+": longest wait", wait)
		r.report(name+": lost with acks=1", lost)
	}
}

func (r *impactTrial) withMigrator() {
	o := quick()
	o.Name, o.CanaryInterval, o.StepTimeout = "payments", "500ms", "6m"
	yaml := replaceText(r.t, r.c.MigrationsYAML(o), r.c.ZooKeeperConnect(), r.proxy.Address) + "    roll: {leaders: after-batch}\n"
	op := newOperatorOf(r.t, r.c, o.Name, yaml)
	approve := func(name, estimate string) {
		s := op.drive(6*time.Minute, offers(name))
		if i := slices.IndexFunc(s.Plan.Steps, func(v status.StepView) bool { return v.StallSeconds > 0 }); i >= 0 {
			r.report(estimate, s.Plan.Steps[i].StallSeconds)
		}
		op.drive(time.Minute, func(s status.Status) bool { return s.RunStatus == status.Executing })
	}
	approve("load", "takeover: estimate")
	if impaired := r.observeTakeover(); impaired > 0 {
		r.t.Error("Kafka took over before the cluster was ready")
	}
	p := startProducers(r.t, r.c, r.sample)
	approve("hybrid", "slowest stop: estimate")
	start, begun := op.status().Seq, time.Now()
	op.drive(10*time.Minute, func(s status.Status) bool {
		return offers("dual-write")(s) || r.partitions > 1 && len(s.BrokersIn(cluster.KRaft)) > 1
	})
	periods := map[string]timeSpan{"all of hybrid": {begun, time.Now()}}
	var stops int
	var open string
	for _, e := range op.events(start - 5) { // each period lasts until the next one begins
		var next string
		if i := e.Body.Intent; i != nil && strings.HasPrefix(i.Action, "stop-") {
			stops++
			next = fmt.Sprint("stop ", stops)
		} else if i != nil && i.Action == "return-leaders" {
			next = fmt.Sprint("election ", stops)
		}
		if next != "" {
			periods[open], periods[next], open = timeSpan{periods[open].from, e.Time}, timeSpan{e.Time, time.Now()}, next
		}
	}
	delete(periods, "")
	r.reportImpact(p, periods)
}

// byHand has one election of all leaders, as Kafka's automatic rebalancing does. It then repeats
// the restart and the election without the delay, so the second broker stops without a backlog.
func (r *impactTrial) byHand() {
	quorum := r.startControllers()
	restart := func(id int32, edit func(string) string) {
		r.await(r.fullISRs)
		r.check(r.c.Stop(r.t.Context(), fmt.Sprint(id)))
		write(r.t, r.c.PropertiesPath(id), edit(read(r.t, r.c.PropertiesPath(id))))
		r.check(r.c.Start(r.t.Context(), fmt.Sprint(id)))
	}
	for _, id := range r.c.BrokerIDs() {
		restart(id, func(file string) string { return file + quorum })
	}
	r.observeTakeover()
	r.proxy.SetDelay(0)                  // to reach the same starting point sooner
	for _, id := range r.c.BrokerIDs() { // a leader whose ISR change was lost at the takeover needs a restart
		patience := time.Now().Add(15 * time.Second)
		if r.await(func() bool { return r.fullISRs() || time.Now().After(patience) }); !r.fullISRs() {
			r.check(r.c.Stop(r.t.Context(), fmt.Sprint(id)), r.c.Start(r.t.Context(), fmt.Sprint(id)))
		}
	}
	r.await(r.fullISRs)
	p, periods := startProducers(r.t, r.c, r.sample), map[string]timeSpan{}
	r.electAll()
	measure := func(name string, event func()) {
		begun := time.Now()
		event()
		periods[name] = timeSpan{begun, time.Now()}
	}
	broker := int32(1)
	toKRaft := func() {
		restart(broker, func(file string) string {
			file = regexp.MustCompile(`(?m)^(zookeeper\.|inter\.broker\.protocol\.version).*\n`).ReplaceAllString(file, "")
			return strings.Replace(file, "broker.id=", "process.roles=broker\nnode.id=", 1)
		})
		r.await(func() bool { return !r.fullISRs() })
		r.await(r.fullISRs)
	}
	r.proxy.SetDelay(r.delay)
	if measure("stop 1", toKRaft); r.partitions == 1 {
		measure("election 1", r.electAll)
		r.proxy.SetDelay(0)
		measure("stop without delay", toKRaft)
		measure("election without delay", r.electAll)
		broker = 2
		r.proxy.SetDelay(r.delay)
		measure("stop 2", toKRaft)
	}
	r.reportImpact(p, periods)
}

func (r *impactTrial) fullISRs() bool {
	underReplicated, _ := r.displaced()
	return underReplicated == 0
}

func (r *impactTrial) electAll() {
	_, err := kadm.NewClient(r.client).ElectLeaders(r.t.Context(), kadm.ElectPreferredReplica, nil)
	r.check(err)
	r.await(func() bool { _, other := r.displaced(); return other == 0 })
	r.check(sleep.For(r.t.Context(), 2*time.Second)) // the period also covers the clients' recovery
}

// startControllers returns the lines that put a broker into migration mode.
func (r *impactTrial) startControllers() string {
	ctx := r.t.Context()
	md, err := kadm.NewClient(r.client).BrokerMetadata(ctx)
	r.check(err)
	var voters []string
	for i, id := range r.c.ControllerIDs() {
		voters = append(voters, fmt.Sprint(id, "@", r.c.ControllerAddresses()[i]))
	}
	quorum := "controller.quorum.voters=" + strings.Join(voters, ",") + "\ncontroller.listener.names=CONTROLLER\nzookeeper.metadata.migration.enable=true\n" +
		"listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT\n"
	for i, id := range r.c.ControllerIDs() {
		write(r.t, r.c.PropertiesPath(id), quorum+fmt.Sprintf("process.roles=controller\nnode.id=%d\nlisteners=CONTROLLER://%s\nlog.dirs=%s\nzookeeper.connect=%s\ninter.broker.listener.name=PLAINTEXT\n",
			id, r.c.ControllerAddresses()[i], r.c.DataDir(id), r.proxy.Address))
		_, err := r.c.Tool(ctx, fmt.Sprint(id), "kafka.tools.StorageTool", "format", "--cluster-id="+md.Cluster, "--config", r.c.PropertiesPath(id))
		r.check(err, r.c.Start(ctx, fmt.Sprint(id)))
	}
	return quorum
}
