package gates

import "testing"

func TestExplain(t *testing.T) {
	for list, want := range map[string]string{
		"no-unplanned-election: controller 3 is the leader at epoch 6; the soak started with controller 2; canary: stalled": "The active controller changed unexpectedly: the quorum elected a leader outside a drill",
		"zookeeper-whole: zk2: timeout; zk3: timeout; canary: stalled":                                                      "A ZooKeeper server is down: zk2: timeout; zk3: timeout",
		"cluster-id unknown: cannot determine: /cluster/id: connection loss; /controller: connection loss":                  "a fact is unknown (ZooKeeper: connection loss)",
		"the soak gates were not evaluated": "the soak gates were not evaluated",
		"retired-gate: something":           "retired-gate: something",
		"":                                  "",
	} {
		if got := Explain(list); got != want {
			t.Errorf("Explain(%q)\n got %q\nwant %q", list, got, want)
		}
	}
}
