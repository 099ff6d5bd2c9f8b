package main

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// commandAliases are the names that operators try first, by command.
var commandAliases = map[string]string{
	"advance": "approve", "revert": "rollback", "findings": "explain", "journal": "history",
	"audit": "compare", "log": "logs", "quorum return": "rejoin",
}

// flagAliases maps the names used by Kafka's own tools, and other usual ones, to flags.
var flagAliases = map[string]string{
	"bootstrap-server": "bootstrap", "command-config": "login", "replan": "anew", "gate-timeout": "patience",
}

func addAliases(root *cobra.Command) {
	eachCommand(root, func(c *cobra.Command) {
		if alias, ok := commandAliases[commandPath(c)]; ok {
			c.Aliases = append(c.Aliases, alias)
		}
		for alias, name := range flagAliases {
			if f := c.Flags().Lookup(name); f != nil {
				f.Usage += " (alias: --" + alias + ")"
			}
		}
	})
	root.SetGlobalNormalizationFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
		if flag, ok := flagAliases[name]; ok {
			name = flag
		}
		return pflag.NormalizedName(name)
	})
}
