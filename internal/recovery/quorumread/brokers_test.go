package quorumread

import (
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog/kraftlogtest"
	"migrator/internal/quorum"
	"migrator/internal/quorum/metadir"
	"migrator/internal/recovery"
	"migrator/internal/remote"
)

// surveyOf has controller 0 and brokers from 1 on, read as before readNewestBroker.
func surveyOf(t *testing.T, logs ...kraftlogtest.Log) (s recovery.Survey) {
	for id, log := range logs {
		n := config.Node{Node: cluster.Node{ID: int32(id), Role: cluster.Broker}, Access: config.Access{Kind: config.Local}}
		m, read := recovery.Host{Node: n, Running: true}, metadir.Identity
		if id == 0 {
			m.Role, read = cluster.Controller, metadir.Folder
		}
		dir := t.TempDir()
		log.Write(t, dir, m.ID, log.Epoch)
		var err error
		if m.Folder, err = read(t.Context(), remote.NewLocal(), dir); err != nil {
			t.Fatal(err)
		}
		s.Machines = append(s.Machines, m)
	}
	return s
}

// The wiped quorum has outgrown the old history, which only the last of 40 brokers still has.
func TestReadNewestBroker_FindsAWipeOnAnyBroker(t *testing.T) {
	wiped := kraftlogtest.Log{Millis: 1000}.Elect(1).Topic("x").Elect(9).Topic("y")
	var logs []kraftlogtest.Log
	for range 40 {
		logs = append(logs, wiped)
	}
	s := surveyOf(t, append(logs, kraftlogtest.Log{}.Elect(1).Topic("orders"))...)
	readNewestBroker(t.Context(), s)
	if dropped := s.Dropped(); !strings.Contains(dropped, "broker 40") {
		t.Errorf("the wipe was missed: %q", dropped)
	}
	if newest, _ := s.Newest(); newest.ID != 40 {
		t.Errorf("node %d has the newest log, want 40", newest.ID)
	}
}

func TestReadNewestBroker_KeepsOnlyTheBestSoundLog(t *testing.T) {
	sound := kraftlogtest.Log{}.Elect(1).Topic("a")
	corrupt := sound.Topic("b").Unreplayable()
	s := surveyOf(t, corrupt, corrupt, corrupt, sound, corrupt, sound.Topic("b"), corrupt, sound)
	readNewestBroker(t.Context(), s)
	held := 0
	for _, m := range s.Machines[1:] {
		if m.Folder.Log != nil {
			held++
		}
	}
	if newest, _ := s.WithoutUnreplayable().Newest(); newest.ID != 5 || held > 2 {
		t.Errorf("node %d has the newest log, want 5; %d logs of brokers are in memory", newest.ID, held)
	}
}

// soleLeader is a controller whose high watermark grows with each question.
func soleLeader(t *testing.T, clusterID string, epoch int32) string {
	c, err := kfake.NewCluster(kfake.NumBrokers(1))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	var highWatermark atomic.Int64
	c.Control(func(req kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		switch resp := req.ResponseKind().(type) {
		case *kmsg.ApiVersionsResponse:
			for key, newest := range map[kmsg.Key]int16{kmsg.ApiVersions: 4, kmsg.DescribeQuorum: 2, kmsg.DescribeCluster: 1} {
				resp.ApiKeys = append(resp.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: key.Int16(), MaxVersion: newest})
			}
			return resp, nil, true
		case *kmsg.DescribeClusterResponse:
			resp.ClusterID = clusterID
			return resp, nil, true
		case *kmsg.DescribeQuorumResponse:
			resp.Topics = []kmsg.DescribeQuorumResponseTopic{{Partitions: []kmsg.DescribeQuorumResponseTopicPartition{{
				LeaderID: 101, LeaderEpoch: epoch, HighWatermark: highWatermark.Add(1), CurrentVoters: []kmsg.DescribeQuorumResponseTopicPartitionReplicaState{{ReplicaID: 101}}}}}}
			return resp, nil, true
		}
		return nil, nil, false
	})
	return c.ListenAddrs()[0]
}

func TestReadiness_SeesAWipeFromARunningBroker(t *testing.T) {
	for name, c := range map[string]struct {
		clusterID string
		epoch     int32
		applied   int64
		wiped     bool
	}{
		"the broker is ahead":            {"kfake", 1, 1000, true},
		"the broker is behind":           {"kfake", 1, 0, false},
		"a broker of another cluster":    {"other", 1, 1000, false},
		"a forked broker after recovery": {"kfake", 2_000_001, 1000, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r, err := ByAddress(config.Migration{Kafka: startAdvancingBroker(t, c.applied)}, []string{soleLeader(t, c.clusterID, c.epoch)})
			if err != nil {
				t.Fatal(err)
			}
			h, err := r.Readiness(t.Context(), quorum.Patience)
			if err != nil || (h.Verdict == quorum.HistoryCut) != c.wiped || h.Verdict.Commits() == c.wiped {
				t.Errorf("%s: %s (%v)", h.Verdict, h.Headline, err)
			}
		})
	}
}

func TestAddressProblem(t *testing.T) {
	const unasked = "?"
	for _, c := range []struct {
		address, onBroker   string
		multiHost, connects bool
		want                string
	}{
		{"c1:9093", unasked, true, false, ""},
		{":9093", unasked, false, true, "no host"},
		{"0.0.0.0:9093", unasked, false, true, "wildcard"},
		{"[::]:9093", unasked, false, true, "wildcard"},
		{"localhost:9093", unasked, true, true, "loopback"},
		{"localhost:9093", "127.0.0.1", false, true, ""},
		{"inner:9093", "10.0.0.1", true, false, ""},
		{"inner:9093", "", true, true, "does not resolve"},
		{"inner:9093", "127.0.1.1", true, true, "loopback"},
		{"inner:9093", unasked, true, true, ""},
		{"inner:9093", unasked, true, false, "cannot be reached"},
		{"-x y:9093", unasked, true, true, "not a valid"},
	} {
		got := addressProblem(quorum.Controller{Address: "c1:9093", Reach: quorum.Answers}, c.address, c.multiHost,
			func(string) (string, bool) { return c.onBroker, c.onBroker != unasked }, func() bool { return c.connects })
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
