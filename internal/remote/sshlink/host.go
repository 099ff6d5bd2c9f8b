package sshlink

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"migrator/internal/base/lists"
)

// host keeps the links to one host, and makes them.
type host struct {
	pool *Pool
	way  Way

	address string // as ssh_config has it, once that was read; the pool's lock guards it

	mu      sync.Mutex
	most    int // links
	links   []*link
	dialing bool
	changed chan struct{} // closed and made anew whenever waiting may have an end
	follows []*following  // commands that hold a session for long, in the order in which they keep it

	failed error // of the last attempt; nil after one that succeeded
	pause  time.Duration
	next   time.Time // no attempt before it
}

// session takes a place for one session; the caller gives it back.
func (h *host) session(ctx context.Context) (*link, error) {
	again := cmp.Or(h.pool.again, askAgain)
	return h.take(ctx, func(l *link) bool { return l.free(again) }, func(l *link) { l.sessions++ })
}

func (h *host) take(ctx context.Context, free func(*link) bool, use func(*link)) (*link, error) {
	begun := time.Now()
	for {
		l, wait, err := h.tryTake(begun, free, use)
		if l != nil || err != nil {
			return l, err
		}
		select {
		case <-wait.changed:
		case <-time.After(wait.until):
		case <-ctx.Done():
			return nil, h.noPlace(ctx)
		}
	}
}

type waiting struct {
	changed <-chan struct{}
	until   time.Duration // when to look again though nothing changed
}

func (h *host) tryTake(begun time.Time, free func(*link) bool, use func(*link)) (*link, waiting, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, l := range h.links {
		if free(l) {
			use(l)
			return l, waiting{}, nil
		}
	}
	wait := waiting{changed: h.changed, until: cmp.Or(h.pool.again, askAgain)}
	if h.dialing || h.usable() >= h.most {
		return nil, wait, nil
	}
	pause := time.Until(h.next)
	switch {
	case pause <= 0:
		h.dialing = true
		go h.dial()
	case len(h.links) > 0: // another link will have a place
	case isFinal(h.failed) || time.Since(begun)+pause > patience:
		return nil, wait, h.failed
	default:
		wait.until = pause
	}
	return nil, wait, nil
}

// noPlace says what a caller waited for in vain.
func (h *host) noPlace(ctx context.Context) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case len(h.links) > 0:
		return fmt.Errorf("ssh %s: all sessions of %d connections are in use: %w", h.way.Host, len(h.links), ctx.Err())
	case h.failed != nil:
		return fmt.Errorf("%w (%w)", h.failed, ctx.Err())
	}
	return fmt.Errorf("ssh %s: connection timed out: %w", h.way.Host, ctx.Err())
}

// dial makes one link. It does not end with the caller who asked for it first:
// others wait for the same.
func (h *host) dial() {
	ctx, cancel := context.WithTimeout(context.Background(), cmp.Or(h.pool.dial, dialLimit))
	defer cancel()
	begun := time.Now()
	l, err := h.login(ctx)
	h.mu.Lock()
	defer h.mu.Unlock()
	h.dialing = false
	h.wake()
	if err != nil {
		h.pause = min(max(firstPause, 2*h.pause), longPause)
		if isFinal(err) || time.Since(begun) > patience {
			// Many a host locks out who fails to log in often, and of one that hangs
			// twenty questions need not each find out in turn.
			h.pause = longPause
		}
		h.failed, h.next = err, time.Now().Add(h.pause)
		return
	}
	h.failed, h.pause, h.next = nil, 0, time.Time{}
	l.idle = time.Now()
	h.links = append(h.links, l)
	go h.keep(l)
}

// keep owns a link to its end.
func (h *host) keep(l *link) {
	idle := cmp.Or(h.pool.idle, idleLimit)
	go l.watch(cmp.Or(h.pool.every, aliveEvery), cmp.Or(h.pool.limit, aliveLimit))
	tick := time.NewTicker(idle / 4)
	defer tick.Stop()
	for {
		select {
		case <-l.gone:
			h.mu.Lock()
			h.drop(l)
			h.mu.Unlock()
			return
		case <-tick.C:
			h.mu.Lock()
			if l.sessions+l.forwards == 0 && (l.worn || h.usable() > h.most || time.Since(l.idle) > idle) {
				h.drop(l)
				_ = l.client.Close() // watch sees its end
			}
			h.mu.Unlock()
		}
	}
}

// forget drops a link that turned out dead; its keeper may not know yet.
func (h *host) forget(l *link) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.drop(l)
	go l.client.Close()
}

func (h *host) drop(l *link) {
	h.links = lists.Without(h.links, []*link{l})
	h.wake()
}

// giveBack ends the use of a place.
func (h *host) giveBack(l *link, count *int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	*count--
	l.idle = time.Now()
	h.wake()
}

func (h *host) wake() {
	close(h.changed)
	h.changed = make(chan struct{})
}

// login connects, through the jump hosts if there are some.
func (h *host) login(ctx context.Context) (*link, error) {
	l, err := resolve(h.way)
	if err == nil {
		err = endless(l)
	}
	if err != nil {
		return nil, &AuthError{text: fmt.Sprintf("ssh %s: %v", h.way.Host, err)}
	}
	h.pool.share(h, l.address())
	made := &link{release: func() {}, gone: make(chan struct{}), limit: sessionLimit}
	var via func(context.Context, string) (net.Conn, error)
	if l.jump != nil {
		before := h.pool.host(*l.jump)
		through, err := before.take(ctx, func(l *link) bool { return !l.worn }, func(l *link) { l.forwards++ })
		if err != nil {
			return nil, fmt.Errorf("ssh %s: jump host: %w", l, err)
		}
		made.release = func() { before.giveBack(through, &through.forwards) }
		via = func(ctx context.Context, address string) (net.Conn, error) {
			return through.client.DialContext(ctx, "tcp", address)
		}
	}
	if made.client, err = connect(ctx, l, via); err != nil {
		made.release()
		return nil, fmt.Errorf("ssh %s: %w", l, err)
	}
	return made, nil
}

// isFinal says whether only a person can change that an attempt fails.
func isFinal(err error) bool {
	var hostKey *HostKeyError
	var auth *AuthError
	return errors.As(err, &hostKey) || errors.As(err, &auth)
}
