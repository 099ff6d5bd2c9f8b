package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"mvdan.cc/sh/v3/syntax"

	"migrator/test/docgen"
)

// TestCommandsOfTheManualExist gives every command line of the manual to the program's
// own parser: those of blocks whole, those within sentences as far as they go.
func TestCommandsOfTheManualExist(t *testing.T) {
	pages, err := docgen.Read("../..")
	if err != nil {
		t.Fatal(err)
	}
	read := 0
	for _, p := range pages {
		for _, b := range p.Blocks {
			kind, _, _ := strings.Cut(b.Kind, " ")
			if kind != "sh" && kind != "console" {
				continue
			}
			lines, err := typed(shellOf(kind, b.Text))
			if err != nil && strings.Contains(b.Text, "migrator ") { // else it may be a part of a script
				t.Errorf("%s: a shell does not take this block: %v", p.At(b.Line), err)
			}
			for _, args := range lines {
				read++
				if err := parsed(args, true); err != nil {
					t.Errorf("%s: migrator %s: %v", p.At(b.Line), strings.Join(args, " "), err)
				}
			}
		}
		for _, c := range p.Codes {
			args, ok := strings.CutPrefix(c.Text, "migrator ")
			if !ok {
				continue
			}
			read++
			if err := parsed(strings.Fields(strings.NewReplacer("[", "", "]", "").Replace(args)), false); err != nil {
				t.Errorf("%s: `%s`: %v", p.At(c.Line), c.Text, err)
			}
		}
	}
	if read < 50 {
		t.Errorf("only %d command lines found: the test looks in the wrong place", read)
	}
}

// shellOf is what is typed in a block. One of the kind console shows answers too, and
// has "$ " before each command.
func shellOf(kind, text string) string {
	if kind != "console" {
		return text
	}
	var out strings.Builder
	for line := range strings.Lines(text) {
		if command, ok := strings.CutPrefix(line, "$ "); ok {
			out.WriteString(command)
		} else if command, ok := strings.CutPrefix(line, "> "); ok { // it goes on
			out.WriteString(command)
		}
	}
	return out.String()
}

// typed are the arguments of each migrator in a piece of shell.
func typed(text string) ([][]string, error) {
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
			words = append(words, unquoted(w))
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

// unquoted is a word without its quotes. What a shell would put in is some text.
func unquoted(w *syntax.Word) string {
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

// parsed says what the program has against a command line. One that only names a
// command has no need of its arguments.
func parsed(args []string, whole bool) error {
	if len(args) > 0 && args[0] == strings.ToUpper(args[0]) && !strings.HasPrefix(args[0], "-") {
		return nil // COMMAND stands for any
	}
	root := newRootCommand()
	root.InitDefaultCompletionCmd()
	cmd, rest, err := root.Find(args)
	if err != nil {
		return err
	}
	cmd.InitDefaultHelpFlag()
	if err := cmd.ParseFlags(rest); err != nil {
		return known(err, whole)
	}
	if !whole || cmd.Flags().Changed("help") {
		return nil
	}
	if !cmd.Runnable() {
		return fmt.Errorf("needs one of its commands")
	}
	if cmd.Args == nil {
		return cobra.NoArgs(cmd, cmd.Flags().Args())
	}
	return cmd.Args(cmd, cmd.Flags().Args())
}

// known forgives a sentence that names a flag without its value, or with a word in its place.
func known(err error, whole bool) error {
	if !whole && (strings.Contains(err.Error(), "needs an argument") || strings.Contains(err.Error(), "invalid argument")) {
		return nil
	}
	return err
}
