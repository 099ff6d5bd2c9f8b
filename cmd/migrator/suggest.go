package main

import (
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/lists"
	"migrator/internal/preflight"
)

func eachCommand(c *cobra.Command, do func(*cobra.Command)) {
	do(c)
	for _, sub := range c.Commands() {
		eachCommand(sub, do)
	}
}

// commandPath returns the command's path without the program name.
func commandPath(c *cobra.Command) string {
	return strings.TrimPrefix(c.CommandPath(), c.Root().Name()+" ")
}

// unknownCommand returns a usage error with suggestions. It corrects typos only below parent, because
// a similar name under another subject does something unrelated.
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
		suggestions = commandsAbout(root, word)
	}
	switch {
	case len(suggestions) > 0:
		return usagef("%s. Did you mean:%s", text, listCommands(suggestions))
	case parent == root:
		return usagef("%s: `migrator --help` lists all commands", text)
	default:
		return usagef("%s. The commands of `%s` are:%s", text, parent.CommandPath(), listCommands(parent.Commands()))
	}
}

// unknownSubcommand returns an error if a command that only groups others was given a word that is
// none of them. Its flags must have been parsed.
func unknownSubcommand(cmd *cobra.Command) error {
	isGroup := cmd.HasSubCommands() && cmd.Use == cmd.Name()
	if words := cmd.Flags().Args(); isGroup && len(words) > 0 {
		return unknownCommand(cmd, words[0])
	}
	return nil
}

func listCommands(commands []*cobra.Command) string {
	var b strings.Builder
	table := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	for _, c := range commands {
		fmt.Fprintf(table, "\n  %s\t%s", c.CommandPath(), c.Short)
	}
	_ = table.Flush() // a strings.Builder does not fail
	return b.String()
}

// maxEditDistance returns the number of typos that a suggestion tolerates. It is lower for short
// words, where two edits produce an unrelated word.
func maxEditDistance(word string) int { return min(2, len(word)/2) }

// suggestCommands returns the commands below parent that word names, misspells or describes.
func suggestCommands(parent *cobra.Command, word string) []*cobra.Command {
	if len(commandsNamed(parent, word)) > 0 {
		return commandsAbout(parent, word)
	}
	similar := findCommands(parent, func(c *cobra.Command) bool {
		c.Parent().SuggestionsMinimumDistance = maxEditDistance(word)
		return slices.Contains(c.Parent().SuggestionsFor(word), c.Name())
	})
	return append(similar, lists.Without(commandsAbout(parent, word), similar)...)
}

func commandsNamed(parent *cobra.Command, word string) []*cobra.Command {
	return findCommands(parent, func(c *cobra.Command) bool { return c.Name() == word })
}

// commandsAbout returns the commands below parent that are named word, and then those whose summary has it.
func commandsAbout(parent *cobra.Command, word string) []*cobra.Command {
	named := commandsNamed(parent, word)
	described := findCommands(parent, func(c *cobra.Command) bool {
		words := strings.FieldsFunc(strings.ToLower(c.Short), func(r rune) bool { return strings.ContainsRune(" ,:;", r) })
		return slices.Contains(words, strings.ToLower(word))
	})
	return append(named, lists.Without(described, named)...)
}

// findCommands returns the matching commands below parent, in the order of the help.
func findCommands(parent *cobra.Command, matches func(*cobra.Command) bool) []*cobra.Command {
	var out []*cobra.Command
	for _, c := range parent.Commands() {
		if c.Hidden {
			continue
		}
		if matches(c) {
			out = append(out, c)
		}
		if c.Name() != "completion" { // its subcommands are shell names
			out = append(out, findCommands(c, matches)...)
		}
	}
	return out
}
