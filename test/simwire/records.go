package simwire

import (
	"encoding/binary"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// logs stores the produced records once for all brokers, because every in-sync replica has all of
// them.
type logs struct {
	mu         sync.Mutex
	partitions map[topicPartition]*recordLog
	producers  int64
}

type topicPartition struct {
	topic     string
	partition int32
}

// recordLog is the log of one partition, batch by batch.
type recordLog struct {
	batches [][]byte
	next    []int64 // the offset after each batch
}

func (l *recordLog) end() int64 {
	if l == nil || len(l.next) == 0 {
		return 0
	}
	return l.next[len(l.next)-1]
}

// Byte positions in a record batch header.
const (
	lengthAt    = 8
	lastDeltaAt = 23
	batchHead   = 12 // bytes that the length field excludes
)

// add appends batches and returns the base offset of the first.
func (l *recordLog) add(data []byte) int64 {
	first := l.end()
	for len(data) > lastDeltaAt+4 {
		size := min(len(data), batchHead+int(binary.BigEndian.Uint32(data[lengthAt:])))
		batch := append([]byte{}, data[:size]...)
		data = data[size:]
		at := l.end()
		binary.BigEndian.PutUint64(batch, uint64(at)) // no checksum covers it
		l.batches = append(l.batches, batch)
		l.next = append(l.next, at+int64(binary.BigEndian.Uint32(batch[lastDeltaAt:]))+1)
	}
	return first
}

// readFrom returns the batches from an offset.
func (l *recordLog) readFrom(offset int64, maxBytes int) []byte {
	var out []byte
	if l == nil {
		return out
	}
	for i, next := range l.next {
		if next <= offset {
			continue
		}
		if len(out) > 0 && len(out)+len(l.batches[i]) > maxBytes {
			break
		}
		out = append(out, l.batches[i]...)
	}
	return out
}

// handleRecords handles producer and consumer requests.
func (b *brokers) handleRecords(id int32, req kmsg.Request) body {
	switch req := req.(type) {
	case *kmsg.InitProducerIDRequest:
		resp := req.ResponseKind().(*kmsg.InitProducerIDResponse)
		b.logs.mu.Lock()
		defer b.logs.mu.Unlock()
		b.logs.producers++
		resp.ProducerID = b.logs.producers
		return encodeResponse(resp)
	case *kmsg.ProduceRequest:
		return b.produce(id, req)
	case *kmsg.FetchRequest:
		return b.fetch(id, req)
	case *kmsg.ListOffsetsRequest:
		return b.listOffsets(id, req)
	case *kmsg.OffsetForLeaderEpochRequest:
		return b.offsetsForLeaderEpoch(req)
	}
	return nil
}

func (b *brokers) produce(id int32, req *kmsg.ProduceRequest) body {
	resp := req.ResponseKind().(*kmsg.ProduceResponse)
	for _, sent := range req.Topics {
		t := kmsg.NewProduceResponseTopic()
		t.Topic, t.TopicID = sent.Topic, sent.TopicID
		for _, part := range sent.Partitions {
			p := kmsg.NewProduceResponseTopicPartition()
			p.Partition = part.Partition
			switch _, isLeader, enough := b.c.Takes(sent.Topic, part.Partition, id); {
			case !isLeader:
				p.ErrorCode = kerr.NotLeaderForPartition.Code
			case !enough:
				p.ErrorCode = kerr.NotEnoughReplicas.Code
			default:
				p.BaseOffset = b.logs.add(topicPartition{sent.Topic, part.Partition}, part.Records)
			}
			t.Partitions = append(t.Partitions, p)
		}
		resp.Topics = append(resp.Topics, t)
	}
	return encodeResponse(resp)
}

func (l *logs) add(at topicPartition, records []byte) int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.partitions == nil {
		l.partitions = map[topicPartition]*recordLog{}
	}
	if l.partitions[at] == nil {
		l.partitions[at] = &recordLog{}
	}
	return l.partitions[at].add(records)
}

// fetch waits as long as the client allows when there is nothing new.
func (b *brokers) fetch(id int32, req *kmsg.FetchRequest) body {
	resp, ready := b.tryFetch(id, req)
	if !ready {
		<-time.After(time.Duration(req.MaxWaitMillis) * time.Millisecond)
		resp, _ = b.tryFetch(id, req)
	}
	return encodeResponse(resp)
}

func (b *brokers) tryFetch(id int32, req *kmsg.FetchRequest) (resp *kmsg.FetchResponse, ready bool) {
	resp = req.ResponseKind().(*kmsg.FetchResponse)
	known := b.c.Topics()
	b.logs.mu.Lock()
	defer b.logs.mu.Unlock()
	for _, wanted := range req.Topics {
		t := kmsg.NewFetchResponseTopic()
		t.Topic, t.TopicID = wanted.Topic, wanted.TopicID
		name := wanted.Topic
		if name == "" {
			name, _ = findTopicName(known, wanted.TopicID)
		}
		for _, part := range wanted.Partitions {
			p := kmsg.NewFetchResponseTopicPartition()
			p.Partition = part.Partition
			if _, isLeader, _ := b.c.Takes(name, part.Partition, id); !isLeader {
				p.ErrorCode, ready = kerr.NotLeaderForPartition.Code, true
			} else {
				l := b.logs.partitions[topicPartition{name, part.Partition}]
				p.HighWatermark, p.LastStableOffset = l.end(), l.end()
				p.RecordBatches = l.readFrom(part.FetchOffset, int(part.PartitionMaxBytes))
				ready = ready || len(p.RecordBatches) > 0
			}
			t.Partitions = append(t.Partitions, p)
		}
		resp.Topics = append(resp.Topics, t)
	}
	return resp, ready
}

func (b *brokers) listOffsets(id int32, req *kmsg.ListOffsetsRequest) body {
	resp := req.ResponseKind().(*kmsg.ListOffsetsResponse)
	b.logs.mu.Lock()
	defer b.logs.mu.Unlock()
	for _, wanted := range req.Topics {
		t := kmsg.NewListOffsetsResponseTopic()
		t.Topic = wanted.Topic
		for _, part := range wanted.Partitions {
			p := kmsg.NewListOffsetsResponseTopicPartition()
			epoch, isLeader, _ := b.c.Takes(wanted.Topic, part.Partition, id)
			p.Partition, p.LeaderEpoch, p.Offset = part.Partition, epoch, 0
			if !isLeader {
				p.ErrorCode = kerr.NotLeaderForPartition.Code
			}
			if part.Timestamp == -1 { // latest offset
				p.Offset = b.logs.partitions[topicPartition{wanted.Topic, part.Partition}].end()
			}
			t.Partitions = append(t.Partitions, p)
		}
		resp.Topics = append(resp.Topics, t)
	}
	return encodeResponse(resp)
}

// offsetsForLeaderEpoch always returns the log end offset, because logs are never truncated.
func (b *brokers) offsetsForLeaderEpoch(req *kmsg.OffsetForLeaderEpochRequest) body {
	resp := req.ResponseKind().(*kmsg.OffsetForLeaderEpochResponse)
	b.logs.mu.Lock()
	defer b.logs.mu.Unlock()
	for _, wanted := range req.Topics {
		t := kmsg.NewOffsetForLeaderEpochResponseTopic()
		t.Topic = wanted.Topic
		for _, part := range wanted.Partitions {
			p := kmsg.NewOffsetForLeaderEpochResponseTopicPartition()
			p.Partition, p.LeaderEpoch, p.EndOffset = part.Partition, part.LeaderEpoch, b.logs.partitions[topicPartition{wanted.Topic, part.Partition}].end()
			t.Partitions = append(t.Partitions, p)
		}
		resp.Topics = append(resp.Topics, t)
	}
	return encodeResponse(resp)
}
