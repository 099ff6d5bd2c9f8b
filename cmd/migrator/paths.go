package main

import (
	"os"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"migrator/internal/base/homedir"
)

// pathValue is a flag value that names a local file or directory.
type pathValue string

func (p *pathValue) String() string { return string(*p) }

// Set expands a leading ~, which the shell does not do in --data=~/x.
func (p *pathValue) Set(arg string) error {
	path, err := homedir.Path(arg)
	if err == nil {
		*p = pathValue(path)
	}
	return err
}

// Type makes --help and viper treat the flag as a string.
func (p *pathValue) Type() string { return "string" }

// pathVar is pflag's StringVar for a path.
func pathVar(flags *pflag.FlagSet, to *string, name, value, usage string) {
	*to = value
	flags.Var((*pathValue)(to), name, usage)
}

// firstPath returns the path in the first argument. It returns a usage error if the path and the
// name appear to be swapped.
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

// pathArgument expands a leading ~ in a positional argument.
func pathArgument(arg string) (string, error) {
	path, err := homedir.Path(arg)
	if err != nil {
		return "", usagef("%v", err)
	}
	return path, nil
}
