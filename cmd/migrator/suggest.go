package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"migrator/internal/base/cmdline"
	"migrator/internal/preflight"
)

func eachCommand(c *cobra.Command, do func(*cobra.Command)) {
	do(c)
	for _, sub := range c.Commands() {
		eachCommand(sub, do)
	}
}

func isHidden(c *cobra.Command) bool { return c.Hidden || c.HasParent() && isHidden(c.Parent()) }

// commandPath returns the command's path without the program name.
func commandPath(c *cobra.Command) string {
	return strings.TrimPrefix(c.CommandPath(), c.Root().Name()+" ")
}

// unknownCommand returns a usage error that suggests similar commands from the entire command tree.
func unknownCommand(parent *cobra.Command, word string) error {
	root := parent.Root()
	if isConfig(word) {
		return usagef("%q is not a command: %s validates the file, and %s checks its cluster", word, cmdline.New("migrator validate -- %v", word).Code(), cmdline.New("migrator preflight -- %v", word).Code())
	}
	if slices.ContainsFunc(preflight.Registry(), func(r preflight.Registered) bool { return strings.EqualFold(r.Code, word) }) {
		return usagef("%q is not a command: %s explains that code", word, cmdline.New("migrator findings %v", word).Code())
	}
	text := fmt.Sprintf("unknown command %q", word)
	suggestions := suggestCommands(parent, word)
	if len(suggestions) == 0 {
		suggestions = suggestCommands(root, word)
	}
	if len(suggestions) == 0 {
		return usagef("%s: `%s --help` lists all commands", text, parent.CommandPath())
	}
	text += ". Did you mean:"
	for _, c := range suggestions {
		text += fmt.Sprintf("\n  %-24s %s", c.CommandPath(), c.Short)
	}
	return &usageError{text}
}

// maxEditDistance returns the number of typos that a suggestion tolerates. It is lower for short
// words, where two edits produce an unrelated word.
func maxEditDistance(word string) int { return min(2, len(word)/2) }

func suggestCommands(root *cobra.Command, word string) []*cobra.Command {
	var out []*cobra.Command
	eachCommand(root, func(parent *cobra.Command) {
		if parent != root && isHidden(parent) {
			return
		}
		if parent.Name() == "completion" {
			return // its subcommands are shell names
		}
		parent.SuggestionsMinimumDistance = maxEditDistance(word)
		names := parent.SuggestionsFor(word)
		for _, c := range parent.Commands() {
			if slices.Contains(names, c.Name()) {
				out = append(out, c)
			}
		}
	})
	return out
}
