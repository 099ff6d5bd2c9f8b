package phases

import (
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/record"
)

// Lock is this process's view of the lock in ZooKeeper.
type Lock struct {
	Last    facts.Driver // ZooKeeper's most recent answer
	Seen    bool         // ZooKeeper has answered since the process started
	Current bool         // the answer is from the newest snapshot
}

// See adds a snapshot. An outage of ZooKeeper does not change the last answer.
func (l Lock) See(s facts.Snapshot) Lock {
	if d, ok := s.Driver.Get(); ok {
		return Lock{Last: d, Seen: true, Current: true}
	}
	l.Current = false
	return l
}

// Denied reports that another service holds the lock or that the journal is out of date.
func (l Lock) Denied() bool { return l.Seen && !l.Last.Held }

// Owned reports that this service was the holder when ZooKeeper last answered, or
// that ZooKeeper is retired and there is no lock anymore.
func (l Lock) Owned(s record.State, j gates.Judgement) bool {
	if l.Seen {
		return l.Last.Held
	}
	v, _ := j.Verdict(gates.OneDriver)
	return v.Result == gates.Pass && !blockedAsStale(s)
}

// ActsUnconfirmed reports whether the last holder may act while ZooKeeper is
// unreachable: to bring back nodes that it stopped, and after the migration.
func ActsUnconfirmed(s record.State) bool {
	return s.Onward || len(s.StoppedByUs()) > 0 || s.Drilling()
}

func blockedAsStale(s record.State) bool {
	return s.Blocked != nil && s.Blocked.AwaitsLock()
}

// Fence replaces a decision that this service must not carry out without the lock.
// The gates alone are not enough: the actions of an open step do not wait for them.
func Fence(d Decision, s record.State, l Lock, j gates.Judgement) Decision {
	wait := Decision{Verb: Wait, Step: d.Step, Why: l.Why()}
	switch {
	case s.Finished && d.Verb == Wait:
		return d
	case l.Last.Stale != "" && s.Blocked == nil:
		return Decision{Verb: Block, Why: wait.Why, Blocked: blocking(record.Blocked{What: wait.Why, ToDo: gates.StaleJournalAction, Gate: gates.OneDriver},
			"The data directory is out of date.", l.Last.Stale)}
	case l.Denied() && (d.Verb != Advance || s.Phase != ""): // the status needs a first phase
		return wait
	case d.Verb == Lift && blockedAsStale(s) && !l.Last.Held: // retiring ZooKeeper does not update a journal
		return Decision{Verb: Wait, Why: s.Blocked.What}
	case d.Verb == RemoveLimit && !l.Owned(s, j):
		return wait
	case d.Verb == Act && !(l.Owned(s, j) && (l.Current || ActsUnconfirmed(s))):
		return wait
	default:
		return d
	}
}

// Why explains why this service does not act.
func (l Lock) Why() string {
	if l.Denied() {
		return gates.WithoutLock(l.Last)
	}
	return "waiting for ZooKeeper to confirm that this service holds the driver lock"
}
