package gates

import (
	"cmp"
	"encoding/json"
	"time"

	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

// Audit is a comparison of both stores that a person asked for.
type Audit struct {
	Agree bool `json:"agree"`
	// Reason is why the stores were not, or not wholly, compared; empty when they were.
	Reason      string   `json:"reason"`
	Compared    []Count  `json:"compared"`
	Differences []string `json:"differences"` // seen in two scans, with what both stores say
	ToDo        string   `json:"todo"`

	scan    time.Time // begun of the newest scan that was compared
	last    Comparison
	first   time.Time // begun of the first scan
	streaks streaks
	head    int64 // of the metadata log at the first scan: everything up to it must be verified
}

// MarshalJSON writes empty lists as lists.
func (a Audit) MarshalJSON() ([]byte, error) {
	type plain Audit
	out := plain(a)
	if out.Compared == nil {
		out.Compared = []Count{}
	}
	if out.Differences == nil {
		out.Differences = []string{}
	}
	return json.Marshal(out)
}

// Counted says what was compared.
func (a Audit) Counted() string { return Comparison{Counts: a.Compared}.Counted() }

// Look takes one more snapshot in, of which only scans begun after since count,
// and says whether the answer is final. Differences need a second scan, as in
// gate parity: dual write lags, and clients go on changing things.
func (a Audit) Look(s facts.Snapshot, since time.Time, canary string) (Audit, bool) {
	if why, todo := incomparable(s); why != "" {
		return Audit{Reason: why, ToDo: todo}, true
	}
	scan, ok := s.ZKTopics.Get()
	begun := s.ZKTopics.Begun()
	if !ok || cmp.Or(scan.FollowedSince, begun).Before(since) || !begun.After(a.scan) {
		if a.scan.IsZero() {
			a.Reason, a.ToDo = "the ZooKeeper scan has not finished", "Repeat the command. If this persists, check that ZooKeeper is reachable."
			if !ok {
				a.Reason += ": " + sanitize.Cause(s.ZKTopics.Cause())
			}
		}
		return a, false
	}
	lg, _ := s.Log.Get()
	deleting, _ := s.Deleting.Get()
	found := Compare(scan, lg.Image, deleting, canary, a.last)
	next := Audit{Compared: found.Counts, Differences: found.Differences(), scan: begun, last: found, head: a.head,
		first: a.first, streaks: a.streaks.next(found, begun, nil)}
	if a.scan.IsZero() {
		next.head, next.first = lg.Image.Offset, begun
	}
	if !scan.Settings.Known() {
		next.Reason = "the configs, quotas and ACLs in ZooKeeper could not be read: " + sanitize.Cause(scan.Settings.Cause())
		next.ToDo = "Make them readable. The parity gate cannot pass without them."
	}
	if confirmed := next.streaks.texts(func(s streak) bool { return s.confirmed }); len(confirmed) > 0 {
		next.Differences, next.ToDo = confirmed, next.streaks.advice("", lg.Image).String()
		return next, true
	}
	behind := found.pendingUpTo(next.head)
	if len(behind) == 0 { // a later change must not excuse a value that ZooKeeper has had since the first scan
		behind = next.streaks.texts(func(s streak) bool { return s.since.Equal(next.first) })
	}
	if len(next.Differences) == 0 && len(behind) > 0 {
		next.Reason = "ZooKeeper has not caught up with the metadata log: " + listed(behind, "; ")
		next.ToDo = "Check the dual-write gate, then repeat the command."
		return next, false
	}
	if len(next.Differences) == 0 {
		next.Agree = next.Reason == ""
		return next, true
	}
	if !a.scan.IsZero() && begun.Sub(a.scan) < parityLook {
		return a, false // too close to the last one to confirm anything
	}
	next.Reason = "every scan finds different differences, so the metadata is changing"
	next.ToDo = "Repeat the command when there are fewer metadata changes."
	return next, false
}

// incomparable says why there is nothing to compare, or with what it cannot be.
func incomparable(s facts.Snapshot) (why, todo string) {
	m, ok := s.Migration.Get()
	if !ok {
		return "ZooKeeper could not be read: " + sanitize.Cause(s.Migration.Cause()), "Make sure that ZooKeeper is reachable, then repeat the command."
	}
	lg, okLog := s.Log.Get()
	if okLog && lg.Image.State == cluster.StatePostMigration {
		return "there is nothing to compare: the migration is finalized, and Kafka writes only to the metadata log", "Nothing."
	}
	if !m.Present || m.Offset == nil || okLog && lg.Image.State != cluster.StateMigration {
		return "there is nothing to compare yet: the metadata has not been migrated to the metadata log", "Repeat the command when phase load is complete."
	}
	if !okLog {
		return "the metadata log could not be read: " + sanitize.Cause(s.Log.Cause()), "Check the controllers, and repeat the command when there is an active controller."
	}
	if !s.Deleting.Known() {
		return "/admin/delete_topics could not be read: " + sanitize.Cause(s.Deleting.Cause()), "Make the znode readable, then repeat the command."
	}
	return "", ""
}
