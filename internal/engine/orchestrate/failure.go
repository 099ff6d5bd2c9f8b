package orchestrate

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"migrator/internal/base/panics"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/config/secrets"
	"migrator/internal/engine/status"
)

// failure is how a machine breaks without taking the process, and with it the other
// migrations, along. Any goroutine may use it.
type failure struct {
	once, haltOnce sync.Once
	broken         chan struct{} // closed: no more commands, and the loop drains
	halted         chan struct{} // closed: the loop's state cannot be trusted; nothing more is journaled or executed
}

func closed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

var errHalted = errors.New("the migration was halted after an internal error")

// journalError is a journal from which the state cannot be rebuilt.
type journalError struct{ error }

func (e journalError) Unwrap() error { return e.error }

// NewOrBroken is New for a service: an unreadable journal, or a panic while replaying
// it, gives a machine that reports this and does nothing else.
func NewOrBroken(cfg config.Migration, deps Deps) (m *Machine, err error) {
	defer panics.Contain(panics.WithHandler(context.Background(), func(value any, stack []byte) {
		m, err = newMachine(cfg, deps), nil
		m.halt(value, stack)
	}))
	m, err = New(cfg, deps)
	if !errors.As(err, &journalError{}) {
		return m, err
	}
	deps.Log.Error("the journal cannot be read; this migration does not run", "cluster", cfg.Name, "error", err.Error())
	m = newMachine(cfg, deps)
	m.markBroken(status.JournalUnreadable, err.Error())
	return m, nil
}

// Run owns the migration until ctx ends (at once) or Drain was called and the open batch
// is safe. A broken machine waits for the same, so that its status stays available.
func (m *Machine) Run(ctx context.Context) error {
	var err error
	if !closed(m.failure.broken) {
		running, cancel := context.WithCancel(m.Supervise(ctx))
		ended := make(chan error, 1)
		go func() {
			defer panics.Contain(running)
			ended <- m.loop(running)
		}()
		select {
		case err = <-ended:
		case <-m.failure.halted: // the loop may wait for the goroutine that panicked
		}
		cancel()
	}
	if !closed(m.failure.broken) {
		return err
	}
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-m.drain:
		return nil
	}
}

// Supervise returns a context in which a contained panic halts this migration.
func (m *Machine) Supervise(ctx context.Context) context.Context {
	return panics.WithHandler(ctx, m.halt)
}

func (m *Machine) halt(value any, stack []byte) {
	m.Abandon(value, stack)
	m.failure.haltOnce.Do(func() { close(m.failure.halted) })
}

// Abandon handles a panic in code that only reads the migration. The loop is intact, so
// it first brings back the nodes that it has stopped.
func (m *Machine) Abandon(value any, stack []byte) {
	detail := "panic: " + sanitize.Line(secrets.Redact(fmt.Sprint(value)))
	m.deps.Log.Error("internal error; this migration has stopped", "cluster", m.cfg.Name, "error", detail, "stack", string(stack))
	m.markBroken(status.InternalError, detail)
}

func (m *Machine) markBroken(kind status.FailureKind, detail string) {
	m.failure.once.Do(func() {
		m.board.publishFailure(m.cfg.Name, status.Failure{Kind: kind, Detail: detail, At: m.deps.Now()})
		close(m.failure.broken)
	})
}

// refuseBroken is the answer to every command once the machine is broken.
func (m *Machine) refuseBroken() error {
	s := m.Status()
	return refuse("broken", 3, "%s %s", s.Story.Headline, s.Story.ToDo)
}
