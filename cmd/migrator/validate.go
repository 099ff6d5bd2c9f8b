package main

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"migrator/internal/config"
)

func newValidateCommand() *cobra.Command {
	var path string
	cmd := &cobra.Command{
		Use:     "validate [FILE]",
		Short:   "validate migrations.yaml and report all errors with line numbers",
		Example: "  migrator validate\n  migrator validate staging.yaml",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			f, err := toValidate(cmd, path, args)
			if err != nil {
				return err
			}
			_, _, err = loadUsers(f)
			if absent := (*absentUsers)(nil); errors.As(err, &absent) {
				fmt.Fprintf(cmd.ErrOrStderr(), "warning: %v\n", err)
			} else if err != nil {
				return err
			}
			var names []string
			for _, m := range f.Migrations {
				inv := m.Inventory()
				names = append(names, fmt.Sprintf("%s (%d brokers, %d controllers)", m.Name, len(inv.Brokers), len(inv.Controllers)))
			}
			for _, m := range f.Quorums {
				names = append(names, fmt.Sprintf("%s (%d controllers; no `zookeeper`, so only for `migrator quorum`)", m.Name, len(m.Inventory().Controllers)))
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s is valid: %s\n", f.Path, strings.Join(names, ", "))
			return err
		},
	}
	configFlag(cmd, &path)
	return cmd
}

// toValidate reads the file, whichever way it is named.
func toValidate(cmd *cobra.Command, named string, args []string) (config.File, error) {
	if len(args) == 0 {
		return loadSelectedConfig(cmd, named)
	}
	if named != "" {
		return config.File{}, usagef("two files were specified, --config %s and %s: validate takes one", named, args[0])
	}
	path, err := pathArgument(args[0])
	if err != nil {
		return config.File{}, err
	}
	return loadWithWarnings(cmd, path)
}
