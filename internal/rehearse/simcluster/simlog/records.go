// Package simlog encodes a metadata image as Kafka's metadata records. It sets only the fields that
// migrator reads.
package simlog

import (
	"encoding/base64"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
)

// frame starts a record of a type and version.
func frame(kind, version uint32) []byte {
	return kbin.AppendUvarint(kbin.AppendUvarint(kbin.AppendUvarint(make([]byte, 0, 96), 1), kind), version)
}

func noTags(b []byte) []byte { return kbin.AppendUvarint(b, 0) }

func int32s(b []byte, list []int32) []byte {
	b = kbin.AppendCompactArrayLen(b, len(list))
	for _, n := range list {
		b = kbin.AppendInt32(b, n)
	}
	return b
}

// NoOp is the record that an idle quorum writes.
func NoOp() []byte { return noTags(frame(20, 0)) }

func registerBroker(r kraftlog.Broker) []byte {
	b := kbin.AppendBool(kbin.AppendInt32(frame(0, 3), r.ID), r.MigratingZK)
	b = kbin.AppendInt64(kbin.AppendUuid(b, UUID(r.Incarnation)), r.Epoch)
	b = kbin.AppendCompactArrayLen(b, len(r.Endpoints))
	for _, e := range r.Endpoints {
		b = kbin.AppendCompactString(kbin.AppendCompactString(b, e.Name), e.Host)
		b = noTags(kbin.AppendInt16(kbin.AppendUint16(b, e.Port), 0)) // PLAINTEXT
	}
	b = kbin.AppendCompactArrayLen(b, 0) // features
	b = kbin.AppendCompactNullableString(b, r.Rack)
	return noTags(kbin.AppendBool(kbin.AppendBool(b, r.Fenced), r.InControlledShutdown))
}

func registerController(r kraftlog.Controller) []byte {
	b := kbin.AppendUuid(kbin.AppendInt32(frame(27, 0), r.ID), UUID(r.Incarnation))
	return noTags(kbin.AppendCompactArrayLen(kbin.AppendCompactArrayLen(kbin.AppendBool(b, r.ZkMigrationReady), 0), 0))
}

func topicRecord(name, id string) []byte {
	return noTags(kbin.AppendUuid(kbin.AppendCompactString(frame(2, 0), name), UUID(id)))
}

func removeTopic(id string) []byte { return noTags(kbin.AppendUuid(frame(9, 0), UUID(id))) }

func partitionRecord(number int32, topic string, p kraftlog.Partition) []byte {
	leader := p.Leader
	if !p.HasLeader {
		leader = -1
	}
	b := kbin.AppendUuid(kbin.AppendInt32(frame(3, 0), number), UUID(topic))
	b = int32s(int32s(int32s(int32s(b, p.Replicas), p.ISR), p.Move.Get().Removing), p.Move.Get().Adding)
	return noTags(kbin.AppendInt32(kbin.AppendInt32(kbin.AppendInt32(b, leader), p.LeaderEpoch), p.PartitionEpoch))
}

// configRecord deletes the key if value is nil.
func configRecord(kind kmsg.ConfigResourceType, name, key string, value *string) []byte {
	b := kbin.AppendCompactString(kbin.AppendCompactString(kbin.AppendInt8(frame(4, 0), int8(kind)), name), key)
	return noTags(kbin.AppendCompactNullableString(b, value))
}

func featureLevel(name string, level int16) []byte {
	return noTags(kbin.AppendInt16(kbin.AppendCompactString(frame(12, 0), name), level))
}

// migrationState encodes the state with the values of Kafka 3.5 and later.
func migrationState(s cluster.MigrationState) []byte {
	numbers := map[cluster.MigrationState]int8{cluster.StateNone: 0, cluster.StateMigration: 1, cluster.StatePreMigration: 2, cluster.StatePostMigration: 3, cluster.StateZK: 4}
	return noTags(kbin.AppendInt8(frame(21, 0), numbers[s]))
}

// UUID decodes Kafka's base64 format.
func UUID(text string) (id [16]byte) {
	raw, _ := base64.RawURLEncoding.DecodeString(text) // the simulator's IDs are valid
	copy(id[:], raw)
	return id
}
