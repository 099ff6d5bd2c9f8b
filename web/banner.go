package web

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/base/sanitize"
	"migrator/internal/engine/status"
)

const (
	// bannerWords is what an operator reads before opening the details.
	bannerWords = 60
	// frameWords are the state, its age and the title of the details.
	frameWords = 10
	// minCauseWords is the shortest beginning of a cause that still says something.
	minCauseWords = 8

	readDetails = "Open the details before you act."
)

// Banner is the part of a status that fits into bannerWords. The details have the rest.
type Banner struct {
	Cause     string
	Also      []string
	Accepted  []string
	Actions   []string
	Reminders []string
	// Later continues the list of actions, from the number Next.
	Later    []status.Remedy
	Next     int
	Numbered bool
	More     string // what only the details have
}

// budget counts the words that are left.
type budget int

// take spends the words of a text, if they fit.
func (b *budget) take(text string) bool {
	words := budget(len(strings.Fields(text)))
	if words > *b {
		return false
	}
	*b -= words
	return true
}

// takePrefix spends the longest beginning of a text that ends with a separator.
func (b *budget) takePrefix(text, separator string) string {
	var prefix strings.Builder
	for part := range strings.SplitAfterSeq(text, separator) {
		if !b.take(part) {
			break
		}
		prefix.WriteString(part)
	}
	return prefix.String()
}

// takeBeginning prefers whole sentences, so that no statement ends before its point.
func (b *budget) takeBeginning(text string) string {
	if sentences := b.takePrefix(text, ". "); sentences != "" || *b <= minCauseWords {
		return strings.TrimSpace(sentences)
	}
	return sanitize.Truncate(text, len(strings.TrimRight(b.takePrefix(text, " "), " ,;:."))) // never within a command
}

// newBanner spends the words on the first action, the other problems, the cause and the later
// actions, in that order. A long cause gets what is left.
func newBanner(s status.Status) Banner {
	actions := s.Actions()
	out, left := Banner{Later: actions, Next: 1, Numbered: len(actions) > 1}, budget(bannerWords-frameWords)
	left.take(s.Story.Headline + " Action: Cause:")
	if s.Pausing {
		left.take("Pause requested")
	}
	accepted, others := independentProblems(s)
	for _, p := range accepted { // no other line says that a fault lasts
		left.take(p.Title())
		out.Accepted = append(out.Accepted, p.Headline)
	}
	reminders := s.Reminders()
	showAction := func() bool {
		fits := len(out.Later) > 0 && left.take(out.Later[0].Action)
		if fits {
			out.Actions, out.Later, out.Next = append(out.Actions, out.Later[0].Action), out.Later[1:], out.Next+1
		}
		return fits
	}
	if len(actions) > 0 && !showAction() {
		left.take(readDetails)
		out.Actions = []string{left.takePrefix(actions[0].Action, ". ") + readDetails}
	}
	for _, p := range others {
		if left.take("Also: " + p.Headline) {
			out.Also = append(out.Also, p.Headline)
		}
	}
	if len(actions) == 0 {
		left.take(calm(s))
	}
	if left.take(s.Story.Why) {
		out.Cause = s.Story.Why
	}
	for more := out.Next > 1; more; {
		more = showAction()
	}
	if out.Cause == "" {
		out.Cause = left.takeBeginning(s.Story.Why)
	}
	if left.take(strings.Repeat("Reminder: ", len(reminders)) + strings.Join(reminders, " ")) {
		out.Reminders = reminders
	}
	switch {
	case len(others) > len(out.Also):
		out.More = humanize.Count(len(others)-len(out.Also), "more problem", "more problems")
	case len(actions) > len(out.Actions):
		out.More = humanize.Count(len(actions)-len(out.Actions), "more action", "more actions")
	case out.Cause != s.Story.Why:
		out.More = "full cause"
	case len(reminders) > len(out.Reminders):
		out.More = humanize.Count(len(reminders), "reminder", "reminders")
	}
	return out
}

// independentProblems are those that follow from no problem before them.
func independentProblems(s status.Status) (accepted, open []status.Problem) {
	lead, _ := s.Lead()
	effects := slices.Clone(lead.Explains)
	for _, p := range s.OtherProblems() {
		if p.Accepted {
			accepted = append(accepted, p)
		} else if !p.Recovering && !slices.Contains(effects, p.ID) {
			open = append(open, p)
		}
		effects = append(effects, p.Explains...)
	}
	return accepted, open
}

// calm replaces the actions if there are none.
func calm(s status.Status) string {
	var text string
	if p := s.Story.Progress; p != nil {
		text = fmt.Sprintf("%d of %d %s done.", p.Done, p.Of, p.Unit)
	}
	if s.Story.State != status.StoryWorking {
		return "No action needed."
	}
	return lists.Join(" ", text, humanize.Sentence(s.TimeLeft()), "No action needed.")
}
