package main

import (
	"github.com/spf13/cobra"

	"migrator/internal/preflight"
)

// configureHelp extends cobra's help command to explain finding codes and to report an unknown
// topic as an unknown command.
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
				topic, rest, err := root.Find(args)
				if err == nil && (len(rest) == 0 || !topic.HasAvailableSubCommands()) { // a command takes precedence over a gate of the same name
					show(cmd, args)
					return nil
				}
				if rows, err := explained(preflight.Registry(), args); err == nil {
					return explainCodes(cmd.OutOrStdout(), rows)
				}
				return unknownCommand(topic, args[len(args)-1])
			}
		}
	}
}
