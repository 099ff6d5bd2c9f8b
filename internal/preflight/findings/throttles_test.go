package findings

import (
	"strings"
	"testing"
)

func TestLeftoverThrottleNeedsARateAndReplicasOfTheSameSide(t *testing.T) {
	config := func(key, value string) *string { return new(`{"version":1,"config":{"` + key + `":"` + value + `"}}`) }
	rate := config("follower.replication.throttled.rate", "1024")
	for name, tt := range map[string]struct {
		broker, topic *string
		want          Verdict
	}{
		"both":           {rate, config("follower.replication.throttled.replicas", "*"), Found},
		"an empty list":  {rate, config("follower.replication.throttled.replicas", ""), Clear},
		"the other side": {rate, config("leader.replication.throttled.replicas", "0:1"), Clear},
		"no rate":        {config("log.retention.ms", "1"), config("follower.replication.throttled.replicas", "*"), Clear},
	} {
		t.Run(name, func(t *testing.T) {
			f := judged(t, withZnodes(map[string]*string{"/config/brokers/1": tt.broker, "/config/topics/orders": tt.topic}), "MIG227")
			if f.Verdict != tt.want || tt.want == Found && !strings.HasSuffix(f.Items[0].Fix, "--delete-config follower.replication.throttled.rate") {
				t.Errorf("%+v", f)
			}
		})
	}
}
