package sshlink

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/lists"
)

// endLimit is how long a command that is told to end may take before its session is cut.
const endLimit = 2 * time.Second

// ErrFewSessions says that a host has no session to spare for a command that
// follows something: ordinary commands come first.
var ErrFewSessions = errors.New("the host allows too few SSH sessions to dedicate one to a log command: raise MaxSessions in its sshd_config or access.max_connections in migrations.yaml, or specify log files instead")

// following is a command that holds its session until it is told to end.
type following struct {
	end    context.CancelCauseFunc
	yields bool
}

// Follow runs a command line as Exec does, but with standard input open until
// ctx ends: a command that watches it learns then that nobody listens any more.
// It holds a session all the time. So that the host's other commands never wait
// for such ones, these get at most half of the sessions; what is above that,
// also when the host turns out to grant fewer, ends with ErrFewSessions.
func (p *Pool) Follow(ctx context.Context, w Way, c Command) (Ended, error) {
	if c.Input != nil {
		defer c.Input.Close()
	}
	h := p.host(w)
	ctx, end := context.WithCancelCause(ctx)
	defer end(nil)
	f := &following{end, c.Yields}
	h.admit(f)
	defer h.dismiss(f)
	l, o, err := h.open(ctx)
	if err != nil {
		return Ended{}, &NotRunError{h.refusal(ctx, err)}
	}
	c.follows = true
	life, cut := context.WithCancel(context.WithoutCancel(ctx))
	defer cut()
	defer context.AfterFunc(ctx, func() {
		// Told to end and waited for, it is known when its session counts no more.
		time.AfterFunc(endLimit, cut)
		_ = o.channel.CloseWrite() // on a link that hangs only cutting helps
	})()
	ended, err := l.run(life, o, c)
	h.ran(l, ended.Told)
	if err != nil {
		err = fmt.Errorf("ssh %s: %w", h.way.Host, err)
	}
	return ended, h.refusal(ctx, err)
}

// refusal is why a command ended that was following, where that was our doing.
func (h *host) refusal(ctx context.Context, err error) error {
	if cause := context.Cause(ctx); errors.Is(cause, ErrFewSessions) {
		return fmt.Errorf("ssh %s: %w", h.way.Host, cause)
	}
	return err
}

func (h *host) admit(f *following) {
	h.mu.Lock()
	defer h.mu.Unlock()
	at := len(h.follows)
	for !f.yields && at > 0 && h.follows[at-1].yields {
		at--
	}
	h.follows = slices.Insert(h.follows, at, f)
	h.spare()
}

func (h *host) dismiss(f *following) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.follows = lists.Without(h.follows, []*following{f})
}

// spare ends the newest of those that follow, and before them those that yield,
// until half of the places are free of them. The lock is held.
func (h *host) spare() {
	places, least := 0, sessionLimit
	for _, l := range h.links {
		if !l.worn {
			places += l.limit
			least = min(least, l.limit)
		}
	}
	places += max(0, h.most-h.usable()) * least
	for i := places / 2; i < len(h.follows); i++ {
		h.follows[i].end(ErrFewSessions)
	}
}
