package kraftlog

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kbin"
)

func acl(n byte, resource int8, name string, pattern int8, principal string) rec {
	b := kbin.AppendInt8(kbin.AppendUuid(frame(18, 0), id(n)), resource)
	b = kbin.AppendInt8(kbin.AppendCompactString(b, name), pattern)
	b = kbin.AppendCompactString(kbin.AppendCompactString(b, principal), "*")
	return rec{value: noTags(kbin.AppendInt8(kbin.AppendInt8(b, 3), 3))} // may read
}

func removeACL(n byte) rec { return rec{value: noTags(kbin.AppendUuid(frame(19, 0), id(n)))} }

// quota takes entity types and names in turn.
func quota(key string, value float64, remove bool, entity ...any) rec {
	b := kbin.AppendCompactArrayLen(frame(14, 0), len(entity)/2)
	for i := 0; i < len(entity); i += 2 {
		name, _ := entity[i+1].(*string)
		b = noTags(kbin.AppendCompactNullableString(kbin.AppendCompactString(b, entity[i].(string)), name))
	}
	b = kbin.AppendFloat64(kbin.AppendCompactString(b, key), value)
	return rec{value: noTags(kbin.AppendBool(b, remove))}
}

func scram(user string, mechanism int8, salt string) rec {
	b := kbin.AppendInt8(kbin.AppendCompactString(frame(11, 0), user), mechanism)
	for _, part := range []string{salt, "stored", "server"} {
		b = kbin.AppendCompactBytes(b, []byte(part))
	}
	return rec{value: noTags(kbin.AppendInt32(b, 4096))}
}

func removeScram(user string, mechanism int8) rec {
	return rec{value: noTags(kbin.AppendInt8(kbin.AppendCompactString(frame(22, 0), user), mechanism))}
}

func TestACLsQuotasAndCredentials(t *testing.T) {
	f := fold(t,
		acl(1, 2, "orders", 3, "User:alice"), acl(2, 2, "ord", 4, "User:bob"), acl(3, 2, "orders", 3, "User:bob"), removeACL(3),
		quota("producer_byte_rate", 1000, false, "client-id", text("c"), "user", text("alice")),
		quota("request_percentage", 12.5, false, "user", (*string)(nil)),
		quota("connection_creation_rate", 3, false, "ip", text("::1")), quota("connection_creation_rate", 0, true, "ip", text("::1")),
		scram("alice", 2, "salt"), scram("bob", 1, "salt"), removeScram("bob", 1),
		config(2, "orders", "retention.ms", text("5")), config(4, "1", "log.cleaner.threads", text("2")), config(4, "", "log.cleaner.threads", text("3")),
	)
	credential := Credential([]byte("salt"), []byte("stored"), []byte("server"), 4096)
	want := Settings{
		{ACL, `Topic "orders"`}:                {`Allow "User:alice" Read from host *`: ""},
		{ACL, `Topic "ord" and longer names`}:  {`Allow "User:bob" Read from host *`: ""},
		{Quota, `user "alice", client-id "c"`}: {"producer_byte_rate": "1000"},
		{Quota, "user <default>"}:              {"request_percentage": "12.5"},
		{Scram, "alice"}:                       {"SCRAM-SHA-512": credential},
		{TopicConfig, "orders"}:                {"retention.ms": "5"},
		{BrokerConfig, "1"}:                    {"log.cleaner.threads": "2"},
		{BrokerConfig, Default}:                {"log.cleaner.threads": "3"},
	}
	before := f.Image()
	if diff := cmp.Diff(want, before.Settings()); diff != "" {
		t.Error(diff)
	}
	// A revert keeps the image as JSON over restarts of the service.
	raw, err := json.Marshal(before)
	var again Image
	if err := errors.Join(err, json.Unmarshal(raw, &again)); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, again.Settings()); diff != "" {
		t.Errorf("after JSON: %s", diff)
	}
	if _, err := f.ApplyBatches(batchOf(f.Next(), 4, acl(4, 2, "orders", 3, "User:eve"), removeACL(1), scram("alice", 2, "pepper")), 99); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, before.Settings()); diff != "" {
		t.Errorf("an image that was handed out changed: %s", diff)
	}
	now := f.Image().Settings()
	if got := now[Entity{Scram, "alice"}]["SCRAM-SHA-512"]; got == credential || strings.Contains(got, "pepper") {
		t.Errorf("a new credential reads %q", got)
	}
	if _, eve := now[Entity{ACL, `Topic "orders"`}][`Allow "User:eve" Read from host *`]; !eve || len(now[Entity{ACL, `Topic "orders"`}]) != 1 {
		t.Errorf("rules of orders: %v", now[Entity{ACL, `Topic "orders"`}])
	}
}

func TestSettingsOfKindsThatZooKeeperDoesNotKnow(t *testing.T) {
	f := fold(t, config(16, "slow", "interval.ms", text("1000")), config(16, "slow", "metrics", text("*")), config(32, "g", "consumer.session.timeout.ms", text("1")),
		config(16, "gone", "interval.ms", text("1000")), config(16, "gone", "interval.ms", nil), config(2, "orders", "retention.ms", text("5")))
	if diff := cmp.Diff([]Foreign{{"client-metrics", "slow"}, {"groups", "g"}}, f.Image().Foreign); diff != "" {
		t.Error(diff)
	}
}
