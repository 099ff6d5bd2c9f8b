package web

import (
	"maps"
	"slices"
	"time"

	"migrator/internal/base/lists"
	"migrator/internal/engine/commands"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
)

// ChecksPage groups the gates by their effect on the next step.
type ChecksPage struct {
	Still
	Holds    []Hold
	Others   []Gate // not passing, and not attributed to a problem
	Accepted []Gate // overridden by an operator
	Passing  []Gate
	Ahead    []Ahead

	Overrides []status.Override
	Table     commands.Table

	Preflight    Preflight
	Applications Metric
	Watched      []status.WatchedApplication
	Unlisted     int
	CanCompare   bool
}

// maxWatched keeps the updates of the page small. The CLI lists all applications.
const maxWatched = 200

// Hold is a problem and the gates that report it.
type Hold struct {
	status.Problem
	Checks []Gate
	Nodes  []NodeLink
	Hidden []string // titles of the gates that the problem prevents from being evaluated
}

// Ahead lists the gates that a later plan requires.
type Ahead struct {
	Work  string
	Needs []string
}

// NewChecksPage groups the gates into those that block now, those that pass, and those that are
// required later. overriding is the gate whose form is open.
func NewChecksPage(s status.Status, path, overriding string, survey facts.Fact[facts.Preflight], notice *Notice, now time.Time) ChecksPage {
	out := ChecksPage{Still: newSubpage(s, path, notice, now), Overrides: s.Overrides, Table: s.CommandTable,
		Preflight: newPreflight(s, survey, now), CanCompare: canCompare(s)}
	if all := s.Applications.List(); s.Applications != nil {
		out.Applications, out.Watched, out.Unlisted = applicationsCard(*s.Applications), all[:min(len(all), maxWatched)], max(len(all)-maxWatched, 0)
	}
	listed := map[string]bool{}
	gateRow := func(g status.Gate) Gate {
		row := gate(s, g, now)
		if row.Open = g.Name == overriding; row.Open {
			row.Reason = notice.Entry("reason")
		}
		return row
	}
	for _, c := range s.Faults() {
		h := Hold{Problem: c, Nodes: nodeLinks(s, c.Nodes)}
		for _, g := range s.Gates {
			if g.Verdict != "pass" && !listed[g.Name] && slices.Contains(c.Gates, g.Name) {
				listed[g.Name] = true
				h.Checks = append(h.Checks, gateRow(g))
			}
		}
		maps.Copy(listed, lists.Set(c.Hides))
		h.Hidden = lists.Map(c.Hides, func(name string) string { return title(status.Gate{Name: name}) })
		out.Holds = append(out.Holds, h)
	}
	var later []string
	for _, g := range s.Gates {
		switch row := gateRow(g); {
		case g.Accepted: // passes because an operator overrode it
			out.Accepted = append(out.Accepted, row)
		case g.Verdict == "pass":
			out.Passing = append(out.Passing, row)
		case g.Later:
			info, _ := gates.Describe(g.Name)
			later = append(later, info.Title)
		case !listed[g.Name]:
			out.Others = append(out.Others, row)
		}
	}
	if len(later) > 0 {
		out.Ahead = append(out.Ahead, Ahead{"After the next plan", later})
	}
	for _, a := range s.Ahead() {
		needs := lists.Map(a.Gates, func(g gates.Info) string { return g.Title })
		out.Ahead = append(out.Ahead, Ahead{"For the plan " + catalog.Title(a.Plan), needs})
	}
	return out
}

// title returns the fault of a failing gate, or else the gate's passing condition.
func title(g status.Gate) string {
	info, ok := gates.Describe(g.Name)
	switch {
	case !ok:
		return g.Name
	case g.Verdict == "fail" && !g.Pending, g.Accepted:
		return info.Fault
	default:
		return info.Title
	}
}
