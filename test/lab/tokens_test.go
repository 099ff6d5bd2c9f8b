package lab_test

import (
	"context"
	"encoding/base64"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	saslscram "github.com/twmb/franz-go/pkg/sasl/scram"

	"migrator/internal/base/sleep"
	"migrator/internal/kafka/canary"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/rehearse/lab"
)

// migrator has only the required permissions here, so it may not use transactions or a group.
func TestTokens_AreComparedAndDeniedProbesDoNotBlock(t *testing.T) {
	nightly(t)
	t.Parallel()
	kind := scramBetweenBrokers(t)
	kind.options.ExtraBroker = append(kind.options.ExtraBroker, "delegation.token.secret.key="+password("tokens"))
	op, _ := kind.start(t)
	admin := kind.admin(t, op.c)
	defer admin.Close()
	create := func() kadm.DelegationToken {
		token, err := admin.CreateDelegationToken(t.Context(), kadm.CreateDelegationToken{})
		if err != nil {
			t.Fatal(err)
		}
		return token
	}
	at := canary.Cluster{Bootstrap: op.c.Bootstrap(), Login: kind.super}
	if err := canary.CreateTopic(t.Context(), at, "ledger", 1, 2, 1); err != nil {
		t.Fatal(err)
	}
	apps, err := canary.Start(t.Context(), canary.Options{Cluster: at, Topic: "ledger", Probing: canary.ProbeAlways})
	if err != nil {
		t.Fatal(err)
	}
	op.until("the internal topics exist", time.Minute, func() bool { return apps.Stats().Transactions > 0 && apps.Stats().OffsetCommits > 0 })
	if err := apps.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}

	migrated := create()
	op.drive(5*time.Minute, complete(cluster.Load))
	removed := create()
	create()
	op.until("the brokers know the token", time.Minute, func() bool {
		_, err := admin.ExpireDelegationToken(t.Context(), removed.HMAC, -time.Millisecond)
		return err == nil
	})
	if exit, audit := op.compareMetadata(); exit != 0 || !slices.Contains(audit.Compared, gates.Count{What: "delegation tokens", Number: 2}) {
		t.Errorf("compare exited %d: %+v", exit, audit)
	}
	op.drive(5*time.Minute, offers("finalize"))
	if s := op.status(); !gateMentions(s, "canary", "pass", "Write", "Read", "__migrator_canary") {
		t.Errorf("the canary's gate does not name the permissions that its checks lack: %+v", s.Gates)
	}

	zk := connectZooKeeper(t, op.c)
	if err := zk.Delete("/delegation_token/tokens/"+migrated.TokenID, -1); err != nil {
		t.Fatal(err)
	}
	if _, err := zk.Set("/latest_producer_id_block", []byte(`{"version":1,"broker":1,"block_start":"900000","block_end":"900999"}`), -1); err != nil {
		t.Fatal(err)
	}
	exit, audit := op.compareMetadata()
	if d := audit.Differences; exit != 3 || !anyMentions(d, migrated.TokenID[:8]) || strings.Contains(fmt.Sprint(audit), migrated.TokenID) || !anyMentions(d, "900000", "900999") {
		t.Errorf("compare after the edits exited %d: %q", exit, d)
	}
}

// tokenLogins returns the brokers that accept a token.
func (op *operator) tokenLogins(token kadm.DelegationToken) (accepting []int32) {
	auth := saslscram.Auth{User: token.TokenID, Pass: base64.StdEncoding.EncodeToString(token.HMAC), IsToken: true}
	addresses := listenerAddresses(op.t, op.c, "SASL_PLAINTEXT")
	for i, id := range op.c.BrokerIDs() {
		client, err := kgo.NewClient(kgo.SeedBrokers(addresses[i]), kgo.SASL(auth.AsSha256Mechanism()))
		if err != nil {
			op.t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(op.t.Context(), 3*time.Second)
		if client.Ping(ctx) == nil {
			accepting = append(accepting, id)
		}
		cancel()
		client.Close()
	}
	return accepting
}

func TestTokens_ChangesReachZooKeeperModeBrokers(t *testing.T) {
	nightly(t)
	t.Parallel()
	const listener = "SASL_PLAINTEXT://127.0.0.1:{port}"
	h := &manualMigration{t: t}
	quorumLogin := "listener.name.controller.plain.sasl.jaas.config=" + manualLogins()
	controller := []string{"metadata.log.max.snapshot.interval.ms=2000", quorumLogin}
	h.c = startCluster(t, lab.Options{Brokers: 2, ExtraController: controller, BrokerSettings: []string{quorumLogin}, ExtraBroker: []string{
		"listeners=" + listener, "advertised.listeners=" + listener,
		"security.inter.broker.protocol=SASL_PLAINTEXT", "sasl.mechanism.inter.broker.protocol=PLAIN", "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256",
		"listener.name.sasl_plaintext.plain.sasl.jaas.config=" + manualLogins(), "listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config=" + scramModule + ";",
		"delegation.token.secret.key=" + password("tokens")}})
	o := quick()
	o.Name = "payments"
	o.Kafka = []string{fmt.Sprintf("sasl: {mechanism: PLAIN, user: migrator, password: {file: %q}}", secretFile(t, password("migrator")))}
	o.ControllerProtocol, o.Quorum = "SASL_PLAINTEXT", o.Kafka
	h.yaml, h.admin = h.c.MigrationsYAML(o), kadm.NewClient(h.client("alice"))
	op := h.serve()
	create := func() kadm.DelegationToken {
		token, err := h.admin.CreateDelegationToken(t.Context(), kadm.CreateDelegationToken{})
		h.check(err)
		return token
	}
	replace := func(old kadm.DelegationToken) kadm.DelegationToken {
		_, err := h.admin.ExpireDelegationToken(t.Context(), old.HMAC, -time.Millisecond)
		h.check(err)
		return create()
	}
	await := func(valid, revoked kadm.DelegationToken) {
		t.Helper()
		begun := time.Now()
		op.until("every broker accepts only the new token", time.Minute, func() bool {
			return len(op.tokenLogins(valid)) == 2 && len(op.tokenLogins(revoked)) == 0
		})
		t.Logf("the brokers followed after %s", time.Since(begun))
	}

	first := create()
	op.drive(6*time.Minute, offers("hybrid"))
	starts := op.starts(op.c.BrokerIDs())
	second := replace(first)
	await(second, first)

	op.kill()
	third := replace(second)
	snapshots := func() int {
		files, err := filepath.Glob(filepath.Join(op.c.DataDir(3001), "__cluster_metadata-0", "*.checkpoint"))
		h.check(err)
		return len(files)
	}
	for before := snapshots(); snapshots() < before+2; { // the newest one has no trace of the revoked token
		h.check(sleep.For(t.Context(), 100*time.Millisecond))
	}
	if valid, revoked := op.tokenLogins(third), op.tokenLogins(second); len(valid) > 0 || len(revoked) != 2 {
		t.Errorf("Kafka has notified the brokers itself: %v accept the new token, and %v the revoked one", valid, revoked)
	}
	op.start()
	await(third, second)
	op.startedSince(starts, 0)
	if shown := op.must("migration", "history", op.name) + op.must("status", op.name, "--json"); strings.Contains(shown, third.TokenID) {
		t.Error("the history or the status has a token's ID")
	}
}
