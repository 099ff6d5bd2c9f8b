package web

import (
	"slices"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
)

// ChecksPage shows the gates by what they mean for the next step.
type ChecksPage struct {
	Still
	Holds    []Hold
	Others   []Gate // not passing, and no cause names them
	Accepted []Gate // a person took the risk
	Passing  []Gate
	Ahead    []Ahead
}

// Hold is one cause with the gates that tell of it.
type Hold struct {
	status.Problem
	Checks []Gate
	Nodes  []NodeLink
	Hidden []string // what cannot be told for this reason
}

// Ahead is what a later plan will ask for.
type Ahead struct {
	Work  string
	Needs []string
}

// NewChecksPage sorts the gates: what holds it now, what passes, what is needed later.
func NewChecksPage(s status.Status, notice *Notice, now time.Time) ChecksPage {
	out := ChecksPage{Still: still(s, "/checks", notice, now)}
	told := map[string]bool{}
	for _, c := range s.Problems {
		h := Hold{Problem: c, Nodes: nodeLinks(s, c.Nodes)}
		for _, g := range s.Gates {
			if g.Verdict != "pass" && !told[g.Name] && slices.Contains(c.Gates, g.Name) {
				told[g.Name] = true
				h.Checks = append(h.Checks, gate(g, s.Name, now))
			}
		}
		for _, name := range c.Hides {
			told[name] = true
			if info, ok := gates.Describe(name); ok {
				h.Hidden = append(h.Hidden, info.Title)
			}
		}
		out.Holds = append(out.Holds, h)
	}
	var later []string
	for _, g := range s.Gates {
		switch row := gate(g, s.Name, now); {
		case g.Accepted: // it passes, on a person's word
			out.Accepted = append(out.Accepted, row)
		case g.Verdict == "pass":
			out.Passing = append(out.Passing, row)
		case g.Later:
			info, _ := gates.Describe(g.Name)
			later = append(later, info.Title)
		case !told[g.Name]:
			out.Others = append(out.Others, row)
		}
	}
	if len(later) > 0 {
		out.Ahead = append(out.Ahead, Ahead{"After the next plan", later})
	}
	for _, a := range s.Ahead() {
		needs := make([]string, 0, len(a.Gates))
		for _, g := range a.Gates {
			needs = append(needs, g.Title)
		}
		out.Ahead = append(out.Ahead, Ahead{"For the plan " + catalog.Title(a.Plan), needs})
	}
	return out
}

// title is what is true of the gate as it stands; while it is unknown, what should be.
func title(g status.Gate) string {
	info, ok := gates.Describe(g.Name)
	switch {
	case !ok:
		return g.Name
	case g.Verdict == "fail" && !g.Pending:
		return info.Fault
	default:
		return info.Title
	}
}
