// Package orchestrate runs one migration: it observes, judges, decides,
// journals the intent, performs, journals the outcome, and observes again.
// One goroutine owns the state and is the only journal writer; observing and
// performing happen beside it, so it always answers.
package orchestrate

import (
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/engine/commands"
	"migrator/internal/engine/execute"
	"migrator/internal/engine/observe"
	"migrator/internal/kafka/canary"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/changes"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
)

// Observer reads the cluster.
type Observer interface {
	Round(ctx context.Context, want observe.Want) facts.Snapshot
	ReadLogs(ctx context.Context, ids []int32) map[int32]facts.Fact[facts.Lines]
	MarkLogs(ctx context.Context, ids []int32) (map[int32]string, error)
	RestoreLogs(map[int32]string) error
}

// Executor performs actions and looks whether one was done.
type Executor interface {
	Do(ctx context.Context, t execute.Task) (execute.Result, error)
	Probe(ctx context.Context, t execute.Task) (execute.Probed, string, error)
	// CreateStates is also used outside a plan.
	CreateStates(ctx context.Context, t execute.Task) (execute.Result, error)
	// Elect is also used outside a plan.
	Elect(ctx context.Context, t execute.Task) (execute.Result, error)
	// CreateScramGuards is used only outside a plan.
	CreateScramGuards(ctx context.Context, snap facts.Snapshot, mechanisms []string) error
	// RemoveLimit is used only outside a plan.
	RemoveLimit(ctx context.Context, broker int32, undo map[string]*string) error
	// NotifyTokens is used only outside a plan.
	NotifyTokens(ctx context.Context, ids []string) error
	// ApplyConfigs is used only outside a plan.
	ApplyConfigs(ctx context.Context, all []gates.DirectConfigs) error
	// RestoreTopicIDs is used only outside a plan.
	RestoreTopicIDs(ctx context.Context, t execute.Task) error
}

// Journal is the append-only record of one migration.
type Journal interface {
	// Append passes the entry to accept as it will be read back, and writes it only
	// if accept returns nil.
	Append(kind string, actor string, attempt int, body any, accept func(journal.Entry) error) (journal.Entry, error)
	// Each gives the entries after one, oldest first.
	Each(after uint64, take func(journal.Entry) error) error
	// SaveCheckpoint stores what the entries up to one fold into; Kept gives it back, if any.
	SaveCheckpoint(seq uint64, state []byte) error
	Checkpoint() (seq uint64, state []byte)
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
	SetPace(canary.Pace)
}

// Lock is the driver lock, which lets only one service change a cluster.
type Lock interface {
	// Renew takes the lock if it is free, and reports its holder and whether ZooKeeper
	// accepts a write.
	Renew(ctx context.Context) (holder facts.Fact[facts.Driver], writable facts.Fact[bool])
	// Confirm proves that this service still holds the lock.
	Confirm(ctx context.Context) error
	// AnnounceCleanups passes each deletion that the lock's holder wants to make in ZooKeeper to
	// announce, which reports whether it may be made. It does not use the network.
	AnnounceCleanups(announce func(changes.ID) bool)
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
	// Lock is nil where there is no driver lock.
	Lock Lock
	// Fleet is nil if the service has no other migration to consider.
	Fleet Fleet
	// Mirror says why the mirror of the data directory is behind; nil if there is none.
	Mirror func() error
	// KeepZnodes takes a backup of all znodes before a plan and answers its file; nil takes none.
	KeepZnodes func(ctx context.Context, plan string) (file string, err error)
	// StaysOff says of each node what keeps it off after a reboot of its machine, with
	// what to type; empty of one that comes back. Who did not answer is left out; nil
	// asks nobody.
	StaysOff func(ctx context.Context, nodes []config.Node) map[int32]string
	// NewFindings repeats preflight for edited files. It is nil for a simulated cluster.
	NewFindings func(recorded, edited facts.Snapshot) []gates.EditRisk
	// TryAgain is told of a retry, before anything is tried: what was refused a
	// moment ago may go now. Nil is told nothing.
	TryAgain func()
	// Grants returns the valid credentials, or nil if none can be revoked, as in a rehearsal.
	Grants func() *config.Grants
	// Predecessor has ended with ErrReplace, or is nil. Its subscribers and commands reach this machine.
	Predecessor *Machine
	// Series keeps the series over a restart; nil: each start begins them anew.
	Series SeriesStore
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

// env is what all parts of a machine share. Only reloaded changes.
type env struct {
	cfg      config.Migration
	deps     Deps
	reloaded atomic.Pointer[reloaded]
}

// Machine is one migration under way. It only connects its parts, each of which uses
// only those listed before it. They belong to the loop goroutine, except where their
// types say otherwise.
type Machine struct {
	*env
	poll    *poller       // observes the cluster
	rec     *recorder     // writes the journal and folds it into the state
	eval    *evaluator    // judges the newest snapshot against the state
	canary  *canaryRunner // keeps the canary running
	run     *runner       // decides, journals the intent and executes
	cmds    *commander    // answers operator commands
	repair  *stateRepair
	scram   *scramRepair
	tokens  *tokenRepair
	leaders *rebalancer
	cleaned map[changes.ID]time.Time // when each cleanup was last journaled
	reboots *rebootCheck             // finds nodes that would not start after a reboot

	incidents incidentLog
	traffic   trafficLog
	board     *board
	chart     chart
	failure   *failure
	proposal  atomic.Pointer[Proposal]
	fit       proposalFit

	commands     chan request
	drain        chan struct{}
	reconfigured chan struct{}
}

func newMachine(cfg config.Migration, deps Deps) *Machine {
	if deps.Failpoint == nil {
		deps.Failpoint = func(Boundary, plan.Action) {}
	}
	if deps.Grants == nil {
		deps.Grants = func() *config.Grants { return nil }
	}
	if deps.Fleet == nil {
		deps.Fleet = alone{}
	}
	m := &Machine{env: &env{cfg: cfg, deps: deps}, commands: make(chan request), drain: make(chan struct{}),
		board: &board{}, failure: &failure{broken: make(chan struct{}), halted: make(chan struct{})}}
	if old := deps.Predecessor; old != nil {
		m.commands, m.drain, m.board, m.failure, m.deps.Predecessor = old.commands, old.drain, old.board, old.failure, nil
	}
	m.Propose(Proposal{})
	m.Reconfigure(cfg.Windows, "")
	m.poll = &poller{env: m.env, snapshots: make(chan facts.Snapshot), kick: make(chan struct{}, 1)}
	m.rec = &recorder{env: m.env, state: record.New(), halted: m.failure.halted}
	m.eval = newEvaluator(m.env, m.rec)
	m.traffic = trafficLog{eval: m.eval}
	m.canary = &canaryRunner{env: m.env, rec: m.rec, eval: m.eval}
	m.run = &runner{lockLost: new(atomic.Bool), env: m.env, poll: m.poll, rec: m.rec, eval: m.eval, canary: m.canary,
		busy: map[string]*inFlight{}, results: make(chan performed), marks: logMarker{observer: deps.Observer, done: make(chan logMarks, 1)}}
	m.reconfigured = make(chan struct{}, 1)
	m.cmds = &commander{repaired: make(chan error, 1), env: m.env, poll: m.poll, rec: m.rec, eval: m.eval, run: m.run}
	m.cmds.table = func() *commands.Input { return m.statusInput().Commands() }
	m.repair = &stateRepair{autoRepair: autoRepair{run: m.run}}
	m.leaders = &rebalancer{autoRepair: autoRepair{run: m.run}}
	m.cleaned = map[changes.ID]time.Time{}
	m.scram = &scramRepair{autoRepair: autoRepair{run: m.run}}
	m.tokens = &tokenRepair{autoRepair: autoRepair{run: m.run}}
	m.reboots = &rebootCheck{env: m.env, rec: m.rec, eval: m.eval, found: map[int32]string{}, results: make(chan map[int32]string, 1)}
	return m
}

// New recalls the state from the journal. An entry that cannot be understood is an error.
func New(cfg config.Migration, deps Deps) (*Machine, error) {
	m := newMachine(cfg, deps)
	if err := m.rec.restore(); err != nil {
		return nil, journalError{fmt.Errorf("journal of %s: %w", cfg.Name, err)}
	}
	state := m.rec.state
	if state.ClusterID != "" {
		if err := deps.Claim(state.ClusterID); err != nil {
			return nil, err
		}
	}
	if err := m.eval.loadKept(); err != nil {
		return nil, journalError{err}
	}
	if state.Run != nil {
		m.eval.conflicts = planner.Conflicts(state, cfg)
		if err := m.run.restoreMarks(); err != nil {
			return nil, journalError{fmt.Errorf("log cursors of %s: %w", cfg.Name, err)}
		}
	}
	m.run.inherited = state.Section() == plan.HandoverSection
	m.incidents = newIncidentLog(m.rec)
	m.eval.restoreTraffic(deps.Predecessor)
	m.loadSeries()
	// Who asks before the loop runs gets an answer that explains itself.
	m.run.decision = phases.Decide(state, m.run.situation(), deps.Now())
	m.publish()
	m.run.report() // an open step occupies its hosts before any loop runs
	m.deps.Fleet.Attach(m.Status)
	return m, nil
}
