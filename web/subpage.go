package web

import (
	"time"

	"migrator/internal/engine/status"
)

// Still is a page other than the overview. A strip at its top has the migration's status.
type Still struct {
	Frame
	AsOf     string // when the data was polled
	Stale    bool
	Problems []status.Problem
	Remedies []status.Remedy
	Barred   string // why the user cannot submit forms; empty if permitted
}

// Bar hides the forms from a user who is not permitted to submit them, and shows the reason.
func (s *Still) Bar(why string) { s.Barred = why }

func newSubpage(s status.Status, path string, notice *Notice, now time.Time) Still {
	out := Still{Frame: NewFrame(s, path, notice), AsOf: "not polled yet", Stale: stale(s, now), Problems: s.Faults(), Remedies: s.Remedies}
	if s.ObservedAt != nil {
		out.AsOf = "as of " + s.ObservedAt.UTC().Format("15:04:05")
	}
	return out
}

// stale reports whether the status is too old to act on.
func stale(s status.Status, now time.Time) bool {
	return s.ObservedAt == nil || now.Sub(*s.ObservedAt) > staleAfter
}
