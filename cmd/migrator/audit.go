package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"migrator/internal/phases/gates"
	"migrator/internal/server/client"
)

func newAuditCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "compare [NAME]",
		Short: "audit dual write: list the differences between ZooKeeper and the KRaft metadata log",
		Long: `compare reads ZooKeeper and the KRaft metadata log in full, and compares the migrated
metadata: topics, partitions, configs, quotas, SCRAM credentials, ACLs, producer IDs and
delegation tokens. A difference is reported only if two scans show it. Secrets are never
printed. compare changes nothing.

Exit codes: 0 they match; 3 they differ, one could not be read, or there is nothing to
compare yet.`,
		Example: "  migrator migration compare payments\n  migrator migration compare payments --json",
		Args:    cobra.MaximumNArgs(1),
		RunE: forMigration(func(cmd *cobra.Command, c *client.Client, name string) error {
			done := startActivity(cmd.ErrOrStderr(), "Scanning ZooKeeper and the metadata log").stop
			found, err := c.Audit(cmd.Context(), name)
			done()
			if err != nil {
				return err
			}
			err = printResult(cmd.OutOrStdout(), asJSON, found, describeAudit(name, found))
			if err == nil && !found.Agree {
				err = &answered{code: exitRefused}
			}
			return err
		}),
	}
	serverFlag(cmd)
	jsonFlag(cmd, &asJSON)
	return cmd
}

func describeAudit(name string, a gates.Audit) string {
	var b strings.Builder
	if len(a.Compared) > 0 {
		fmt.Fprintf(&b, "%s: compared %s\n", name, a.Counted())
	}
	switch {
	case a.Agree:
		b.WriteString("ZooKeeper and the KRaft metadata log match\n")
	case a.Reason != "":
		fmt.Fprintf(&b, "%s: %s\n", name, a.Reason)
	}
	for _, d := range a.Differences {
		fmt.Fprintf(&b, "  difference: %s\n", d)
	}
	if !a.Agree {
		fmt.Fprintf(&b, "  what to do: %s\n", a.ToDo)
	}
	return b.String()
}
