package docgen

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Commands generates the CLI reference from the command tree.
func Commands(root *cobra.Command) string {
	p := newPage("Commands", "`migrator COMMAND --help` prints the same text, as does `man migrator-COMMAND` if the package is installed.")
	for _, g := range root.Groups() {
		var rows [][]string
		for _, c := range root.Commands() {
			if c.GroupID == g.ID {
				rows = append(rows, summary(c)...)
			}
		}
		p.paragraph("**" + strings.TrimSuffix(g.Title, ":") + "**")
		p.table([]string{"command", "description"}, rows)
	}
	p.paragraph("**Other commands**: `migrator version`, and `migrator completion` for bash, zsh, fish and PowerShell.")
	p.heading("Exit codes")
	p.paragraph("These codes apply to every command, unless the command's section gives them a different meaning.")
	p.table([]string{"code", "meaning"}, parseExitCodes(root.Long))
	p.heading("Global flags")
	p.flags(root.PersistentFlags())
	p.commands(root)
	return p.String()
}

// parseExitCodes parses the list "Exit codes: 0 done; 1 failed" in a help text.
func parseExitCodes(help string) [][]string {
	_, list, _ := strings.Cut(help, "Exit codes: ")
	var rows [][]string
	for _, entry := range strings.Split(strings.TrimSuffix(strings.Join(strings.Fields(list), " "), "."), "; ") {
		number, text, _ := strings.Cut(entry, " ")
		rows = append(rows, []string{number, text})
	}
	return rows
}

func summary(c *cobra.Command) [][]string {
	if c.Hidden {
		return nil
	}
	var rows [][]string
	if isRunnable(c) {
		path := c.CommandPath()
		rows = append(rows, []string{fmt.Sprintf("[`%s`](#%s)", path, strings.ReplaceAll(path, " ", "-")), c.Short})
	}
	for _, sub := range c.Commands() {
		rows = append(rows, summary(sub)...)
	}
	return rows
}

// isRunnable reports whether a command does more than group subcommands.
func isRunnable(c *cobra.Command) bool {
	return c.Runnable() && (c.Example != "" || !c.HasSubCommands())
}

func (p *page) commands(parent *cobra.Command) {
	for _, c := range parent.Commands() {
		if c.Hidden || c.Name() == "help" || c.Name() == "completion" {
			continue
		}
		if isRunnable(c) {
			p.command(c)
		}
		p.commands(c)
	}
}

func (p *page) command(c *cobra.Command) {
	p.heading(c.CommandPath())
	for _, alias := range c.Aliases {
		p.paragraph("Alias: `" + c.Parent().CommandPath() + " " + alias + "`")
	}
	use := c.CommandPath() + strings.TrimPrefix(c.Use, c.Name())
	p.code("text", use)
	description := c.Long
	if description == "" {
		description = strings.ToUpper(c.Short[:1]) + c.Short[1:] + "."
	}
	for _, part := range strings.Split(strings.Trim(description, "\n"), "\n\n") {
		if strings.HasPrefix(part, "  ") {
			p.code("text", dedent(part))
		} else {
			p.paragraph(escapeCell(part))
		}
	}
	p.flags(c.LocalNonPersistentFlags())
	if c.Example != "" {
		p.code("sh", dedent(c.Example))
	}
}

func dedent(text string) string {
	return strings.TrimPrefix(strings.ReplaceAll(text, "\n  ", "\n"), "  ")
}

func (p *page) flags(set *pflag.FlagSet) {
	var rows [][]string
	set.VisitAll(func(f *pflag.Flag) {
		if f.Hidden || f.Name == "help" || f.Name == "version" {
			return
		}
		value, meaning := pflag.UnquoteUsage(f)
		name := "--" + f.Name
		if value != "" {
			name += " " + valuePlaceholder(value)
		}
		defaultValue := f.DefValue
		if defaultValue == "false" || defaultValue == "[]" || defaultValue == "0" || defaultValue == "0s" {
			defaultValue = ""
		}
		rows = append(rows, []string{code(name), code(defaultValue), meaning})
	})
	if len(rows) > 0 {
		p.table([]string{"flag", "default", "description"}, rows)
	}
}

// valuePlaceholder converts a pflag type name into a placeholder such as TEXT.
func valuePlaceholder(kind string) string {
	switch kind {
	case "string", "strings", "stringArray":
		return "TEXT"
	case "int32Slice":
		return "IDS"
	case "duration":
		return "TIME"
	case "int", "int32", "uint", "float":
		return "NUMBER"
	}
	return strings.ToUpper(kind) // a placeholder from the flag's usage text
}
