package web

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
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

// newBanner spends the words on the first action, the other problems, the cause and the later
// actions, in that order. A long cause gets what is left.
func newBanner(s status.Status) Banner {
	actions := s.Actions()
	out, left := Banner{Later: actions, Next: 1, Numbered: len(actions) > 1}, budget(bannerWords-frameWords)
	left.take(s.Story.Headline + " Action: Cause:")
	if s.Pausing {
		left.take("Pause requested")
	}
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
	others := independentProblems(s)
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
	if out.Cause != s.Story.Why && left > minCauseWords {
		out.Cause = sanitize.Truncate(s.Story.Why, len(strings.TrimRight(left.takePrefix(s.Story.Why, " "), " ,;:."))) // never within a command
	}
	if left.take(strings.Repeat("Reminder: ", len(s.Reminders)) + strings.Join(s.Reminders, " ")) {
		out.Reminders = s.Reminders
	}
	switch {
	case len(others) > len(out.Also):
		out.More = humanize.Count(len(others)-len(out.Also), "more problem", "more problems")
	case len(actions) > len(out.Actions):
		out.More = humanize.Count(len(actions)-len(out.Actions), "more action", "more actions")
	case len(s.Reminders) > len(out.Reminders):
		out.More = humanize.Count(len(s.Reminders), "reminder", "reminders")
	}
	return out
}

// independentProblems are those that follow from no problem before them.
func independentProblems(s status.Status) (out []status.Problem) {
	lead, _ := s.Lead()
	effects := slices.Clone(lead.Explains)
	for _, p := range s.OtherProblems() {
		if !p.Recovering && !slices.Contains(effects, p.ID) {
			out = append(out, p)
		}
		effects = append(effects, p.Explains...)
	}
	return out
}

// calm replaces the actions if there are none.
func calm(s status.Status) string {
	var text string
	if p := s.Story.Progress; p != nil && s.Story.State == status.StoryWorking {
		text = fmt.Sprintf("%d of %d %s done. ", p.Done, p.Of, p.Unit)
	}
	if eta := s.ETASeconds; eta != nil && *eta >= 1 && s.Story.State == status.StoryWorking {
		text += "About " + humanize.Span(status.Seconds(*eta)) + " left in this plan. "
	}
	return text + "No action needed."
}
