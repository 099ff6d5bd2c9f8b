package lab_test

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"migrator/internal/kafka/canary"
	"migrator/internal/kafka/cluster"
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
	if exit, out, errs := op.ask("compare", op.name); exit != 0 || !strings.Contains(out, "2 delegation tokens") {
		t.Errorf("compare exited %d: %s%s", exit, out, errs)
	}
	op.drive(5*time.Minute, offers("finalize"))
	if _, out, _ := op.ask("status", op.name, "--json"); !strings.Contains(out, "needs Write on the transactional ID") || !strings.Contains(out, "needs Read on the group") {
		t.Errorf("the status does not name the skipped checks: %s", out)
	}

	zk := connectZooKeeper(t, op.c)
	if err := zk.Delete("/delegation_token/tokens/"+migrated.TokenID, -1); err != nil {
		t.Fatal(err)
	}
	if _, err := zk.Set("/latest_producer_id_block", []byte(`{"version":1,"broker":1,"block_start":"900000","block_end":"900999"}`), -1); err != nil {
		t.Fatal(err)
	}
	exit, out, errs := op.ask("compare", op.name)
	if exit != 3 || !strings.Contains(out, migrated.TokenID[:8]+"... is only in the metadata log") || strings.Contains(out, migrated.TokenID) || !strings.Contains(out, "900000 to 900999") {
		t.Errorf("compare after the edits exited %d: %s%s", exit, out, errs)
	}
}
