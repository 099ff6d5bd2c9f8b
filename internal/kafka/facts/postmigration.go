package facts

import (
	"slices"
	"strconv"
	"strings"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
)

// LeaveZooKeeper replaces the facts read from ZooKeeper with facts from the brokers and the
// metadata log. Call it only once the migration is known to have ended, when the znodes are stale
// or deleted.
func (s *Snapshot) LeaveZooKeeper() {
	s.ClusterID = mapFact(s.Metadata, func(md Metadata) string { return md.ClusterID })
	s.Dynamic = mapFact(s.Log, Log.dynamicConfigs)
	s.Log = mapFact(s.Log, func(l Log) Log {
		// Kafka 4.x omits the migration state from snapshots, and 3.9 reads that as NONE.
		if !l.Image.HasState || l.Image.State == cluster.StateNone {
			l.Image.State, l.Image.HasState = cluster.StatePostMigration, true
		}
		return l
	})
}

// Ended reports whether the facts alone show that the migration has ended: the metadata log is in
// the post-migration state, or the active controller runs Kafka 4, which has no ZooKeeper support.
func (s *Snapshot) Ended() bool {
	l, ok := s.Log.Get()
	leader, _ := s.API[l.Leader].Get()
	return ok && (l.Image.State == cluster.StatePostMigration || strings.HasPrefix(leader.Series, "4."))
}

// ZooKeeperOff reports whether no ZooKeeper server accepts connections.
func ZooKeeperOff(members []ZKMember) bool {
	return len(members) > 0 && !slices.ContainsFunc(members, func(m ZKMember) bool { return !m.Down })
}

// ZooKeeperEnded reports whether at least one server is down and all are known not to be serving.
func ZooKeeperEnded(members []ZKMember) bool {
	return slices.ContainsFunc(members, func(m ZKMember) bool { return m.Down }) &&
		!slices.ContainsFunc(members, func(m ZKMember) bool { return m.Serving == nil || *m.Serving })
}

func mapFact[A, B any](f Fact[A], convert func(A) B) Fact[B] {
	if !f.known {
		return Unknown[B](f.Cause(), f.source, f.begun)
	}
	return Known(convert(f.value), f.source, f.begun)
}

// dynamicConfigs returns the dynamic broker configs in the format of Snapshot.Dynamic.
func (l Log) dynamicConfigs() map[string]map[string]*string {
	out := map[string]map[string]*string{}
	put := func(entity string, settings map[string]string) {
		out[entity] = map[string]*string{}
		for key, value := range settings {
			if out[entity][key] = &value; value == kraftlog.Hidden {
				out[entity][key] = nil
			}
		}
	}
	put(kraftlog.Default, l.Image.BrokerDefaults)
	for id, settings := range l.Image.BrokerConfigs {
		put(strconv.Itoa(int(id)), settings)
	}
	return out
}
