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

// defaultConfigPaths are where a migrations.yaml is looked for that nobody names: where one
// works on it, and where the packages put it.
func defaultConfigPaths() []string {
	return []string{"migrations.yaml", "/etc/migrator/migrations.yaml"}
}

// chooseConfig is the file that --config names, else the first that is there. It says
// which, where somebody may think of another one.
func chooseConfig(cmd *cobra.Command, named string, usual []string) (string, error) {
	if named != "" {
		return named, nil
	}
	if cmd.Flags().Changed("config") {
		return "", usagef("--config is empty, possibly because a shell variable is not set: specify the file, or omit --config")
	}
	there := slices.DeleteFunc(slices.Clone(usual), func(path string) bool {
		_, err := os.Stat(path)
		return errors.Is(err, os.ErrNotExist)
	})
	if len(there) == 0 {
		return "", usagef("no migrations.yaml in this directory, and no %s: specify the file with --config FILE, or generate one with `migrator init --zookeeper HOST:PORT`", usual[len(usual)-1])
	}
	if there[0] != usual[0] || len(there) > 1 {
		fmt.Fprintf(cmd.ErrOrStderr(), "reading %s (use --config for another file)\n", there[0])
	}
	if len(there) > 1 {
		warnOfOtherConfig(cmd.ErrOrStderr(), there[0], there[1])
	}
	return there[0], nil
}

// loadSelectedConfig reads the file that a command without a service is about.
func loadSelectedConfig(cmd *cobra.Command, named string) (config.File, error) {
	path, err := chooseConfig(cmd, named, defaultConfigPaths())
	if err != nil {
		return config.File{}, err
	}
	return loadWithWarnings(cmd, path)
}

// loadWithWarnings is loadFile, with a word about secrets that may be copied wrongly: a login
// that fails tells nobody why.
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

// loadLogin reads the file of --command-config.
func loadLogin(stderr io.Writer, path string) (config.Credentials, error) {
	login, err := config.LoadLogin(path)
	if errors.Is(err, fs.ErrNotExist) {
		return login, usagef("%v", err)
	}
	printWarnings(stderr, path, login.Warnings)
	return login, err
}

// loadMigration finds the migration that a command without a service is about. Who
// names the file instead means the one in it.
func loadMigration(cmd *cobra.Command, named string, args []string) (config.Migration, error) {
	m, err := loadCluster(cmd, named, args, false)
	if err == nil && m.QuorumOnly {
		err = nothingToMigrate(m)
	}
	return m, err
}

func nothingToMigrate(m config.Migration) error {
	return usagef("%s has no `zookeeper`, so only `migrator quorum` and the dashboard can use it. To migrate it, add zookeeper.connect, such as zk1:2181,zk2:2181,zk3:2181/kafka", m.Name)
}

// loadCluster is loadMigration for clusters on KRaft too. Unless they are wanted, they do not stand in the way of the only migration.
func loadCluster(cmd *cobra.Command, named string, args []string, wanted bool) (config.Migration, error) {
	f, said, err := loadNamed(cmd, named, args)
	if err != nil {
		return config.Migration{}, err
	}
	return pickCluster(cmd, f, said, wanted)
}

// loadNamed loads the file, and returns the cluster's name if the argument is one.
func loadNamed(cmd *cobra.Command, named string, args []string) (config.File, string, error) {
	said := strings.Join(args, "")
	if named == "" && isConfig(said) {
		path, err := pathArgument(said)
		if err != nil {
			return config.File{}, "", err
		}
		named, said = path, ""
	}
	f, err := loadSelectedConfig(cmd, named)
	return f, said, err
}

func pickCluster(cmd *cobra.Command, f config.File, said string, wanted bool) (config.Migration, error) {
	all := f.Migrations
	if wanted || said != "" || len(all) == 0 {
		all = slices.Concat(all, f.Quorums)
	}
	var names []string
	for _, m := range all {
		names = append(names, m.Name)
	}
	name, err := pick(cmd, names, f.Path, said)
	if err != nil {
		return config.Migration{}, err
	}
	return f.WithDefaultPage(all[slices.Index(names, name)]), nil
}

// isConfig tells a file or folder from a name, which has no slash.
func isConfig(word string) bool {
	return strings.Contains(word, "/") || slices.Contains([]string{".yaml", ".yml"}, strings.ToLower(filepath.Ext(word)))
}

// forMigration is the run of a command about one migration of the service.
func forMigration(do func(cmd *cobra.Command, c *client.Client, name string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		return onMigration(cmd, args, func(c *client.Client, name string) error { return do(cmd, c, name) })
	}
}

// onMigration does something with the migration of the service that args name, or
// with its only one. A service that does not know the name has done nothing, so it
// may be asked again with the right one.
func onMigration(cmd *cobra.Command, args []string, do func(c *client.Client, name string) error) error {
	c, err := newClient(cmd)
	if err != nil {
		return err
	}
	said := strings.Join(args, "")
	if said != "" {
		err := do(c, said)
		var refusal *client.Refusal
		if !errors.As(err, &refusal) || refusal.Code != client.UnknownName {
			return err
		}
	}
	all, err := c.List(cmd.Context())
	if err != nil {
		return err
	}
	if said == "" && len(all) > 0 && all[0].Simulated {
		return do(c, all[0].Name) // the demo's other clusters are only for show
	}
	var names []string
	for _, s := range all {
		names = append(names, s.Name)
	}
	name, err := pick(cmd, names, "this service", said)
	if err != nil {
		return err
	}
	return do(c, name)
}

// pick finds the migration that is meant: the one of that name in any case of its
// letters, or the only one where none is named.
func pick(cmd *cobra.Command, names []string, where, said string) (string, error) {
	if slices.Contains(names, said) {
		return said, nil
	}
	meant := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return said != "" && !strings.EqualFold(name, said) })
	switch {
	case len(meant) == 1:
		return meant[0], nil
	case len(names) == 0:
		return "", usagef("%s has no migration", where)
	case said == "":
		return "", usagef("%s has %d migrations, %s: specify one, such as: %s %s", where, len(names), humanize.List(names, maxListed), cmd.CommandPath(), names[0])
	case cluster.Phase(said).Index() >= 0 && cmd.Flags().Lookup("phase") != nil:
		return "", usagef("no migration %q in %s; to show the plan of that phase, run: %s %s --phase %s", said, where, cmd.CommandPath(), names[0], said)
	default:
		return "", usagef("migration %q is not in %s, which has: %s", said, where, humanize.List(names, maxListed))
	}
}

// maxListed is how many names fit into a sentence.
const maxListed = 10
