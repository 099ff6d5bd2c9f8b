package web

import (
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

const none = "—"

func node(s status.Status, n status.Node, now time.Time) Node {
	out := Node{Node: n, Tile: healthTile(s, n), URL: nodeURL(s.Name, n.ID), Name: fmt.Sprintf("%s %d", n.Role, n.ID), Mode: none, Wanted: none, Registered: yesNo(n.Registered), Running: yesNo(n.Running),
		Lag: none, ISR: yesNo(n.ISRFull), Restarted: none, RestartedAt: ago(n.LastRestart, now)}
	if n.Role == cluster.Controller {
		out.ISR = none // it has no partitions
	}
	if n.LastRestart != nil {
		out.Restarted = status.Lasting(now.Sub(*n.LastRestart).Seconds()) + " ago"
	}
	if n.Mode != nil {
		out.Mode = n.Mode.Name()
	} else {
		out.Mode = "? unknown: " + n.Unknown
	}
	if n.WantedMode != nil {
		out.Wanted = n.WantedMode.Name()
	}
	if n.Lag != nil {
		out.Lag = fmt.Sprint(*n.Lag)
	}
	return out
}

func yesNo(v *bool) string {
	switch {
	case v == nil:
		return "? unknown"
	case *v:
		return "yes"
	default:
		return "no"
	}
}

func soak(s *status.Soak) string {
	if s == nil {
		return ""
	}
	line := soakProgress(*s)
	if s.PausedBecause != nil {
		line += "; the clock is paused: " + s.PausedBy.String()
	}
	if s.RestartedBecause != nil {
		line += ", counted from its last reset"
	}
	return line
}

func soakProgress(s status.Soak) string {
	return fmt.Sprintf("%s of %s completed in %s", status.Lasting(s.ElapsedSeconds), status.Lasting(s.RequiredSeconds), s.Phase)
}

// Age is how long ago something was. The browser counts on from the seconds, so a
// wrong clock in it does no harm.
type Age struct {
	Seconds int
	Words   string
}

func age(t *time.Time, now time.Time) *Age {
	if t == nil {
		return nil
	}
	s := max(now.Sub(*t).Seconds(), 0)
	return &Age{int(s), status.Lasting(s)}
}

func stateWord(s status.Status) string {
	label, _ := s.Label()
	return label
}

// stateAge is for how long stateWord has applied. It is nil if that was not observed.
func stateAge(s status.Status, now time.Time) *Age {
	_, since := s.Label()
	return age(since, now)
}

// stateClass is the CSS class of the displayed state.
func stateClass(s status.Status) string { return status.WaitName(stateWord(s)) }

// tone is the color of a banner. Only a warning is amber: an expected wait is progress.
func tone(s status.Status) string {
	if s.Severity == status.SeverityWarning && s.State() != status.StateBlocked && stateWord(s) != status.LabelRecovering {
		return "warning"
	}
	return stateClass(s)
}

// kafkaVersion lists the series that the nodes run during an upgrade.
func kafkaVersion(s status.Status) string {
	if len(s.Journey) == 0 {
		return s.KafkaVersion
	}
	return lists.Join(" and ", slices.Sorted(slices.Values(lists.Map(s.Nodes, func(n status.Node) string { return n.Kafka })))...)
}

// clients is what our own client felt.
func clients(c *facts.Felt) string {
	if c == nil {
		return "no records written yet"
	}
	text := fmt.Sprintf("%s records acknowledged, %d lost, longest stall of the whole migration %s", humanize.Thousands(int(c.Acked)), c.Lost, millisInWords(c.LongestStallMS))
	return lists.Join("; ", text, c.Describe())
}

func millisInWords(ms float64) string {
	if ms < 1000 {
		return fmt.Sprintf("%.0f ms", ms)
	}
	return fmt.Sprintf("%.1f s", ms/1000)
}

// ago is a moment in UTC with its age.
func ago(t *time.Time, now time.Time) string {
	if t == nil {
		return none
	}
	return fmt.Sprintf("%s ago (%s UTC)", status.Lasting(now.Sub(*t).Seconds()), t.UTC().Format("2 Jan 15:04:05"))
}

func counted(n int, noun string) string {
	return humanize.Thousands(n) + " " + humanize.Plural(n, noun, noun+"s")
}
