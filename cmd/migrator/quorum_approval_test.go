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
	err := promptFor(&cmd, sentence)
	if want := "\n  " + sentence + "\n> "; err != nil || shown.String() != want {
		t.Errorf("prompt = %q, %v, want %q", shown.String(), err, want)
	}
}
