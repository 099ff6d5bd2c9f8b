package mirror

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
)

// overwrite replaces a value of constant length in place, which needs no free space.
func overwrite(path, value string, flags int) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|flags, fileMode)
	if err != nil {
		return err
	}
	if _, err = f.WriteString(value); err == nil {
		err = f.Truncate(int64(len(value)))
	}
	return errors.Join(err, f.Close())
}

// Missing reports whether the mirror's owner is unknown because the mirror is empty or unreadable.
func (p Pair) Missing() bool {
	g, err := newest(p.Mirror)
	if err == nil {
		_, err = g.ownedBy(p.Data)
	}
	return err != nil
}

// Offer notifies the owner that a standby is ready to take over. The standby must repeat it.
func (p Pair) Offer() error { return overwrite(filepath.Join(p.Mirror, "standby"), rand.Text(), 0) }

// LastOffer changes with each Offer. It is empty if none can be read.
func (p Pair) LastOffer() string {
	offer, _ := os.ReadFile(filepath.Join(p.Mirror, "standby"))
	return string(offer)
}

// Starts counts the owner's starts since it last proved stable. It is 0 if that is not known.
func (p Pair) Starts() int {
	g, _ := newest(p.Mirror)
	text, _ := os.ReadFile(g.path("starts"))
	n, _ := strconv.Atoi(string(text))
	return n
}

// CountStart adds one to Starts. Only the owner may call it.
func (p Pair) CountStart() error {
	g, err := newest(p.Mirror)
	if err != nil || g.number == 0 {
		return err
	}
	return g.setStarts(p.Starts() + 1)
}

func (g generation) setStarts(n int) error {
	return overwrite(g.path("starts"), fmt.Sprintf("%09d", n), 0)
}

// SetStable resets Starts, or makes the next start of this service count as one after a failure.
func (w *Writer) SetStable(stable bool) {
	starts := 1
	if stable {
		starts = 0
	}
	w.starts.Store(&starts)
	w.flush()
}

// Offers counts the offers of standbys that this writer has seen.
func (w *Writer) Offers() uint64 { return w.offers.Load() }

// signal writes the heartbeat and exchanges the other signals.
func (w *Writer) signal(g generation) error {
	if offer := (Pair{Mirror: w.dir}).LastOffer(); offer != w.offer {
		w.offer = offer
		w.offers.Add(1)
	}
	if starts := w.starts.Load(); starts != nil && g.setStarts(*starts) == nil { // or else the next sync tries again
		w.starts.CompareAndSwap(starts, nil)
	}
	return overwrite(g.path("alive"), rand.Text(), 0)
}
