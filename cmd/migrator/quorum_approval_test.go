package main

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func TestPromptFor_ShowsTheSentenceOnItsOwnLine(t *testing.T) {
	const sentence = "3001 is off and stays off"
	var cmd cobra.Command
	var shown strings.Builder
	cmd.SetIn(strings.NewReader(sentence + "\n"))
	cmd.SetErr(&shown)
	err := promptFor(&cmd, sentence, func(typed string) bool { return typed == sentence })
	if want := "\n  " + sentence + "\n> "; err != nil || shown.String() != want {
		t.Errorf("prompt = %q, %v, want %q", shown.String(), err, want)
	}
}

func TestRejoinIsConfirmedUnderBothNames(t *testing.T) {
	for typed, want := range map[string]bool{"rejoin payments": true, "return payments": true, "return orders": false, "recover payments": false} {
		if got := confirmsVerb(typed, "rejoin", "payments"); got != want {
			t.Errorf("%q confirms: %t", typed, got)
		}
	}
	if confirmsVerb("return payments", "recover", "payments") {
		t.Error("the older name of rejoin confirms a recovery")
	}
}
