package simwire

import (
	"encoding/binary"
	"hash/crc32"

	"github.com/twmb/franz-go/pkg/kbin"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
)

// This file encodes metadata records according to Kafka's schemas. It sets only the fields that
// migrator reads.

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

func noOp() []byte { return noTags(frame(20, 0)) }

func registerBroker(r kraftlog.Broker) []byte {
	b := kbin.AppendBool(kbin.AppendInt32(frame(0, 3), r.ID), r.MigratingZK)
	b = kbin.AppendInt64(kbin.AppendUuid(b, parseUUID(r.Incarnation)), r.Epoch)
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
	b := kbin.AppendUuid(kbin.AppendInt32(frame(27, 0), r.ID), parseUUID(r.Incarnation))
	return noTags(kbin.AppendCompactArrayLen(kbin.AppendCompactArrayLen(kbin.AppendBool(b, r.ZkMigrationReady), 0), 0))
}

func topicRecord(name, id string) []byte {
	return noTags(kbin.AppendUuid(kbin.AppendCompactString(frame(2, 0), name), parseUUID(id)))
}

func removeTopic(id string) []byte { return noTags(kbin.AppendUuid(frame(9, 0), parseUUID(id))) }

func partitionRecord(number int32, topic string, p kraftlog.Partition) []byte {
	leader := p.Leader
	if !p.HasLeader {
		leader = -1
	}
	b := kbin.AppendUuid(kbin.AppendInt32(frame(3, 0), number), parseUUID(topic))
	b = int32s(int32s(int32s(int32s(b, p.Replicas), p.ISR), p.Removing), p.Adding)
	return noTags(kbin.AppendInt32(kbin.AppendInt32(kbin.AppendInt32(b, leader), p.LeaderEpoch), p.PartitionEpoch))
}

func topicConfig(topic, key, value string) []byte {
	b := kbin.AppendCompactString(kbin.AppendCompactString(kbin.AppendInt8(frame(4, 0), 2), topic), key)
	return noTags(kbin.AppendCompactNullableString(b, &value))
}

func featureLevel(name string, level int16) []byte {
	return noTags(kbin.AppendInt16(kbin.AppendCompactString(frame(12, 0), name), level))
}

// migrationState encodes the state with the values of Kafka 3.5 and later.
func migrationState(s cluster.MigrationState) []byte {
	numbers := map[cluster.MigrationState]int8{cluster.StateNone: 0, cluster.StateMigration: 1, cluster.StatePreMigration: 2, cluster.StatePostMigration: 3, cluster.StateZK: 4}
	return noTags(kbin.AppendInt8(frame(21, 0), numbers[s]))
}

// encodeBatch writes records as one batch of magic 2 (KIP-98).
func encodeBatch(base int64, epoch int32, records [][]byte) []byte {
	b := make([]byte, 61, 61+len(records)*128)
	for i, value := range records {
		one := kbin.AppendVarint(kbin.AppendVarlong([]byte{0}, 0), int32(i))
		one = kbin.AppendVarint(append(kbin.AppendVarint(kbin.AppendVarint(one, -1), int32(len(value))), value...), 0)
		b = append(kbin.AppendVarint(b, int32(len(one))), one...)
	}
	binary.BigEndian.PutUint64(b, uint64(base))
	binary.BigEndian.PutUint32(b[8:], uint32(len(b)-12))
	binary.BigEndian.PutUint32(b[12:], uint32(epoch))
	b[16] = 2
	binary.BigEndian.PutUint32(b[23:], uint32(len(records)-1))
	for i := range 14 { // no producer
		b[43+i] = 0xff
	}
	binary.BigEndian.PutUint32(b[57:], uint32(len(records)))
	binary.BigEndian.PutUint32(b[17:], crc32.Checksum(b[21:], crc32.MakeTable(crc32.Castagnoli)))
	return b
}
