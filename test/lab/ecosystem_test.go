package lab_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"migrator/internal/base/sleep"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/lab"
	"migrator/internal/rehearse/lab/porttest"
)

func TestEcosystem_ConnectMirrorMakerTieredTopicsAndTokensLoseNothing(t *testing.T) {
	nightly(t)
	const topic, records = "tiered", 3000
	const listeners = "PLAINTEXT://127.0.0.1:{port},SASL_PLAINTEXT://127.0.0.1:{port1}"
	c := startCluster(t, withTieredStorage(t, lab.Options{MorePorts: 1, ExtraBroker: []string{
		"listeners=" + listeners, "advertised.listeners=" + listeners, "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256",
		"listener.name.sasl_plaintext.plain.sasl.jaas.config=" + manualLogins(),
		"listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config=" + scramModule + ";", "delegation.token.secret.key=" + password("tokens")}}))
	o := quick()
	o.Name, o.DrillKinds = "payments", []string{"clean"}
	op := newOperator(t, c, o)
	op.fillTieredTopic(topic, records)
	connect, tokens := startConnect(op), startTokenRotation(op)
	check := func() {
		t.Helper()
		tokens.rotate()
		op.readsTieredTopic(topic, records)
	}
	for _, next := range []string{"load", "hybrid", "dual-write"} {
		op.drive(10*time.Minute, offers(next))
		check()
	}
	op.goesBack(cluster.Initial, nil)
	check()
	op.drive(20*time.Minute, finished)
	check()
	connect.verify(op)
}

// tokenRotation replaces a delegation token, and checks the old and the new one on every broker.
type tokenRotation struct {
	op      *operator
	admin   *kadm.Client
	current kadm.DelegationToken
}

func startTokenRotation(op *operator) *tokenRotation {
	login := plain.Auth{User: "alice", Pass: password("alice")}.AsMechanism()
	client, err := kgo.NewClient(kgo.SeedBrokers(listenerAddresses(op.t, op.c, "SASL_PLAINTEXT")...), kgo.SASL(login))
	if err != nil {
		op.t.Fatal(err)
	}
	op.t.Cleanup(client.Close)
	r := &tokenRotation{op: op, admin: kadm.NewClient(client)}
	r.create()
	return r
}

func (r *tokenRotation) create() {
	var err error
	if r.current, err = r.admin.CreateDelegationToken(r.op.t.Context(), kadm.CreateDelegationToken{}); err != nil {
		r.op.t.Fatal(err)
	}
	r.awaitLogins(r.current, len(r.op.c.BrokerIDs()))
}

func (r *tokenRotation) rotate() {
	old := r.current
	r.awaitLogins(old, len(r.op.c.BrokerIDs()))
	if _, err := r.admin.ExpireDelegationToken(r.op.t.Context(), old.HMAC, -time.Millisecond); err != nil {
		r.op.t.Fatal(err)
	}
	r.create()
	r.awaitLogins(old, 0)
}

func (r *tokenRotation) awaitLogins(token kadm.DelegationToken, brokers int) {
	r.op.until(fmt.Sprint(brokers, " brokers accept the token"), time.Minute, func() bool { return len(r.op.tokenLogins(token)) == brokers })
}

// connectChain passes numbered lines from a file through a source connector, MirrorMaker 2 and a sink connector to a file.
type connectChain struct{ *pipeline }

func startConnect(op *operator) connectChain {
	t, brokers, address := op.t, strings.Join(op.c.Bootstrap(), ","), porttest.Reserve(op.t)
	ctx, stop := context.WithCancel(t.Context())
	p := &pipeline{t, t.TempDir(), stop, make(chan int, 1)}
	runScript(t, `sh testdata/applications/connect.sh "$@"`, lab.DefaultVersion, p.dir)
	createSpreadTopics(t, adminOf(t, op.c), linePartitions, "lines")
	const text, raw = "org.apache.kafka.connect.storage.StringConverter", "org.apache.kafka.connect.converters.ByteArrayConverter"
	write(t, filepath.Join(p.dir, "worker.properties"), strings.Join([]string{"bootstrap.servers=" + brokers, "group.id=connect",
		"listeners=http://" + address, "key.converter=" + text, "value.converter=" + text, "plugin.discovery=service_load",
		"config.storage.topic=connect-configs", "offset.storage.topic=connect-offsets", "status.storage.topic=connect-status",
		"offset.storage.partitions=1", "status.storage.partitions=1", "offset.flush.interval.ms=2000"}, "\n"))
	p.run("connect", "java", "-XX:TieredStopAtLevel=1", "-Xmx384m", "-cp", "libs/*",
		"org.apache.kafka.connect.cli.ConnectDistributed", "worker.properties")
	for name, configs := range map[string]map[string]string{
		"source": {"connector.class": "FileStreamSource", "file": "in", "topic": "lines"},
		"sink":   {"connector.class": "FileStreamSink", "file": "out", "topics": "east.lines"},
		"mirror": {"connector.class": "MirrorSourceConnector", "topics": "lines", "key.converter": raw, "value.converter": raw,
			"source.cluster.alias": "east", "source.cluster.bootstrap.servers": brokers, "target.cluster.bootstrap.servers": brokers,
			"sync.topic.acls.enabled": "false"},
	} {
		op.until("Connect runs "+name, 3*time.Minute, func() bool { return putJSON(t, "http://"+address+"/connectors/"+name+"/config", configs) })
	}
	input, err := os.Create(filepath.Join(p.dir, "in"))
	if err != nil {
		t.Fatal(err)
	}
	go func() {
		defer func() { _ = input.Close() }()
		sent := 0
		for ; sleep.For(ctx, 100*time.Millisecond) == nil; sent++ {
			_, _ = fmt.Fprintln(input, sent) // a failed write shows as a lost line
		}
		p.sent <- sent
	}()
	chain := connectChain{p}
	op.until("the first lines have arrived", 3*time.Minute, func() bool { return chain.arrived() > 0 })
	return chain
}

func putJSON(t *testing.T, url string, body map[string]string) bool {
	data, _ := json.Marshal(body) // strings always encode
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPut, url, bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Content-Type", "application/json")
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return false
	}
	defer resp.Body.Close()
	return resp.StatusCode < http.StatusMultipleChoices
}

// arrived counts distinct lines, because Connect delivers at least once.
func (c connectChain) arrived() int {
	data, _ := os.ReadFile(filepath.Join(c.dir, "out")) // the sink creates it
	return len(slices.Compact(slices.Sorted(strings.FieldsSeq(string(data)))))
}

func (c connectChain) verify(op *operator) {
	c.stop()
	sent := <-c.sent
	op.until(fmt.Sprint("all ", sent, " lines have arrived"), 3*time.Minute, func() bool { return c.arrived() == sent })
	c.t.Logf("figure: all %d lines have passed through Connect and MirrorMaker 2", sent)
}
