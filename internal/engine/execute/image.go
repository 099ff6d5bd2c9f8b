package execute

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/base/sanitize"
	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/engine/nodectl"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/quorum/metadir"
	"migrator/internal/remote"
)

// The cluster has no controller during these actions, so both are bounded and neither fails
// the step. The stores-agree gate decides whether the revert may continue.
const (
	dualWriteWait = 5 * time.Second // a leader without followers resigns after 3 s by default
	finalLogLimit = 30 * time.Second
)

// saveImage saves the polled metadata image, in case the controllers' disks cannot be read later.
func (e *Executor) saveImage(_ context.Context, t Task) (Result, error) {
	e.committed.Store(nil)
	l, ok := t.Snapshot.Log.Get()
	if !ok { // the gate drained lets the step start like this only if no controller serves the brokers
		return Result{Detail: "no image was saved: " + sanitize.Cause(t.Snapshot.Log.Cause())}, nil
	}
	return e.putImage(l.Image)
}

func (e *Executor) putImage(image kraftlog.Image) (Result, error) {
	if !image.HasOffset {
		return Result{Detail: "no image was saved: the metadata log is empty"}, nil
	}
	raw, err := json.Marshal(image)
	if err != nil {
		return Result{}, fmt.Errorf("save the metadata image: %w", err)
	}
	sha, err := e.blobs.Put(raw)
	if err != nil {
		return Result{}, fmt.Errorf("save the metadata image: %w", err)
	}
	return Result{Blob: sha, Detail: fmt.Sprintf("%d topics at offset %d", len(image.Topics), image.Offset)}, nil
}

// awaitDualWrite runs when only the active controller is left. Its high watermark is then
// final, and it still writes to ZooKeeper.
func (e *Executor) awaitDualWrite(ctx context.Context, _ Task) (Result, error) {
	ctx, cancel := context.WithTimeout(ctx, dualWriteWait)
	defer cancel()
	log, err := e.committedEnd(ctx)
	if err != nil {
		return Result{Detail: "there is no active controller to wait for"}, nil
	}
	e.committed.Store(&log)
	last := log.End - 1
	for range sleep.Poll(ctx, 20*time.Millisecond) {
		if m, err := e.zk.Migration(ctx); err == nil && m.Present && m.Offset >= last {
			return Result{Detail: fmt.Sprintf("ZooKeeper has the last committed offset, %d", last)}, nil
		}
	}
	return Result{Detail: fmt.Sprintf("ZooKeeper has not reached the last committed offset, %d", last)}, nil
}

// saveFinalImage reads the stopped controllers' logs, because clients keep changing metadata
// between the last poll and the stop.
func (e *Executor) saveFinalImage(ctx context.Context, t Task) (Result, error) {
	if t.Step.Kind == plan.Compare && t.Kept != nil { // only the revert that stopped them knew their high watermark
		return Result{Detail: "the image from the stop of the controllers is used"}, nil
	}
	logs, unread := e.controllerLogs(ctx, t.Nodes)
	image, err := finalImage(logs, e.committed.Load())
	switch {
	case err == nil && (t.Kept == nil || image.Offset >= t.Kept.Offset):
		return e.putImage(image)
	case err == nil:
		err = fmt.Errorf("the logs on disk end at offset %d", image.Offset)
	}
	why := sanitize.Cause(errors.Join(err, unread).Error())
	if t.Kept == nil {
		return Result{Detail: "no image was saved: " + why}, nil
	}
	res, err := e.putImage(*t.Kept)
	res.Detail += ", as last polled: " + why
	return res, err
}

// controllerLogs has an entry for each controller, which is nil if its log cannot be read.
func (e *Executor) controllerLogs(ctx context.Context, nodes record.Nodes) ([]*kraftlog.Stored, error) {
	ctx, cancel := context.WithTimeout(ctx, finalLogLimit)
	defer cancel()
	controllers := slices.DeleteFunc(slices.Clone(e.m.Nodes), func(n config.Node) bool { return n.Role != cluster.Controller })
	logs, errs := make([]*kraftlog.Stored, len(controllers)), make([]error, len(controllers))
	var wg sync.WaitGroup
	for i, n := range controllers {
		wg.Go(func() {
			defer panics.Contain(ctx)
			if logs[i], errs[i] = e.controllerLog(ctx, n, nodes[n.ID].Archives); errs[i] != nil {
				errs[i] = fmt.Errorf("%s: %w", nodectl.Label(n), errs[i])
			}
		})
	}
	wg.Wait()
	return logs, errors.Join(errs...)
}

func (e *Executor) controllerLog(ctx context.Context, n config.Node, archives []string) (*kraftlog.Stored, error) {
	disk, ok := e.nodes[n.ID].(remote.Disk)
	if !ok {
		return nil, remote.ErrByHand
	}
	// The archives come first, because a container may have formatted the original directory again.
	for _, dir := range slices.Concat(archives, n.LogDirs) {
		folder, err := metadir.Folder(ctx, disk, dir)
		if err != nil {
			return nil, err
		}
		if folder.HasLog() {
			return folder.Log, nil
		}
	}
	return nil, errors.New("log_dirs contain no readable metadata log")
}

// finalImage includes every metadata record that may have been committed: those that a majority
// has, or exactly those below the final high watermark if that is known.
func finalImage(logs []*kraftlog.Stored, committed *kraftlog.Position) (kraftlog.Image, error) {
	read := slices.DeleteFunc(slices.Clone(logs), func(l *kraftlog.Stored) bool { return l == nil })
	slices.SortFunc(read, func(a, b *kraftlog.Stored) int { return a.Compare(b.Position) })
	// Only this many logs can lack a committed record. An unread log may be the longest.
	minority := (len(logs) - 1) / 2
	if len(read) <= minority {
		return kraftlog.Image{}, fmt.Errorf("only %d of %d metadata logs can be read", len(read), len(logs))
	}
	log := read[minority]
	if committed != nil && committed.Epoch == log.Epoch {
		return log.ImageBefore(min(log.End, committed.End))
	}
	return log.ImageBefore(log.End)
}
