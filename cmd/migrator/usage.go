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

// explain puts our words in place of cobra's wherever a command line makes no sense:
// what is wrong with it, and what to write.
func installArgChecks(c *cobra.Command) {
	fits := c.Args
	c.Args = func(cmd *cobra.Command, args []string) error { return checkArgs(cmd, args, fits) }
	for _, sub := range c.Commands() {
		installArgChecks(sub)
	}
}

func checkArgs(cmd *cobra.Command, args []string, fits cobra.PositionalArgs) error {
	// Left out, a name means the only migration. A script whose variable is empty does not.
	if slices.ContainsFunc(args, func(a string) bool { return strings.TrimSpace(a) == "" }) {
		return usageWithExample(cmd, "an argument is empty, possibly because a shell variable is not set")
	}
	if fits == nil || fits(cmd, args) == nil {
		return missingFlags(cmd)
	}
	for _, a := range args {
		if strings.HasPrefix(a, "–") || strings.HasPrefix(a, "—") {
			return usagef("%q begins with a long dash, which word processors substitute for two hyphens: use --%s", a, strings.TrimLeft(a, "–—-"))
		}
	}
	if most := maxArgs(cmd, fits); len(args) > most {
		if most == 0 && cmd.HasAvailableSubCommands() {
			return unknownCommand(cmd, args[0])
		}
		if flag := truncatedListFlag(cmd); flag != "" {
			return usagef("--%s ends with a comma, so a space separated its value from %q: remove the space, or quote the whole value", flag, args[most])
		}
		return usageWithExample(cmd, fmt.Sprintf("unexpected argument %q", args[most]))
	}
	return usageWithExample(cmd, "an argument is missing")
}

// maxArgs asks the command itself: cobra's checks only count.
func maxArgs(cmd *cobra.Command, fits cobra.PositionalArgs) int {
	most := 0
	for n := 1; n <= 3; n++ {
		if fits(cmd, make([]string, n)) == nil {
			most = n
		}
	}
	return most
}

// truncatedListFlag is a flag whose list goes on in the next argument.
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

// missingFlags says what cobra would say next, with what the flag is for.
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

// usageWithExample ends a complaint with how the command is written, and an example.
func usageWithExample(cmd *cobra.Command, what string) error {
	text := fmt.Sprintf("%s: %s.\n  usage    %s", commandPath(cmd), what, strings.TrimSuffix(cmd.UseLine(), " [flags]"))
	if example, _, _ := strings.Cut(strings.TrimSpace(cmd.Example), "\n"); example != "" {
		text += "\n  example  " + example
	}
	return &usageError{text}
}

// flagError is a flag that does not exist, or whose value is none.
func flagError(cmd *cobra.Command, err error) error {
	var unknown *pflag.NotExistError
	var empty *pflag.ValueRequiredError
	var wrong *pflag.InvalidValueError
	switch {
	case errors.As(err, &unknown):
		return unknownFlag(cmd, unknown)
	case errors.As(err, &empty):
		return usageWithExample(cmd, fmt.Sprintf("--%s needs a value: %s", empty.GetFlag().Name, empty.GetFlag().Usage))
	case errors.As(err, &wrong):
		return usagef("--%s %q: %s", wrong.GetFlag().Name, wrong.GetValue(), expectedValue(wrong))
	default:
		return usagef("%v", err)
	}
}

// expectedValue says what a flag takes: the reasons that Go gives are about its own functions.
func expectedValue(wrong *pflag.InvalidValueError) string {
	switch wrong.GetFlag().Value.Type() {
	case "duration":
		return "specify a duration such as 90s, 30m or 2h"
	case "int", "int32", "uint64":
		return "specify an integer such as 3"
	case "float64":
		return "specify a number such as 2.5"
	case "bool":
		return "this flag takes no value"
	default:
		return wrong.Unwrap().Error()
	}
}

func unknownFlag(cmd *cobra.Command, fault *pflag.NotExistError) error {
	name, typed := fault.GetSpecifiedName(), "--"+fault.GetSpecifiedName()
	if short := fault.GetSpecifiedShortnames(); short != "" { // -config is read as -c -o -n -f -i -g
		name, _, _ = strings.Cut(short, "=")
		typed = "-" + name
	}
	flags := cmd.Flags()
	if words := flags.Args(); cmd.HasSubCommands() && cmd.Use == cmd.Name() && len(words) > 0 { // `undo --to load`: the command is wrong, not its flag
		return unknownCommand(cmd, words[0])
	}
	what := fmt.Sprintf("%s has no flag %s", commandPath(cmd), typed)
	switch near := suggestFlags(cmd, name); {
	case name == "config" && flags.Lookup("server") != nil: // --confirm would be near
		return usagef("%s: this command queries the service, which has its own migrations.yaml. Omit %s", what, typed)
	case name == "server" && flags.Lookup("config") != nil:
		return usagef("%s: this command reads migrations.yaml directly and does not use the service. Omit %s", what, typed)
	case slices.Contains([]string{"name", "migration", "cluster"}, name) && strings.Contains(cmd.Use, "NAME"):
		return usageWithExample(cmd, what+": pass the name as an argument")
	case len(near) > 0:
		return usagef("%s: did you mean %s?", what, strings.Join(near, " or "))
	case !cmd.HasParent():
		return usagef("the flag %s must follow a command: `migrator --help` lists the commands", typed)
	}
	if others := commandsWithFlag(cmd.Root(), name); len(others) > 0 {
		return usagef("%s: it belongs to %s", what, humanize.List(others, maxListed))
	}
	return usagef("%s: `%s --help` lists its flags", what, cmd.CommandPath())
}

// suggestFlags lets cobra judge which flags are near, as it does for commands.
func suggestFlags(cmd *cobra.Command, name string) []string {
	flags := &cobra.Command{SuggestionsMinimumDistance: maxEditDistance(name)}
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		flags.AddCommand(&cobra.Command{Use: "--" + f.Name, Run: func(*cobra.Command, []string) {}})
	})
	return flags.SuggestionsFor("--" + name)
}

func commandsWithFlag(root *cobra.Command, flag string) []string {
	var out []string
	eachCommand(root, func(c *cobra.Command) {
		if !isHidden(c) && c.LocalNonPersistentFlags().Lookup(flag) != nil {
			out = append(out, "`"+c.CommandPath()+"`")
		}
	})
	return out
}
