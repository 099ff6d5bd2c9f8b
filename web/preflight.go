package web

import (
	"slices"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/preflight/findings"
)

// PreflightPage is what the newest survey found that would make the migration stall,
// fail or lose data.
type PreflightPage struct {
	Still
	Command  string
	Now      string
	Looked   string // when the survey began; empty: there is none to show
	Groups   []Findings
	Blocked  bool
	RuledOut []findings.Row
}

// Findings weigh the same.
type Findings struct {
	Title, Kind string
	List        []Finding
}

// Finding is one of them with its remedies, each named once.
type Finding struct {
	facts.Finding
	Word     string // what a person has to do about it
	Remedies []Remedy
	Accepted bool // a person took the risk
}

// Remedy is what to do at some places.
type Remedy struct {
	Places []facts.Place
	Do     string
}

// NewPreflightPage shows the last finished survey; it begins none.
func NewPreflightPage(s status.Status, seen facts.Fact[facts.Preflight], notice *Notice, now time.Time) PreflightPage {
	out := PreflightPage{Still: still(s, "/preflight", notice, now), Command: s.PreflightCommand()}
	out.Title = s.Name + ": Preflight"
	p, ok := seen.Get()
	switch {
	case seen.Source() == "":
		out.Now = "Preflight runs only until the first plan is approved."
		return out
	case !ok:
		out.Now = "No result yet: " + seen.Cause()
		return out
	case len(p.Blocks) > 0:
		out.Now, out.Blocked = counted(len(p.Causes()), "blocking finding")+".", true
	default:
		out.Now = "No finding blocks the first plan."
	}
	begun := seen.Begun()
	out.Looked = ago(&begun, now)
	out.Groups = weighed(s, p.Found)
	out.RuledOut = slices.DeleteFunc(findings.All(), func(r findings.Row) bool { return !slices.Contains(p.RuledOut, r.Code) })
	return out
}

// weighed puts first what keeps the migration from beginning.
func weighed(s status.Status, found []facts.Finding) []Findings {
	groups := []Findings{{Title: "Blocking", Kind: "block"}, {Title: "Warnings", Kind: "warn"}, {Title: "Information", Kind: "info"}}
	for _, f := range found {
		row, group := Finding{Finding: f, Remedies: remedies(f.Places), Accepted: accepted(s, f.Code)}, 2
		switch {
		case f.Unknown:
			row.Word = "? unknown"
		case f.Blocks:
			row.Word = "✗ blocks"
		case f.Waived != "":
			row.Word = "✓ waived"
		case f.Severity == "warn":
			row.Word, group = "! warning", 1
		default:
			row.Word = "· info"
		}
		if f.Blocks {
			group = 0
		}
		groups[group].List = append(groups[group].List, row)
	}
	return slices.DeleteFunc(groups, func(g Findings) bool { return len(g.List) == 0 })
}

func remedies(places []facts.Place) []Remedy {
	var out []Remedy
	for _, p := range places {
		i := slices.IndexFunc(out, func(r Remedy) bool { return r.Do == p.Fix })
		if i < 0 {
			i, out = len(out), append(out, Remedy{Do: p.Fix})
		}
		out[i].Places = append(out[i].Places, p)
	}
	return out
}

// accepted: the gate of findings about availability is accepted by their codes.
func accepted(s status.Status, code string) bool {
	return slices.ContainsFunc(s.Gates, func(g status.Gate) bool {
		return g.Name == gates.PreflightUse && g.Accepted && slices.Contains(g.Subjects, code)
	})
}
