package service

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"migrator/internal/base/shellquote"
	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/datadir/mirror"
	"migrator/internal/engine/execute"
	"migrator/internal/phases/record"
	"migrator/internal/remote/connect"
)

const (
	standbyPoll = time.Second
	lockLookup  = 3 * time.Second
)

// Standby returns when the data directory can be served with its mirror: at once if it owns
// the mirror, and otherwise after a takeover. That needs two signs that the owner is gone:
// its heartbeat in the mirror has stopped, and its locks in ZooKeeper are free.
func Standby(ctx context.Context, o Options) error {
	s := &standby{pair: mirror.Pair{Mirror: o.Mirror, Data: o.DataDir, Known: known}, migrations: o.File.Migrations}
	if active, err := s.pair.Active(); active || err != nil {
		return err
	}
	if err := s.pair.Check(); err != nil {
		return err
	}
	defer s.discard()
	for logged := ""; ; {
		waiting := s.try(ctx)
		if waiting == nil {
			o.Log.Info("standby: took over", "mirror", o.Mirror)
			return nil
		}
		if ctx.Err() == nil && waiting.Error() != logged {
			logged = waiting.Error()
			o.Log.Info("standby: waiting", "mirror", o.Mirror, "why", logged)
		}
		if err := sleep.For(ctx, standbyPoll); err != nil {
			return err
		}
	}
}

type standby struct {
	pair       mirror.Pair
	migrations []config.Migration
	beat       string
	beatAt     time.Time
	candidate  *mirror.Candidate // restored since the last heartbeat
}

func (s *standby) discard() {
	if s.candidate != nil {
		_ = s.candidate.Close() // a leftover only uses space
		s.candidate = nil
	}
}

// try takes over, or returns why it has not.
func (s *standby) try(ctx context.Context) error {
	beat, err := s.pair.Heartbeat()
	if err != nil {
		s.beat = "" // an unreadable mirror is no silence
		return err
	}
	if beat != s.beat {
		s.beat, s.beatAt = beat, time.Now()
		s.discard()
	}
	if active, _ := s.pair.Active(); active { // by `migrator take-over`; after an error, the next try asks again
		return nil
	}
	if time.Since(s.beatAt) < mirror.Silence {
		if err := s.pair.Prefetch(); err != nil {
			return err
		}
		return fmt.Errorf("the active service has not been silent for %s", mirror.Silence)
	}
	if s.candidate == nil {
		if s.candidate, err = s.pair.Restore(); err != nil {
			return err
		}
	}
	if err := s.locksAreFree(ctx); err != nil {
		return err
	}
	defer s.discard()
	return s.candidate.Claim()
}

// locksAreFree needs one free lock and no held one. A cluster whose ZooKeeper does not answer
// holds up no other, because its machine waits for the lock anyway. That is not so after
// its migration, when it acts without a lock.
func (s *standby) locksAreFree(ctx context.Context) error {
	answers := make([]error, len(s.migrations))
	var wg sync.WaitGroup
	for i, m := range s.migrations {
		wg.Go(func() { answers[i] = lockAvailable(ctx, m.ZooKeeper, book{s.candidate.Store, m.Name}) })
	}
	wg.Wait()
	manually := "if the other service is gone for good, run: " + shellquote.Join([]string{"migrator", "take-over", "--data", s.pair.Data, "--mirror", s.pair.Mirror})
	for i, err := range answers {
		name := s.migrations[i].Name
		var held *execute.HeldError
		var stale *execute.StaleError
		switch {
		case errors.As(err, &held):
			return fmt.Errorf("%s holds the lock of %s", held.Owner, name)
		case errors.As(err, &stale):
			return fmt.Errorf("the mirror of %s is out of date: %s; %s", name, stale.Reason, manually)
		case err != nil && (book{s.candidate.Store, name}).actsWithoutLock():
			return fmt.Errorf("%s no longer has a lock in ZooKeeper; %s", name, manually)
		}
	}
	if !slices.Contains(answers, nil) {
		return errors.New("no ZooKeeper answers; " + manually)
	}
	return nil
}

func lockAvailable(ctx context.Context, zk config.ZooKeeper, b book) error {
	z, err := execute.OpenZNodes(zk.Connect, driverSession, connect.ZooKeeper(zk), "")
	if err != nil {
		return err
	}
	defer z.Close()
	z.RequireMarker(b.checkMarker)
	ctx, cancel := context.WithTimeout(ctx, lockLookup)
	defer cancel()
	return z.Available(ctx)
}

// actsWithoutLock reports whether the migration has gone on after finalize and has not finished since.
func (b book) actsWithoutLock() bool {
	onward, err := b.store.LastPosition(b.name, 0, func(kind string) bool { return kind == string(record.KindOnward) })
	if err != nil || onward.Seq == 0 {
		return err != nil
	}
	finished, err := b.store.LastPosition(b.name, onward.Seq, func(kind string) bool { return kind == string(record.KindFinished) })
	return err != nil || finished.Seq == 0
}

// ErrStillActive rejects a takeover from a service that is running.
var ErrStillActive = errors.New("the active service is still writing to the mirror: stop it first")

// TakeOver restores the mirror into the data directory without asking ZooKeeper. It watches
// the heartbeat first. The result is false if the directory already owned the mirror.
func TakeOver(ctx context.Context, dir, data string) (bool, error) {
	pair := mirror.Pair{Mirror: dir, Data: data, Known: known}
	if err := pair.Check(); errors.Is(err, journal.ErrLocked) {
		return false, fmt.Errorf("a service is running on %s: %w", data, ErrStillActive)
	} else if err != nil {
		return false, err
	}
	if active, err := pair.Active(); active || err != nil {
		return false, err
	}
	first, err := pair.Heartbeat()
	if err != nil {
		return false, err
	}
	for range mirror.Silence / standbyPoll {
		if err := sleep.For(ctx, standbyPoll); err != nil {
			return false, err
		}
		if beat, err := pair.Heartbeat(); err != nil {
			return false, err
		} else if beat != first {
			return false, ErrStillActive
		}
	}
	candidate, err := pair.Restore()
	if err != nil {
		return false, err
	}
	return true, errors.Join(candidate.Claim(), candidate.Close())
}
