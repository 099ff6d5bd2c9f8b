package main

import (
	"cmp"
	"fmt"
	"slices"
	"time"
	"unicode/utf8"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/lists"
	"migrator/internal/base/sanitize"
	"migrator/internal/engine/status"
)

const (
	maxProgressWidth = 120
	// minCauseWidth is what a long command must leave of the headline.
	minCauseWidth = 45
)

// progress prints a line only when the step, the cause or the action changes. An age or a count
// in the headline is no change.
type progress struct {
	last progressKey
	text string // without its time
}

type progressKey struct {
	step, state, action string
	cause               status.ConditionID
	nodes               string
	pausing             bool
}

func (p *progress) line(s status.Status, now time.Time) (text string, changed bool) {
	lead, troubled := s.Lead()
	if betweenSteps := s.Step == nil && s.Story.State == status.StoryWorking; betweenSteps && !troubled {
		return "", false
	}
	key := progressKey{stepOf(s), stateOf(s), actionOf(s, maxProgressWidth), lead.ID, fmt.Sprint(lead.Nodes), s.Pausing}
	changed, p.last = key != p.last && oneLine(s, time.Time{}) != p.text, key
	if changed {
		p.text = oneLine(s, time.Time{})
	}
	return oneLine(s, now), changed
}

// oneLine is the step, the cause and the action.
func oneLine(s status.Status, now time.Time) string {
	prefix := fmt.Sprintf("%s %s, %s: ", now.UTC().Format(time.TimeOnly), stepOf(s), stateOf(s))
	headline, room := sanitize.Line(s.Story.Headline), maxProgressWidth-utf8.RuneCountInString(prefix)
	action := actionOf(s, room-min(len(headline), minCauseWidth))
	return prefix + lists.Join(" ", sanitize.Truncate(headline, room-len(action)-len(" ...")), action)
}

func stateOf(s status.Status) string {
	label, _ := s.Label()
	return label
}

// actionOf names the first command that fits. An external command is not safe without its explanation.
func actionOf(s status.Status, width int) string {
	if lead, _ := s.Lead(); len(s.Actions()) == 0 || lead.Transient {
		return ""
	}
	commands := []string{cmdline.For(s.Name, "migrator status").String()}
	if first := s.Actions()[0].Command; first != nil && first.Verb != "copy" && first.Verb != "prepare" {
		commands = slices.Insert(commands, 0, first.CLI)
	}
	const label = "Next: "
	command, _ := lists.Find(commands, func(c string) bool { return len(label+c) < width })
	return label + cmp.Or(command, "migrator status")
}

// stepOf is "hybrid 3/7" while a plan runs, and else the phase.
func stepOf(s status.Status) string {
	if s.Plan == nil || !s.Plan.Running {
		return s.Position()
	}
	done := lists.Count(s.Plan.Steps, func(st status.StepView) bool { return st.State == "done" })
	return fmt.Sprintf("%s %d/%d", s.Plan.Name, min(done+1, len(s.Plan.Steps)), len(s.Plan.Steps))
}
