// Package orchestrate runs one migration: it observes, judges, decides,
// journals the intent, performs, journals the outcome, and observes again.
// One goroutine owns the state and is the only journal writer; observing and
// performing happen beside it, so it always answers.
package orchestrate

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/engine/execute"
	"migrator/internal/engine/observe"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/canary"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
	"migrator/internal/phases/restartorder"
	"migrator/internal/quorum"
)

// Observer reads the cluster.
type Observer interface {
	Round(ctx context.Context, want observe.Want) facts.Snapshot
	MarkLogs(ctx context.Context, ids []int32) (map[int32]string, error)
	RestoreLogs(map[int32]string) error
}

// Executor performs actions and looks whether one was done.
type Executor interface {
	Do(ctx context.Context, t execute.Task) (execute.Result, error)
	Probe(ctx context.Context, t execute.Task) (execute.Probed, string, error)
}

// Journal is the append-only record of one migration.
type Journal interface {
	// Append passes the entry to accept as it will be read back, and writes it only
	// if accept returns nil.
	Append(kind string, actor string, attempt int, body any, accept func(journal.Entry) error) (journal.Entry, error)
	// Each gives the entries after one, oldest first.
	Each(after uint64, take func(journal.Entry) error) error
	// Keep stores what the entries up to one fold into; Kept gives it back, if any.
	Keep(seq uint64, state []byte) error
	Kept() (seq uint64, state []byte)
}

// Blobs keeps file contents by SHA-256.
type Blobs interface {
	Put(data []byte) (string, error)
	Get(sha string) ([]byte, error)
}

// Canary is our own client, running while its topic exists.
type Canary interface {
	Start(ctx context.Context) error
	Stop(ctx context.Context) error
	Run() (id string, seen canary.Stats, ok bool)
	// Quiet stops its metadata writes, not its records, while stores are compared.
	Quiet(bool)
	// Rest makes it write seldom, metadata so often; zero ends that.
	Rest(metadata time.Duration)
}

// Deps are a machine's connections to the world.
type Deps struct {
	Observer Observer
	Executor Executor
	Journal  Journal
	Blobs    Blobs
	Canary   Canary
	Log      *slog.Logger
	Now      func() time.Time
	// Claim ties a cluster id to this migration; an error when another one has it.
	Claim func(clusterID string) error
	// ConfirmLock proves that this service still holds the driver lock; nil where there is no lock.
	ConfirmLock func(ctx context.Context) error
	// KeepZnodes takes a backup of all znodes before a plan and answers its file; nil takes none.
	KeepZnodes func(ctx context.Context, plan string) (file string, err error)
	// StaysOff says of each node what keeps it off after a reboot of its machine, with
	// what to type; empty of one that comes back. Who did not answer is left out; nil
	// asks nobody.
	StaysOff func(ctx context.Context, nodes []config.Node) map[int32]string
	// TryAgain is told of a retry, before anything is tried: what was refused a
	// moment ago may go now. Nil is told nothing.
	TryAgain func()
	// Shelf keeps the series over a restart; nil: each start begins them anew.
	Shelf Shelf
	// Failpoint is called at each boundary of an action; tests end the process there.
	Failpoint func(Boundary, plan.Action)
}

// Boundary is a place between effect and record.
type Boundary string

const (
	BeforeIntent Boundary = "before-intent"
	AfterIntent  Boundary = "after-intent"
	AfterEffect  Boundary = "after-effect"
	AfterOutcome Boundary = "after-outcome"
)

// Machine is one migration under way. All fields below the channels belong to
// the loop goroutine.
type Machine struct {
	cfg       config.Migration
	live      config.Migration  // cfg without brokers that a person accepted as lost
	inv       cluster.Inventory // of live
	deps      Deps
	commands  chan request
	snapshots chan facts.Snapshot
	results   chan performed
	kick      chan struct{}
	drain     chan struct{}
	eye       eye // what the observing goroutine is asked for
	board     board
	chart     chart
	failure   failure

	state     record.State
	stored    uint64 // the last entry that the stored state covers
	snap      facts.Snapshot
	seen      bool // a snapshot was taken since the start
	lock      phases.Lock
	judgement gates.Judgement
	memory    gates.Memory
	judged    uint64 // state.Seq that judgement was made for
	ahead     restartorder.Ahead
	course    phases.Course
	decision  phases.Decision
	deaf      deafness
	located   phases.Located
	offer     offer
	clock     phases.Clock
	busy      map[string]context.CancelFunc
	progress  progress
	pulse     quorum.Pulse
	deaths    phases.Deaths
	pending   []waiting // commands that wait for a fresh snapshot
	answers   []func()  // given once the status is published
	// keptBefore is the plan before which a backup was begun, at most one for each.
	keptBefore  string
	draining    bool
	stepped     bool  // a step has ended since the observer was last told what to read
	broken      error // the journal cannot be written: nothing more is executed
	brokenAt    time.Time
	canaryOn    bool
	canaryError string // why it could not be started in this turn
	monitor     status.Monitor
	planned     planned
	kept        *kraftlog.Image // what the metadata log held last, for a revert
	conflicts   []string        // how the configuration no longer fits the running plan
	lossy       lossy
	memo        planner.Memo
	compared    bool // the running plan with what would be rendered now
	reboots     reboots
}

func newMachine(cfg config.Migration, deps Deps) *Machine {
	m := &Machine{cfg: cfg, deps: deps, commands: make(chan request), snapshots: make(chan facts.Snapshot),
		results: make(chan performed), kick: make(chan struct{}, 1), drain: make(chan struct{}),
		failure: failure{broken: make(chan struct{}), halted: make(chan struct{})},
		state:   record.New(), busy: map[string]context.CancelFunc{}, reboots: reboots{found: map[int32]string{}, heard: make(chan map[int32]string, 1)}}
	if m.deps.Failpoint == nil {
		m.deps.Failpoint = func(Boundary, plan.Action) {}
	}
	return m
}

// New recalls the state from the journal. An entry that cannot be understood is an error.
func New(cfg config.Migration, deps Deps) (*Machine, error) {
	m := newMachine(cfg, deps)
	if err := m.recall(); err != nil {
		return nil, journalError{fmt.Errorf("journal of %s: %w", cfg.Name, err)}
	}
	m.leaveOut()
	if m.state.ClusterID != "" {
		if err := deps.Claim(m.state.ClusterID); err != nil {
			return nil, err
		}
	}
	m.progress.at = deps.Now() // the time in which no service ran is not time without progress
	if m.state.Soak != nil {
		m.clock = phases.Clock{Soak: *m.state.Soak}
	}
	if err := m.loadKept(); err != nil {
		return nil, journalError{err}
	}
	if m.state.Run != nil {
		m.conflicts = planner.Conflicts(m.state, cfg)
		if err := deps.Observer.RestoreLogs(m.state.Run.Baseline.Cursors); err != nil {
			return nil, journalError{fmt.Errorf("log cursors of %s: %w", cfg.Name, err)}
		}
	}
	m.recallSeries()
	// Who asks before the loop runs gets an answer that explains itself.
	m.decision = phases.Decide(m.state, m.situation(), deps.Now())
	m.publish()
	return m, nil
}

// append writes one entry and folds it in. When the journal cannot be written
// the machine stops executing for good: what is not recorded must not happen.
func (m *Machine) append(kind record.Kind, actor string, body record.Body) bool {
	if closed(m.failure.halted) {
		m.broken = errHalted
	}
	if m.broken != nil {
		return false
	}
	// A durable entry that cannot be replayed would fail every later start.
	var next record.State
	e, err := m.deps.Journal.Append(string(kind), actor, m.state.Attempt, body, func(e journal.Entry) (err error) {
		next, err = replay(m.state, e)
		return err
	})
	if err != nil {
		m.fail(fmt.Errorf("append to the journal: %w", err))
		return false
	}
	m.state = next
	if kind == record.KindAccepted || kind == record.KindReturned {
		m.leaveOut()
	}
	if kind == record.KindPlanDone || kind == record.KindPlanVoid {
		m.forgetReboots()
	}
	m.tell(kind, e.Seq, body)
	m.storeState()
	return true
}

// tell logs what an operator cares about; the rest at debug.
func (m *Machine) tell(kind record.Kind, seq uint64, b record.Body) {
	log := m.deps.Log.With("cluster", m.cfg.Name, "phase", string(m.state.Phase), "seq", seq)
	switch {
	case b.Moved != nil:
		log.Info("phase recorded", "why", b.Moved.Why)
	case b.Approved != nil:
		log.Info("plan approved", "plan", b.Approved.Plan.Goal(), "digest", b.Approved.Plan.Digest)
	case b.Opened != nil && b.Opened.Why != "":
		log.Info("step begun", "step", b.Opened.Step, "why", b.Opened.Why)
	case b.Opened != nil:
		log.Info("step begun", "step", b.Opened.Step)
	case b.StepDone != nil:
		log.Info("step done", "step", b.StepDone.Step)
	case b.Outcome != nil && !b.Outcome.OK:
		log.Warn("action failed", "step", b.Outcome.Step, "action", b.Outcome.Action, "error", b.Outcome.Detail)
	case b.Blocked != nil:
		log.Warn("blocked", "what", b.Blocked.What)
	case b.Retried != nil && b.Retried.Why != "":
		log.Warn("the service tries again by itself", "why", b.Retried.Why)
	case b.Drill != nil:
		log.Info("drill measured", "kind", b.Drill.Kind, "node", b.Drill.Node, "passed", b.Drill.Passed)
	case kind == record.KindPlanDone || kind == record.KindPlanVoid || kind == record.KindFinished || kind == record.KindLifted:
		log.Info("migration moved on", "event", string(kind))
	default:
		log.Debug("journalled", "event", string(kind))
	}
}

func (m *Machine) fail(err error) {
	m.broken, m.brokenAt = errors.Join(m.broken, err), m.deps.Now()
	m.deps.Log.Error("the journal cannot be used: nothing more is executed", "cluster", m.cfg.Name, "error", err.Error())
}

// service is the actor of what the service does by itself.
const service = "migrator"
