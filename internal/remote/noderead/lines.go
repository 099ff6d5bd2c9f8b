package noderead

import (
	"slices"
	"strconv"
	"strings"

	"migrator/internal/base/lists"
	"migrator/internal/config/secrets"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

const (
	maxNotes = 50 // of each list kept; the newest
	// behindTooOften is when "image behind" stops being the short moment after
	// an election: the driver repeats it after 100 ms, doubling, so six lines
	// are three seconds. It then means a leftover /migration, and every topic is
	// deleted as soon as the new log's offset has passed the old one.
	behindTooOften = 6
)

// Summary folds the events after a step's cursor, poll by poll, into what
// gates ask for. The zero Summary has seen nothing.
type Summary struct {
	lines   facts.Lines
	behind  int // ImageBehind since the driver last moved
	stall   isrStall
	loading logLoading
	alive   bool // a process has begun to start, and has not logged its end
	givenUp bool // a startup has failed, and its process has not logged its exit
}

// Add takes the events of one more poll.
func (s *Summary) Add(events []Event) {
	for _, e := range events {
		s.stall.add(e)
		switch {
		case e.aboutISR():
			continue // one line per partition would displace every other note
		case e.aboutLoading():
			s.loading.add(e)
			continue
		case e.Kind == MigrationFault && strings.Contains(e.Text, "ClientQuotaImage.quotaMap()"):
			s.lines.QuotaFault = true // dual write continues with the next change
			continue
		case e.Kind == Starting:
			s.loading = logLoading{}
		case e.Kind == DriverMoved:
			s.behind = 0
		case e.Kind == ImageBehind:
			s.behind++
		}
		// After a failed startup, the exit line can quote a failure of the shutdown instead of the cause.
		isConsequence := e.Kind == FatalExit && s.givenUp
		s.givenUp = e.Kind == FatalStart || s.givenUp && e.Kind != FatalExit && e.Kind != Starting
		if e.Severity == Fatal && !isConsequence || (e.Kind == ImageBehind && s.behind == behindTooOften) {
			s.lines.Fatal = keepNewest(s.lines.Fatal, e.Text)
		} else if e.Kind != Version {
			s.lines.Notes = keepNewest(s.lines.Notes, e.Text)
		}
		s.countCrash(e)
		s.lines = fold(s.lines, e)
	}
}

// countCrash finds the crash loop that a supervisor hides, because a process nearly always exists.
func (s *Summary) countCrash(e Event) {
	waitsForSession := s.lines.SessionLeft // that loop ends by itself
	if e.Kind == FatalExit && !waitsForSession || e.Kind == Starting && s.alive {
		s.lines.Crashes++
	}
	s.alive = e.Kind == Starting || s.alive && e.Kind != FatalExit && e.Kind != ShutDown
}

// Lines is what was seen so far.
func (s *Summary) Lines() facts.Lines {
	l := s.lines
	l.Fatal, l.Notes, l.DeadChannels = slices.Clone(l.Fatal), slices.Clone(l.Notes), slices.Clone(l.DeadChannels)
	if !l.Started {
		l.Loading = s.loading.Loading
	}
	if s.stall.channel != "" && !l.FreezesISR() {
		l.DeadChannels = append(l.DeadChannels, s.stall.channel)
	}
	return l
}

func fold(l facts.Lines, e Event) facts.Lines {
	switch e.Kind {
	case Starting:
		// A new life: the end of the one before is no longer the node's state,
		// and what it died of is history.
		l.Started, l.ShutDown, l.StartRace, l.SessionLeft, l.Dropped, l.Unapplied = false, false, false, false, "", ""
		l.DeadChannels, l.Version = nil, ""
		for _, text := range l.Fatal {
			l.Notes = keepNewest(l.Notes, text)
		}
		l.Fatal = nil
	case Version:
		if !l.Started { // later ones are of clients within it, which plug-ins bring along
			l.Version = e.Fields["version"]
		}
	case StartedZK, StartedKRaft:
		l.Started, l.ShutDown = true, false
	case ShutDown:
		l.ShutDown, l.Started = true, false
	case DynamicDropped:
		// A process takes them all before it says that it started. Where it refuses
		// a change after that, what it had stays in force (DynamicBrokerConfig).
		// The first line names what is wrong, the next may only be its consequence.
		switch {
		case l.Started:
			l.Unapplied = e.Text
		case l.Dropped == "":
			l.Dropped = e.Text
		}
	case StartRace:
		l.StartRace = true
	case ControllerFault, MigrationFault, FatalFault:
		l.Fault, l.Faults = e.Text, l.Faults+1
	case SessionLeft:
		l.SessionLeft = true
	case StateChanged:
		if to, ok := migrationState(e.Fields["to"]); ok {
			l.State = to
		}
	case CopyFinished:
		l.CopyDone = true
	case Refused:
		l.Refused = secrets.Redact(e.Fields["reason"])
	case ChannelDied:
		l.DeadChannels = keepNewest(l.DeadChannels, e.Fields["channel"])
	case StrayFound:
		l.StrayCount += strayCount(e)
	default: // every other kind is a note only
	}
	return l
}

// strayCount is the line's number; a line without one names one replica.
func strayCount(e Event) int {
	text, has := e.Fields["count"]
	if !has {
		return 1
	}
	n, err := strconv.Atoi(text)
	if err != nil {
		return 1
	}
	return n
}

func migrationState(name string) (cluster.MigrationState, bool) {
	switch s := cluster.MigrationState(name); s {
	case cluster.StateNone, cluster.StatePreMigration, cluster.StateMigration, cluster.StatePostMigration, cluster.StateZK:
		return s, true
	default:
		return "", false
	}
}

// keepNewest moves a text to the end. Each is kept once: a broker without
// controller repeats one line many times a second.
func keepNewest(list []string, text string) []string {
	kept := append(lists.Without(list, []string{text}), text)
	return kept[max(0, len(kept)-maxNotes):]
}
