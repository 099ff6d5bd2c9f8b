package observe

import (
	"context"
	"errors"
	"net"
	"slices"
	"strconv"
	"sync/atomic"

	"migrator/internal/kafka/canary"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kafkaread"
)

func openBrokers(b *kafkaread.Brokers) brokersSource {
	return brokersSource{
		metadata:       b.Metadata,
		hidden:         b.Hidden,
		absentAt:       b.AbsentAt,
		topicsAt:       b.TopicsAt,
		aclsAt:         b.ACLsAt,
		avoid:          b.Avoid,
		minISR:         b.MinISR,
		logSizes:       b.LogSizes,
		endOffsets:     b.EndOffsets,
		readable:       b.ReadableTopics,
		remoteRanges:   b.RemoteRanges,
		logEnds:        b.LogEnds,
		producers:      b.Producers,
		groups:         b.Groups,
		sendDeprecated: b.SendDeprecated,
		reassigning:    b.Reassignments,
		api: func(ctx context.Context, _ int32, address string) (facts.API, error) {
			host, port, err := split(address)
			if err != nil {
				return facts.API{}, err
			}
			api, err := b.API(ctx, host, port)
			return apiFact(api), err
		},
		named: func(ctx context.Context, address string) ([]int32, error) {
			host, port, err := split(address)
			if err != nil {
				return nil, err
			}
			return b.Named(ctx, host, port)
		},
		scram: func(ctx context.Context, address string, users []string) (facts.ScramUsers, error) {
			host, port, err := split(address)
			if err != nil {
				return nil, err
			}
			return b.ScramMechanisms(ctx, host, port, users)
		},
		settings: func(ctx context.Context, id int32, address string) ([]facts.Setting, error) {
			host, port, err := split(address)
			if err != nil {
				return nil, err
			}
			return b.Settings(ctx, host, port, id)
		},
		logDirs: func(ctx context.Context, address string) ([]string, error) {
			host, port, err := split(address)
			if err != nil {
				return nil, err
			}
			dirs, err := b.LogDirs(ctx, host, port)
			var paths []string
			for _, d := range dirs {
				paths = append(paths, d.Path)
			}
			return paths, err
		},
	}
}

func split(address string) (host string, port int, err error) {
	host, text, err := net.SplitHostPort(address)
	if err != nil {
		return "", 0, err
	}
	port, err = strconv.Atoi(text)
	return host, port, err
}

func openControllers(c *kafkaread.Controllers) controllersSource {
	log := c.NewLog()
	var forget atomic.Bool
	return controllersSource{
		configRefusal: c.ConfigRefusal,

		forget:   func() { forget.Store(true) },
		settings: c.Settings,
		quorum:   func(ctx context.Context, id int32) (facts.Quorum, error) { return judgeable(c.Quorum(ctx, id)) },
		api: func(ctx context.Context, id int32) (facts.API, error) {
			api, err := c.API(ctx, id)
			return apiFact(api), err
		},
		// One poll at a time is the rule of reads of one name.
		log: func(ctx context.Context, leader int32, q facts.Quorum) (facts.Log, error) {
			if forget.Swap(false) {
				log.Forget()
			}
			image, highWatermark, err := log.Poll(ctx, leader, q.Epoch)
			return facts.Log{Leader: leader, Epoch: q.Epoch, HighWatermark: highWatermark, Image: image}, err
		},
	}
}

func topicNames(md facts.Metadata) []string {
	var names []string
	for _, p := range md.Partitions {
		names = append(names, p.Topic)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func apiFact(api kafkaread.API) facts.API {
	out := facts.API{
		DescribeQuorum:   api.HasDescribeQuorum,
		UpdateMetadata:   api.HasUpdateMetadata,
		ZkMigrationReady: api.ZkMigrationReady,
		Series:           api.Series(),
		Finalized:        api.Finalized,
		Supported:        make(map[string]int16, len(api.Supported)),
	}
	for feature, levels := range api.Supported {
		out.Supported[feature] = levels.Max
	}
	if level, ok := api.Finalized[cluster.MetadataVersion]; ok {
		out.MetadataVersion = &level
	}
	return out
}

// errNewLeader is a leader that has just won: it does not know yet what is
// committed, and a high watermark of 0 would claim that nothing is.
var errNewLeader = errors.New("it has just been elected and has no high watermark yet")

// judgeable is an answer that gates can rest on.
func judgeable(q facts.Quorum, err error) (facts.Quorum, error) {
	if err == nil && q.IsLeader && !q.HasHighWatermark {
		err = errNewLeader
	}
	if err != nil {
		return facts.Quorum{}, err
	}
	return q, nil
}

// canaryFact keeps of the canary's book what gates and pages look at.
func canaryFact(s canary.Stats) facts.Canary {
	return facts.Canary{
		Client: s.Client, ProbeStates: s.ProbeStates, Latency: s.Latency, Denied: s.Denied, LastError: facts.LoggedError{Text: s.LastError, Last: s.LastErrorAt},
		Stall: s.CurrentProduceStall, LastAck: s.LastAck, MetadataStall: s.CurrentMetadataStall, Waits: s.ProduceWaits, MetadataWaits: s.MetadataWaits,
		MarkerKey: s.LastMetadataWrite.Key, MarkerValue: s.LastMetadataWrite.Value, MarkerAt: s.LastMetadataWrite.At, MarkerEvery: s.MetadataEvery,
	}
}
