package gates

import (
	"slices"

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
}

// Resync ignores the differences that an operator has accepted.
func (m Memory) Resync(snap facts.Snapshot, overrides []Acceptance) (out Resync) {
	open := slices.DeleteFunc(slices.Clone(m.parity.streaks), func(s streak) bool { return !s.confirmed || s.acceptedBy(overrides) })
	if len(open) == 0 {
		return out
	}
	quotas := slices.DeleteFunc(slices.Clone(open), func(s streak) bool { return s.staleQuota == "" })
	if len(quotas) == len(open) {
		out.StaleQuotas = quotas.texts(func(streak) bool { return true })
	}
	log, known := snap.Log.Get()
	skipped := changedWith(quotas, log.Image.Recent.List)
	mayBeManual := func(s streak) bool {
		return !s.onlyInLog && s.staleQuota == "" && (!s.setting || !skipped[s.id.subject])
	}
	sinceLastSync := known && slices.ContainsFunc(open, func(s streak) bool { return s.epoch == log.Epoch })
	out.Repairs = sinceLastSync && !slices.ContainsFunc(open, mayBeManual)
	return out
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
