package main

import (
	"strings"
	"testing"
)

func TestCommands_ReleasedNamesStillResolve(t *testing.T) {
	const released = `init validate preflight plan export serve status advance revert watch wait pause resume retry node repair abandon withdraw file
		deliver pod logs history compare drill evidence snapshot take-over quorum demo rehearse rehearsal findings phases backup token notify version`
	root := newRootCommand()
	for name := range strings.FieldsSeq(released) {
		if c, _, err := root.Find([]string{name}); err != nil || commandPath(c) != name {
			t.Errorf("%s resolves to %s (%v)", name, c.CommandPath(), err)
		}
	}
	if err := validateCommandLine(strings.Fields("advance --accept isr-full --reason unused --skip features"), true); err != nil {
		t.Error(err)
	}
}
