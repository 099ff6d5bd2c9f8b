package main

import (
	"fmt"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"migrator/internal/engine/status"
)

func TestProgress_IsOneCalmLine(t *testing.T) {
	const name = "payments-eu-central-production"
	running := status.Status{Name: name, Story: status.Story{State: status.StoryWorking, Headline: "Restarting broker 2.", ToDo: "nothing"},
		Plan: &status.Plan{Name: "hybrid", Running: true, Steps: []status.StepView{{State: "done"}, {State: "running"}, {State: "planned"}}}}
	between := running
	running.Step = &running.Plan.Steps[1]
	troubled := func(id status.ConditionID, second int, command string) status.Status {
		s, headline := running, fmt.Sprintf("Broker 2 has waited for %d s%s.", second, strings.Repeat(", and more", 30))
		s.Story = status.Story{State: status.StoryWaiting, Problem: id, Headline: headline, Why: headline, ToDo: "Read the log."}
		s.Problems = []status.Problem{{ID: id, Nodes: []int32{2}}}
		s.Remedies = []status.Remedy{{Action: "Read the log.", Command: &status.Act{CLI: command}}}
		return s
	}
	var p progress
	var lines []string
	show := func(s status.Status) {
		if line, changed := p.line(s, time.Time{}); changed {
			lines = append(lines, line)
		}
	}
	show(between)
	for second := range 60 {
		show(troubled(status.StepSlow, second, "migrator retry"))
	}
	show(troubled(status.NodeDown, 0, "migrator node logs "+name+" --node 2"))
	show(running)
	show(running)

	want := []string{"Next: migrator retry", "Next: migrator status", "hybrid 2/3, Running: Restarting broker 2."}
	if len(lines) != len(want) {
		t.Fatalf("%q", lines)
	}
	for i, line := range lines {
		if !strings.HasSuffix(line, want[i]) || utf8.RuneCountInString(line) > maxProgressWidth {
			t.Errorf("%q has %d characters, and should end with %q", line, utf8.RuneCountInString(line), want[i])
		}
	}
}

// Bubble Tea restores the terminal's cursor only after a style other than a blinking block.
func TestLiveView_UsesACursorThatIsRestored(t *testing.T) {
	if cursor := (liveModel{}).View().Cursor; cursor.Blink {
		t.Errorf("%+v", cursor)
	}
}
