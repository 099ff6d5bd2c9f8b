package lab_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	saslscram "github.com/twmb/franz-go/pkg/sasl/scram"
)

// witness checks what the tenants were promised, through every broker. It must use no code of
// migrator, so that it does not share its assumptions.
type witness struct {
	plain, sasl map[int32]string // the listeners of each broker

	mu      sync.Mutex
	tenants map[string]tenantState
	records map[string]map[string]int64 // by topic, the offset of each acknowledged value
	harms   map[string]time.Time        // since when each has been seen without a break
	checks  int
}

// tenantState is what Kafka has acknowledged. A tenant has a user, a topic and an ACL of its name.
type tenantState struct {
	password  string
	retention string // retention.bytes of its topic
	removed   bool
}

// promise replaces a tenant's state. While a change is under way, nothing is promised.
func (w *witness) promise(name string, state *tenantState) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if delete(w.tenants, name); state != nil {
		w.tenants[name] = *state
	}
}

// lastingHarms returns what has been wrong for at least d.
func (w *witness) lastingHarms(d time.Duration) (harms []string, checks int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for harm, since := range w.harms {
		if time.Since(since) >= d {
			harms = append(harms, harm)
		}
	}
	slices.Sort(harms)
	return harms, w.checks
}

// check makes one pass over all brokers.
func (w *witness) check(ctx context.Context) {
	w.mu.Lock()
	tenants, topics := maps.Clone(w.tenants), slices.Collect(maps.Keys(w.records))
	w.mu.Unlock()
	found := make(chan []string)
	for id := range w.plain {
		go func() { found <- w.checkBroker(ctx, id, tenants) }()
	}
	var harms []string
	for range w.plain {
		harms = append(harms, <-found...)
	}
	for _, topic := range topics {
		harms = append(harms, w.checkRecords(ctx, topic)...)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	next := map[string]time.Time{}
	for _, harm := range harms {
		if next[harm] = w.harms[harm]; next[harm].IsZero() {
			next[harm] = time.Now()
		}
	}
	w.harms = next
	w.checks++
}

func (w *witness) checkBroker(ctx context.Context, id int32, tenants map[string]tenantState) (harms []string) {
	harm := func(format string, args ...any) {
		harms = append(harms, fmt.Sprint("broker ", id, " ")+fmt.Sprintf(format, args...))
	}
	view, err := describeThrough(ctx, w.plain[id], slices.Collect(maps.Keys(tenants)))
	if err != nil {
		return []string{fmt.Sprint("broker ", id, " does not respond")}
	}
	for name, want := range tenants {
		if view.acls[name] == want.removed {
			harm("has the wrong ACLs for %s", name)
		}
		err := tryLogin(ctx, w.sasl[id], name, want.password)
		switch {
		case want.removed && err == nil:
			harm("accepts the deleted user %s", name)
		case want.removed: // a ZooKeeper-mode broker can keep a deleted topic in its cache, which hurts nobody
		case errors.Is(err, kerr.SaslAuthenticationFailed):
			harm("rejects the user %s", name)
		case !view.led[name]:
			harm("knows no leader of the topic %s", name)
		case view.retention[name] != want.retention:
			harm("has the wrong config for the topic %s", name)
		}
	}
	return harms
}

type brokerView struct {
	led, acls map[string]bool
	retention map[string]string
}

// describeThrough sends each request to this one broker.
func describeThrough(ctx context.Context, address string, names []string) (brokerView, error) {
	view := brokerView{map[string]bool{}, map[string]bool{}, map[string]string{}}
	client, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.RequestRetries(0))
	if err != nil {
		return view, err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(ctx, 4*time.Second)
	defer cancel()
	broker := client.SeedBrokers()[0]
	configsRequest, aclsRequest := kmsg.NewPtrDescribeConfigsRequest(), kmsg.NewPtrDescribeACLsRequest()
	for _, name := range names {
		configsRequest.Resources = append(configsRequest.Resources, kmsg.DescribeConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: name, ConfigNames: []string{"retention.bytes"}})
	}
	aclsRequest.ResourceType, aclsRequest.ResourcePatternType = kmsg.ACLResourceTypeTopic, kmsg.ACLResourcePatternTypeLiteral
	aclsRequest.Operation, aclsRequest.PermissionType = kmsg.ACLOperationAny, kmsg.ACLPermissionTypeAny
	metadata, metadataErr := kmsg.NewPtrMetadataRequest().RequestWith(ctx, broker)
	configs, configsErr := configsRequest.RequestWith(ctx, broker)
	acls, aclsErr := aclsRequest.RequestWith(ctx, broker)
	if err := errors.Join(metadataErr, configsErr, aclsErr); err != nil {
		return view, err
	}
	for _, t := range metadata.Topics {
		view.led[*t.Topic] = len(t.Partitions) > 0 && t.Partitions[0].Leader >= 0
	}
	for _, r := range configs.Resources {
		for _, c := range r.Configs {
			view.retention[r.ResourceName] = *c.Value
		}
	}
	for _, r := range acls.Resources {
		view.acls[r.ResourceName] = len(r.ACLs) > 0
	}
	return view, nil
}

func tryLogin(ctx context.Context, address, user, password string) error {
	client, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.RequestRetries(0), kgo.SASL(saslscram.Auth{User: user, Pass: password}.AsSha256Mechanism()))
	if err != nil {
		return err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(ctx, 4*time.Second)
	defer cancel()
	return client.Ping(ctx)
}

// checkRecords writes a record to the topic's only partition, and reads all acknowledged ones back.
// The records of the topic oldRecordsTopic are dated in the past.
func (w *witness) checkRecords(ctx context.Context, topic string) []string {
	client, err := kgo.NewClient(kgo.SeedBrokers(slices.Collect(maps.Values(w.plain))...), kgo.DisableIdempotentWrite(), kgo.RecordRetries(0),
		kgo.ConsumeTopics(topic), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.FetchMaxWait(100*time.Millisecond))
	if err != nil {
		return []string{err.Error()}
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(ctx, 4*time.Second)
	defer cancel()
	record := &kgo.Record{Topic: topic, Value: fmt.Append(nil, time.Now().UnixNano())}
	if topic == oldRecordsTopic {
		record.Timestamp = time.Now().AddDate(0, -1, 0)
	}
	if client.ProduceSync(ctx, record).FirstErr() != nil {
		return []string{"the topic " + topic + " takes no writes"}
	}
	w.mu.Lock()
	w.records[topic][string(record.Value)] = record.Offset
	unread := maps.Clone(w.records[topic])
	w.mu.Unlock()
	for last := int64(-1); last < record.Offset; {
		fetches := client.PollFetches(ctx)
		if ctx.Err() != nil {
			return []string{"the topic " + topic + " cannot be read"}
		}
		fetches.EachRecord(func(r *kgo.Record) {
			if last = r.Offset; unread[string(r.Value)] == r.Offset {
				delete(unread, string(r.Value))
			}
		})
	}
	if len(unread) > 0 {
		return []string{"the topic " + topic + " has lost records"}
	}
	return nil
}

const oldRecordsTopic = "archive"

func (w *witness) watchRecords(topic string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.records[topic] == nil {
		w.records[topic] = map[string]int64{}
	}
}
