package main

import (
	"github.com/spf13/cobra"

	"migrator/internal/preflight"
)

// configureHelp has cobra's help answer what it does not know like a command that does not
// exist, and explain codes.
func configureHelp(root *cobra.Command) {
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	for _, c := range root.Commands() {
		switch c.Name() {
		case "completion":
			c.Short = "print a shell completion script"
		case "help":
			c.Short, c.Example = "explain a command or a code", "  migrator help plan\n  migrator help MIG283"
			show := c.Run
			c.RunE = func(cmd *cobra.Command, args []string) error {
				about, rest, err := root.Find(args)
				if err == nil && (len(rest) == 0 || !about.HasAvailableSubCommands()) { // a gate may have a command's name
					show(cmd, args)
					return nil
				}
				if rows, err := explained(preflight.Registry(), args); err == nil {
					return explainCodes(cmd.OutOrStdout(), rows)
				}
				return unknownCommand(about, args[len(args)-1])
			}
		}
	}
}
