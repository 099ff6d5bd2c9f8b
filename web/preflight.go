package web

import (
	"slices"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/preflight/findings"
)

// Preflight shows the problems from the latest survey that would make the migration stall, fail
// or lose data.
type Preflight struct {
	Command  string
	Now      string
	Looked   string // when the survey started; empty if there is no result
	Groups   []Findings
	RuledOut map[string][]findings.Row // by subject
}

// Findings is a group of findings with the same severity.
type Findings struct {
	Title, Kind string
	List        []Finding
}

// Finding is a finding with its distinct remedies.
type Finding struct {
	facts.Finding
	Word     string // the status label, such as blocks or waived
	Remedies []Remedy
	Accepted bool // overridden by an operator
}

// Remedy is a fix and the places that it applies to.
type Remedy struct {
	Places []facts.Place
	Do     string
}

// newPreflight shows the last completed survey. It does not start a new one.
func newPreflight(s status.Status, seen facts.Fact[facts.Preflight], now time.Time) Preflight {
	out := Preflight{Command: s.PreflightCommand(), RuledOut: map[string][]findings.Row{}}
	p, ok := seen.Get()
	switch {
	case seen.Source() == "":
		out.Now = "Preflight runs only until the first plan is approved."
		return out
	case !ok:
		out.Now = "No result yet: " + seen.Cause()
		return out
	case len(p.Blocks) > 0:
		out.Now = counted(len(p.Causes()), "blocking finding") + "."
	default:
		out.Now = "No finding blocks the first plan."
	}
	begun := seen.Begun()
	out.Looked = ago(&begun, now)
	out.Groups = groupBySeverity(s, p.Found)
	for _, r := range findings.All() {
		if slices.Contains(p.RuledOut, r.Code) {
			out.RuledOut[r.Subject] = append(out.RuledOut[r.Subject], r)
		}
	}
	return out
}

// groupBySeverity groups the findings, with the blocking ones first.
func groupBySeverity(s status.Status, found []facts.Finding) []Findings {
	groups := []Findings{{Title: "Blocking", Kind: "block"}, {Title: "Warnings", Kind: "warn"}, {Title: "Information", Kind: "info"}}
	for _, f := range found {
		row, group := Finding{Finding: f, Remedies: groupByRemedy(f.Places), Accepted: isOverridden(s, f.Code)}, 2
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

func groupByRemedy(places []facts.Place) []Remedy {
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

// isOverridden reports whether an override of the preflight availability gate includes the code.
func isOverridden(s status.Status, code string) bool {
	g := gateOf(s, gates.PreflightUse)
	return g.Accepted && slices.Contains(g.Subjects, code)
}
