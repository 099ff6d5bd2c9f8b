package web

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/engine/status"
	"migrator/internal/phases/diffgroup"
	"migrator/internal/phases/plan"
)

// Change is the diff that a group of nodes has in common.
type Change struct {
	Title, Path, Note string
	Outlier           bool
	Lines             []DiffLine
	Notes             []string
}

// DiffLine is an added or removed line with the reason for it.
type DiffLine struct{ Kind, Text, Reason, Source string }

// Changes groups the diffs of a plan, and gives each reason once.
func Changes(p status.Plan) []Change {
	var out []Change
	for _, g := range p.DiffGroups().Groups {
		role := string(p.RoleOf(g.First.Node))
		c := Change{Title: humanize.Capitalize(role) + " " + humanize.Numbers(g.Nodes), Path: g.First.Path, Outlier: g.Outlier(), Lines: diffLines(g.First), Notes: g.First.Notes}
		if len(g.Nodes) > 1 {
			c.Title = fmt.Sprintf("%d %ss", len(g.Nodes), role)
			c.Note = fmt.Sprintf("%ss %s. Shown for %s %d; the others differ at most in their IDs and hosts.", humanize.Capitalize(role), idRanges(g.Nodes), role, g.First.Node)
		}
		if c.Outlier && len(c.Lines) > 0 {
			c.Note = strings.TrimSpace(fmt.Sprintf("%s This change differs from that of %d other %ss: %s", c.Note, len(g.Majority.Nodes), role, strings.Join(g.Differences(), "; ")))
		}
		out = append(out, c)
	}
	return out
}

func diffLines(d plan.Diff) []DiffLine { return explainLines(diffgroup.ChangedLines(d), d.Reasons) }

// explainLines gives each reason once, beside the first line with its key.
func explainLines(changed []string, reasons []plan.Reason) []DiffLine {
	var out []DiffLine
	reasons = slices.Clone(reasons)
	for _, text := range changed {
		line := DiffLine{Kind: "added", Text: text[:1] + " " + text[1:]}
		if text[0] == '-' {
			line.Kind = "removed"
		}
		key := strings.TrimSpace(text[1:])
		if end := strings.IndexAny(key, "=: \t"); end >= 0 {
			key = key[:end]
		}
		if i := slices.IndexFunc(reasons, func(r plan.Reason) bool { return r.Key == key }); i >= 0 {
			line.Reason, line.Source = humanize.Capitalize(reasons[i].Reason), reasons[i].Source
			reasons = slices.Delete(reasons, i, i+1)
		}
		out = append(out, line)
	}
	return out
}

// idRanges writes 1, 2, 3, 7 as "1-3, 7".
func idRanges(ids []int32) string {
	ids = slices.Sorted(slices.Values(ids))
	var parts []string
	for first := 0; first < len(ids); {
		last := first
		for last+1 < len(ids) && ids[last+1] == ids[last]+1 {
			last++
		}
		if part := fmt.Sprint(ids[first]); last == first {
			parts = append(parts, part)
		} else {
			parts = append(parts, fmt.Sprintf("%s-%d", part, ids[last]))
		}
		first = last + 1
	}
	return strings.Join(parts, ", ")
}
