package execute

import (
	"context"
	"encoding/json"
	"errors"
	"path"

	"github.com/go-zookeeper/zk"

	"migrator/internal/phases/gates"
	"migrator/internal/zkread"
)

// CreateStates creates the state znodes of t.Missing.
func (e *Executor) CreateStates(ctx context.Context, t Task) (Result, error) {
	if len(t.Missing) == 0 {
		return Result{Detail: "no partition state is known to be missing"}, nil
	}
	z, err := e.deps.ZNodes()
	if err != nil {
		return Result{}, err
	}
	lg, _ := t.Snapshot.Log.Get()
	for _, m := range t.Missing {
		leader := m.Leader
		if !m.HasLeader {
			leader = -1
		}
		state, err := json.Marshal(map[string]any{"version": 1, "controller_epoch": lg.Epoch, "leader": leader, "leader_epoch": m.LeaderEpoch, "isr": append([]int32{}, m.ISR...)})
		if err != nil {
			return Result{}, err
		}
		if err := z.createState(ctx, zkread.StatePath(m.Topic, m.Number), state); err != nil {
			return Result{}, err
		}
	}
	return Result{Detail: "created the state znodes of " + gates.ListStates(t.Missing)}, nil
}

// createState never overwrites a znode. The new ones get the topic's ACL, so that the
// controller can write them.
func (z *ZNodes) createState(ctx context.Context, statePath string, state []byte) error {
	partition := path.Dir(statePath)
	partitions := path.Dir(partition)
	acl, err := call(ctx, func() ([]zk.ACL, error) {
		acl, _, err := z.conn.GetACL(z.full(path.Dir(partitions)))
		return acl, err
	})
	for _, n := range []struct {
		path string
		data []byte
	}{{partitions, nil}, {partition, nil}, {statePath, state}} {
		if err == nil || errors.Is(err, zk.ErrNodeExists) {
			_, err = call(ctx, func() (string, error) { return z.conn.Create(z.full(n.path), n.data, 0, acl) })
		}
	}
	if err == nil || errors.Is(err, zk.ErrNodeExists) || errors.Is(err, zk.ErrNoNode) { // the topic was deleted
		return nil
	}
	return z.failed("create "+statePath, err)
}
