package main

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"migrator/internal/config"
	"migrator/internal/server/auth"
)

func newTokenCommand() *cobra.Command {
	var role string
	cmd := &cobra.Command{
		Use:   "token NAME --role viewer|operator|approver",
		Short: "generate an access token and its entry for the users file",
		Long: `token generates a random token and prints it once, to stderr. The entry for the file in
service.users is printed to stdout, and contains only a hash of the token. The service
reads that file at startup and at each reload.

A viewer has read-only access. An operator runs the migration. Only an approver can approve
a revert or an irreversible plan, abandon or skip a plan, or withdraw a first approval.`,
		Example: `  migrator service token ann --role approver >> /etc/migrator/users.yaml`,
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			name := config.NormalizeUser(args[0])
			if !config.ValidUser(name) {
				return usagef("%q: %s", name, config.UserNameRule)
			}
			if !slices.Contains(config.Roles(), config.Role(role)) {
				return usagef("--role must be viewer, operator or approver, not %q", role)
			}
			token, hash, err := auth.NewToken(name)
			if err != nil {
				return err
			}
			if _, err := fmt.Fprintf(cmd.ErrOrStderr(), "%s\nThis token is shown once. %s sets it as MIGRATOR_TOKEN, or enters it as the dashboard password.\n", token.Reveal(), name); err != nil {
				return err
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "- {name: %q, role: %s, hash: %q}\n", name, role, hash)
			return err
		},
	}
	cmd.Flags().StringVar(&role, "role", "", "viewer, operator or approver")
	requireFlags(cmd, "role")
	return cmd
}
