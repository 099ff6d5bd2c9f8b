package findings

import (
	"fmt"

	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

// fewPlaces of a finding are kept: a cluster has ten thousand topics.
const fewPlaces = 10

// Summary is what the gates need of the findings, and what people read of them.
func Summary(list []Finding) facts.Preflight {
	var out facts.Preflight
	for _, f := range list {
		out.LostTopicIDs = append(out.LostTopicIDs, f.LostTopicIDs...)
		if f.Gate != "" && f.Verdict == Found {
			out.Says = append(out.Says, f.Gate)
		}
		if f.Verdict != Clear && f.Verdict != Skipped && !f.derived() {
			out.Found = append(out.Found, f.whole())
		}
		switch {
		case f.Verdict == Clear:
			out.RuledOut = append(out.RuledOut, f.Code)
		case f.Blocks():
			out.Blocks = append(out.Blocks, f.blocking())
		case f.Severity == Warn && f.Verdict == Found && f.Waived == "":
			out.Warnings++
		}
	}
	return out
}

func (f Finding) blocking() facts.Blocking {
	// An override of what was found must not also pass what could not be checked.
	b := facts.Blocking{Code: f.Code, Safety: f.Kind != gates.Availability, Unknown: f.Verdict != Found, Derived: f.derived()}
	if !b.Safety && len(f.Missing) > 0 {
		b.Unknown, f.Items = true, nil
	}
	switch {
	case len(f.Items) > 0:
		b.Text, b.Fix = fmt.Sprintf("%s %s: %s", f.Title, f.Items[0].Where, f.Items[0].Seen), f.Items[0].Fix
		if more := len(f.Items) - 1; more > 0 {
			b.Text += fmt.Sprintf(" and %d more", more)
		}
	case len(f.Missing) > 0:
		b.Text, b.Fix = f.Missing[0].Cause, f.Missing[0].How
	}
	return b
}

// whole is the finding with its first places, those that could not be seen last.
func (f Finding) whole() facts.Finding {
	out := facts.Finding{Code: f.Code, Severity: string(f.Severity), Title: f.Title, Why: f.Why, Waived: f.Waived, Blocks: f.Blocks(), Safety: f.Kind != gates.Availability, Unknown: f.Verdict != Found}
	for _, i := range f.Items[:min(len(f.Items), fewPlaces)] {
		out.Places = append(out.Places, facts.Place{Where: i.Where, Seen: i.Seen, Fix: i.Fix})
	}
	out.More = len(f.Items) - len(out.Places)
	for _, g := range f.Missing[:min(len(f.Missing), fewPlaces)] {
		out.Places = append(out.Places, facts.Place{Seen: "cannot determine: " + g.Cause, Fix: g.How})
	}
	return out
}

// derived says that the finding is unknown only until a root cause is fixed.
func (f Finding) derived() bool { return f.Verdict == Unknown && f.Behind != "" }
