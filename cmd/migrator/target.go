package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"migrator/internal/base/humanize"
	"migrator/internal/config"
	"migrator/internal/config/secrets"
	"migrator/internal/kafka/cluster"
	"migrator/internal/server/client"
)

// defaultConfigPaths returns the search path for migrations.yaml: the working directory, then the
// location that the packages use.
func defaultConfigPaths() []string {
	return []string{"migrations.yaml", "/etc/migrator/migrations.yaml"}
}

// chooseConfig returns the path in --config, or else the first default path that exists. It prints
// the path if the user might expect a different file.
func chooseConfig(cmd *cobra.Command, configPath string, defaults []string) (string, error) {
	if configPath != "" {
		return configPath, nil
	}
	if cmd.Flags().Changed("config") {
		return "", usagef("--config is empty, possibly because a shell variable is not set: specify the file, or omit --config")
	}
	existing := slices.DeleteFunc(slices.Clone(defaults), func(path string) bool {
		_, err := os.Stat(path)
		return errors.Is(err, os.ErrNotExist)
	})
	if len(existing) == 0 {
		return "", usagef("no migrations.yaml in this directory, and no %s: specify the file with --config FILE, or generate one with `migrator init --zookeeper HOST:PORT`", defaults[len(defaults)-1])
	}
	if existing[0] != defaults[0] || len(existing) > 1 {
		fmt.Fprintf(cmd.ErrOrStderr(), "reading %s (use --config for another file)\n", existing[0])
	}
	if len(existing) > 1 {
		warnOfOtherConfig(cmd.ErrOrStderr(), existing[0], existing[1])
	}
	return existing[0], nil
}

// loadSelectedConfig loads the configuration for a command that does not use the service.
func loadSelectedConfig(cmd *cobra.Command, configPath string) (config.File, error) {
	path, err := chooseConfig(cmd, configPath, defaultConfigPaths())
	if err != nil {
		return config.File{}, err
	}
	return loadWithWarnings(cmd, path)
}

// loadWithWarnings calls loadFile and prints warnings, including those about secrets that may have
// been copied incorrectly. A failed login would not reveal that cause.
func loadWithWarnings(cmd *cobra.Command, path string) (config.File, error) {
	f, err := loadFile(path)
	printWarnings(cmd.ErrOrStderr(), f.Path, slices.Concat(secrets.Warnings(f), f.Warnings))
	return f, err
}

func printWarnings(w io.Writer, path string, warnings []config.Problem) {
	for _, warning := range warnings {
		fmt.Fprintf(w, "warning: %s\n", warning.In(path))
	}
}

// loadLogin reads the --command-config file.
func loadLogin(stderr io.Writer, path string) (config.Credentials, error) {
	login, err := config.LoadLogin(path)
	if errors.Is(err, fs.ErrNotExist) {
		return login, usagef("%v", err)
	}
	printWarnings(stderr, path, login.Warnings)
	return login, err
}

// loadMigration selects the migration for a command that does not use the service. If the argument
// is a file, it selects the only migration in that file.
func loadMigration(cmd *cobra.Command, configPath string, args []string) (config.Migration, error) {
	m, err := loadCluster(cmd, configPath, args, false)
	if err == nil && m.QuorumOnly {
		err = nothingToMigrate(m)
	}
	return m, err
}

func nothingToMigrate(m config.Migration) error {
	return usagef("%s has no `zookeeper`, so only `migrator quorum` and the dashboard can use it. To migrate it, add zookeeper.connect, such as zk1:2181,zk2:2181,zk3:2181/kafka", m.Name)
}

// loadCluster is like loadMigration but also accepts KRaft-only clusters. Unless includeQuorums is
// set, they do not prevent the only migration from being the default.
func loadCluster(cmd *cobra.Command, configPath string, args []string, includeQuorums bool) (config.Migration, error) {
	f, requested, err := loadNamed(cmd, configPath, args)
	if err != nil {
		return config.Migration{}, err
	}
	return pickCluster(cmd, f, requested, includeQuorums)
}

// loadNamed loads the configuration. It also returns the argument if that is a cluster name instead
// of a path.
func loadNamed(cmd *cobra.Command, configPath string, args []string) (config.File, string, error) {
	requested := strings.Join(args, "")
	if configPath == "" && isConfig(requested) {
		path, err := pathArgument(requested)
		if err != nil {
			return config.File{}, "", err
		}
		configPath, requested = path, ""
	}
	f, err := loadSelectedConfig(cmd, configPath)
	return f, requested, err
}

func pickCluster(cmd *cobra.Command, f config.File, requested string, includeQuorums bool) (config.Migration, error) {
	all := f.Migrations
	if includeQuorums || requested != "" || len(all) == 0 {
		all = slices.Concat(all, f.Quorums)
	}
	var names []string
	for _, m := range all {
		names = append(names, m.Name)
	}
	name, err := resolveName(cmd, names, f.Path, requested)
	if err != nil {
		return config.Migration{}, err
	}
	return f.WithDefaultPage(all[slices.Index(names, name)]), nil
}

// isConfig reports whether an argument is a path. A cluster name never contains a slash.
func isConfig(word string) bool {
	return strings.Contains(word, "/") || slices.Contains([]string{".yaml", ".yml"}, strings.ToLower(filepath.Ext(word)))
}

// forMigration returns the RunE function of a command that operates on one of the service's
// migrations.
func forMigration(do func(cmd *cobra.Command, c *client.Client, name string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		return onMigration(cmd, args, func(c *client.Client, name string) error { return do(cmd, c, name) })
	}
}

// onMigration calls do for the migration named in args, or for the service's only migration. A
// request with an unknown name has no effect, so it is safe to retry with the resolved name.
func onMigration(cmd *cobra.Command, args []string, do func(c *client.Client, name string) error) error {
	c, err := newClient(cmd)
	if err != nil {
		return err
	}
	requested := strings.Join(args, "")
	if requested != "" {
		err := do(c, requested)
		var refusal *client.Refusal
		if !errors.As(err, &refusal) || refusal.Code != client.UnknownName {
			return err
		}
	}
	all, err := c.List(cmd.Context())
	if err != nil {
		return err
	}
	if requested == "" && len(all) > 0 && all[0].Simulated {
		return do(c, all[0].Name) // the demo's other clusters are only for show
	}
	var names []string
	for _, s := range all {
		names = append(names, s.Name)
	}
	name, err := resolveName(cmd, names, "this service", requested)
	if err != nil {
		return err
	}
	return do(c, name)
}

// resolveName returns the name that matches requested, ignoring case. If requested is empty, it
// returns the only name.
func resolveName(cmd *cobra.Command, names []string, source, requested string) (string, error) {
	if slices.Contains(names, requested) {
		return requested, nil
	}
	matches := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return requested != "" && !strings.EqualFold(name, requested) })
	switch {
	case len(matches) == 1:
		return matches[0], nil
	case len(names) == 0:
		return "", usagef("%s has no migration", source)
	case requested == "":
		return "", usagef("%s has %d migrations, %s: specify one, such as: %s %s", source, len(names), humanize.List(names, maxListed), cmd.CommandPath(), names[0])
	case cluster.Phase(requested).Index() >= 0 && cmd.Flags().Lookup("phase") != nil:
		return "", usagef("no migration %q in %s; to show the plan of that phase, run: %s %s --phase %s", requested, source, cmd.CommandPath(), names[0], requested)
	default:
		return "", usagef("migration %q is not in %s, which has: %s", requested, source, humanize.List(names, maxListed))
	}
}

// maxListed is the maximum number of names listed in a message.
const maxListed = 10
