package orchestrate

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"migrator/internal/engine/commands"
)

// namedNode is the value of Accept that declares a node lost.
var namedNode = regexp.MustCompile(`^(?:broker|controller)[ -](\d+)$`)

// Row returns the row of the command table that a command asks for.
func (c Command) Row() (name commands.Name, on string) {
	switch node := namedNode.FindStringSubmatch(c.Accept); {
	case c.Fleet:
		return commands.Name("fleet-" + c.Verb), ""
	case c.Verb == Withdraw && c.Accept != "":
		return commands.WithdrawOverride, c.Accept
	case c.Skip != "":
		return commands.Skip, c.Skip
	case node != nil:
		return commands.DeclareLost, node[1]
	case c.Accept != "":
		return commands.Override, c.Accept
	case c.Verb == Node && c.Node != nil:
		return commands.Name("node-" + c.Kind), fmt.Sprint(*c.Node)
	case c.Verb == Node:
		return commands.Name("node-" + c.Kind), c.Nodes
	case c.Verb == Revert:
		return commands.Revert, string(c.To)
	case c.Verb == Pause:
		return commands.Pause, string(c.revertTarget())
	default:
		return commands.Name(c.Verb), ""
	}
}

// command answers a request at once, or queues it for a poll that begins after it.
func (c *commander) command(r request) {
	row, err := c.admit(r)
	if r.Verb == Pause && err == nil {
		c.cancelPendingApprovals(r) // even if the migration is paused already
	}
	// The last poll can be too old to reject a command, and is too old to start work.
	mayBecomePossible := row.Lasts != commands.Journaled && row.Code != ""
	polls := err == nil && row.Possible && c.needsPoll(r)
	if !mayBecomePossible && !polls {
		c.answer(r, c.execute(r, row, err))
		return
	}
	if c.requestsRevert(r) && c.table().YieldsToRevert(r.To) {
		if err := c.pauseForRevert(&r); err != nil {
			c.answer(r, err)
			return
		}
	}
	c.pending = append(c.pending, waiting{request: r, since: c.deps.Now()})
	c.poll.effect()    // poll every host, because the operator approves the current state
	c.poll.soon = true // a revert needs more facts than a regular poll collects
}

// needsPoll is false for a command that only changes the journal. After a restart of the service, a
// retry must see which nodes are down.
func (c *commander) needsPoll(r request) bool {
	return !slices.Contains([]Verb{Pause, Resume, Retry, Withdraw, Retire, Rehearsal}, r.Verb) || r.Verb == Retry && !c.eval.seen
}

// admit is the only place that decides whether a command is possible. The row has a code only if it is
// the reason for the error, or if the command has nothing left to do.
func (c *commander) admit(r request) (row commands.Command, err error) {
	if err := cmp.Or(r.checkFields(c.cfg.Name), c.refuseRevoked(r)); err != nil {
		return row, err
	}
	table := c.table()
	now := table.Check(r.Row())
	if why := commands.Outdated(table.State, now, r.Basis); r.Basis != "" && why != "" {
		return row, refuse("outdated", 4, "%s; nothing was changed: review the current state", why)
	}
	switch repeats, err := c.repeatsApproval(r, table); {
	case err != nil:
		return row, err
	case repeats:
		return commands.Command{Code: commands.AlreadyDone}, nil
	case now.Code == commands.AlreadyDone:
		return now, nil
	case now.Code == commands.Usage:
		return now, refuse(now.Code, 2, "%s", now.WhyNot)
	case !now.Possible:
		return now, refuse(now.Code, 3, "%s", now.WhyNot)
	}
	previews := r.Verb == Revert && r.Digest == ""
	return now, c.requireApprover(r, now.Approver && !previews)
}

// repeatsApproval recognizes the approval of a plan that has one already. A script may repeat it after
// a lost connection, but it never resumes or retries the plan, and never moves its start.
func (c *commander) repeatsApproval(r request, table *commands.Input) (bool, error) {
	s := table.State
	if table.Broken != "" || table.LockDenied != "" {
		return false, nil
	}
	if s.Scheduled != nil && r.Verb == Advance {
		same := r.matches(s.Scheduled.Digest) && r.At.Equal(s.Scheduled.NotBefore)
		return same && !s.Paused && !r.Fleet, nil
	}
	switch halted := s.Paused || s.Blocked != nil || s.HeldForRevert(); {
	case s.Run == nil || !r.approves(s.Run.Plan):
		return false, nil
	case halted || !r.At.IsZero():
		return false, refuse("plan-runs", 3, "%s", table.DescribeRun())
	default:
		return true, nil
	}
}

// answerPending handles the queued commands whose poll has arrived. It stops after one that has changed
// the state, and reports that, because the next one must see the decision that follows from it.
func (c *commander) answerPending() (changed bool) {
	before := c.rec.state.Seq
	queue := c.pending
	c.pending = nil
	for i, w := range queue {
		if !c.eval.seen || !c.eval.Snapshot.Begun.After(w.since) {
			c.pending = append(c.pending, w)
			continue
		}
		row, err := c.admit(w.request)
		patient := c.deps.Now().Sub(w.since) < settleTimeout(c.cfg.Gates.PollInterval, c.cfg.Gates.GoodPolls)
		if patient && c.awaitsFacts(w, row) {
			c.pending = append(c.pending, w)
			continue
		}
		if err := c.execute(w.request, row, err); !errors.Is(err, errAnsweredLater) {
			c.answer(w.request, err)
		}
		if c.rec.state.Seq != before {
			c.pending = append(c.pending, queue[i+1:]...)
			return true
		}
	}
	return false
}

// awaitsFacts reports that a further poll may still allow the command, or complete its plan.
func (c *commander) awaitsFacts(w waiting, row commands.Command) bool {
	scanIsOld := w.Verb == Repair && row.Code == "no-plan" && c.eval.Snapshot.ZKTopics.Begun().Before(w.since)
	lacksBackups := w.Verb == Revert && row.Possible && !c.eval.keptRead()
	return row.Lasts == commands.Settling || scanIsOld || lacksBackups
}

// settleTimeout is how long an approval waits for the gates to collect enough good polls after a
// restart of the service.
func settleTimeout(poll time.Duration, good int) time.Duration {
	return time.Duration(good+2)*poll + 5*time.Second
}

// execute carries out a command that admit has found possible.
func (c *commander) execute(r request, row commands.Command, rejected error) error {
	if rejected != nil || !row.Possible {
		return rejected
	}
	return map[commands.Name]func(request) error{
		commands.Approve: c.approve, commands.FleetApprove: c.approve,
		commands.Pause: c.pause, commands.FleetPause: c.pause,
		commands.Resume: c.resume, commands.FleetResume: c.resume,
		commands.Withdraw: c.withdraw, commands.FleetWithdraw: c.withdraw,
		commands.Skip: c.skip, commands.Retire: c.requestRetire,
		commands.Retry: c.retry, commands.Abandon: c.abandon, commands.Drill: c.startDrill,
		commands.Revert: c.startRevert, commands.Repair: c.approveRepair, commands.Rehearsal: c.register,
		commands.Override: c.override, commands.WithdrawOverride: c.withdrawOverride, commands.DeclareLost: c.declareLost,
		commands.NodeAccept: c.acceptEdits, commands.NodeRestart: c.restart, commands.NodeRestore: c.restore,
		commands.NodeAdd: c.changeMember, commands.NodeReplace: c.changeMember, commands.NodeRemove: c.changeMember,
	}[row.Name](r)
}
