package main

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func TestAliases_ResolveToTheirCommandOrFlag(t *testing.T) {
	root := newRootCommand()
	for path, alias := range commandAliases {
		words := strings.Fields(path)
		words[len(words)-1] = alias
		if c, _, err := root.Find(words); err != nil || commandPath(c) != path {
			t.Errorf("%v resolves to %s (%v), want %s", words, c.CommandPath(), err, path)
		}
	}
	for alias, name := range flagAliases {
		found := false
		eachCommand(root, func(c *cobra.Command) {
			if f := c.Flags().Lookup(alias); f != nil && f.Name == name {
				found = true
			}
		})
		if !found {
			t.Errorf("no command accepts --%s for --%s", alias, name)
		}
	}
}
