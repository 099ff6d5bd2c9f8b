package facts

import (
	"slices"
	"strconv"
	"strings"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
)

// LeaveZooKeeper is for a cluster whose migration is known to have ended. The znodes are
// a stale copy then, and may be gone: what was read there is taken from brokers and the
// metadata log.
func (s *Snapshot) LeaveZooKeeper() {
	s.ClusterID = derived(s.Metadata, func(md Metadata) string { return md.ClusterID })
	s.Dynamic = derived(s.Log, Log.dynamic)
	s.Log = derived(s.Log, func(l Log) Log {
		// Snapshots of 4.x leave the state out, and 3.9 reads that as NONE.
		if !l.Image.HasState || l.Image.State == cluster.StateNone {
			l.Image.State, l.Image.HasState = cluster.StatePostMigration, true
		}
		return l
	})
}

// Ended says that the facts alone show the end of the migration: the metadata log says
// so, or the controller that leads knows no ZooKeeper.
func (s *Snapshot) Ended() bool {
	l, ok := s.Log.Get()
	leader, _ := s.API[l.Leader].Get()
	return ok && (l.Image.State == cluster.StatePostMigration || strings.HasPrefix(leader.Series, "4."))
}

// ZooKeeperOff says that none of the servers accepts a connection.
func ZooKeeperOff(members []ZKMember) bool {
	return len(members) > 0 && !slices.ContainsFunc(members, func(m ZKMember) bool { return !m.Down })
}

// ZooKeeperEnded says that servers are down, and that none is left to serve.
func ZooKeeperEnded(members []ZKMember) bool {
	return slices.ContainsFunc(members, func(m ZKMember) bool { return m.Down }) &&
		!slices.ContainsFunc(members, func(m ZKMember) bool { return m.Serving == nil || *m.Serving })
}

func derived[A, B any](f Fact[A], of func(A) B) Fact[B] {
	if !f.known {
		return Unknown[B](f.Cause(), f.source, f.begun)
	}
	return Known(of(f.value), f.source, f.begun)
}

// dynamic are the brokers' dynamic settings in the form of Snapshot.Dynamic.
func (l Log) dynamic() map[string]map[string]*string {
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
