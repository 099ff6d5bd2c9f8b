package main

import (
	"os"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"migrator/internal/base/homedir"
)

// pathValue is a flag that names a file or a folder of this machine.
type pathValue string

func (p *pathValue) String() string { return string(*p) }

// Set is there because a shell leaves the ~ of --data=~/x as it is.
func (p *pathValue) Set(said string) error {
	path, err := homedir.Path(said)
	if err == nil {
		*p = pathValue(path)
	}
	return err
}

// Type is what --help and viper take it for.
func (p *pathValue) Type() string { return "string" }

// pathVar is pflag's StringVar for a path.
func pathVar(flags *pflag.FlagSet, to *string, name, value, usage string) {
	*to = value
	flags.Var((*pathValue)(to), name, usage)
}

// firstPath is the path before the names, and says so to whom took it the other way round.
func firstPath(cmd *cobra.Command, args []string) (string, error) {
	if len(args) > 1 && !exists(args[0]) && exists(args[1]) {
		return "", usageWithExample(cmd, "specify the file first, then the name")
	}
	return pathArgument(args[0])
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// pathArgument is a path that stands by itself.
func pathArgument(said string) (string, error) {
	path, err := homedir.Path(said)
	if err != nil {
		return "", usagef("%v", err)
	}
	return path, nil
}
