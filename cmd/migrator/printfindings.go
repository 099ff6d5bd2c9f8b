package main

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/preflight"
	"migrator/internal/preflight/findings"
)

// group is a section of the preflight output, in order.
type group int

const (
	groupBlocking group = iota
	groupWarning
	groupInformation
	groupUnknown // unknown, but not blocking
	groupNotChecked
	groupPassed // passed or not applicable
)

func groupOf(f preflight.Finding) group {
	switch {
	case f.Behind != "":
		return groupNotChecked
	case f.Blocks:
		return groupBlocking
	case f.Verdict == "fail" && f.Severity == string(findings.Warn) && !f.IsWaived():
		return groupWarning
	case f.Verdict == "fail":
		return groupInformation
	case f.Verdict == "unknown":
		return groupUnknown
	default:
		return groupPassed
	}
}

func grouped(doc preflight.Report) map[group][]preflight.Finding {
	list := slices.Clone(doc.Findings)
	slices.SortStableFunc(list, func(a, b preflight.Finding) int { return cmp.Compare(a.Code, b.Code) })
	out := map[group][]preflight.Finding{}
	for _, f := range list {
		out[groupOf(f)] = append(out[groupOf(f)], f)
	}
	return out
}

// printFindings prints the result first. It repeats the result after a long output, because only
// the end stays visible in a terminal.
func printFindings(w io.Writer, doc preflight.Report, all bool) error {
	out, groups := newScreen(w), grouped(doc)
	writeResult(out, doc, groups)
	for _, cause := range doc.Causes() {
		if len(cause.Recheck) > 1 {
			out.styled(alarm, "\nFix first: %s\n", cause.Headline)
			out.printf("       %s\n       what to do: %s\n       then check again: %s\n", cause.Evidence, cause.Action, strings.Join(cause.Recheck, ", "))
		}
	}
	last, shown := groupUnknown, 0
	if all {
		last = groupPassed
	}
	for g := groupBlocking; g <= last; g++ {
		for _, f := range groups[g] {
			writeFinding(out, f)
			shown++
		}
	}
	out.printf("\n")
	writeNotChecked(out, groups)
	if !all {
		out.printf("%d of %d checks passed or do not apply (--all lists them).\n", len(groups[groupPassed]), len(doc.Findings))
	}
	if shown > 2 {
		writeResult(out, doc, groups)
	}
	return out.flush()
}

func writeResult(out *screen, doc preflight.Report, groups map[group][]preflight.Finding) {
	counts := fmt.Sprintf("%s, %s", humanize.Count(len(groups[groupBlocking]), "blocking finding", "blocking findings"),
		humanize.Count(len(groups[groupWarning]), "warning", "warnings"))
	switch next := cmp.Or(doc.PlanName, string(doc.Plan)); {
	case doc.Passed:
		out.styled(green, "%s: %s. The plan %s can start.\n", doc.Name, counts, next)
	case doc.Phase == nil:
		out.styled(alarm, "%s: %s. The phase is unknown, so no plan can start.\n", doc.Name, counts)
	default:
		out.styled(alarm, "%s: %s. The plan %s cannot start.\n", doc.Name, counts, next)
	}
}

func writeNotChecked(out *screen, groups map[group][]preflight.Finding) {
	byCause := map[string][]string{}
	for _, f := range groups[groupNotChecked] {
		byCause[f.Behind] = append(byCause[f.Behind], f.Code)
	}
	for _, cause := range slices.Sorted(maps.Keys(byCause)) {
		codes := strings.Join(byCause[cause], ", ")
		if slices.ContainsFunc(groups[groupPassed], func(f preflight.Finding) bool { return f.Code == cause }) {
			out.printf("Not checked: %s. The related check %s found nothing.\n", codes, cause)
		} else {
			out.printf("Not checked because of %s: %s.\n", cause, codes)
		}
	}
}

// word returns the label of a finding, such as BLOCK, WARN or WAIVED.
func word(f preflight.Finding) string {
	switch {
	case f.IsWaived():
		return "WAIVED"
	case f.Verdict == "fail" && f.Gate == nil && f.Severity != string(findings.Block):
		return strings.ToUpper(f.Severity)
	case f.Found() && f.Blocks:
		return "BLOCK"
	default:
		return strings.ToUpper(f.Verdict)
	}
}

const maxFindingItems = 10

func writeFinding(out *screen, f preflight.Finding) {
	g := groupOf(f)
	if g != groupPassed {
		out.printf("\n")
	}
	out.styled(map[group]style{groupBlocking: alarm, groupWarning: notice, groupPassed: green}[g], "%s %-7s", f.Code, word(f))
	out.printf(" %s\n", f.Headline())
	detail := func(label, text string) {
		if text != "" {
			out.printf("       %s%s\n", label, text)
		}
	}
	switch {
	case f.Verdict == "pass" && f.Gate == nil && f.Source == "": // the headline is sufficient
	case f.Verdict == "pass" || f.Verdict == "skipped":
		detail("", f.Evidence)
	case len(f.Items) == 0:
		detail("", f.Evidence)
		detail("what to do: ", f.ToDo)
	default:
		// Consecutive locations with the same remedy share it.
		items := f.Items[:min(len(f.Items), maxFindingItems)]
		for n, item := range items {
			detail(item.Where+": ", item.Seen)
			if n == len(items)-1 && len(f.Items) > len(items) {
				detail("", fmt.Sprintf("and %d more (--json lists all)", len(f.Items)-len(items)))
			}
			if n == len(items)-1 || items[n+1].Fix != item.Fix {
				detail("what to do: ", item.Fix)
			}
		}
	}
	if f.Waived != nil {
		detail("waived: ", *f.Waived)
	}
	if f.Why != "" && (f.Verdict == "fail" || f.Verdict == "unknown") {
		detail("why: ", f.Why+" ("+f.Reference+")")
	}
}
