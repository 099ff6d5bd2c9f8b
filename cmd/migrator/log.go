package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"migrator/internal/server/client"
)

func newLogCommand() *cobra.Command {
	var node int32
	var maxLines int
	cmd := &cobra.Command{
		Use:     "logs [NAME] --node ID",
		Short:   "show the last lines of a node's server logs",
		Example: "  migrator node logs payments --node 2\n  migrator node logs payments --node 2 --lines 500",
		Args:    cobra.MaximumNArgs(1),
		RunE: forMigration(func(cmd *cobra.Command, c *client.Client, name string) error {
			if !cmd.Flags().Changed("node") || maxLines < 1 {
				return usagef("specify the node with --node ID; --lines must be at least 1")
			}
			files, err := c.Log(cmd.Context(), name, node, maxLines)
			if err != nil {
				return err
			}
			var b strings.Builder
			for _, f := range files {
				if len(files) > 1 {
					fmt.Fprintf(&b, "==> %s <==\n", f.Path)
				}
				for _, line := range f.Lines {
					b.WriteString(line + "\n")
				}
			}
			return printText(cmd.OutOrStdout(), b.String())
		}),
	}
	serverFlag(cmd)
	cmd.Flags().Int32Var(&node, "node", 0, "node ID")
	cmd.Flags().IntVar(&maxLines, "lines", 100, "maximum number of lines per file, up to 1000")
	return cmd
}
