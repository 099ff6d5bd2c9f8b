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
		Short: "make a person's token for the service, and their line for its users' file",
		Long: `token makes a random token. The token goes to stderr, this once; the line for the
file that service.users names goes to stdout and holds only a hash. The service
reads that file when it starts.

A viewer reads. An operator does everything but approve finalize and a way back.
An approver does everything.`,
		Example: `  migrator token ann --role approver >> /etc/migrator/users.yaml`,
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			name := config.NormalizeUser(args[0])
			if !config.ValidUser(name) {
				return usagef("%q: %s", name, config.UserNameRule)
			}
			if !slices.Contains(config.Roles(), config.Role(role)) {
				return usagef("--role is viewer, operator or approver, not %q", role)
			}
			token, hash, err := auth.NewToken(name)
			if err != nil {
				return err
			}
			if _, err := fmt.Fprintf(cmd.ErrOrStderr(), "%s\nThis token is shown once. %s sets it as MIGRATOR_TOKEN, or types it as the password of the page.\n", token.Reveal(), name); err != nil {
				return err
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "- {name: %q, role: %s, hash: %q}\n", name, role, hash)
			return err
		},
	}
	cmd.Flags().StringVar(&role, "role", "", "viewer, operator or approver")
	_ = cmd.MarkFlagRequired("role") // only an unknown flag's name makes this fail
	return cmd
}
