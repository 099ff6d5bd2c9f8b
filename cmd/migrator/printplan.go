package main

import (
	"fmt"
	"io"
	"strings"

	"migrator/internal/base/shellquote"
	"migrator/internal/engine/status"
)

// planDoc is what `plan --json` and `advance --json` print.
type planDoc struct {
	Plan *status.Plan `json:"plan"`
}

// printPlan prints the plan as a person reads it; the digest stands below the diffs.
func printPlan(w io.Writer, name string, p *status.Plan) error {
	var b strings.Builder
	if p.Revert {
		fmt.Fprintf(&b, "way back to %s of %s\n", p.Goal(), name)
	} else {
		fmt.Fprintf(&b, "plan %s of %s\n", p.Goal(), name)
	}
	given := map[string]bool{}
	for i, s := range p.Steps {
		fmt.Fprintf(&b, "\n%d. %s%s\n", i+1, s.Sentence, expectedTime(s.Expected))
		for _, text := range s.Warnings {
			fmt.Fprintf(&b, "   WARNING: %s\n", text)
		}
		if s.State != "planned" {
			fmt.Fprintf(&b, "   %s\n", s.State)
		}
		for _, a := range s.Actions {
			if a.State == "failed" {
				fmt.Fprintf(&b, "   %s failed: %s\n", a.ID, a.Error)
			}
		}
		if len(s.Before) > 0 {
			fmt.Fprintf(&b, "   before: %s\n", strings.Join(s.Before, ", "))
		}
		if len(s.Done) > 0 {
			fmt.Fprintf(&b, "   done when: %s\n", strings.Join(s.Done, ", "))
		}
		if len(s.Impact) > 0 {
			fmt.Fprintf(&b, "   unavailable while it restarts: %s\n", strings.Join(s.Impact, ", "))
		}
		fmt.Fprintf(&b, "   undo: %s\n", s.Undo)
		for _, a := range s.Step.Actions {
			if len(a.Argv) > 0 {
				fmt.Fprintf(&b, "   %s: %s\n", a.ID, shellquote.Join(a.Argv))
			}
		}
		for _, d := range s.Diffs {
			if d.Unified == "" && len(d.Notes) == 0 {
				continue
			}
			fmt.Fprintf(&b, "\n   node %d%s\n%s", d.Node, onHost(d.Host), indent(newReasons(d.Unified, given)))
			for _, text := range d.Notes {
				fmt.Fprintf(&b, "   look at node %d: %s\n", d.Node, text)
			}
		}
	}
	fmt.Fprintf(&b, "\nexpected: %s\ndigest: %s\n", planTime(p), p.Digest)
	return printText(w, b.String())
}

func onHost(host string) string {
	if host == "" { // planned by an earlier release
		return ""
	}
	return " at " + host
}

// newReasons is a diff without the reasons that a node before it had for the same key:
// the files of thirty brokers change alike, and what differs must not drown in them.
func newReasons(unified string, given map[string]bool) string {
	var b strings.Builder
	key := ""
	for line := range strings.Lines(unified) {
		if reason, ok := strings.CutPrefix(strings.TrimSpace(line), "^ "); ok {
			if given[key+reason] {
				continue
			}
			given[key+reason] = true
		} else {
			key, _, _ = strings.Cut(line, "=")
		}
		b.WriteString(line)
	}
	return b.String()
}

func expectedTime(s *float64) string {
	if s == nil {
		return ""
	}
	return " (about " + seconds(*s) + ")"
}

// planTime adds what has a figure; waiting, such as a soak, comes on top.
func planTime(p *status.Plan) string {
	total, open := 0.0, false
	for _, s := range p.Steps {
		if s.Expected == nil {
			open = true
			continue
		}
		total += *s.Expected
	}
	switch {
	case !open:
		return "about " + seconds(total)
	case p.Revert:
		return "about " + seconds(total) + ", and the time that dual write needs to catch up"
	default:
		return "about " + seconds(total) + ", and the soak on top"
	}
}

func indent(text string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		b.WriteString("   " + line)
	}
	return b.String()
}
