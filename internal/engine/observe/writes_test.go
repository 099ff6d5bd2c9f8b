package observe

import (
	"context"
	"errors"
	"testing"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kafkaread"
)

func TestReadWrites_ComparesGrowthWithSequenceNumbers(t *testing.T) {
	type sample struct {
		end       int64
		producers kafkaread.Producers // nil: the request fails
		after     time.Duration
	}
	at := func(epoch, sequence int32) kafkaread.Producers {
		return kafkaread.Producers{7: {Epoch: epoch, LastSequence: sequence}}
	}
	const every, idempotent, other, unknown = 30 * time.Second, "idempotent", "other", "unknown"
	first := sample{end: 100, producers: at(0, 99)}
	for name, tt := range map[string]struct {
		then       []sample
		unreadable bool
		want       string
	}{
		"one sample":             {want: unknown},
		"idle":                   {then: []sample{first}, want: idempotent},
		"idempotent":             {then: []sample{{end: 150, producers: at(0, 149)}}, want: idempotent},
		"one other record":       {then: []sample{{end: 151, producers: at(0, 149)}}, want: other},
		"a new epoch":            {then: []sample{{end: 105, producers: at(1, 4)}}, want: idempotent},
		"a new epoch and others": {then: []sample{{end: 106, producers: at(1, 4)}}, want: other},
		"a write is remembered":  {then: []sample{{end: 101, producers: at(0, 99)}, {after: time.Hour / 2}}, want: other},
		"for an hour": {then: []sample{{end: 101, producers: at(0, 99)}, {end: 101, producers: at(0, 99), after: 2 * time.Hour},
			{end: 101, producers: at(0, 99)}}, want: idempotent},
		"a short failure":        {then: []sample{first, {end: 150}}, want: idempotent},
		"a long failure":         {then: []sample{first, {end: 150, after: 5 * every}}, want: unknown},
		"unreadable and idle":    {then: []sample{first}, unreadable: true, want: idempotent},
		"unreadable and growing": {then: []sample{{end: 150, producers: at(0, 149)}}, unreadable: true, want: other},
	} {
		p := facts.Partition{Topic: "orders", HasLeader: true, Leader: 1}
		var current sample
		s, now := healthy(), time.Now()
		s.brokers.readable = func(context.Context, string) (map[string]bool, error) {
			return map[string]bool{p.Topic: !tt.unreadable}, nil
		}
		s.brokers.logEnds = func(_ context.Context, _ string, asked []*facts.Partition) (map[facts.PartitionKey]int64, error) {
			ends := map[facts.PartitionKey]int64{}
			for _, p := range asked {
				ends[p.Key()] = current.end
			}
			return ends, nil
		}
		s.brokers.producers = func(_ context.Context, _ string, asked []*facts.Partition) (map[facts.PartitionKey]kafkaread.Producers, error) {
			if len(asked) > 0 && tt.unreadable {
				t.Errorf("%s: Kafka logs a denial", name)
			}
			if current.producers == nil {
				return nil, errors.New("timeout")
			}
			return map[facts.PartitionKey]kafkaread.Producers{p.Key(): current.producers}, nil
		}
		s.controllers.configRefusal = func(context.Context, int32, int32, map[string]*string) (string, error) { return "", nil }
		o := newObserver(threeAndThree(), Deps{Now: func() time.Time { return now }}, s)
		md := facts.Metadata{Brokers: []facts.MetadataBroker{{ID: 1}}, Partitions: []facts.Partition{p}}
		snap := facts.Snapshot{Metadata: facts.Known(md, "", now)}
		got := unknown
		for _, current = range append([]sample{first}, tt.then...) {
			now = now.Add(max(current.after, every))
			writes, err := o.readWrites(t.Context(), snap, every)
			if err != nil {
				t.Fatal(err)
			}
			only, known := writes.Idempotent[p.Key()]
			got = map[[2]bool]string{{true, true}: idempotent, {false, true}: other, {false, false}: unknown}[[2]bool{only, known}]
		}
		if got != tt.want {
			t.Errorf("%s: %s, want %s", name, got, tt.want)
		}
	}
}
