package main

import (
	"github.com/spf13/cobra"

	"migrator/internal/server/client"
)

func newDrillCommand() *cobra.Command {
	var kind string
	cmd := &cobra.Command{
		Use:     "drill [NAME] [--kind clean|crash]",
		Short:   "stop or kill the active controller now, and measure the failover",
		Long:    "drill runs one controller failover while the cluster is idle in dual-write. The controller is always started again.",
		Example: "  migrator migration drill payments\n  migrator migration drill payments --kind crash",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if kind != "clean" && kind != "crash" {
				return usagef("--kind %q: specify clean or crash", kind)
			}
			return give(cmd, args, (*client.Client).Drill, client.Command{Kind: kind})
		},
	}
	serverFlag(cmd)
	cmd.Flags().StringVar(&kind, "kind", "clean", "clean stops the controller, crash kills it")
	return cmd
}
