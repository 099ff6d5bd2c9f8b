package lab_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"migrator/internal/kafka/canary"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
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
