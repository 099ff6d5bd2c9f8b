package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/sanitize"
	"migrator/internal/preflight/hostsetup"
)

func newInstallCommand() *cobra.Command {
	var configPath, setupPath string
	var yes, replace bool
	cmd := &cobra.Command{
		Use:   "install [NAME] [--yes] [--replace]",
		Short: "install the units, files and directories that init generated for the controllers",
		Long: `install compares each controller host with the changes that init printed, shows the result,
and applies what is missing after you confirm. It uses the hosts and the access in
migrations.yaml, and the generated files as you have edited them. It does not need the
service, it starts no controller, and it is safe to repeat.

If a file or a directory's owner differs, it changes nothing and exits 3, unless you pass
--replace. For a host on which it is not root, it prints the commands and exits 4. In a
script without --yes, it prints the changes and exits 4.`,
		Example: "  migrator node install\n  migrator node install payments --config migrations.yaml --yes",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			file, name, err := loadNamed(cmd, configPath, args)
			if err != nil {
				return err
			}
			m, err := pickCluster(cmd, file, name, false)
			if err != nil {
				return err
			}
			beside := filepath.Join(filepath.Dir(file.Path), hostsetup.FileName(m.Name))
			if _, err := os.Stat(beside); err != nil { // service install moves only the configuration
				beside = hostsetup.FileName(m.Name)
			}
			setup, err := hostsetup.Load(cmp.Or(setupPath, beside))
			if err != nil {
				return usagef("%v. init writes this file if it generates files for the controllers: specify it with --setup, or run init in an empty directory", err)
			}
			hosts, err := setup.Hosts(m)
			if err != nil {
				return usagef("%v", err)
			}
			for _, h := range hosts {
				h.Inspect(cmd.Context(), setup)
				printHostSetup(cmd, h)
			}
			if err := confirmInstall(cmd, hosts, yes, replace); err != nil {
				return err
			}
			if err := applyInstall(cmd, hosts); err != nil {
				return err
			}
			if slices.ContainsFunc(hosts, func(h *hostsetup.Host) bool { return h.Manual != nil }) {
				return &answered{code: exitWaiting, text: "not all hosts are installed: run the commands above on them"}
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "The controllers are installed. This command started none of them.\nNext, run: %s\n", cmdline.For(m.Name, "migrator preflight --config %v", file.Path))
			return err
		},
	}
	configFlag(cmd, &configPath)
	pathVar(cmd.Flags(), &setupPath, "setup", "", "the list of changes that init wrote (default: NAME-setup.json beside the configuration, or in the current directory)")
	cmd.Flags().BoolVar(&yes, "yes", false, "apply the changes without a prompt")
	cmd.Flags().BoolVar(&replace, "replace", false, "also replace differing files, keeping a backup, and the owners of directories")
	return cmd
}

func printHostSetup(cmd *cobra.Command, h *hostsetup.Host) {
	out := cmd.OutOrStdout()
	if h.Manual != nil {
		fmt.Fprintf(out, "%s cannot be changed from here: %s\n%s", h.Name, sanitize.Cause(h.Manual.Error()), h.Changes.Instructions(h.Name))
		return
	}
	fmt.Fprintln(out, h.Name+":")
	for _, s := range h.Steps {
		fmt.Fprintf(out, "  %s  %s\n", s.State, s.Change)
		if s.Note != "" {
			fmt.Fprintf(out, "           %s\n", s.Note)
		}
	}
}

func confirmInstall(cmd *cobra.Command, hosts []*hostsetup.Host, yes, replace bool) error {
	anyStep := func(states ...hostsetup.State) bool {
		return slices.ContainsFunc(hosts, func(h *hostsetup.Host) bool { return h.Has(states...) })
	}
	switch {
	case anyStep(hostsetup.Blocked):
		return &answered{code: exitRefused, text: "nothing was changed: correct the blocked changes, and repeat this command"}
	case anyStep(hostsetup.Differs) && !replace:
		return &answered{code: exitRefused, text: "nothing was changed, because existing files or directories differ: compare them, and pass --replace to replace them"}
	}
	return confirmChanges(cmd, yes || !anyStep(hostsetup.Pending, hostsetup.Differs))
}

// confirmChanges asks before the changes that a command has just printed.
func confirmChanges(cmd *cobra.Command, confirmed bool) error {
	switch {
	case confirmed:
		return nil
	case !canPrompt(cmd):
		return &answered{code: exitWaiting, text: "nothing was changed: apply the changes with --yes"}
	}
	return askFor(cmd, "yes", "Apply these changes? Type yes: ")
}

func applyInstall(cmd *cobra.Command, hosts []*hostsetup.Host) error {
	for _, h := range hosts {
		for _, s := range h.Steps {
			if s.State == hostsetup.Present {
				continue
			}
			backup, err := h.Apply(cmd.Context(), s)
			if err != nil {
				return fmt.Errorf("%s: %s: %w. Correct the cause, and repeat this command", h.Name, s.Change, err)
			}
			fmt.Fprintf(cmd.OutOrStdout(), "%s: done: %s\n", h.Name, s.Change)
			if backup != "" {
				fmt.Fprintf(cmd.OutOrStdout(), "%s: the previous file is kept as %s\n", h.Name, sanitize.Line(backup))
			}
		}
	}
	return nil
}
