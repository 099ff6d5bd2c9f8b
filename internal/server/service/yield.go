package service

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"migrator/internal/datadir/journal"
	"migrator/internal/datadir/mirror"
)

const (
	// stableAfter is how long a service must run for its start not to count toward a crash loop.
	stableAfter = time.Minute
	// offerTime is how long an owner watches for a standby's offer, and yieldTime how long it then stays silent.
	offerTime = 4 * time.Second
	yieldTime = 30 * time.Second
)

// resume reports whether this data directory continues as the owner. It waits while another
// service is the better choice.
func (s *standby) resume(ctx context.Context) (bool, error) {
	begun, firstOffer := time.Now(), s.pair.LastOffer()
	var rivalSeen time.Time
	for {
		if active, err := s.pair.Active(); !active {
			return false, err
		}
		var why error
		switch waited := time.Since(begun); {
		case s.pair.Missing():
			if why = s.findRival(ctx, !rivalSeen.IsZero()); why != nil {
				rivalSeen = time.Now()
			} else if time.Since(rivalSeen) < mirror.Silence {
				why = errors.New("the mirror is missing, and the last lock holder may be restarting")
			}
		case s.pair.Starts() == 0 || firstOffer == "":
		case waited < offerTime, waited < yieldTime && s.pair.LastOffer() != firstOffer:
			why, s.failedAt = errors.New("the last run of this service failed, so a standby may be promoted first"), time.Now()
		}
		if why == nil {
			return true, nil
		}
		if err := s.wait(why); err != nil {
			return false, err
		}
	}
}

// findRival checks in ZooKeeper whether another service has taken over, because the mirror cannot
// provide that information.
func (s *standby) findRival(ctx context.Context, seen bool) error {
	var store *journal.Store
	if _, err := os.Stat(journal.File(s.pair.Data)); err == nil {
		if store, _ = journal.OpenShared(s.pair.Data, known); store == nil {
			return nil // Open reports why
		}
		defer func() { _ = store.Close() }() // only read
	}
	switch l := readLocks(ctx, s.file.Migrations, store); {
	case l.held != nil:
		return fmt.Errorf("the mirror is missing, and %w", l.held)
	case len(l.stale) > 0 && (seen || len(l.free) == 0), seen && (store == nil || len(l.free) == 0):
		return &stuckError{cause: "the mirror is missing, and its own journal is not known to be current", remedy: "mount " + s.pair.Mirror + " on the standby's host"}
	}
	return nil
}

// fitness decides whether a running service keeps its mirror.
type fitness struct {
	started time.Time
	stable  bool
	offers  uint64
}

// check returns an error if the service should exit in favor of a standby. Without a standby, it
// stays, because only it can report the failure.
func (f *fitness) check(store *journal.Store, w *mirror.Writer) error {
	offers := w.Offers()
	offered := offers > f.offers
	f.offers = offers
	if err := store.Unwritable(); err != nil && offered && w.Behind() == nil {
		w.SetStable(false)
		return fmt.Errorf("handing over to the standby, because the journal cannot be written: %w", err)
	}
	if !f.stable && time.Since(f.started) > stableAfter {
		f.stable = true
		w.SetStable(true)
	}
	return nil
}
