package canary

import (
	"errors"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func always(o *Options) { o.Probing = ProbeAlways }

func TestProbes_PassAndLeaveTheLedgerIntact(t *testing.T) {
	t.Parallel()
	c := started(t, fakeCluster(t), always)
	s := await(t, c, "two rounds", func(s Stats) bool { return s.Transactions >= 2 && s.OffsetCommits >= 2 })
	if v, err := c.Verify(t.Context()); err != nil || v.Lost+s.Violations > 0 || v.ReadBack == 0 {
		t.Errorf("%+v, %+v, %v", v, s.ProbeStates, err)
	}
}

func TestProbes_DoNotMakeAClusterCreateInternalTopics(t *testing.T) {
	t.Parallel()
	c := started(t, fakeCluster(t), func(o *Options) { o.Probing = ProbeIfUsed })
	s := await(t, c, "both skipped", func(s Stats) bool { return s.ProbeStates[0].Skipped != "" && s.ProbeStates[1].Skipped != "" })
	if s.ProbeStates[0].Skipped != errUnused.Error() || s.Transactions+s.OffsetCommits > 0 {
		t.Errorf("%+v", s)
	}
}

func TestProbes_ALostOffsetCommitIsAViolation(t *testing.T) {
	t.Parallel()
	cluster := fakeCluster(t)
	cluster.ControlKey(kmsg.OffsetCommit.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		resp := r.ResponseKind().(*kmsg.OffsetCommitResponse)
		for _, topic := range r.(*kmsg.OffsetCommitRequest).Topics {
			acked := kmsg.OffsetCommitResponseTopic{Topic: topic.Topic, TopicID: topic.TopicID}
			for _, p := range topic.Partitions {
				acked.Partitions = append(acked.Partitions, kmsg.OffsetCommitResponseTopicPartition{Partition: p.Partition})
			}
			resp.Topics = append(resp.Topics, acked)
		}
		return resp, nil, true
	})
	s := await(t, started(t, cluster, always), "a violation", func(s Stats) bool { return s.Violations > 0 })
	if !strings.Contains(s.ProbeStates[1].Violation, "lost its committed offset") {
		t.Errorf("%+v", s.ProbeStates)
	}
}

func TestProbes_AMissingPermissionSkipsOnlyThatProbe(t *testing.T) {
	t.Parallel()
	cluster := fakeCluster(t)
	cluster.ControlKey(kmsg.InitProducerID.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		resp := r.ResponseKind().(*kmsg.InitProducerIDResponse)
		resp.ErrorCode = kerr.TransactionalIDAuthorizationFailed.Code
		return resp, nil, r.(*kmsg.InitProducerIDRequest).TransactionalID != nil
	})
	s := await(t, started(t, cluster, always), "a skipped probe", func(s Stats) bool { return s.ProbeStates[0].Skipped != "" && s.OffsetCommits > 0 })
	if !strings.Contains(s.ProbeStates[0].Skipped, "needs Write on the transactional ID") || s.Violations > 0 {
		t.Errorf("%+v", s.ProbeStates)
	}
}

func TestCheckIsolation(t *testing.T) {
	aborted, committed := &kgo.Record{Offset: 10, Value: []byte("aborted")}, &kgo.Record{Offset: 13, Value: []byte("committed")}
	other := func(offset int64) *kgo.Record { return &kgo.Record{Offset: offset, Value: []byte("other")} }
	for name, tt := range map[string]struct {
		read           []*kgo.Record
		done, violated bool
	}{
		"not yet":                 {[]*kgo.Record{other(11)}, false, false},
		"only the committed":      {[]*kgo.Record{other(11), committed}, true, false},
		"the aborted is seen":     {[]*kgo.Record{aborted, committed}, true, true},
		"the committed is absent": {[]*kgo.Record{other(11), other(15)}, true, true},
	} {
		if done, err := checkIsolation(tt.read, aborted, committed); done != tt.done || errors.As(err, &violation{}) != tt.violated {
			t.Errorf("%s: %t, %v", name, done, err)
		}
	}
}
