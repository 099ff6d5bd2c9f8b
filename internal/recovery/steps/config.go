package steps

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"migrator/internal/engine/nodectl"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/quorum/metadir"
	"migrator/internal/recovery"
	"migrator/internal/remote"
	"migrator/internal/remote/deliver"
)

// writeState writes the quorum-state file of a static quorum, with no leader and no vote. If the
// file were deleted instead, the node would become leader in an epoch older than that of the
// brokers.
func (m member) writeState(ctx context.Context, epoch int32, voters []int32) error {
	var list []string
	for _, id := range voters {
		list = append(list, fmt.Sprintf(`{"voterId":%d}`, id))
	}
	return m.disk.Put(ctx, m.statePath(), fmt.Appendf(nil,
		`{"clusterId":"","leaderId":-1,"leaderEpoch":%d,"votedId":-1,"appliedOffset":0,"currentVoters":[%s],"data_version":0}`, epoch, strings.Join(list, ",")))
}

// hasPlannedFile reports whether the node already has the step's properties file. It rejects a file
// that matches neither the old nor the new checksum.
func (m member) hasPlannedFile(ctx context.Context, step recovery.Step) (bool, error) {
	current := ""
	if text, err := m.disk.ReadFile(ctx, m.Properties); err == nil {
		current = remote.Sum(text)
	} else if !errors.Is(err, fs.ErrNotExist) {
		return false, err
	}
	if current != step.Before && current != step.After {
		return false, recovery.Refuse("%s of %s has changed since the plan was built: restore it, or plan again with --replan", m.Properties, m.Name())
	}
	return current == step.After, nil
}

// configure writes a node's properties file. That write comes last, so it marks the step as
// complete.
func (q *Runner) configure(ctx context.Context, m member, step recovery.Step) error {
	done, err := m.hasPlannedFile(ctx, step)
	if err == nil && !done {
		err = q.replaceFile(ctx, m, step)
	}
	if err != nil || step.Before != "" {
		return err
	}
	return m.chownToNode(ctx, m.Properties)
}

func (q *Runner) replaceFile(ctx context.Context, m member, step recovery.Step) error {
	text, err := q.Blob(step.After)
	if err != nil {
		return err
	}
	previous, err := m.setStateVoters(ctx, step.Voters)
	if err == nil {
		err = q.deliver(ctx, m, text)
	}
	delivered := err == nil && m.Deliver != nil
	if err == nil {
		err = m.disk.WriteFile(ctx, m.Properties, text, remote.WriteOptions{Expect: remote.Expect{Absent: step.Before == "", SHA256: step.Before}})
	}
	if err != nil && previous != nil && !delivered {
		return errors.Join(err, m.restoreState(ctx, step, previous))
	}
	return err
}

// setStateVoters returns the previous quorum-state, or nil if it needs no change. Kafka 3.7 does
// not start if its configured voters differ from those in that file.
func (m member) setStateVoters(ctx context.Context, voters []int32) (previous []byte, err error) {
	f, err := metadir.Identity(ctx, m.disk, m.dir())
	if err != nil || len(voters) == 0 || f.Heard <= 0 {
		return nil, err
	}
	if previous, err = m.disk.ReadFile(ctx, m.statePath()); err != nil {
		return nil, err
	}
	if m.Role == cluster.Controller {
		f.Heard++ // a vote may be cleared only in a later epoch
	}
	return previous, m.writeState(ctx, f.Heard, voters)
}

// restoreState lets a stopped node start with its old file, unless a write that seemed to fail took effect.
func (m member) restoreState(ctx context.Context, step recovery.Step, previous []byte) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), nodectl.UnseenLimit)
	defer cancel()
	if text, err := m.disk.ReadFile(ctx, m.Properties); err != nil || remote.Sum(text) == step.After {
		return err
	}
	if running, err := nodectl.IsRunning(ctx, m.Node, m.disk); err != nil || running {
		return err
	}
	return m.disk.Put(ctx, m.statePath(), previous)
}

func (m member) statePath() string { return path.Join(m.dir(), kraftlog.Folder, metadir.State) }

// deliver comes before a step replaces a node's file, because the file shows that the step is done.
func (q *Runner) deliver(ctx context.Context, m member, after []byte) error {
	if m.Deliver == nil {
		return nil
	}
	before, err := m.disk.ReadFile(ctx, m.Properties)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return deliver.To(ctx, m.disk, m.Node, deliver.Change{Migration: q.Cluster.Name, ClusterID: q.Plan.ClusterID, Before: before, After: after})
}
