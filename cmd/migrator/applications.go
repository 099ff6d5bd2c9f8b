package main

import (
	"cmp"

	"github.com/spf13/cobra"

	"migrator/internal/server/client"
)

func newApplicationsCommand() *cobra.Command {
	var asJSON bool
	cmd := withServer(&cobra.Command{
		Use:     "applications [NAME]",
		Short:   "list the watched consumer groups and topics, those with an incident first",
		Example: "  migrator migration applications payments",
		Args:    cobra.MaximumNArgs(1),
		RunE: forMigration(func(cmd *cobra.Command, c *client.Client, name string) error {
			list, err := c.Applications(cmd.Context(), name)
			if err != nil {
				return err
			}
			if asJSON {
				return printJSON(cmd.OutOrStdout(), map[string]any{"applications": list})
			}
			out := newScreen(cmd.OutOrStdout())
			for _, a := range list {
				out.hang(plain, rowLabel(a.State), span{plain, cmp.Or(a.Incident, a.Application.String())})
			}
			if len(list) == 0 {
				out.paragraph(plain, "No application is watched. Until the migration is finished, migrator watches the consumer groups that commit steadily, and the topics that receive records steadily.")
			}
			return out.flush()
		}),
	})
	jsonFlag(cmd, &asJSON)
	return cmd
}
