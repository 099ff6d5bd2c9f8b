package kraftlog

import (
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Voter is a member of a dynamic quorum (KIP-853). The same node with a different directory ID is a
// different voter.
type Voter struct {
	ID        int32
	Directory [16]byte
	Endpoints []Endpoint
}

// DirectoryID returns the voter's directory.id in the format of meta.properties.
func (v Voter) DirectoryID() string { return uuidText(v.Directory) }

// VoterSet lists the voters as of an offset. It takes effect immediately, even before it is
// committed.
type VoterSet struct {
	Offset int64
	Voters []Voter
}

// ParseDirectoryID parses the directory.id value of a meta.properties file.
func ParseDirectoryID(text string) ([16]byte, error) {
	raw, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || len(raw) != 16 {
		return [16]byte{}, fmt.Errorf("directory.id %.40q is not a valid Kafka UUID", text)
	}
	return [16]byte(raw), nil
}

func decodeVoters(e entry) ([]Voter, error) {
	f := &fields{Reader: kbin.Reader{Src: e.value}}
	version := f.Int16()
	var voters []Voter
	for range f.length(27) {
		v := Voter{ID: f.Int32(), Directory: f.Uuid()}
		for range f.length(5) {
			v.Endpoints = append(v.Endpoints, Endpoint{Name: f.CompactString(), Host: f.CompactString(), Port: f.Uint16()})
			f.skipTags()
		}
		f.Int32() // the range of kraft.version
		f.skipTags()
		f.skipTags()
		voters = append(voters, v)
	}
	if !f.end(nil) || version != 0 || len(voters) == 0 {
		return nil, fmt.Errorf("record at offset %d: voters of version %d cannot be read", e.offset, version)
	}
	return voters, nil
}

func encodeVoters(voters []Voter) []byte {
	b := kbin.AppendCompactArrayLen([]byte{0, 0}, len(voters))
	for _, v := range voters {
		b = kbin.AppendUuid(kbin.AppendInt32(b, v.ID), v.Directory)
		b = kbin.AppendCompactArrayLen(b, len(v.Endpoints))
		for _, e := range v.Endpoints {
			b = kbin.AppendCompactString(kbin.AppendCompactString(b, e.Name), e.Host)
			b = append(kbin.AppendUint16(b, e.Port), 0)
		}
		b = append(b, 0, 0, 0, 1, 0, 0) // kraft.version range 0 to 1, then two empty tag sections
	}
	return append(b, 0)
}

// SoleVoterBatch returns a control batch at offset that makes seed the only voter. It removes one
// voter per record, because Kafka 3.9.0 rejects a larger change (KAFKA-17973).
func SoleVoterBatch(offset int64, epoch int32, now time.Time, voters []Voter, seed Voter) []byte {
	remaining := slices.Clone(voters)
	if i := slices.IndexFunc(remaining, func(v Voter) bool { return v.ID == seed.ID }); i > 0 {
		remaining[0], remaining[i] = remaining[i], remaining[0]
	}
	records := []entry{controlEntry(controlKRaftVersion, []byte{0, 0, 0, 1, 0})}
	for n := len(remaining) - 1; n >= 1; n-- {
		if n > 1 || remaining[0].ID != seed.ID || remaining[0].Directory != seed.Directory {
			records = append(records, controlEntry(controlVoters, encodeVoters(remaining[:n])))
		}
	}
	return controlBatch(offset, epoch, now, append(records, controlEntry(controlVoters, encodeVoters([]Voter{seed}))))
}

func controlEntry(kind byte, value []byte) entry {
	return entry{key: []byte{0, 0, 0, kind}, value: value}
}

func controlBatch(offset int64, epoch int32, now time.Time, records []entry) []byte {
	return encodeBatch(offset, epoch, now, controlMask, records)
}

func encodeBatch(offset int64, epoch int32, now time.Time, attributes int16, records []entry) []byte {
	var body []byte
	for i, e := range records {
		r := kbin.AppendVarint([]byte{0, 0}, int32(i)) // no attributes, zero timestamp delta
		r = append(kbin.AppendVarintBytes(kbin.AppendVarintBytes(r, e.key), e.value), 0)
		body = kbin.AppendVarintBytes(body, r)
	}
	header := kmsg.RecordBatch{FirstOffset: offset, Length: int32(headerEnd - lengthEnd + len(body)), PartitionLeaderEpoch: epoch,
		Magic: 2, Attributes: attributes, LastOffsetDelta: int32(len(records) - 1), FirstTimestamp: now.UnixMilli(), MaxTimestamp: now.UnixMilli(),
		ProducerID: -1, ProducerEpoch: -1, FirstSequence: -1, NumRecords: int32(len(records)), Records: body}
	b := header.AppendTo(nil)
	binary.BigEndian.PutUint32(b[crcStart-4:], crc32.Checksum(b[crcStart:], crc32.MakeTable(crc32.Castagnoli)))
	return b
}
