package status

import (
	"strings"
	"testing"

	"migrator/internal/kafka/cluster"
)

func TestOfflinePartitions_CountTheCanarySeparately(t *testing.T) {
	in := threeBrokerInput(cluster.DualWrite)
	in.Config.Canary.Topic = "canary"
	for _, c := range []struct {
		affected        []subject
		headline, cause string
	}{
		{[]subject{{"orders", 0}}, "1 partition is offline", "write orders-0"},
		{[]subject{{"canary", 0}}, "1 partition is offline", "write canary-0"},
		{[]subject{{"canary", 0}, {"canary", 1}, {"orders", 0}}, "1 partition is offline", "write orders-0, or 2 partitions of the canary"},
	} {
		got := withoutLeader.describe(&in, c.affected)
		if !strings.HasPrefix(got.Headline, c.headline) || !strings.HasSuffix(got.Cause, c.cause) {
			t.Errorf("%v: got %q and %q, want %q and %q", c.affected, got.Headline, got.Cause, c.headline, c.cause)
		}
	}
}
