package steps

import (
	"context"
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"migrator/internal/quorum"
	"migrator/internal/recovery"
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

// interruptedDisk ends the step as soon as the stop command has taken effect.
type interruptedDisk struct {
	remote.Disk
	interrupt func()
}

func (d interruptedDisk) Run(ctx context.Context, argv []string) (remote.Result, error) {
	result, err := d.Disk.Run(ctx, argv)
	if argv[0] == "rm" {
		d.interrupt()
		return result, ctx.Err()
	}
	return result, err
}

func TestWhileStopped_StartsTheBrokerAfterAnInterrupt(t *testing.T) {
	for _, duringStop := range []bool{true, false} {
		q := runningCluster(t, quorum.Observation{}, recovery.Plan{})
		q.Cluster.Gates.StepTimeout = time.Minute
		m, err := q.member(9)
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		if duringStop {
			m.disk = interruptedDisk{m.disk, cancel}
		}
		passing := func(bool) []check { return []check{func(context.Context) error { return nil }} }
		err = q.whileStopped(ctx, m, passing, func() error { cancel(); return ctx.Err() })
		if !errors.Is(err, context.Canceled) || errors.Is(err, errStopInterrupted) != duringStop || !nodeHas(q, 9, "alive") {
			t.Errorf("during the stop: %t, running: %t, error: %v", duringStop, nodeHas(q, 9, "alive"), err)
		}
	}
}
