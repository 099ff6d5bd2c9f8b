package gates

import (
	"testing"

	"migrator/internal/kafka/facts"
)

func TestKRaftOnlyConfigs_AreUnknownWithoutTheMetadataLog(t *testing.T) {
	for _, gate := range []string{WayBack, ZooKeeperConfigs} {
		v := dualWriting(moment)
		v.Snapshot.Log = facts.Snapshot{}.Log
		if got := judged(t, gate, v); got.Result != Unknown {
			t.Errorf("%s = %s (%s), want unknown", gate, got.Result, got.Evidence)
		}
	}
}
