package steps

import (
	"errors"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/kafka/kraftlog/kraftlogtest"
	"migrator/internal/quorum/metadir"
	"migrator/internal/recovery"
)

func TestStartGuard_QuorumPlan(t *testing.T) {
	garble := func(file string) error { return os.WriteFile(file, []byte("version=9"), 0o600) }
	for name, tt := range map[string]struct {
		id                       int32
		damage                   func(string) error
		wasDown, needed, started bool
	}{
		"empty controller":                  {id: 3, damage: os.Remove},
		"empty last replica":                {id: 9, damage: os.Remove, needed: true},
		"empty broker without partitions":   {id: 9, damage: os.Remove, started: true},
		"unreadable after its stop":         {id: 9, damage: garble, needed: true, started: true},
		"unreadable, and it was found down": {id: 9, damage: garble, needed: true, wasDown: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			q := runningCluster(t, quorumOf(3, 1, 1, 2), recovery.Plan{})
			q.Cluster.Gates.StepTimeout = time.Minute
			if tt.needed {
				kraftlogtest.Log{}.Elect(1).Topic("orders").Partition("orders", 9).Write(t, q.Plan.Places[1].Dirs[0], 1, 17)
			}
			m, err := q.member(tt.id)
			if err == nil && tt.wasDown {
				err = os.Remove(nodeFile(q, tt.id, "alive"))
			}
			if err != nil {
				t.Fatal(err)
			}
			checks := func(bool) []check { return []check{q.checkLeader} }
			err = q.whileStopped(t.Context(), m, checks, func() error { return tt.damage(nodeFile(q, tt.id, metadir.Meta)) })
			if runs := nodeHas(q, tt.id, "alive"); runs != tt.started || (err == nil) != runs {
				t.Errorf("running %t, error %v", runs, err)
			}
		})
	}
}

func TestQuorumStart_IsNotSentTwiceOrBesideALostController(t *testing.T) {
	t.Parallel()
	q := runningCluster(t, quorumOf(3, 0, 1), recovery.Plan{})
	address, _ := closingListener(t)
	q.Plan.Off = []string{address}
	m, err := q.member(1)
	if err == nil {
		err = errors.Join(q.start(t.Context(), m), os.Remove(nodeFile(q, 1, "alive")))
	}
	if err != nil {
		t.Fatal(err)
	}
	if err := q.start(t.Context(), m); err == nil || nodeHas(q, 1, "alive") {
		t.Errorf("the controller was started: %v", err)
	}
}

func TestQuorumStart_RepeatsALostCommand(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := &host{breaks: map[string]error{"start": errLostBefore}}
		m := h.controller()
		if err := new(Runner).start(t.Context(), m); err != nil || !h.runs {
			t.Errorf("running %t, error %v", h.runs, err)
		}
	})
}
