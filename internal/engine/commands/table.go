// Package commands decides which operator commands are possible now. The service enforces its
// answers, and the status publishes them, so that no page or client derives its own. It is pure.
package commands

import (
	"fmt"
	"slices"
	"time"

	"migrator/internal/config"
	"migrator/internal/phases"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
	"migrator/internal/phases/schedule"
)

// Name identifies a command.
type Name string

// The commands. Those for a fleet never undo a decision about one cluster.
const (
	Approve          Name = "advance"
	Skip             Name = "skip"
	Retire           Name = "retire"
	Pause            Name = "pause"
	Resume           Name = "resume"
	Retry            Name = "retry"
	Withdraw         Name = "withdraw"
	Abandon          Name = "abandon"
	Drill            Name = "drill"
	Revert           Name = "revert"
	Override         Name = "override"
	WithdrawOverride Name = "withdraw-override"
	DeclareLost      Name = "declare-lost"
	NodeRestart      Name = "node-restart"
	NodeRestore      Name = "node-restore"
	NodeAccept       Name = "node-accept"
	NodeAdd          Name = "node-add"
	NodeReplace      Name = "node-replace"
	NodeRemove       Name = "node-remove"
	Repair           Name = "repair"
	Rehearsal        Name = "rehearsal"
	FleetApprove     Name = "fleet-advance"
	FleetPause       Name = "fleet-pause"
	FleetResume      Name = "fleet-resume"
	FleetWithdraw    Name = "fleet-withdraw"
)

// Command is one row of the table.
type Command struct {
	Name Name `json:"name"`
	// On is a gate, a node, a plan or the target of a revert. A row without it stands for all that have no row.
	On       string `json:"on,omitempty"`
	Possible bool   `json:"possible"`
	// Suggested is true if the command is a likely next action, which the overview offers.
	Suggested bool   `json:"suggested,omitempty"`
	Label     string `json:"label,omitempty"`
	Approver  bool   `json:"needs_approver,omitempty"`
	// Basis is sent back with the command, which is rejected if its basis has changed since.
	Basis  string `json:"basis,omitempty"`
	Code   string `json:"code,omitempty"` // as in a problem document, or AlreadyDone
	WhyNot string `json:"why_not,omitempty"`

	// Lasts tells the service whether to poll the cluster before it rejects the command.
	Lasts Persistence `json:"-"`
	// subjects are what the command would act on, beyond On and a plan's digest.
	subjects []string
}

// Codes that the service treats specially.
const (
	// AlreadyDone is a command whose effect is in place. It changes nothing, but a script that repeats it does not fail.
	AlreadyDone = "already-done"
	Usage       = "usage"
)

// Persistence is how certain it is that a command stays impossible.
type Persistence int

// The values of Persistence.
const (
	Journaled Persistence = iota // no poll can change it
	Observed                     // the next poll can
	Settling                     // several polls may be needed
)

// Input is all that the table depends on.
type Input struct {
	phases.Situation
	Config   config.Migration // without the brokers that are lost
	Nodes    config.Migration // with them
	State    record.State
	Decision phases.Decision
	Hold     *schedule.Hold
	Clock    phases.Clock
	Stored   planner.Contents
	Now      time.Time
	Service

	Broken        string  // why the journal cannot be written
	DirectConfigs bool    // ZooKeeper has configs that a repair can apply
	RepairOffered bool    // the procedure documented awaits the approval of a repair
	Evacuated     []int32 // brokers without replicas
}

// Service is what only the running service knows.
type Service struct {
	LockDenied   string // why another service manages the cluster, and what to do
	Outage       string // why an irreversible plan must not begin now
	LongElection bool
	Repairing    bool
}

// rule declares one command.
type rule struct {
	name  Name
	check func(in *Input, on string) Command
	// targets are the values of On that get their own row. Without it, the command has one row.
	targets func(*Input) []string
	// lockless commands start no work, so a service without the lock accepts them.
	lockless bool
}

func rules() []rule {
	return []rule{
		{name: Approve, check: approve},
		{name: Skip, check: skip, targets: skipTargets},
		{name: Retire, check: retire, lockless: true},
		{name: Pause, check: pause, targets: revertTargets, lockless: true},
		{name: Resume, check: resume, lockless: true},
		{name: Retry, check: retry},
		{name: Withdraw, check: withdraw},
		{name: Abandon, check: abandon},
		{name: Drill, check: drill},
		{name: Revert, check: revertTo, targets: revertTargets},
		{name: Override, check: override, targets: failingGates},
		{name: WithdrawOverride, check: withdrawOverride, targets: overriddenGates},
		{name: DeclareLost, check: declareLost, targets: goneBrokers},
		{name: NodeRestart, check: restart, targets: restartTargets},
		{name: NodeRestore, check: restore},
		{name: NodeAccept, check: acceptEdits, targets: acceptTargets},
		{name: NodeAdd, check: changeMember(NodeAdd), targets: addTargets},
		{name: NodeReplace, check: changeMember(NodeReplace), targets: joinTargets},
		{name: NodeRemove, check: changeMember(NodeRemove), targets: removeTargets},
		{name: Repair, check: repair},
		{name: Rehearsal, check: func(*Input, string) Command { return possible() }, lockless: true},
		{name: FleetApprove, check: fleetApprove},
		{name: FleetPause, check: fleetPause, lockless: true},
		{name: FleetResume, check: fleetResume, lockless: true},
		{name: FleetWithdraw, check: fleetWithdraw},
	}
}

// Table has a row for each command, and further rows for the targets that differ from the rest.
type Table []Command

// List returns the table.
func (in *Input) List() (table Table) {
	for _, r := range rules() {
		table = append(table, in.evaluate(r, ""))
		if r.targets != nil {
			for _, on := range r.targets(in) {
				table = append(table, in.evaluate(r, on))
			}
		}
	}
	return table
}

// Check returns the row of one command.
func (in *Input) Check(name Name, on string) Command {
	all := rules()
	if i := slices.IndexFunc(all, func(r rule) bool { return r.name == name }); i >= 0 {
		return in.evaluate(all[i], on)
	}
	return impossible(Usage, "unknown command %q", name)
}

func (in *Input) evaluate(r rule, on string) (c Command) {
	revertsUpgrade := r.name == Revert && in.State.Onward // possible if the features were skipped
	switch {
	case in.Broken != "":
		c = impossible("journal", "blocked: journal: %s; restart the service when its data directory is writable again", in.Broken)
	case in.LockDenied != "" && !r.lockless:
		c = impossible("gates", "%s", in.LockDenied)
	case in.State.Finished && !revertsUpgrade && r.name != Retire:
		c = impossible("finished", "the migration is finished")
	default:
		c = r.check(in, on)
	}
	c.Name, c.On = r.name, on
	if c.Possible {
		c.Basis = in.basis(c.subjects)
	} else {
		c.Suggested = false
	}
	return c
}

// Get returns the row that applies to a command.
func (t Table) Get(name Name, on string) (row Command) {
	for _, c := range t {
		if c.Name == name && (c.On == on || c.On == "") { // the general row comes first
			row = c
		}
	}
	return row
}

// Targets returns the rows of a command that is possible on a particular target.
func (t Table) Targets(name Name) Table {
	return slices.DeleteFunc(slices.Clone(t), func(c Command) bool { return c.Name != name || c.On == "" || !c.Possible })
}

func possible(subjects ...string) Command { return Command{Possible: true, subjects: subjects} }

func impossible(code, format string, args ...any) Command {
	return Command{Code: code, WhyNot: fmt.Sprintf(format, args...)}
}

func observed(code, format string, args ...any) Command {
	c := impossible(code, format, args...)
	c.Lasts = Observed
	return c
}

// settling asks for further polls if they are likely to make the command possible.
func (c Command) settling(likely bool) Command {
	if likely {
		c.Lasts = Settling
	}
	return c
}

// as sets the text of the command's button.
func (c Command) as(label string, suggested bool) Command {
	c.Label, c.Suggested = label, suggested
	return c
}

func (c Command) forApprover(restricted bool) Command {
	c.Approver = restricted
	return c
}

func (in *Input) busy() bool { return len(in.Busy) > 0 }
