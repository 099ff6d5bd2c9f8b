package noderead

import (
	"slices"
	"strconv"

	"migrator/internal/kafka/facts"
)

// maxLogDirs bounds what a server log can make a Summary remember.
const maxLogDirs = 256

// logLoading counts what a starting broker has loaded. Newer versions of Kafka also log a total for each directory.
type logLoading struct {
	facts.Loading
	totals map[string]int
}

func (l *logLoading) add(e Event) {
	if e.Kind == SegmentRecovering {
		l.Segments += 1 + e.Merged
		return
	}
	l.Logs += 1 + e.Merged
	dir := e.Fields["dir"]
	if total, err := strconv.ParseInt(e.Fields["total"], 10, 32); err == nil && len(l.totals) < maxLogDirs {
		if l.totals == nil {
			l.totals = map[string]int{}
		}
		l.Total += int(total) - l.totals[dir]
		l.totals[dir] = int(total)
	}
}

func (e Event) aboutLoading() bool { return e.Kind == LogLoaded || e.Kind == SegmentRecovering }

// mergeLoading counts e in an earlier event, and reports whether it found one. A broker logs
// thousands of these lines, which would overflow the buffer between two polls.
func mergeLoading(earlier []Event, e Event) bool {
	earlier = earlier[max(0, len(earlier)-maxLogDirs):]
	for i, kept := range slices.Backward(earlier) {
		if !e.aboutLoading() || !kept.aboutLoading() {
			break
		}
		if kept.Kind == e.Kind && kept.Fields["dir"] == e.Fields["dir"] {
			earlier[i].Merged++
			return true
		}
	}
	return false
}
