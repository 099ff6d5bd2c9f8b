package simwire

import (
	"encoding/binary"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// logs are the records that clients produced, of all brokers: a replica that is
// in sync has them all.
type logs struct {
	mu        sync.Mutex
	of        map[place]*recordLog
	producers int64
}

type place struct {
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

// Where a batch says its offset, its length and how many records it has.
const (
	lengthAt    = 8
	lastDeltaAt = 23
	batchHead   = 12 // what the length leaves out
)

// add takes batches in and answers the first one's offset.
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

// from are the batches from an offset on.
func (l *recordLog) from(offset int64, most int) []byte {
	var out []byte
	if l == nil {
		return out
	}
	for i, next := range l.next {
		if next <= offset {
			continue
		}
		if len(out) > 0 && len(out)+len(l.batches[i]) > most {
			break
		}
		out = append(out, l.batches[i]...)
	}
	return out
}

// records answers producers and consumers.
func (b *brokers) records(id int32, req kmsg.Request) body {
	switch req := req.(type) {
	case *kmsg.InitProducerIDRequest:
		resp := req.ResponseKind().(*kmsg.InitProducerIDResponse)
		b.logs.mu.Lock()
		defer b.logs.mu.Unlock()
		b.logs.producers++
		resp.ProducerID = b.logs.producers
		return encoded(resp)
	case *kmsg.ProduceRequest:
		return b.produce(id, req)
	case *kmsg.FetchRequest:
		return b.fetch(id, req)
	case *kmsg.ListOffsetsRequest:
		return b.offsets(id, req)
	case *kmsg.OffsetForLeaderEpochRequest:
		return b.epochs(req)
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
			switch _, leads, enough := b.c.Takes(sent.Topic, part.Partition, id); {
			case !leads:
				p.ErrorCode = kerr.NotLeaderForPartition.Code
			case !enough:
				p.ErrorCode = kerr.NotEnoughReplicas.Code
			default:
				p.BaseOffset = b.logs.add(place{sent.Topic, part.Partition}, part.Records)
			}
			t.Partitions = append(t.Partitions, p)
		}
		resp.Topics = append(resp.Topics, t)
	}
	return encoded(resp)
}

func (l *logs) add(at place, records []byte) int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.of == nil {
		l.of = map[place]*recordLog{}
	}
	if l.of[at] == nil {
		l.of[at] = &recordLog{}
	}
	return l.of[at].add(records)
}

// fetch waits as long as the client allows when there is nothing new.
func (b *brokers) fetch(id int32, req *kmsg.FetchRequest) body {
	resp, some := b.fetched(id, req)
	if !some {
		<-time.After(time.Duration(req.MaxWaitMillis) * time.Millisecond)
		resp, _ = b.fetched(id, req)
	}
	return encoded(resp)
}

func (b *brokers) fetched(id int32, req *kmsg.FetchRequest) (resp *kmsg.FetchResponse, some bool) {
	resp = req.ResponseKind().(*kmsg.FetchResponse)
	known := b.c.Topics()
	b.logs.mu.Lock()
	defer b.logs.mu.Unlock()
	for _, wanted := range req.Topics {
		t := kmsg.NewFetchResponseTopic()
		t.Topic, t.TopicID = wanted.Topic, wanted.TopicID
		name := wanted.Topic
		if name == "" {
			name, _ = nameOf(known, wanted.TopicID)
		}
		for _, part := range wanted.Partitions {
			p := kmsg.NewFetchResponseTopicPartition()
			p.Partition = part.Partition
			if _, leads, _ := b.c.Takes(name, part.Partition, id); !leads {
				p.ErrorCode, some = kerr.NotLeaderForPartition.Code, true
			} else {
				l := b.logs.of[place{name, part.Partition}]
				p.HighWatermark, p.LastStableOffset = l.end(), l.end()
				p.RecordBatches = l.from(part.FetchOffset, int(part.PartitionMaxBytes))
				some = some || len(p.RecordBatches) > 0
			}
			t.Partitions = append(t.Partitions, p)
		}
		resp.Topics = append(resp.Topics, t)
	}
	return resp, some
}

func (b *brokers) offsets(id int32, req *kmsg.ListOffsetsRequest) body {
	resp := req.ResponseKind().(*kmsg.ListOffsetsResponse)
	b.logs.mu.Lock()
	defer b.logs.mu.Unlock()
	for _, wanted := range req.Topics {
		t := kmsg.NewListOffsetsResponseTopic()
		t.Topic = wanted.Topic
		for _, part := range wanted.Partitions {
			p := kmsg.NewListOffsetsResponseTopicPartition()
			epoch, leads, _ := b.c.Takes(wanted.Topic, part.Partition, id)
			p.Partition, p.LeaderEpoch, p.Offset = part.Partition, epoch, 0
			if !leads {
				p.ErrorCode = kerr.NotLeaderForPartition.Code
			}
			if part.Timestamp == -1 { // the end
				p.Offset = b.logs.of[place{wanted.Topic, part.Partition}].end()
			}
			t.Partitions = append(t.Partitions, p)
		}
		resp.Topics = append(resp.Topics, t)
	}
	return encoded(resp)
}

// epochs: no log was ever cut.
func (b *brokers) epochs(req *kmsg.OffsetForLeaderEpochRequest) body {
	resp := req.ResponseKind().(*kmsg.OffsetForLeaderEpochResponse)
	b.logs.mu.Lock()
	defer b.logs.mu.Unlock()
	for _, wanted := range req.Topics {
		t := kmsg.NewOffsetForLeaderEpochResponseTopic()
		t.Topic = wanted.Topic
		for _, part := range wanted.Partitions {
			p := kmsg.NewOffsetForLeaderEpochResponseTopicPartition()
			p.Partition, p.LeaderEpoch, p.EndOffset = part.Partition, part.LeaderEpoch, b.logs.of[place{wanted.Topic, part.Partition}].end()
			t.Partitions = append(t.Partitions, p)
		}
		resp.Topics = append(resp.Topics, t)
	}
	return encoded(resp)
}
