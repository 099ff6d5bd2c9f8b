package mirror

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"migrator/internal/datadir/journal"
)

// Silence is how long a heartbeat must stand still before its service counts as gone.
const Silence = 10 * time.Second

// Pair is a mirror and the data directory of one service.
type Pair struct {
	Mirror, Data string
	Known        func(kind string) bool // see journal.Open
}

// Active reports whether the data directory can be served: it owns the mirror and has all
// of its entries, or the mirror is empty. An owner also runs while the mirror is unreadable.
func (p Pair) Active() (bool, error) {
	_, noToken := os.Stat(filepath.Join(p.Data, tokenFile))
	_, noJournal := os.Stat(journal.File(p.Data))
	g, err := newest(p.Mirror)
	if err == nil && g.number == 0 {
		return true, nil
	}
	var owned bool
	if err == nil {
		owned, err = g.ownedBy(p.Data)
	}
	switch {
	case err != nil && noToken == nil && noJournal == nil:
		return true, nil
	case err != nil:
		return false, fmt.Errorf("read the mirror: %w", err)
	case !owned || noJournal != nil:
		return false, nil
	}
	store, err := journal.OpenShared(p.Data, p.Known)
	if err != nil {
		return false, err
	}
	_, err = g.prefixOf(store) // the writer reports any other problem
	return !errors.Is(err, errAhead), store.Close()
}

// Check rejects a data directory whose journal is not the one in the mirror.
func (p Pair) Check() error {
	m, err := readManifest(p.Mirror)
	if err != nil {
		return fmt.Errorf("read the mirror: %w", err)
	}
	if _, err := os.Stat(journal.File(p.Data)); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	store, err := journal.OpenShared(p.Data, p.Known)
	if err != nil {
		return err
	}
	if store.ID() != m.Store {
		err = fmt.Errorf("%s mirrors another journal than the one in %s: use an empty mirror directory, or an empty data directory for a standby", p.Mirror, p.Data)
	}
	return errors.Join(err, store.Close())
}

// Heartbeat returns a value that changes while the mirror's owner runs. No clocks are compared.
func (p Pair) Heartbeat() (string, error) {
	g, err := newest(p.Mirror)
	if err != nil {
		return "", err
	}
	beat, err := os.ReadFile(g.path("alive"))
	if errors.Is(err, fs.ErrNotExist) && g.number > 0 {
		err = nil // the new owner has not started yet
	}
	return fmt.Sprint(g.number, " ", string(beat)), err
}

// Prefetch copies the blobs and the other files ahead of a takeover, to keep that short.
// It fails if the owner has been upgraded to a format that this release cannot take over.
func (p Pair) Prefetch() error {
	_, err := readManifest(p.Mirror)
	return errors.Join(err, copyBlobs(p.Mirror, p.Data), copyOthers(filepath.Join(p.Mirror, "files"), p.Data))
}

// Candidate is the mirror's journal, restored next to that of the data directory.
type Candidate struct {
	Store *journal.Store // without its blobs

	pair Pair
	from generation
	dir  string
}

// Restore reads the mirror's journal. The caller must Close the result.
func (p Pair) Restore() (*Candidate, error) {
	m, err := readManifest(p.Mirror)
	if err != nil {
		return nil, err
	}
	c := &Candidate{pair: p}
	if c.from, err = newest(p.Mirror); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(p.Data, dirMode); err != nil {
		return nil, err
	}
	if c.dir, err = os.MkdirTemp(p.Data, "standby-"); err != nil { // a standby and take-over may both have one
		return nil, err
	}
	err = journal.Rebuild(c.dir, m.Store, func(add func(string, []byte) error) error {
		_, err := c.from.each(add)
		return err
	})
	if err == nil {
		c.Store, err = journal.OpenShared(c.dir, p.Known)
	}
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(c.dir))
	}
	return c, nil
}

// Close discards the candidate.
func (c *Candidate) Close() error { return errors.Join(c.Store.Close(), os.RemoveAll(c.dir)) }

// Claim makes the candidate the journal of the data directory, and that directory the owner
// of the mirror. An existing journal is renamed. The error is ErrTakenOver if another
// standby was faster.
func (c *Candidate) Claim() error {
	data, target := c.pair.Data, journal.File(c.pair.Data)
	if err := c.pair.Prefetch(); err != nil {
		return err
	}
	if _, err := os.Stat(target); err == nil {
		if journal.InUse(data) {
			return journal.ErrLocked
		}
		suffix := time.Now().UTC().Format("20060102-150405.000")
		if c.contains(data) {
			suffix = "last" // one is enough, however often a takeover fails
		}
		if err := os.Rename(target, target+".replaced-"+suffix); err != nil {
			return err
		}
	}
	if err := copyFile(journal.File(c.dir), target); err != nil { // a rename would keep it locked
		return err
	}
	err := c.from.succeed(c.Store, data, rand.Text())
	if errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) {
		return c.from.inherit(data, rand.Text())
	}
	return err
}

// contains reports that the candidate is known to have every entry of the journal in a data directory.
func (c *Candidate) contains(data string) bool {
	other, err := journal.OpenShared(data, c.pair.Known)
	if err != nil {
		return false
	}
	defer func() { _ = other.Close() }() // only read
	heads, err := other.Heads()
	for name, seq := range heads {
		theirs, errTheirs := other.PositionAt(name, seq)
		ours, errOurs := c.Store.PositionAt(name, seq)
		if errTheirs != nil || errOurs != nil || theirs.Digest != ours.Digest {
			return false
		}
	}
	return err == nil
}
