package orchestrate_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
	"migrator/test/simwire"
)

const (
	downtime     = 20 * time.Second // from the end of a service to its restart
	freezeTime   = 25 * time.Second // longer than the lock's session and than gates.max_fact_age
	stopTimeout  = time.Minute      // from SIGTERM to SIGKILL
	superviseGap = 500 * time.Millisecond
	maxEntries   = 2000 // a whole migration has a few hundred
)

const firstUser, secondUser = "alice", "bob"

// instance is one process of the service.
type instance struct {
	m      *orchestrate.Machine
	life   *simcluster.Life
	ctx    context.Context // ends with the process
	cancel context.CancelFunc
	ended  chan struct{}

	frozenUntil time.Time // zero while it is not suspended
	termAt      time.Time // zero until SIGTERM

	proposed string      // the reloaded changes that need a new machine
	replaced atomic.Bool // it has ended to make room for that machine
}

func (p *instance) kill() {
	p.life.Kill()
	p.cancel()
}

// hosts runs the service as a service manager and a standby would. Its methods belong to the
// goroutine of the test, or to a journal hook while that goroutine waits for the hook.
type hosts struct {
	t   *testing.T
	c   *simcluster.Cluster
	cfg config.Migration
	// onEntry is called on the service's goroutine, before and after an entry is written.
	onEntry func(kind record.Kind, b record.Body, written bool)

	// network is set if the real observer reads the cluster.
	network *simwire.Network

	store   *simcluster.Store // of the active host
	active  *instance         // nil while the service is down
	all     []*instance
	startAt time.Time // of the next process
	sent    []orchestrate.Verb
	answer  error  // to the last command
	oldPage string // the basis from before the last decision

	mu    sync.Mutex
	trace []string
}

// hookedJournal reports the entries of one process, and hangs while that process is suspended.
type hookedJournal struct {
	*simcluster.Store
	c       *simcluster.Cluster
	life    *simcluster.Life
	onEntry func(record.Kind, record.Body, bool)
}

func (j hookedJournal) Append(kind, actor string, attempt int, body any, accept func(journal.Entry) error) (journal.Entry, error) {
	dead := func() bool { return j.life.AwaitRunning() != nil || j.life.Killed() }
	if dead() {
		return journal.Entry{}, errKilled
	}
	if j.onEntry(record.Kind(kind), body.(record.Body), false); dead() {
		return journal.Entry{}, errKilled
	}
	if j.Len() > maxEntries { // a loop that never waits would stop virtual time, and the test would hang
		j.c.Violate(simcluster.RuleProgress, "the service repeats journal entries without end")
		j.life.Kill()
		return journal.Entry{}, errKilled
	}
	e, err := j.Store.Append(kind, actor, attempt, body, accept)
	if err != nil {
		return e, err
	}
	if j.onEntry(record.Kind(kind), body.(record.Body), true); dead() {
		return journal.Entry{}, errKilled
	}
	return e, nil
}

func (h *hosts) note(format string, args ...any) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.trace = append(h.trace, time.Now().Format("15:04:05.0 ")+fmt.Sprintf(format, args...))
}

func (h *hosts) start() {
	name := fmt.Sprint("service-", len(h.all)+1)
	p := &instance{life: h.c.Serve(name, h.store).Use(h.cfg), ended: make(chan struct{})}
	p.ctx, p.cancel = context.WithCancel(context.Background())
	h.c.Order(func(o *simcluster.Orders) {
		o.Unapplied, o.Approvals, o.Soak = false, h.cfg.Approvals, h.cfg.Soak(cluster.DualWrite)
	})
	observer, closeObserver := h.observer(p.life)
	m, err := orchestrate.New(h.cfg, orchestrate.Deps{Observer: observer, Executor: p.life, Canary: p.life, Lock: p.life.Lock, Blobs: h.store,
		Journal: hookedJournal{h.store, h.c, p.life, h.onEntry}, Log: slog.New(slog.DiscardHandler), Now: time.Now, Claim: func(string) error { return nil }})
	if err != nil {
		h.t.Fatal(err)
	}
	p.m, h.active, h.all = m, p, append(h.all, p)
	h.note("%s starts", name)
	go h.auditStatuses(p, h.store)
	go func() {
		defer close(p.ended)
		defer closeObserver()
		defer p.kill()
		err := m.Run(p.ctx)
		if p.life.AwaitRunning() != nil || p.life.Killed() {
			return
		}
		h.note("%s exits: %v", name, err)
		p.replaced.Store(errors.Is(err, orchestrate.ErrReplace))
		if (err == nil || p.replaced.Load()) && h.c.Obligations().Handover {
			h.c.Violate(simcluster.RuleHandover, "%s exits cleanly while the revert has not handed the cluster over", name)
		}
	}()
}

func (h *hosts) observer(life *simcluster.Life) (_ orchestrate.Observer, end func()) {
	if h.network == nil {
		return life, func() {}
	}
	o, err := h.network.Observe(life, h.cfg)
	if err != nil {
		h.t.Fatal(err)
	}
	return o, func() {
		if err := o.Close(); err != nil {
			h.t.Error(err)
		}
	}
}

// supervise continues, kills and starts processes whose time has come.
func (h *hosts) supervise() {
	now := time.Now()
	for _, p := range h.all {
		if !p.frozenUntil.IsZero() && !now.Before(p.frozenUntil) {
			p.frozenUntil = time.Time{}
			p.life.Continue()
		}
		if !p.termAt.IsZero() && now.Sub(p.termAt) > stopTimeout {
			p.kill()
		}
	}
	if h.active != nil && h.active.life.Killed() {
		if !h.active.replaced.Load() {
			h.startAt = now.Add(downtime)
		}
		h.active = nil
	}
	if h.active == nil && !now.Before(h.startAt) {
		h.start()
	}
}

// waitUntil lets virtual time pass until done, for at most limit.
func (h *hosts) waitUntil(limit time.Duration, done func() bool) bool {
	for end := time.Now().Add(limit); !done(); h.supervise() {
		if !time.Now().Before(end) {
			return false
		}
		time.Sleep(min(superviseGap, time.Until(end)))
	}
	return true
}

func (h *hosts) wait(d time.Duration) { h.waitUntil(d, func() bool { return false }) }

// responsive reports whether the active service can take a command.
func (h *hosts) responsive() bool {
	return h.active != nil && h.active.frozenUntil.IsZero() && !h.active.life.Killed()
}

// settled reports whether the service is up and no process is about to continue or exit.
func (h *hosts) settled() bool {
	for _, p := range h.all {
		if !p.frozenUntil.IsZero() {
			return false
		}
	}
	return h.responsive() && h.active.termAt.IsZero()
}

// takeoverFailed reports that an earlier service woke up and took the lock before its standby did.
func (h *hosts) takeoverFailed() bool {
	return slices.ContainsFunc(h.all, func(p *instance) bool {
		return p != h.active && p.frozenUntil.IsZero() && !p.life.Killed() && p.life.HoldsLock()
	})
}

func (h *hosts) suspendUntil(end time.Time) {
	if h.active != nil && end.After(h.active.frozenUntil) {
		h.active.life.Suspend()
		h.active.frozenUntil = end
	}
}

// status returns the status as soon as the service is responsive.
func (h *hosts) status() status.Status {
	h.waitUntil(time.Hour, h.responsive)
	return h.active.m.Status()
}

// command gives a command as soon as the service is responsive.
func (h *hosts) command(c orchestrate.Command) error {
	h.waitUntil(time.Hour, h.responsive)
	ctx, cancel := context.WithTimeout(h.active.ctx, time.Minute)
	defer cancel()
	c.Actor, c.Role = cmp.Or(c.Actor, firstUser), config.Approver
	h.sent = append(h.sent, c.Verb)
	err := h.sendAudited(ctx, c)
	h.note("command %s: %.200v", strings.TrimSpace(string(c.Verb)+" "+c.Kind+c.Accept), err)
	return err
}

func (h *hosts) close() {
	for _, p := range h.all {
		p.kill()
		<-p.ended
		p.life.End()
	}
	if h.network != nil {
		h.network.Close()
		time.Sleep(time.Minute) // the clients' abandoned requests time out
	}
}
