package mirror

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/datadir/journal"
)

const (
	// patience is how long an append waits for the mirror before the mirror counts as behind.
	patience    = 2 * time.Second
	heartbeat   = 2 * time.Second
	othersEvery = 10 * time.Second
)

// errAhead means that the data directory is an older copy of the mirror's owner.
var errAhead = fmt.Errorf("%w: it has entries that this data directory lacks", ErrTakenOver)

// Writer keeps a mirror current. A failing or hanging volume delays one append by
// at most patience, and never makes it fail.
type Writer struct {
	dir, data string
	store     *journal.Store
	kick      chan struct{}
	takenOver chan struct{}
	stopped   chan struct{}
	stop      context.CancelFunc

	offers atomic.Uint64
	starts atomic.Pointer[int] // to be written

	mu      sync.Mutex
	waiting chan struct{} // closed by the next sync; nil if nothing was appended since the last one began
	behind  error
	others  error // why the other files were not copied

	// These belong to the goroutine that syncs.
	ends       map[string]position // nil: the mirror must be read first
	blobWrites uint64
	offer      string
}

// Start mirrors the store in data to dir from now on.
func Start(dir, data string, store *journal.Store) *Writer {
	ctx, stop := context.WithCancel(context.Background())
	w := &Writer{dir: dir, data: data, store: store, stop: stop,
		kick: make(chan struct{}, 1), takenOver: make(chan struct{}), stopped: make(chan struct{})}
	go w.run(ctx)
	go w.runOthers(ctx)
	store.AfterAppend(w.flush)
	w.flush()
	return w
}

// Behind returns the reason that the mirror may be incomplete. It is nil if the mirror has every
// entry whose Append has returned.
func (w *Writer) Behind() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.behind != nil {
		return w.behind
	}
	return w.others
}

// TakenOver is closed when another service owns the mirror.
func (w *Writer) TakenOver() <-chan struct{} { return w.takenOver }

// Close stops mirroring. It does not wait for a volume that hangs.
func (w *Writer) Close() {
	w.stop()
	select {
	case <-w.stopped:
	case <-time.After(patience):
	}
}

// flush returns when the mirror has all committed entries, or is known to be behind.
func (w *Writer) flush() {
	w.mu.Lock()
	if w.waiting == nil {
		w.waiting = make(chan struct{})
	}
	synced, behind := w.waiting, w.behind != nil
	w.mu.Unlock()
	select {
	case w.kick <- struct{}{}:
	default:
	}
	if behind {
		return
	}
	select {
	case <-synced:
	case <-time.After(patience):
		w.mu.Lock()
		defer w.mu.Unlock()
		w.behind = fmt.Errorf("a write to %s takes longer than %s", w.dir, patience)
	}
}

func (w *Writer) run(ctx context.Context) {
	defer close(w.stopped)
	tick := time.NewTicker(heartbeat)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-w.kick:
		case <-tick.C:
		}
		w.mu.Lock()
		synced := w.waiting
		w.waiting = nil
		w.mu.Unlock()
		err := w.sync()
		w.mu.Lock()
		if err != nil {
			w.behind, w.ends = err, nil
		} else if w.waiting == nil { // or else an append has not waited, and is still missing
			w.behind = nil
		}
		w.mu.Unlock()
		if errors.Is(err, ErrTakenOver) {
			close(w.takenOver)
			w.stop()
		}
		if synced != nil {
			close(synced)
		}
		if ctx.Err() != nil {
			return
		}
	}
}

// runOthers is separate, so that a large znode backup delays no entry.
func (w *Writer) runOthers(ctx context.Context) {
	for sleep.For(ctx, othersEvery) == nil {
		if !Is(w.dir) {
			continue // sync reports it
		}
		err := copyOthers(w.data, filepath.Join(w.dir, "files"))
		w.mu.Lock()
		w.others = err
		w.mu.Unlock()
	}
}

func (w *Writer) sync() error {
	g, err := w.own()
	if err != nil {
		return err
	}
	if err := w.signal(g); err != nil {
		return err
	}
	reread := w.ends == nil
	if reread {
		if w.ends, err = g.prefixOf(w.store); err != nil {
			return err
		}
	}
	// An entry is stored after its blob and with its format, so the heads are read first.
	heads, err := w.store.Heads()
	if err != nil {
		return err
	}
	if err := writeManifest(w.dir, w.store); err != nil {
		return err
	}
	if writes := w.store.Blobs().Writes(); reread || writes != w.blobWrites {
		if err := copyBlobs(w.data, w.dir); err != nil {
			return err
		}
		w.blobWrites = writes
	}
	for name, head := range heads {
		end, path := w.ends[name], g.path(name+".log")
		if end.seq == head {
			continue
		}
		if info, err := os.Stat(path); !reread && end.seq > 0 && (err != nil || info.Size() != end.offset) {
			return fmt.Errorf("%s was changed by another program", path)
		}
		if w.ends[name], err = appendLog(path, w.store, name, end, head); err != nil {
			return err
		}
	}
	return nil
}

// own returns this service's generation, and creates the mirror if its directory is empty.
func (w *Writer) own() (generation, error) {
	g, err := newest(w.dir)
	if err != nil {
		return g, err
	}
	return w.ownFrom(g)
}

// ownFrom continues from the newest generation that was seen, which may be outdated.
func (w *Writer) ownFrom(g generation) (generation, error) {
	if g.number == 0 {
		if err := writeManifest(w.dir, w.store); err != nil {
			return g, err
		}
		// The token stays the same: an empty mount point may be hidden by the real mirror again.
		token, err := os.ReadFile(filepath.Join(w.data, tokenFile))
		if err != nil {
			token = []byte(rand.Text())
		}
		w.ends = nil
		if err := g.succeed(w.store, w.data, string(token)); !errors.Is(err, ErrTakenOver) {
			return generation{w.dir, 1}, err
		}
		// The volume may have returned meanwhile, with this service's own generation.
		if g, err = newest(w.dir); err != nil {
			return g, err
		}
	}
	owned, err := g.ownedBy(w.data)
	if err == nil && !owned {
		err = ErrTakenOver
	}
	return g, err
}

// prefixOf returns where each log ends, or errAhead if the store lacks one of their entries.
func (g generation) prefixOf(store *journal.Store) (map[string]position, error) {
	last := map[string][]byte{}
	ends, err := g.each(func(name string, stored []byte) error { last[name] = stored; return nil })
	if err != nil {
		return nil, err
	}
	heads, err := store.Heads()
	if err != nil {
		return nil, err
	}
	for name, stored := range last {
		seq := ends[name].seq
		if seq > heads[name] {
			return nil, errAhead
		}
		ours, err := store.Stored(name, seq, seq, 0)
		if err != nil {
			return nil, err
		}
		if !bytes.Equal(ours[0], stored) {
			return nil, errAhead
		}
	}
	return ends, nil
}
