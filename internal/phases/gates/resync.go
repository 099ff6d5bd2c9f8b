package gates

import (
	"slices"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

// Resync describes the confirmed differences with regard to their repair: the full sync that a newly
// elected controller runs.
type Resync struct {
	// StaleQuotas is set if there is no other difference. Kafka 3.9 throws an exception instead of
	// writing the removal of the last quota of a client ID or IP address to ZooKeeper.
	StaleQuotas []string
	// Repairs is false if the sync could discard a change that was made only in ZooKeeper, or if a
	// sync has run since the differences were found.
	Repairs bool
	// Direct are the differences that may have been written directly to ZooKeeper. The sync discards them.
	Direct []string
	// Configs are those of Direct that migrator can apply through the brokers.
	Configs []DirectConfigs
}

// Resync offers no failover for the differences that an operator has accepted.
func (m Memory) Resync(snap facts.Snapshot, overrides []Acceptance) (out Resync) {
	log, known := snap.Log.Get()
	out.Direct = m.parity.streaks.direct(log.Image).texts(func(streak) bool { return true })
	if log.Image.State == cluster.StateMigration {
		out.Configs = m.parity.directConfigs(log.Image)
	}
	open := slices.DeleteFunc(slices.Clone(m.parity.streaks), func(s streak) bool { return !s.confirmed || s.acceptedBy(overrides) })
	if len(open) == 0 {
		return out
	}
	if !slices.ContainsFunc(open, func(s streak) bool { return s.staleQuota == "" }) {
		out.StaleQuotas = open.texts(func(streak) bool { return true })
	}
	sinceLastSync := known && slices.ContainsFunc(open, func(s streak) bool { return s.epoch == log.Epoch })
	out.Repairs = sinceLastSync && len(out.Direct) == 0
	return out
}

// direct returns the confirmed differences for which ZooKeeper may have the newer value.
func (all streaks) direct(log kraftlog.Image) streaks {
	return slices.DeleteFunc(all.possiblyDirect(log), func(s streak) bool { return !s.confirmed })
}

// possiblyDirect also returns those that await a second scan, unless a change in flight explains them.
func (all streaks) possiblyDirect(log kraftlog.Image) streaks {
	quotas := slices.DeleteFunc(slices.Clone(all), func(s streak) bool { return s.staleQuota == "" })
	skipped := changedWith(quotas, log.Recent.List)
	return slices.DeleteFunc(slices.Clone(all), func(s streak) bool {
		logIsNewer := s.logAhead || s.pending && !s.confirmed
		unwritten := s.staleQuota != "" || s.setting && skipped[s.id.subject]
		return s.onlyInLog || logIsNewer || unwritten
	})
}

// Direct describes what a failover may discard, for a caller that has only this one comparison.
func (c Comparison) Direct(log kraftlog.Image) []string {
	return streaks{}.next(c, time.Time{}, nil).possiblyDirect(log).texts(func(streak) bool { return true })
}

// advice is the remedy for the confirmed differences, by the side that is right.
func (all streaks) advice(migration string, log kraftlog.Image) advice {
	if len(all.direct(log)) == 0 {
		return parityToDo(migration)
	}
	return directChangesToDo(migration)
}

// discardedFor is how long a discarded change is reported.
const discardedFor = time.Hour

// discardedChange is a value that only ZooKeeper had, until a full sync replaced it.
type discardedChange struct {
	streak
	at time.Time
}

// withDiscarded adds the direct changes that are gone without a change in the metadata log, and
// removes those that an operator has repeated since.
func (p parityMemory) withDiscarded(next parityMemory, log facts.Log) []discardedChange {
	inLog := func(c Comparison, s streak) said { return saying(c.log, s.id.subject.Entity, s.id.key) }
	out := slices.DeleteFunc(slices.Clone(p.discarded), func(d discardedChange) bool {
		return next.scan.Sub(d.at) > discardedFor || inLog(p.last, d.streak) != inLog(next.last, d.streak)
	})
	if p.last.zk == nil || next.last.zk == nil {
		return p.discarded
	}
	for _, s := range p.direct {
		gone := !slices.ContainsFunc(next.streaks, func(other streak) bool { return other.id == s.id })
		_, isConfig := p.last.zk[s.id.subject.Entity][s.id.key]
		if gone && isConfig && s.epoch != log.Epoch && inLog(p.last, s) == inLog(next.last, s) {
			out = append(out, discardedChange{s, next.scan})
		}
	}
	return out
}

// Discarded describes the changes that a recent failover has removed from ZooKeeper.
func (m Memory) Discarded() (texts []string) {
	for _, d := range m.parity.discarded {
		texts = append(texts, d.text)
	}
	return texts
}

// batchReach is how far apart the offsets of one metadata batch are assumed to be at most.
const batchReach = 20

// changedWith returns the subjects that changed in the metadata log together with the removal of a
// quota. Kafka's exception also skips the credentials, ACLs and producer IDs of that batch.
func changedWith(quotas streaks, changes []kraftlog.Change) map[kraftlog.Subject]bool {
	subjects := map[kraftlog.Subject]bool{}
	for _, quota := range quotas {
		for i, removal := range slices.Backward(changes) {
			if removal.Subject != quota.id.subject {
				continue
			}
			for _, c := range changes[max(i-batchReach, 0):min(i+batchReach, len(changes))] {
				if max(c.Offset-removal.Offset, removal.Offset-c.Offset) <= batchReach {
					subjects[c.Subject] = true
				}
			}
			break
		}
	}
	return subjects
}

// StaleQuotaZnodes returns the znodes that a revert clears, so that a removed quota does not return.
// kept is the last state of the metadata log.
func StaleQuotaZnodes(zk facts.ZKTopics, kept *kraftlog.Image, overrides []Acceptance) (paths []string) {
	if kept == nil || kept.State != cluster.StateMigration {
		return nil
	}
	inZK, _ := zk.Settings.Get()
	overridden := func(d difference) bool { return d.acceptedBy(overrides) }
	for of, path := range zk.ClientQuotas {
		if len(kept.Carried[of]) == 0 && !slices.ContainsFunc(Comparison{zk: inZK}.settingDifferences(of, Comparison{}), overridden) {
			paths = append(paths, path)
		}
	}
	slices.Sort(paths)
	return paths
}
