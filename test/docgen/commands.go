package docgen

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Commands is the page about the command line, made from the tree of its commands.
func Commands(root *cobra.Command) string {
	p := begin("Commands", "`migrator COMMAND --help` prints the same text, as does `man migrator-COMMAND` if the package is installed.")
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
	p.table([]string{"code", "meaning"}, exits(root.Long))
	p.heading("Global flags")
	p.flags(root.PersistentFlags())
	p.commands(root)
	return p.String()
}

// exits reads the list "Exit codes: 0 done; 1 failed" of the program's own help.
func exits(help string) [][]string {
	_, list, _ := strings.Cut(help, "Exit codes: ")
	var rows [][]string
	for _, one := range strings.Split(strings.TrimSuffix(strings.Join(strings.Fields(list), " "), "."), "; ") {
		number, text, _ := strings.Cut(one, " ")
		rows = append(rows, []string{number, text})
	}
	return rows
}

func summary(c *cobra.Command) [][]string {
	if c.Hidden {
		return nil
	}
	var rows [][]string
	if runs(c) {
		path := c.CommandPath()
		rows = append(rows, []string{fmt.Sprintf("[`%s`](#%s)", path, strings.ReplaceAll(path, " ", "-")), c.Short})
	}
	for _, sub := range c.Commands() {
		rows = append(rows, summary(sub)...)
	}
	return rows
}

// runs tells a command from a mere name before others.
func runs(c *cobra.Command) bool { return c.Runnable() && (c.Example != "" || !c.HasSubCommands()) }

func (p *page) commands(parent *cobra.Command) {
	for _, c := range parent.Commands() {
		if c.Hidden || c.Name() == "help" || c.Name() == "completion" {
			continue
		}
		if runs(c) {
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
	said := c.Long
	if said == "" {
		said = strings.ToUpper(c.Short[:1]) + c.Short[1:] + "."
	}
	for _, part := range strings.Split(strings.Trim(said, "\n"), "\n\n") {
		if strings.HasPrefix(part, "  ") {
			p.code("text", outdented(part))
		} else {
			p.paragraph(cell(part))
		}
	}
	p.flags(c.LocalNonPersistentFlags())
	if c.Example != "" {
		p.code("sh", outdented(c.Example))
	}
}

func outdented(text string) string {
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
			name += " " + valueInWords(value)
		}
		unless := f.DefValue
		if unless == "false" || unless == "[]" || unless == "0" || unless == "0s" {
			unless = ""
		}
		rows = append(rows, []string{code(name), code(unless), meaning})
	})
	if len(rows) > 0 {
		p.table([]string{"flag", "default", "description"}, rows)
	}
}

// valueInWords is what pflag calls a type, for people.
func valueInWords(kind string) string {
	switch kind {
	case "string", "strings", "stringArray":
		return "TEXT"
	case "duration":
		return "TIME"
	case "int", "int32", "uint", "float":
		return "NUMBER"
	}
	return strings.ToUpper(kind) // the flag's own word for it
}
