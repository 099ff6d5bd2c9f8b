package simcluster

import (
	"bytes"
	"context"
	"time"

	"migrator/internal/datadir/journal"
	"migrator/internal/engine/execute"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/record"
)

// LockSession is how long ZooKeeper keeps the lock of an unresponsive service.
const LockSession = 10 * time.Second

// driverLock is the ephemeral lock znode and the persistent journal marker.
type driverLock struct {
	holder *Life
	marker journal.Entry // the newest entry with which a lock holder acted on the cluster
	// active is the data directory of the newest service. Only its journal is checked by the rules.
	active *Store
}

// Serve starts a run of the service that competes for the lock. Several runs may exist at once,
// each with its own data directory. The Life implements orchestrate.Lock.
func (c *Cluster) Serve(name string, s *Store) *Life {
	l := c.Live(s, s)
	l.name, l.store = name, s
	defer c.hold()()
	c.lock.active = s
	return l
}

// lockHolder returns the service whose session owns the lock, or nil.
func (c *Cluster) lockHolder() *Life {
	if h := c.lock.holder; h != nil && !h.silentSince.IsZero() && c.now.Sub(h.silentSince) >= LockSession {
		c.lock.holder = nil
	}
	return c.lock.holder
}

// superseded reports that a standby has started on another data directory. The cluster must be locked.
func (l *Life) superseded() bool { return l.store != nil && l.store != l.c.lock.active }

// HoldsLock reports whether the service's session owns the lock.
func (l *Life) HoldsLock() bool {
	defer l.c.still()()
	return l.c.lockHolder() == l
}

// acquire takes the lock if possible and publishes the journal position.
func (l *Life) acquire() error {
	c := l.c
	if l.Killed() {
		return errKilled
	}
	if !c.zk.writable() {
		return errNoZooKeeper
	}
	entries, _ := l.store.Read() // the in-memory store never fails
	holder, marker := c.lockHolder(), c.lock.marker
	if marker.Seq > 0 && !containsEntry(entries, marker) {
		stale := &execute.StaleError{Reason: "another service managed the cluster, and this copy of the journal does not contain its last entry"}
		if holder != nil {
			stale.Holder = holder.name
		}
		return stale
	}
	if holder != nil && holder.store != l.store { // a restart replaces the lock of its dead predecessor
		return &execute.HeldError{Owner: holder.name}
	}
	c.lock.holder = l
	for _, e := range entries[marker.Seq:] {
		if record.Kind(e.Kind).Drives() {
			c.lock.marker = e
		}
	}
	return nil
}

func containsEntry(entries []journal.Entry, e journal.Entry) bool {
	return uint64(len(entries)) >= e.Seq && entries[e.Seq-1].Time.Equal(e.Time) && bytes.Equal(entries[e.Seq-1].Body, e.Body)
}

// Confirm verifies that this service holds the lock.
func (l *Life) Confirm(context.Context) error { return l.within(l.acquire) }

// Renew takes the lock if it is free, and reports its holder.
func (l *Life) Renew(ctx context.Context) (facts.Fact[facts.Driver], facts.Fact[bool]) {
	const source = "the driver lock"
	begun := time.Now()
	notWritable := facts.Unknown[bool]("the lock is not held", source, begun)
	switch err := l.Confirm(ctx).(type) {
	case nil:
		return facts.Known(facts.Driver{Held: true, Owner: l.name}, source, begun), facts.Known(true, source, begun)
	case *execute.StaleError:
		return facts.Known(facts.Driver{Owner: err.Holder, Stale: err.Reason}, source, begun), notWritable
	case *execute.HeldError:
		return facts.Known(facts.Driver{Owner: err.Owner}, source, begun), notWritable
	default:
		return facts.Unknown[facts.Driver](err.Error(), source, begun), notWritable
	}
}

// Suspend freezes the service as SIGSTOP would: its polls, commands and lock calls hang
// until Continue or Kill, and its ZooKeeper session may expire.
func (l *Life) Suspend() {
	defer l.c.hold()()
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.resumed == nil && !l.killed {
		l.resumed, l.silentSince = make(chan struct{}), l.c.now
	}
}

// Continue ends a suspension.
func (l *Life) Continue() {
	defer l.c.hold()()
	l.c.lockHolder() // a session that has expired stays expired
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.resumed == nil {
		return
	}
	close(l.resumed)
	l.resumed = nil
	if !l.killed {
		l.silentSince = time.Time{}
	}
}

// AwaitRunning blocks while the service is suspended. It fails if the service is killed meanwhile.
func (l *Life) AwaitRunning() error {
	l.mu.Lock()
	resumed := l.resumed
	l.mu.Unlock()
	if resumed == nil {
		return nil
	}
	<-resumed
	if l.Killed() {
		return errKilled
	}
	return nil
}
