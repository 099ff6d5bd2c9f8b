package simcluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/engine/execute"
	"migrator/internal/kafka/kraftlog"
)

var errNoZooKeeper = errors.New("connection loss")

// saveImage keeps what the metadata log holds.
func (l *Life) saveImage(t execute.Task) (execute.Result, error) {
	lg, ok := t.Snapshot.Log.Get()
	if !ok {
		return execute.Result{Detail: "no image was saved"}, nil
	}
	return l.putImage(lg.Image)
}

// saveFinalImage saves what the logs of the stopped controllers contain.
func (l *Life) saveFinalImage(t execute.Task) (execute.Result, error) {
	image := t.Kept
	err := l.within(func() error {
		if final := l.c.finalImage(); final != nil && l.c.readableLogs() >= l.c.majority() {
			image = final
		}
		return nil
	})
	if err != nil || image == nil {
		return execute.Result{Detail: "no image was saved"}, err
	}
	return l.putImage(*image)
}

// finalImage is the content of the metadata log, also after its directories were archived.
func (c *Cluster) finalImage() *kraftlog.Image {
	if !slices.ContainsFunc(c.controllers(), func(n *node) bool { return n.meta != nil }) {
		return c.archived
	}
	if !c.quorum.hasState {
		return nil
	}
	image := c.image()
	return &image
}

func (c *Cluster) readableLogs() (count int) {
	for _, n := range c.controllers() {
		if (n.meta != nil || len(n.aside) > 0) && !c.unreachable(n.ID) {
			count++
		}
	}
	return count
}

func (l *Life) putImage(image kraftlog.Image) (execute.Result, error) {
	raw, err := json.Marshal(image)
	if err != nil {
		return execute.Result{}, fmt.Errorf("keep what the metadata log holds: %w", err)
	}
	sha, err := l.contents.Put(raw)
	if err != nil {
		return execute.Result{}, fmt.Errorf("keep what the metadata log holds: %w", err)
	}
	return execute.Result{Blob: sha, Detail: fmt.Sprintf("%d topics", len(image.Topics))}, nil
}

// archive moves a controller's folder aside. When all are gone, so is the
// quorum with its log.
func (l *Life) archive(ctx context.Context, t execute.Task) (execute.Result, error) {
	if sleep.For(ctx, 50*time.Millisecond) != nil {
		return execute.Result{}, ctx.Err()
	}
	c := l.c
	err := l.within(func() error {
		n, err := l.target(t)
		switch {
		case err != nil:
			return err
		case n.proc != nil:
			return fmt.Errorf("node %d is still running, so its directory was not moved", n.ID)
		}
		return c.moveAside(n, t.Action.Argv)
	})
	if err != nil {
		return execute.Result{}, fmt.Errorf("archive: %w", err)
	}
	return execute.Result{Detail: "moved aside"}, nil
}

// moveAside is `mv -T`, which moves nothing over a folder that holds something.
func (c *Cluster) moveAside(n *node, argv []string) error {
	if n.meta == nil {
		return nil
	}
	to := argv[len(argv)-1]
	if slices.Contains(n.aside, to) {
		return fmt.Errorf("mv: cannot overwrite '%s': Directory not empty", to)
	}
	c.forget(n)
	n.aside[len(n.aside)-1] = to
	return nil
}

// forget takes a node's folder away, and with the last one the quorum.
func (c *Cluster) forget(n *node) {
	if n.meta == nil {
		return
	}
	c.archived = c.finalImage()
	n.aside = append(n.aside, "")
	n.meta, n.logEnd, n.lastFetch = nil, 0, time.Time{}
	for _, other := range c.controllers() {
		if other.meta != nil {
			return
		}
	}
	c.quorum, c.driver = newQuorum(), migrating{fails: c.driver.fails}
	for _, b := range c.brokers() {
		b.logEnd, b.lastFetch = 0, time.Time{}
	}
}

// revertZnodes gives /controller back, and raises /controller_epoch where a
// partition state carries a larger one (KAFKA-20488).
func (l *Life) revertZnodes(ctx context.Context, t execute.Task) (execute.Result, error) {
	if sleep.For(ctx, 50*time.Millisecond) != nil {
		return execute.Result{}, ctx.Err()
	}
	c := l.c
	err := l.permitted(ctx, t, func() error {
		for _, n := range c.controllers() {
			if n.proc != nil {
				return fmt.Errorf("controller %d runs: nothing is deleted", n.ID)
			}
		}
		if !c.zk.writable() {
			return errNoZooKeeper
		}
		if m := c.zk.migrationView(); c.zk.holderView().KRaft() && m.Offset != nil {
			if err := t.CheckCompared(c.cfg.Name, *m.Offset); err != nil {
				return err
			}
		}
		l.disrupts(t, nil)
		largest := 0
		for _, t := range c.zk.topics {
			for _, p := range t.partitions {
				largest = max(largest, p.elected)
			}
		}
		if h := c.zk.holder; h != nil && h.epoch != nil {
			largest = max(largest, int(*h.epoch))
			c.release()
		}
		if c.zk.epoch+1 < largest {
			c.zk.epoch = largest
		}
		if c.zk.staleQuota = c.zk.staleQuota && !slices.Contains(t.StaleQuotas, staleQuotaZnode); c.zk.staleQuota {
			c.rules.disaster("the revert has brought back a removed quota")
		}
		c.zk.migration, c.zk.held = nil, false
		c.rules.deletesZnodes(c, t.Step.ID+" "+t.Action.ID)
		return nil
	})
	if err != nil {
		return execute.Result{}, fmt.Errorf("give /controller back: %w", err)
	}
	return execute.Result{Detail: "/controller and /migration deleted"}, nil
}

func (l *Life) probeZnodes() (execute.Probed, string, error) {
	found := execute.ProbedNotDone
	err := l.within(func() error {
		if !l.c.zk.writable() {
			return errNoZooKeeper
		}
		if h := l.c.zk.holder; l.c.zk.migration == nil && (h == nil || h.epoch == nil) {
			found = execute.ProbedDone
		}
		return nil
	})
	if err != nil {
		return execute.ProbedUnknown, "", err
	}
	return found, "looked", nil
}
