package main

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// commandAliases are other names that operators try.
var commandAliases = map[string]string{"advance": "approve", "revert": "rollback", "findings": "explain", "fleet approve": "advance"}

// flagAliases maps such names to flags.
var flagAliases = map[string]string{"bootstrap-server": "bootstrap"}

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
