package drill

import (
	"context"
	"fmt"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/base/sanitize"
	"migrator/internal/base/sleep"
	"migrator/internal/kafka/zksync"
)

const (
	returnRetry  = time.Second      // between two tries of the start command
	lastAttempt  = 30 * time.Second // for the start command after the limit
	takePatience = 2 * time.Second  // for a cancelled stop command to end
	startAgain   = 10 * time.Second // while the quorum lacks a voter
)

// run is one drill under way.
type run struct {
	p        Probes
	c        Commands
	l        Limits
	progress func(Sample)
	seen     failover
	sampler  *sampler
	taken    chan error // the outcome of Take, once
	unTake   context.CancelFunc
	takeDone bool
	why      string
	err      error
	// syncOutlasts: the controller is started before the sync has ended. sampled is its last sample.
	syncOutlasts bool
	sampled      time.Time
}

// away gives the command and samples until the failover is complete, a limit
// is reached, or ctx ends. The sampler runs while the command does: a clean
// stop takes seconds.
func (d *run) away(ctx context.Context) (why string, err error) {
	taking, unTake := context.WithCancel(ctx)
	d.unTake, d.taken = unTake, make(chan error, 1)
	if d.c.TakenAt != nil {
		err := d.c.Take(taking)
		if d.seen.begun = d.c.TakenAt(); err != nil {
			d.seen.begun = time.Now() // no limit may speak before what went wrong does
		}
		d.taken <- err
	} else {
		d.seen.begun = time.Now()
		go func() {
			defer panics.Contain(ctx)
			d.taken <- d.c.Take(taking)
		}()
	}

	d.sampler = startSampler(ctx, askWrite(d.p), askLeader(d.p, d.seen.excluded()), askStores(d.p))
	defer d.sampler.cancel() // waiting for its probes comes after the node is back
	tick := time.NewTicker(sampleEvery)
	defer tick.Stop()
	outcome := d.taken
	for !d.seen.done() || !d.takeDone {
		select {
		case <-ctx.Done():
			return "", ctx.Err()
		case err := <-outcome:
			d.takeDone, outcome = true, nil
			if ctx.Err() != nil { // the command was cut off, it did not fail
				return "", ctx.Err()
			}
			if err != nil {
				return "the command that stops the node failed: " + sanitize.Truncate(err.Error(), maxText), nil
			}
		case o := <-d.sampler.seen:
			d.sampler.fold(&d.seen, o)
		case <-tick.C:
			d.progress(d.seen.sample(time.Now()))
		}
		if why := d.overLimit(time.Now()); why != "" {
			return why, nil
		}
		// The quorum must not stay without a spare voter for the minutes that a sync can take.
		if d.syncOutlasts = d.syncing() && time.Since(d.seen.leaderAt) >= zksync.Noticeable; d.syncOutlasts {
			break
		}
	}
	return "", nil
}

// overLimit says which limit is reached, if any.
func (d *run) overLimit(now time.Time) string {
	f := &d.seen
	last := ""
	if f.last.LastError != "" {
		last = " (last response: " + f.last.LastError + ")"
	}
	switch {
	case f.writeAt.IsZero() && now.Sub(f.begun) >= d.l.MaxUnavailable:
		return fmt.Sprintf("no metadata write was accepted within %v of the command%s", d.l.MaxUnavailable, last)
	case !f.writeAt.IsZero() && f.writeAt.Sub(f.begun) >= d.l.MaxUnavailable:
		return fmt.Sprintf("metadata writes were unavailable for %v; the limit is %v", f.writeAt.Sub(f.begun), d.l.MaxUnavailable)
	case !f.leaderAt.IsZero() && f.named == nil && now.Sub(f.leaderAt) >= claimTimeout:
		return fmt.Sprintf("dual write did not resume within %v after controller %d became the leader: %s%s", claimTimeout, f.leader, f.dualWriteStage(), last)
	case !d.takeDone && !f.writeAt.IsZero() && now.Sub(f.begun) >= d.l.Return:
		return fmt.Sprintf("the command that stops the node has not finished after %v", d.l.Return)
	}
	return ""
}

// bringBack starts the node and sees it in the quorum, also after ctx has
// ended; why says what the quorum lacks when the limit is over. It waits a
// little for a stop still running, so that stop and start do not meet. A node
// that was still on its way down takes the first start for nothing to do, so
// the start is repeated while the quorum is not full.
func (d *run) bringBack(ctx context.Context) (why string, err error) {
	ctx = context.WithoutCancel(ctx)
	d.unTake()
	d.awaitTake(takePatience)
	if err := d.giveStart(ctx); err != nil {
		return "", err
	}
	if why = d.awaitQuorum(ctx); d.takeDone {
		return why, nil
	}
	if d.awaitTake(d.l.Return); !d.takeDone {
		return why, fmt.Errorf("start controller %d: the command that stopped it never finished and may stop the node again", d.seen.from)
	}
	if err := d.giveStart(ctx); err != nil {
		return why, err
	}
	return d.awaitQuorum(ctx), nil
}

func (d *run) awaitQuorum(ctx context.Context) (why string) {
	ctx, cancel := context.WithTimeout(ctx, d.l.Return)
	defer cancel()
	lastStart, startErr, lacks := time.Now(), error(nil), ""
	for range sleep.Poll(ctx, sampleEvery) {
		d.followSync(ctx)
		if lacks = d.quorumLacks(ctx); lacks == "" {
			return ""
		}
		if time.Since(lastStart) >= startAgain {
			startErr = d.c.Return(ctx)
			lastStart = time.Now()
		}
		d.progress(d.seen.sample(time.Now()))
	}
	why = fmt.Sprintf("the quorum was not healthy %v after the controller was started: %s", d.l.Return, sanitize.Truncate(lacks, maxText))
	if startErr != nil {
		why = joinWhy(why, "restart: "+sanitize.Truncate(startErr.Error(), maxText))
	}
	return why
}

func (d *run) awaitTake(patience time.Duration) {
	if d.takeDone {
		return
	}
	timer := time.NewTimer(patience)
	defer timer.Stop()
	select {
	case <-d.taken:
		d.takeDone = true
	case <-timer.C:
	}
}

// giveStart makes its last attempt after the limit, which may have passed while this process was suspended.
func (d *run) giveStart(ctx context.Context) (err error) {
	deadline := time.Now().Add(d.l.Return)
	for range sleep.Poll(ctx, returnRetry) {
		last := time.Now().After(deadline)
		attempt, cancel := context.WithTimeout(ctx, max(time.Until(deadline), lastAttempt))
		err = d.c.Return(attempt)
		if cancel(); err == nil {
			return nil
		}
		if last {
			break
		}
	}
	return fmt.Errorf("restart controller %d (retried for %v): the node is down; start it manually: %w", d.seen.from, d.l.Return, err)
}

// settle waits until dual write moves with the quorum full, and returns what
// did not happen within the limit.
func (d *run) settle(ctx context.Context) (why string) {
	ctx, cancel := context.WithTimeout(ctx, d.l.Return)
	defer cancel()
	var first *MigrationView
	var lacks string
	for range sleep.Poll(ctx, sampleEvery) {
		if first, lacks = d.dualWriteLacks(ctx, first); lacks == "" {
			return ""
		}
		d.progress(d.seen.sample(time.Now()))
	}
	return fmt.Sprintf("dual write had not resumed %v after the quorum recovered: %s", d.l.Return, sanitize.Truncate(lacks, maxText))
}

func (d *run) quorumLacks(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, probeDeadline)
	defer cancel()
	full, lacks, err := d.p.QuorumFull(ctx)
	switch {
	case err != nil:
		return "read the quorum: " + err.Error()
	case full:
		return ""
	case lacks == "":
		return "no reason given"
	}
	return lacks
}

// dualWriteLacks compares /migration with the first one seen after the start.
// A write of ours gives dual write something to do, should the cluster be idle.
func (d *run) dualWriteLacks(ctx context.Context, first *MigrationView) (*MigrationView, string) {
	writing, cancelWrite := context.WithTimeout(ctx, probeDeadline)
	defer cancelWrite()
	writeErr := d.p.WriteMetadata(writing)
	// The read has its own deadline, or ZooKeeper would be blamed for a write that has used it up.
	reading, cancelRead := context.WithTimeout(context.WithoutCancel(ctx), probeDeadline)
	defer cancelRead()
	now, err := d.p.Migration(reading)
	switch {
	case err != nil:
		return first, "read /migration: " + err.Error()
	case first == nil || now.ControllerEpoch != first.ControllerEpoch:
		return &now, "/migration was read only once"
	case now.Offset > first.Offset:
		return first, ""
	case writeErr != nil:
		return first, "write metadata: " + writeErr.Error()
	}
	return first, fmt.Sprintf("/migration is stalled at offset %d", now.Offset)
}
