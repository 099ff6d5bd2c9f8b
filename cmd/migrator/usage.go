package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/humanize"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// installArgChecks replaces cobra's argument errors with messages that state the problem and the
// correct usage.
func installArgChecks(c *cobra.Command) {
	validate := c.Args
	c.Args = func(cmd *cobra.Command, args []string) error { return checkArgs(cmd, args, validate) }
}

func checkArgs(cmd *cobra.Command, args []string, validate cobra.PositionalArgs) error {
	// An omitted name selects the only migration. An unset variable in a script must not do that.
	if slices.ContainsFunc(args, func(a string) bool { return strings.TrimSpace(a) == "" }) {
		return usageWithExample(cmd, "an argument is empty, possibly because a shell variable is not set")
	}
	if validate == nil || validate(cmd, args) == nil {
		return missingFlags(cmd)
	}
	for _, a := range args {
		if strings.HasPrefix(a, "–") || strings.HasPrefix(a, "—") {
			return usagef("%q begins with a long dash, which word processors substitute for two hyphens: use --%s", a, strings.TrimLeft(a, "–—-"))
		}
	}
	if limit := maxArgs(cmd, validate); len(args) > limit {
		if limit == 0 && cmd.HasAvailableSubCommands() {
			return unknownCommand(cmd, args[0])
		}
		if flag := truncatedListFlag(cmd); flag != "" {
			return usagef("--%s ends with a comma, so a space separated its value from %q: remove the space, or quote the whole value", flag, args[limit])
		}
		return usageWithExample(cmd, fmt.Sprintf("unexpected argument %q", args[limit]))
	}
	return usageWithExample(cmd, "an argument is missing")
}

// maxArgs finds the maximum number of arguments by probing the validator. This works because
// cobra's validators only count arguments.
func maxArgs(cmd *cobra.Command, validate cobra.PositionalArgs) int {
	limit := 0
	for n := 1; n <= 3; n++ {
		if validate(cmd, make([]string, n)) == nil {
			limit = n
		}
	}
	return limit
}

// truncatedListFlag returns the name of a flag whose value ends with a comma, which suggests that
// the list continues in the next argument.
func truncatedListFlag(cmd *cobra.Command) string {
	name := ""
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if strings.HasSuffix(strings.TrimSuffix(f.Value.String(), "]"), ",") {
			name = f.Name
		}
	})
	return name
}

func requireFlags(cmd *cobra.Command, names ...string) {
	for _, name := range names {
		if err := cmd.MarkFlagRequired(name); err != nil {
			panic(err) // the command has no such flag
		}
	}
}

// missingFlags reports missing required flags before cobra does, and includes their descriptions.
func missingFlags(cmd *cobra.Command) error {
	var missing []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if len(f.Annotations[cobra.BashCompOneRequiredFlag]) > 0 && !f.Changed {
			missing = append(missing, fmt.Sprintf("--%s (%s)", f.Name, f.Usage))
		}
	})
	if len(missing) == 0 {
		return nil
	}
	return usageWithExample(cmd, "missing "+strings.Join(missing, " and "))
}

// usageWithExample returns a usage error that ends with the command's usage line and an example.
func usageWithExample(cmd *cobra.Command, message string) error {
	text := fmt.Sprintf("%s: %s.\n  usage    %s", commandPath(cmd), message, strings.TrimSuffix(cmd.UseLine(), " [flags]"))
	if example, _, _ := strings.Cut(strings.TrimSpace(cmd.Example), "\n"); example != "" {
		text += "\n  example  " + example
	}
	return &usageError{text}
}

// flagError explains an unknown flag, or a missing or invalid flag value.
func flagError(cmd *cobra.Command, err error) error {
	var unknown *pflag.NotExistError
	var empty *pflag.ValueRequiredError
	var invalid *pflag.InvalidValueError
	switch {
	case errors.As(err, &unknown):
		return unknownFlag(cmd, unknown)
	case errors.As(err, &empty):
		return usageWithExample(cmd, fmt.Sprintf("--%s needs a value: %s", empty.GetFlag().Name, empty.GetFlag().Usage))
	case errors.As(err, &invalid):
		return usagef("--%s %q: %s", invalid.GetFlag().Name, invalid.GetValue(), expectedValue(invalid))
	default:
		return usagef("%v", err)
	}
}

// expectedValue describes the values that a flag accepts. Go's parse errors name Go functions,
// which does not help users.
func expectedValue(invalid *pflag.InvalidValueError) string {
	switch invalid.GetFlag().Value.Type() {
	case "duration":
		return "specify a duration such as 90s, 30m or 2h"
	case "int", "int32", "uint64":
		return "specify an integer such as 3"
	case "int32Slice":
		return "specify node IDs such as 3001,3002"
	case "float64":
		return "specify a number such as 2.5"
	case "bool":
		return "this flag takes no value"
	default:
		return invalid.Unwrap().Error()
	}
}

func unknownFlag(cmd *cobra.Command, notExist *pflag.NotExistError) error {
	name, typed := notExist.GetSpecifiedName(), "--"+notExist.GetSpecifiedName()
	if short := notExist.GetSpecifiedShortnames(); short != "" { // -config is read as -c -o -n -f -i -g
		name, _, _ = strings.Cut(short, "=")
		typed = "-" + name
	}
	if err := unknownSubcommand(cmd); err != nil { // `undo --to load`: the command is wrong, not its flag
		return err
	}
	flags := cmd.Flags()
	message := fmt.Sprintf("%s has no flag %s", commandPath(cmd), typed)
	switch similar := suggestFlags(cmd, name); {
	case name == "config" && flags.Lookup("server") != nil && flags.Lookup("config") == nil: // the suggestion would otherwise be --confirm
		return usagef("%s: this command queries the service, which has its own migrations.yaml. Omit %s", message, typed)
	case name == "server" && flags.Lookup("config") != nil:
		return usagef("%s: this command reads migrations.yaml directly and does not use the service. Omit %s", message, typed)
	case slices.Contains([]string{"name", "migration", "cluster"}, name) && strings.Contains(cmd.Use, "NAME"):
		return usageWithExample(cmd, message+": pass the name as an argument")
	case len(similar) > 0:
		return usagef("%s: did you mean %s?", message, strings.Join(similar, " or "))
	case !cmd.HasParent():
		return usagef("the flag %s must follow a command: `migrator --help` lists the commands", typed)
	}
	if others := commandsWithFlag(cmd.Root(), name); len(others) > 0 {
		return usagef("%s: it belongs to %s", message, humanize.List(others, maxListed))
	}
	if commands := commandsAbout(cmd.Root(), name); len(commands) > 0 {
		return usagef("%s: `%s --help` lists its flags. Did you mean:%s", message, cmd.CommandPath(), listCommands(commands))
	}
	return usagef("%s. Its flags are:\n%s", message, strings.TrimRight(cmd.LocalFlags().FlagUsages(), "\n"))
}

// suggestFlags finds similar flag names by reusing cobra's command suggestions.
func suggestFlags(cmd *cobra.Command, name string) []string {
	flags := &cobra.Command{SuggestionsMinimumDistance: maxEditDistance(name)}
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		flags.AddCommand(&cobra.Command{Use: "--" + f.Name, Run: func(*cobra.Command, []string) {}})
	})
	return flags.SuggestionsFor("--" + name)
}

func commandsWithFlag(root *cobra.Command, flag string) []string {
	var out []string
	for _, c := range findCommands(root, func(c *cobra.Command) bool { return c.LocalNonPersistentFlags().Lookup(flag) != nil }) {
		out = append(out, "`"+c.CommandPath()+"`")
	}
	return out
}
