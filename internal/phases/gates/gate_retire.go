package gates

import (
	"slices"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/facts"
)

// sessionMemory is who else had a session at ZooKeeper, and how long that was watched.
type sessionMemory struct {
	last    time.Time     // begun of the newest list
	watched time.Duration // without the times in which no list came
	clients map[string]client
}

// client is one address.
type client struct {
	sessions int // at most, at once
	last     time.Time
	watched  time.Duration // of the memory, as it was last seen
}

func (m sessionMemory) observe(v *View) sessionMemory {
	f := v.Snapshot.Sessions
	list, ok := f.Get()
	if !ok || !f.Begun().After(m.last) {
		return m
	}
	next := sessionMemory{last: f.Begun(), watched: m.watched, clients: map[string]client{}}
	if gap := f.Begun().Sub(m.last); gap <= v.Settings.MaxFactAge+v.Settings.PollInterval {
		next.watched += gap
	}
	for address, c := range m.clients {
		if next.watched-c.watched < v.Settings.Quiet {
			next.clients[address] = c
		}
	}
	now := map[string]int{}
	for _, address := range list {
		now[address]++
		next.clients[address] = client{sessions: max(now[address], next.clients[address].sessions), last: next.last, watched: next.watched}
	}
	return next
}

// ZooKeeperUnused is the proof that nobody speaks to ZooKeeper any more.
const ZooKeeperUnused = "zookeeper-unused"

var zooKeeperUnusedGate = served(availability(ZooKeeperUnused, "MIG138", "Nobody else has had a session at ZooKeeper for the set time.",
	"ZooKeeper is not proven unused yet.", judgeZooKeeperUnused))

func judgeZooKeeperUnused(l *look) {
	l.todo = "Move the programs at the named addresses off ZooKeeper, or accept them. `migrator plan` and `preflight` count too. Where others share the ensemble, leave it running: `migrator advance --skip retire`."
	if l.zooKeeperEnded() {
		l.provenOff()
		return
	}
	f, seen, quiet := l.v.Snapshot.Sessions, l.v.Memory.sessions, l.v.Settings.Quiet
	if _, answers := peek(l, l.v.Snapshot.Ensemble); answers && !f.Known() && !f.Begun().IsZero() {
		l.todo = "Let every ZooKeeper server answer, with cons in its 4lw.commands.whitelist. Or look for yourself who is connected, and accept this gate."
		l.bad("clients that are not listed", "%s", sanitize.Line(f.Cause()))
		return
	}
	if _, ok := use(l, "ZooKeeper's clients", f); !ok {
		return
	}
	for _, address := range keys(seen.clients) {
		c := seen.clients[address]
		l.bad(address, "%s had %s, last at %s", address, humanize.Count(c.sessions, "session", "sessions"), clock(c.last))
	}
	if seen.watched < quiet {
		if len(l.problems) == 0 {
			l.todo = "Nothing: it goes on when zookeeper.retire.quiet has passed without a client."
		}
		l.bad("", "its clients were counted for %s of %s", humanize.Duration(seen.watched), humanize.Duration(quiet))
	}
	l.pass("no session but this service's in the last %s", humanize.Duration(quiet))
}

// provenOff wants a person's word for each server whose machine does not even refuse.
func (l *look) provenOff() {
	l.todo = "Mend the way to the named servers. If their machines are off for good, accept this gate."
	members, _ := peek(l, l.v.Snapshot.Ensemble)
	for _, m := range members {
		if m.Silent {
			l.bad(m.Address, "%s cannot be reached, and may still serve others", sanitize.Line(m.Address))
		}
	}
	l.pass("ZooKeeper serves nobody any more")
}

// zooKeeperEnded says that servers are down, and that none is left to serve.
func (l *look) zooKeeperEnded() bool {
	members, _ := peek(l, l.v.Snapshot.Ensemble)
	return slices.ContainsFunc(members, func(m facts.ZKMember) bool { return m.Down }) &&
		!slices.ContainsFunc(members, func(m facts.ZKMember) bool { return m.Serving == nil || *m.Serving })
}

// ZooKeeperOff ends a journey.
const ZooKeeperOff = "zookeeper-off"

var zooKeeperOffGate = safety(ZooKeeperOff, "MIG139", "No ZooKeeper server accepts a connection.",
	"A ZooKeeper server still runs.", judgeZooKeeperOff)

func judgeZooKeeperOff(l *look) {
	l.todo = "Stop the named servers, and keep them from starting again with their machines."
	members, ok := use(l, "ZooKeeper's servers", l.v.Snapshot.Ensemble)
	for _, m := range members {
		if !m.Down {
			l.bad("", "%s accepts connections", sanitize.Line(m.Address))
		}
	}
	if ok && len(members) > 0 {
		l.pass("%s off", humanize.Count(len(members), "server is", "servers are"))
	}
}
