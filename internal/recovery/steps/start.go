package steps

import (
	"context"
	"errors"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/nodectl"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

// start starts a node unless it is running.
func (q *Runner) start(ctx context.Context, m member) error {
	if running, err := nodectl.IsRunning(ctx, m.Node, m.disk); err != nil || running {
		return err
	}
	if m.Role == cluster.Controller {
		if err := q.checkLostNodesDown(ctx); err != nil {
			return err
		}
	}
	m.Node = m.withPlannedDirs()
	p := gates.StartPermit{Trusted: time.Since(q.stopped[m.ID]) <= q.Cluster.Gates.StepTimeout}
	delete(q.stopped, m.ID)
	lost, err := nodectl.SendStart(ctx, p, nodectl.Persist, m.disk, m.Node, m.Commands.Start)
	if errors.Is(err, nodectl.ErrUnsafeStart) && m.Role == cluster.Broker { // the metadata log is too large to read for every start
		p.Replicated = q.isReplicated(ctx, m.ID)
		lost, err = nodectl.SendStart(ctx, p, nodectl.Persist, m.disk, m.Node, m.Commands.Start)
	}
	if err != nil {
		return err
	}
	return nodectl.AwaitStart(ctx, p, m.disk, m.Node, m.Commands.Start, lost)
}

// withPlannedDirs returns the node with the log directories that the plan has found for it.
func (m member) withPlannedDirs() config.Node {
	if len(m.place.Dirs) > 0 {
		m.LogDirs = m.place.Dirs
	}
	return m.Node
}

// noteStopped records that a running node has exited after this process's stop command.
func (q *Runner) noteStopped(id int32) {
	if q.stopped == nil {
		q.stopped = map[int32]time.Time{}
	}
	q.stopped[id] = time.Now().Round(0) // the wall clock also counts while this host is suspended
}

// isReplicated reports that no partition depends on a broker's data. It reads the leader's log,
// because brokers may be forked or may hide topics.
func (q *Runner) isReplicated(ctx context.Context, id int32) bool {
	ctx, cancel := context.WithTimeout(ctx, nodectl.UnseenLimit)
	defer cancel()
	log, err := q.leaderLog(ctx)
	if err != nil {
		return false
	}
	image, err := log.ImageWithoutACLs()
	return err == nil && len(gates.Dependents(facts.Log{Image: image}.Partitions(), id)) == 0
}
