package main

import (
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"migrator/test/compat"
)

func TestReleased_CommandsAndFlags(t *testing.T) {
	compat.Check(t, "../../test/compat/testdata/commands.txt", describeCommand(newRootCommand(), "migrator"), *update)
}

// describeCommand lists a command, its flags and its subcommands under all their names.
func describeCommand(cmd *cobra.Command, path string) []string {
	out := []string{path}
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		out = append(out, path+" --"+f.Name+" "+f.Value.Type())
		if f.Shorthand != "" {
			out = append(out, path+" -"+f.Shorthand+" for --"+f.Name)
		}
	})
	for alias := range flagAliases {
		if f := cmd.Flags().Lookup(alias); f != nil && f.Name != alias {
			out = append(out, path+" --"+alias+" for --"+f.Name)
		}
	}
	for _, sub := range cmd.Commands() {
		if sub.Hidden { // the manual does not list it
			continue
		}
		for _, name := range append([]string{sub.Name()}, sub.Aliases...) {
			out = append(out, describeCommand(sub, path+" "+name)...)
		}
	}
	return out
}
