package canary

import (
	"maps"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestLatency_IsTheMedianOfRecentProduceRequests(t *testing.T) {
	var l latencies
	for _, took := range []time.Duration{90, 90, 90, 1, 2, 3, 4, 90} {
		l.OnBrokerE2E(kgo.BrokerMetadata{NodeID: 1}, kmsg.Produce.Int16(), kgo.BrokerE2E{ReadWait: took})
	}
	l.OnBrokerE2E(kgo.BrokerMetadata{NodeID: 2}, kmsg.Metadata.Int16(), kgo.BrokerE2E{ReadWait: 1})
	if got := l.medians(time.Now()); !maps.Equal(got, map[int32]time.Duration{1: 3}) {
		t.Errorf("%v", got)
	}
	if got := l.medians(time.Now().Add(time.Hour)); len(got) > 0 {
		t.Errorf("an hour later: %v", got)
	}
}
