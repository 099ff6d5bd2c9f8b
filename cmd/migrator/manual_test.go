package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"mvdan.cc/sh/v3/syntax"

	"migrator/test/docgen"
)

// Every command line in the manual must pass the CLI's parser. Commands in code blocks must be
// complete, while inline commands may be partial.
func TestManual_CommandsParse(t *testing.T) {
	pages, err := docgen.Read("../..")
	if err != nil {
		t.Fatal(err)
	}
	checked := 0
	for _, p := range pages {
		for _, b := range p.Blocks {
			kind, _, _ := strings.Cut(b.Kind, " ")
			if kind != "sh" && kind != "console" {
				continue
			}
			lines, err := findInvocations(shellInput(kind, b.Text))
			if err != nil && strings.Contains(b.Text, "migrator ") { // other blocks may be script fragments
				t.Errorf("%s: invalid shell syntax in this block: %v", p.At(b.Line), err)
			}
			for _, args := range lines {
				checked++
				if err := validateCommandLine(args, true); err != nil {
					t.Errorf("%s: migrator %s: %v", p.At(b.Line), strings.Join(args, " "), err)
				}
			}
		}
		for _, c := range p.Codes {
			args, ok := strings.CutPrefix(c.Text, "migrator ")
			if !ok {
				continue
			}
			checked++
			if err := validateCommandLine(strings.Fields(strings.NewReplacer("[", "", "]", "").Replace(args)), false); err != nil {
				t.Errorf("%s: `%s`: %v", p.At(c.Line), c.Text, err)
			}
		}
	}
	if checked < 50 {
		t.Errorf("found only %d command lines: check the path to the manual", checked)
	}
}

// shellInput returns the commands of a code block. A console block also contains output, and
// prefixes each command with "$ ".
func shellInput(kind, text string) string {
	if kind != "console" {
		return text
	}
	var out strings.Builder
	for line := range strings.Lines(text) {
		if command, ok := strings.CutPrefix(line, "$ "); ok {
			out.WriteString(command)
		} else if command, ok := strings.CutPrefix(line, "> "); ok { // continuation line
			out.WriteString(command)
		}
	}
	return out.String()
}

// findInvocations returns the arguments of each migrator invocation in a shell script.
func findInvocations(text string) ([][]string, error) {
	file, err := syntax.NewParser().Parse(strings.NewReader(text), "")
	if err != nil {
		return nil, err
	}
	var out [][]string
	syntax.Walk(file, func(n syntax.Node) bool {
		call, ok := n.(*syntax.CallExpr)
		if !ok {
			return true
		}
		var words []string
		for _, w := range call.Args {
			words = append(words, unquoteWord(w))
		}
		if len(words) > 0 && words[0] == "sudo" {
			words = words[1:]
			if len(words) > 1 && words[0] == "-u" {
				words = words[2:]
			}
		}
		if len(words) > 0 && words[0] == "migrator" {
			out = append(out, words[1:])
		}
		return true
	})
	return out, nil
}

// unquoteWord removes the quotes from a shell word and replaces expansions with a placeholder.
func unquoteWord(w *syntax.Word) string {
	var b strings.Builder
	var add func(parts []syntax.WordPart)
	add = func(parts []syntax.WordPart) {
		for _, p := range parts {
			switch p := p.(type) {
			case *syntax.Lit:
				b.WriteString(p.Value)
			case *syntax.SglQuoted:
				b.WriteString(p.Value)
			case *syntax.DblQuoted:
				add(p.Parts)
			default:
				b.WriteString("x")
			}
		}
	}
	add(w.Parts)
	return b.String()
}

// validateCommandLine parses a command line. It checks positional arguments only if complete is
// set.
func validateCommandLine(args []string, complete bool) error {
	if len(args) > 0 && args[0] == strings.ToUpper(args[0]) && !strings.HasPrefix(args[0], "-") {
		return nil // a placeholder such as COMMAND
	}
	root := newRootCommand()
	root.InitDefaultCompletionCmd()
	cmd, rest, err := root.Find(args)
	if err != nil {
		return err
	}
	cmd.InitDefaultHelpFlag()
	if err := cmd.ParseFlags(rest); err != nil {
		return filterFlagError(err, complete)
	}
	if word := cmd.Flags().Arg(0); word != strings.ToUpper(word) { // not a placeholder
		if err := unknownSubcommand(cmd); err != nil {
			return err
		}
	}
	if !complete || cmd.Flags().Changed("help") {
		return nil
	}
	if !cmd.Runnable() {
		return fmt.Errorf("a subcommand is required")
	}
	if cmd.Args == nil {
		return cobra.NoArgs(cmd, cmd.Flags().Args())
	}
	return cmd.Args(cmd, cmd.Flags().Args())
}

// filterFlagError ignores a missing or placeholder flag value in a partial command.
func filterFlagError(err error, complete bool) error {
	if !complete && (strings.Contains(err.Error(), "needs an argument") || strings.Contains(err.Error(), "invalid argument")) {
		return nil
	}
	return err
}
