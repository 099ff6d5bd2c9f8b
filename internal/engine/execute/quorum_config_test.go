package execute

import (
	"context"
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"migrator/internal/quorum"
	"migrator/internal/quorum/recovery"
	"migrator/internal/remote"
)

func TestReplaceFile_KeepsQuorumStateConsistentWithTheFile(t *testing.T) {
	for before, fails := range map[string]bool{"old": false, "edited since": true} {
		q := runningCluster(t, quorum.Observation{}, recovery.Plan{})
		m, err := q.member(9)
		if err := errors.Join(err, os.Remove(nodeFile(q, 9, "alive"))); err != nil {
			t.Fatal(err)
		}
		step := recovery.Step{Voters: []int32{77}, Before: remote.Sum([]byte(before)), After: remote.Sum([]byte("new"))}
		if err := q.replaceFile(t.Context(), m, step); (err != nil) != fails {
			t.Fatalf("%s: %v", before, err)
		}
		if state, err := os.ReadFile(m.statePath()); err != nil || strings.Contains(string(state), `"voterId":77`) == fails {
			t.Errorf("%s: quorum-state is %s: %v", before, state, err)
		}
	}
}

func TestRestartWithFile_StartsTheBrokerAfterTheStepHasEnded(t *testing.T) {
	q := runningCluster(t, quorum.Observation{}, recovery.Plan{})
	address, _ := closingListener(t)
	q.Cluster.Kafka.Bootstrap, q.Cluster.Gates.StepTimeout = []string{address}, time.Minute
	m, err := q.member(9)
	if err := errors.Join(err, os.Remove(nodeFile(q, 9, "alive"))); err != nil {
		t.Fatal(err)
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if err := q.restartWithFile(ended, m, recovery.Step{}, true); err == nil || !nodeHas(q, 9, "alive") {
		t.Errorf("running: %t, error: %v", nodeHas(q, 9, "alive"), err)
	}
}
