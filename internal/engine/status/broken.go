package status

import (
	"fmt"
	"time"

	"migrator/internal/engine/commands"
	"migrator/internal/kafka/cluster"
)

// Failure is why a service can no longer run one of its migrations.
type Failure struct {
	Kind   FailureKind
	Detail string
	At     time.Time
	// Stopped are nodes that the open step had stopped and not started again.
	Stopped []int32
}

// FailureKind selects the headline and the remedy.
type FailureKind string

const (
	JournalUnwritable FailureKind = "journal-unwritable"
	JournalUnreadable FailureKind = "journal-unreadable"
	InternalError     FailureKind = "internal-error"
)

func (f Failure) problem() Problem {
	c := Problem{ID: MigrationBroken, Raised: true, Manual: brokenSection, Severity: SeverityCritical,
		Cause: f.Detail, Nodes: sampleIDs(f.Stopped), Since: f.At, rank: halting}
	switch f.Kind {
	case JournalUnwritable:
		c.Headline, c.Action = "migrator cannot write its journal and has stopped this migration.", "Fix the cause, such as a full disk under the data directory, then restart the service."
	case JournalUnreadable:
		c.Headline = "migrator cannot read the journal of this migration."
		c.Action = "Restore the data directory from a backup, or install the release that wrote it. Then restart the service."
	default:
		c.Headline = "An internal error has stopped this migration."
		c.Action = "Restart the service; it resumes from the journal. Report the stack trace in the service log as a bug."
	}
	switch {
	case len(f.Stopped) == 0:
	case f.Kind == JournalUnwritable:
		c.Action += fmt.Sprintf(" migrator still tries to start the nodes that it has stopped: %v.", f.Stopped)
	default:
		c.Action += fmt.Sprintf(" Until then, these nodes may remain stopped: %v.", f.Stopped)
	}
	return c
}

func brokenJournal(in *Input, _ []Problem) []Problem {
	if in.Broken == "" {
		return nil
	}
	return []Problem{Failure{Kind: JournalUnwritable, Detail: in.Broken, At: in.BrokenAt, Stopped: in.State.StoppedByUs()}.problem()}
}

// Broken is the status of a migration whose loop does not run. It uses no facts: they
// may be what caused the failure. phase is empty when it is not known.
func Broken(name string, phase cluster.Phase, seq uint64, f Failure) Status {
	c := f.problem()
	s := Status{Name: name, Seq: seq, RunStatus: Blocked, Detail: "blocked: " + c.Cause, Since: stamp(f.At),
		Story:   Story{State: StoryStopped, Problem: c.ID, Headline: c.Headline, Why: c.Cause, ToDo: c.Action, Since: stamp(f.At)},
		Blocked: &Reason{What: c.Cause, ToDo: c.Action, At: f.At, Journal: true},
		Revert:  Revert{Availability: RevertUnknown, Unknown: true, Why: "unknown until the service runs this migration again"},
		Manual:  []Errand{}, CommandTable: commands.Table{}, Gates: []Gate{}, Nodes: []Node{}}
	s.withProblems([]Problem{c})
	s.Phase = optional(phase)
	return s
}
