package main

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/server/setup"
)

func newServiceInstallCommand() *cobra.Command {
	var path string
	var yes bool
	cmd := &cobra.Command{
		Use:   "install [NAME] [--config FILE] [--yes]",
		Short: "set up and start the packaged service for a cluster",
		Long: `install gives the service an SSH key, authorizes it on the cluster's hosts, moves the
configuration and its secrets to /etc/migrator, adds you to the group migrator, and starts the
unit. It shows these changes first, and ends with preflight as the service's user.

Run it as your own user: it needs your SSH access, and calls sudo itself. It is safe to repeat.
With the file of another cluster, it adds that cluster. In a script without --yes, it prints the
changes and exits 4.`,
		Example: "  migrator service install\n  migrator service install --config orders/migrations.yaml --yes",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			file, name, err := loadNamed(cmd, path, args)
			// Only the service can read the client files that its own configuration names.
			if invalid, ok := errors.AsType[*config.Problems](err); ok && invalid.Path == setup.ConfigFile {
				file, err = invalid.Partial, setup.Validate(cmd.Context(), invalid.Path)
			}
			if err != nil {
				return err
			}
			m, err := pickCluster(cmd, file, name, false)
			if err != nil {
				return err
			}
			steps, err := setup.Plan(cmd.Context(), file)
			if err != nil {
				return &answered{code: exitRefused, text: "nothing was changed: " + err.Error()}
			}
			out := cmd.OutOrStdout()
			for i, step := range steps {
				fmt.Fprintf(out, "%2d. %s\n", i+1, sanitize.Line(step.Text))
			}
			if err := confirmChanges(cmd, yes); err != nil {
				return err
			}
			for _, step := range steps {
				if err := step.Apply(cmd.Context()); err != nil {
					return fmt.Errorf("%s: %w. Correct the cause, and repeat this command", step.Text, err)
				}
			}
			fmt.Fprintf(out, "The service is running, and reads %s. Preflight, as its user:\n\n", setup.ConfigFile)
			if exit, err := setup.Preflight(cmd.Context(), m.Name, out, cmd.ErrOrStderr()); err != nil || exit != 0 {
				again := cmdline.For(m.Name, "migrator service install").Code()
				return cmp.Or(err, error(&answered{code: exit, text: "correct the blocking findings, and run " + again + " again"}))
			}
			_, err = fmt.Fprintf(out, "Next, run: %s\n", cmdline.For(m.Name, "migrator advance"))
			return err
		},
	}
	configFlag(cmd, &path)
	cmd.Flags().BoolVar(&yes, "yes", false, "apply the changes without a prompt")
	return cmd
}
