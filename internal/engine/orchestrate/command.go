package orchestrate

import (
	"context"
	"errors"
	"fmt"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/commands"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/record"
)

// Verb is an operator command.
type Verb string

const (
	Advance   Verb = "advance"
	Pause     Verb = "pause"
	Resume    Verb = "resume"
	Retry     Verb = "retry"
	Drill     Verb = "drill"
	Revert    Verb = "revert"
	Withdraw  Verb = "withdraw"  // the first of two approvals
	Retire    Verb = "retire"    // request that plan for a finished migration
	Abandon   Verb = "abandon"   // the running plan
	Node      Verb = "node"      // add, replace, remove or restart nodes, or accept their edited files
	Repair    Verb = "repair"    // approve the offered repairs, apply direct changes, or write lost topic IDs back
	Rehearsal Verb = "rehearsal" // register a green one
)

// Command is what a person or a rehearsal asks for.
type Command struct {
	Verb      Verb
	Actor     string
	From      string      // the address that a known person's command came from
	Role      config.Role // of a known person; empty: all rights
	Grant     string      // identifies the credential that gave the role
	Digest    string
	Confirm   string // the migration's name, typed
	Accept    string // availability gate accepted with Reason
	Reason    string
	Skip      string // advance: an optional plan that is done without
	Kind      string // drill: clean | crash; node: add | replace | remove | restart | accept
	Node      *int32
	Nodes     string        // node restart, in place of Node: brokers | controllers | all
	To        cluster.Phase // revert, or a pause for one: load | initial | software
	Rehearsal *gates.Rehearsal
	At        time.Time // advance: when the plan is to start; zero: as soon as it may
	// Basis is that of the row of the command table that the operator saw. A script may omit it.
	Basis string
	// Fleet marks a command for many clusters. It never undoes a decision about this one.
	Fleet bool
}

// Refusal is a command that was not carried out, for a reason an operator can act on.
type Refusal struct {
	Code    string // stable, such as "stale-digest"
	Exit    int    // 3 refused by a gate, 4 waiting for a person
	Message string
	Field   string // of the command, if its value is the cause
	// Plan is the one to read, where the refusal is about its digest.
	Plan *status.Plan
	// Paused: the revert has not started, but the migration is paused for it.
	Paused bool
}

func (r *Refusal) Error() string { return r.Message }

func refuse(code string, exit int, format string, args ...any) *Refusal {
	return &Refusal{Code: code, Exit: exit, Message: fmt.Sprintf(format, args...)}
}

func (r *Refusal) of(field string) *Refusal {
	r.Field = field
	return r
}

// commander validates operator commands and journals the ones that it accepts.
type commander struct {
	*env
	poll *poller
	rec  *recorder
	eval *evaluator
	run  *runner
	// table returns what decides which commands are possible, as the status would publish it now.
	table func() *commands.Input

	pending []waiting // commands that wait for a fresh snapshot
	answers []func()  // given once the status is published

	repair   *approvedRepair // nil unless one is running
	repaired chan error      // its result
}

type request struct {
	Command
	reply chan error
}

// waiting is an approval that waits for a snapshot begun after it was asked
// for: every file and fact is read again before the plan starts.
type waiting struct {
	request
	since time.Time
}

// Do gives a command to the machine and waits for its answer.
func (m *Machine) Do(ctx context.Context, c Command) error {
	r := request{Command: c, reply: make(chan error, 1)}
	select {
	case m.commands <- r:
	case <-m.failure.broken:
		return m.refuseBroken()
	case <-ctx.Done():
		return ctx.Err()
	}
	select {
	case err := <-r.reply:
		if refusal, ok := errors.AsType[*Refusal](err); ok && refusal.Plan != nil {
			m.Status().Summarize(refusal.Plan, m.board.now().input.Now)
		}
		return err
	case <-m.failure.halted:
		return m.refuseBroken()
	case <-ctx.Done():
		return ctx.Err()
	}
}

// answer keeps the answer until the status that shows its effect is published:
// who asks for the status after a command has returned must see what it did.
func (c *commander) answer(r request, err error) {
	if refusal, refused := errors.AsType[*Refusal](err); refused {
		c.mentionPause(r, refusal)
		if refusal.Plan != nil {
			refusal.Plan.Basis = commands.DecisionBasis(c.rec.state)
		}
	}
	c.answers = append(c.answers, func() { r.reply <- err })
}

func (c *commander) giveAnswers() {
	for _, give := range c.answers {
		give()
	}
	c.answers = nil
}

// note journals what a person did, and from where.
func (c *commander) note(r request, kind record.Kind, body record.Body) error {
	body.From = r.From
	if !c.rec.append(kind, r.Actor, body) {
		return refuse("journal", 3, "blocked: journal: %v", c.rec.broken)
	}
	return nil
}

func (c *commander) refusePending() {
	if c.repair != nil && c.repair.started {
		c.finishRepair(<-c.repaired)
	}
	for _, w := range c.pending {
		c.answer(w.request, refuse("stopping", 5, "the service is stopping"))
	}
	c.giveAnswers()
	c.pending = nil
}
