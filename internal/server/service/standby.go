package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/sanitize"
	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/datadir/mirror"
	"migrator/internal/engine/driverlock"
	"migrator/internal/engine/status"
	"migrator/internal/server/notify"
)

const (
	standbyPoll = time.Second
	// alertAfter is how long a takeover must have been impossible before that is reported.
	alertAfter = 10 * time.Second
	// unfitFor is how long a process that has failed, as the owner or at a takeover, makes no offer.
	unfitFor = 5 * time.Minute
	// rereadEvery is how often a standby reads its configuration while the owner is silent.
	rereadEvery = time.Minute
	// crashLoop is the number of short runs in a row that a standby reports.
	crashLoop = 3
)

// Standby returns when the data directory can be served with its mirror: if it owns
// the mirror, or after a takeover. That needs two signs that the owner is gone:
// its heartbeat in the mirror has stopped, and its locks in ZooKeeper are free.
func Standby(ctx context.Context, o Options) error {
	s := &standby{pair: mirror.Pair{Mirror: o.Mirror, Data: o.DataDir, Known: known}, file: o.File, load: o.Reread}
	alerts := &notify.Unmanaged{File: o.File, DataDir: o.DataDir, Log: o.Log}
	defer alerts.Stop()
	defer s.discard()
	logged := ""
	s.wait = func(why error) error {
		if ctx.Err() == nil && why.Error() != logged {
			logged = why.Error()
			o.Log.Info("standby: waiting", "mirror", o.Mirror, "why", logged)
		}
		select {
		case <-o.Hangups:
			s.reread()
		default:
		}
		if !slices.EqualFunc(alerts.File.Migrations, s.file.Migrations, sameReceivers) {
			alerts.Stop()
			alerts.File = s.file
		}
		s.waited = true
		alerts.Report(ctx, s.unmanaged(why))
		return sleep.For(ctx, standbyPoll)
	}
	owner, err := s.resume(ctx)
	if err == nil && !owner {
		if err = s.follow(ctx); err == nil {
			o.Log.Info("standby: promoted", "mirror", o.Mirror)
		}
	}
	if err == nil && s.waited {
		s.reread()
	}
	if err == nil {
		_ = s.pair.CountStart() // the status reports a mirror that cannot be written
	}
	return err
}

type standby struct {
	pair mirror.Pair
	file config.File
	wait func(why error) error // for the next poll

	load     func() config.File
	waited   bool      // since the file was read
	rereadAt time.Time // zero until the owner is silent

	beat      string
	beatAt    time.Time
	candidate *mirror.Candidate // restored since the last heartbeat
	work      map[string]work   // of the candidate, as far as it was needed
	stuckAt   time.Time         // since when the takeover has been impossible
	failedAt  time.Time
}

// stuckError means that the owner seems to be gone, and that this process cannot replace it.
type stuckError struct {
	cause, remedy string
	stale         map[string]string
}

var errCrashLoop = &stuckError{cause: "the active service exits soon after each start", remedy: "stop it, so that the standby can be promoted"}

func (e *stuckError) Error() string { return e.cause + "; " + e.remedy }

func (s *standby) reread() {
	if s.load != nil {
		s.file, s.waited = s.load(), false
	}
}

func sameReceivers(a, b config.Migration) bool {
	return a.Name == b.Name && reflect.DeepEqual(a.Notify, b.Notify)
}

func (s *standby) discard() {
	if s.candidate != nil {
		_ = s.candidate.Close() // a leftover only uses space
		s.candidate, s.work = nil, nil
	}
}

// follow returns after a takeover.
func (s *standby) follow(ctx context.Context) error {
	err := s.pair.Check()
	for err == nil {
		why := s.try(ctx)
		if why == nil {
			break
		}
		err = s.wait(why)
	}
	return err
}

// try takes over, or returns why it has not.
func (s *standby) try(ctx context.Context) error {
	beat, err := s.pair.Heartbeat()
	if err != nil {
		s.beat = "" // an unreadable mirror is no silence
		if l := readLocks(ctx, s.file.Migrations, nil); l.held == nil && (len(l.free) > 0 || !s.stuckAt.IsZero()) {
			return &stuckError{cause: "the mirror cannot be read: " + err.Error(), remedy: "repair the mirror's volume"}
		}
		return err
	}
	if beat != s.beat {
		s.beat, s.beatAt, s.rereadAt = beat, time.Now(), time.Time{}
		s.discard()
	}
	if active, _ := s.pair.Active(); active && !s.pair.Missing() { // by take-over; after an error, the next try asks again
		return nil
	}
	if time.Since(s.beatAt) < mirror.Silence {
		return cmp.Or(s.prepare(), fmt.Errorf("the active service has not been silent for %s", mirror.Silence))
	}
	if time.Since(s.rereadAt) > rereadEvery { // the locks to check are those of the current clusters
		s.reread()
		s.rereadAt = time.Now()
	}
	if s.candidate == nil {
		if s.candidate, err = s.pair.Restore(); err != nil {
			return takeoverFailed(err)
		}
	}
	if err := s.locksAreFree(ctx); err != nil {
		return err
	}
	defer s.discard()
	if err := s.candidate.Claim(); err != nil {
		return takeoverFailed(err)
	}
	return nil
}

func takeoverFailed(err error) error {
	return &stuckError{cause: "its promotion has failed: " + err.Error(), remedy: "fix that on the standby's host"}
}

// prepare runs while the owner has a heartbeat.
func (s *standby) prepare() error {
	err := s.pair.Prefetch()
	if err == nil && time.Since(s.failedAt) > unfitFor {
		err = s.pair.Offer()
	}
	if s.pair.Starts() >= crashLoop {
		return errCrashLoop
	}
	return err
}

// locksAreFree needs one free lock and no held one. A cluster whose ZooKeeper does not answer
// holds up no other, because its machine waits for the lock anyway. That is not so after
// its migration, when it acts without a lock.
func (s *standby) locksAreFree(ctx context.Context) error {
	l := readLocks(ctx, s.file.Migrations, s.candidate.Store)
	if l.held != nil {
		return l.held
	}
	stuck := &stuckError{stale: l.stale, remedy: "if the other service is permanently gone, run: " +
		cmdline.Join([]string{"migrator", "service", "take-over", "--data", s.pair.Data, "--mirror", s.pair.Mirror, "--config", s.file.Path})}
	switch i := slices.IndexFunc(l.silent, func(name string) bool { return book{s.candidate.Store, name}.actsWithoutLock() }); {
	case i >= 0:
		stuck.cause = l.silent[i] + " no longer has a lock in ZooKeeper"
	// A takeover gives up the journal of an outdated cluster. Only an interrupted step elsewhere is worth that.
	case len(l.stale) > 0 && !slices.ContainsFunc(l.free, func(name string) bool { return s.workOf(name).interrupted }):
		name := slices.Min(slices.Collect(maps.Keys(l.stale)))
		stuck.cause = "the mirror of " + name + " is out of date: " + l.stale[name]
	case len(l.free) == 0:
		stuck.cause = "no ZooKeeper answers"
	default:
		return nil
	}
	return stuck
}

func (s *standby) workOf(name string) work {
	if s.candidate == nil {
		return work{unknown: true}
	}
	if s.work == nil {
		s.work = map[string]work{}
	}
	if _, read := s.work[name]; !read {
		s.work[name] = book{s.candidate.Store, name}.work()
	}
	return s.work[name]
}

// unmanaged returns the clusters to alert about, given why this process waits.
func (s *standby) unmanaged(why error) map[string]status.Unmanaged {
	var stuck *stuckError
	if !errors.As(why, &stuck) {
		s.stuckAt = time.Time{}
		return nil
	}
	if s.stuckAt = cmp.Or(s.stuckAt, time.Now()); time.Since(s.stuckAt) < alertAfter {
		return nil
	}
	if stuck != errCrashLoop { // a takeover is its remedy
		s.failedAt = time.Now()
	}
	var names []string
	if s.candidate != nil {
		names, _ = s.candidate.Store.Migrations() // after an error, those of the file remain
		names = slices.DeleteFunc(names, func(name string) bool { return s.workOf(name).step == "" })
	}
	for _, m := range s.file.Migrations {
		names = append(names, m.Name)
	}
	found := map[string]status.Unmanaged{}
	for _, name := range names {
		if w, stale := s.workOf(name), stuck.stale[name] != ""; stale || !w.finished {
			found[name] = status.Unmanaged{Cause: sanitize.Cause("the standby (" + driverlock.Owner() + ") cannot be promoted, because " + stuck.cause),
				Action: "Repair the active service, or " + stuck.remedy, Urgent: w.interrupted || w.unknown || stale, Stopped: w.stopped}
		}
	}
	return found
}
