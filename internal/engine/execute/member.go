package execute

import (
	"context"
	"fmt"
	"path"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/engine/nodectl"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
	"migrator/internal/remote/noderead"
)

// writeMeta leaves version 0 of meta.properties in a log directory. A KRaft broker accepts it,
// whereas a broker in ZooKeeper mode rejects the version 1 of kafka-storage.sh (KAFKA-20762).
func (e *Executor) writeMeta(ctx context.Context, t Task, n config.Node, node remote.Node) (res Result, err error) {
	err = nodectl.Persist(ctx, func() (err error) { res.Detail, err = writeMetaOn(ctx, node, t); return err })
	if err != nil {
		return Result{}, fmt.Errorf("%s of %s: %w", t.Action.Path, nodectl.Label(n), err)
	}
	return res, nil
}

func writeMetaOn(ctx context.Context, node remote.Node, t Task) (string, error) {
	id, file := *t.Action.Node, path.Join(t.Action.Path, "meta.properties")
	metas, err := noderead.MetaProperties(ctx, node, []string{t.Action.Path})
	if err != nil {
		return "", err
	}
	var old []byte
	expect := remote.Expect{Absent: true}
	if metas[0].Exists || t.Action.Kind == plan.ConvertMeta { // only CreateMeta has passed the gate for an empty directory
		if old, err = node.ReadFile(ctx, file); err != nil {
			return "", err
		}
		if err := sameCluster(metas[0], t.ClusterID, id); err != nil || metas[0].Version == 0 {
			return "meta.properties already has version 0", err
		}
		expect = remote.Expect{SHA256: remote.Sum(old)}
	}
	data, err := configgen.Delta{Set: map[string]string{"version": "0", "broker.id": fmt.Sprint(id), "cluster.id": t.ClusterID}, Removed: []string{"node.id"}}.Apply(old)
	if err != nil {
		return "", err
	}
	// The broker may run as another user. It replaces the file by a rename, so it only has to read it.
	return "wrote meta.properties version 0", node.WriteFile(ctx, file, data, remote.WriteOptions{Expect: expect, Mode: 0o644})
}

func (e *Executor) activeController(snap facts.Snapshot) (config.Node, error) {
	active := snap.Leader(e.m.Inventory().Controllers)
	leader, known := active.Get()
	n, listed := e.m.Node(leader.ID)
	if !known || !listed {
		return config.Node{}, fmt.Errorf("the active controller is unknown: %s", active.Cause())
	}
	return n, nil
}

func (e *Executor) unregister(ctx context.Context, t Task) (Result, error) {
	leader, err := e.activeController(t.Snapshot)
	if err != nil {
		return Result{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, nodectl.QueryLimit)
	defer cancel()
	return Result{Detail: "unregistered"}, e.kafka.UnregisterBroker(ctx, leader, t.Member.Node)
}
