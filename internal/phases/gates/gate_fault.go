package gates

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/configdef"
	"migrator/internal/kafka/kraftlog"
)

// faultHealed is how long no controller may tell of a fault until the last one
// counts as over. What goes on fails at every new leader, seconds apart.
const faultHealed = time.Minute

// faultMemory is how many faults a controller's log told of, and when we last
// saw one more: by our own clock, nodes' clocks may be wrong.
type faultMemory struct {
	count int
	last  time.Time
}

func observeFaults(old map[int32]faultMemory, v *View) map[int32]faultMemory {
	next := map[int32]faultMemory{}
	for _, n := range v.Settings.Inventory.Controllers {
		f := fresh(v, v.Snapshot.Lines[n.ID])
		lines, ok := f.Get()
		seen := old[n.ID]
		if ok && lines.Faults != seen.count {
			seen = faultMemory{count: lines.Faults, last: f.Begun()}
		}
		if seen.count > 0 {
			next[n.ID] = seen
		}
	}
	return next
}

// NoControllerFault: no controller goes on failing, for which every broker waits.
const NoControllerFault = "no-controller-fault"

var noControllerFaultGate = permanent(safety(NoControllerFault, "MIG195", "No controller is failing repeatedly.",
	"The controllers are failing repeatedly.", judgeNoControllerFault))

// judgeNoControllerFault: while controllers fail one after the other nobody
// elects leaders or takes registrations, and each broker that waits for that
// looks as if the cause were its own. Where no log can be read it knows of none.
func judgeNoControllerFault(l *look) {
	l.todo = advice{action: faultAdvice}
	_, leads := l.leader()
	newest, failing := l.newestFault()
	lines, _ := peek(l, l.v.Snapshot.Lines[newest.ID])
	seen := l.v.Memory.faults[newest.ID]
	switch {
	case !failing || lines.Fault == "":
		l.pass("no controller has logged a fault since the step started")
	case leads && l.v.Now.Sub(seen.last) > faultHealed:
		l.pass("there is an active controller, and no fault has been logged since %s", clock(seen.last))
		l.note("%s previously logged %s", newest.Name(), quoted(lines.Fault))
	default:
		l.todo, l.nodes = advice{action: l.afterFault(lines.Fault)}, []int32{newest.ID}
		l.bad("", "%s logged %s (%s, the last at %s)", newest.Name(), quoted(lines.Fault), humanize.Count(seen.count, "fault", "faults"), clock(seen.last))
	}
}

// newestFault is the controller that told of a fault last.
func (l *look) newestFault() (newest cluster.Node, ok bool) {
	var last time.Time
	for _, n := range l.v.Settings.Inventory.Controllers {
		if seen, told := l.v.Memory.faults[n.ID]; told && seen.last.After(last) {
			newest, last, ok = n, seen.last, true
		}
	}
	return newest, ok
}

// quoted keeps both ends of a node's line: it begins with what failed and ends
// with the exception.
func quoted(text string) string {
	const begin, end = 160, 130
	if len(text) > begin+end {
		text = strings.ToValidUTF8(text[:begin], "") + " ... " + strings.ToValidUTF8(text[len(text)-end:], "")
	}
	return strconv.Quote(text)
}

// afterFault says what to do. A number that Kafka cannot read is the one cause
// that a command cures, and the line tells the value but not whose it is.
func (l *look) afterFault(line string) string {
	if strings.Contains(line, "ClientQuotaImage.quotaMap()") {
		return "Stop removing the last quota of client IDs or IP addresses; set a high value instead. Kafka 3.9 fails to write such a removal to ZooKeeper. " + failoverAdvice
	}
	if strings.Contains(line, "on KRaft Migration ZNode failed") {
		return "The controller has an outdated version of /migration, so all its writes to ZooKeeper fail. This can follow a lost ZooKeeper connection. Stop any controllers from an earlier attempt. " + failoverAdvice
	}
	if strings.Contains(line, "NumberFormatException") {
		if found := l.unreadable(line); len(found) > 0 {
			return "Controllers resign because of a config that Kafka cannot parse: " + listed(found, "; ") + ". The command fails while there is no active controller, so repeat it until it succeeds. Do not restart any node in the meantime."
		}
		return "Controllers resign because of a number that Kafka cannot parse. The next lines of that controller's server log show where it was read, and `migrator preflight` lists such configs while they are still in ZooKeeper. Correct the config with kafka-configs.sh, and do not restart any node in the meantime."
	}
	return faultAdvice
}

// failoverAdvice names its conditions, because a successor without the flag finalizes the migration.
const failoverAdvice = "Then check that every controller is running, has caught up and has zookeeper.metadata.migration.enable=true. " +
	"Only if so, restart the active controller, so that its successor writes the missing changes."

const faultAdvice = "Read that controller's server log from this line on; the exception shows what failed. Do not restart any node in the meantime, because the next active controller may fail in the same way."

// maxRemedies commands stand in one text; the next fault names the next.
const maxRemedies = 3

// unreadable are the commands that mend stored numbers which Kafka cannot read;
// those that the line quotes, where it does.
func (l *look) unreadable(line string) []string {
	var all, told []string
	settings := l.stored()
	entities := slices.SortedFunc(maps.Keys(settings), func(a, b kraftlog.Entity) int {
		return cmp.Or(cmp.Compare(b.Kind, a.Kind), cmp.Compare(a.Name, b.Name)) // topics first
	})
	for _, e := range entities {
		scope, kind := configdef.Topic, "topics"
		switch e.Kind {
		case kraftlog.TopicConfig:
		case kraftlog.BrokerConfig:
			scope, kind = configdef.Broker, "brokers"
		default:
			continue // quotas, credentials and ACLs have no such numbers
		}
		for _, key := range keys(settings[e]) {
			value := settings[e][key]
			s, known := configdef.Find(scope, key)
			if !known || !s.Number() || s.Unreadable(value) == "" {
				continue
			}
			mend := fmt.Sprintf("%s=%q: %s", key, sanitize.Line(value), s.Mend("HOST:PORT", kind, e.Name, value))
			all = append(all, mend)
			if strings.Contains(line, `For input string: "`+value+`"`) {
				told = append(told, mend)
			}
		}
	}
	if len(told) > 0 {
		all = told
	}
	return all[:min(len(all), maxRemedies)]
}

// stored are the settings as last read, however old: while no controller leads
// the metadata log gives no newer ones, and ZooKeeper has what was copied.
func (l *look) stored() kraftlog.Settings {
	topics, _ := l.v.Snapshot.ZKTopics.Get()
	inZK, _ := topics.Settings.Get()
	lg, ok := l.v.Snapshot.Log.Get()
	if !ok {
		return inZK
	}
	all := lg.Image.Settings()
	for of, settings := range inZK {
		if _, there := all[of]; !there {
			all[of] = settings
		}
	}
	return all
}
