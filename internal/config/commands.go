package config

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
)

// commands merges per key: a node may override stop alone.
func (c *checker) commands(s source, in filler, n *Node, m Migration) {
	controller := n.Role == cluster.Controller
	migrates := controller && !m.QuorumOnly
	crash := slices.Contains(m.Drill.Kinds, "crash")
	n.Commands = impliedCommands(*n)
	for _, cmd := range []struct {
		key    string
		of     func(rawCommands) texts
		to     *[]string
		needed bool
		why    string
	}{
		{"format", func(r rawCommands) texts { return r.Format }, &n.Commands.Format, migrates, "formats a controller's log directories with the cluster ID"},
		{"start", func(r rawCommands) texts { return r.Start }, &n.Commands.Start, true, "starts the node"},
		{"stop", func(r rawCommands) texts { return r.Stop }, &n.Commands.Stop, true, "stops the node cleanly"},
		{"running", func(r rawCommands) texts { return r.Running }, &n.Commands.Running, true, "exits with code 0 while the process exists, and with 1 to 4 otherwise"},
		{"kill", func(r rawCommands) texts { return r.Kill }, &n.Commands.Kill, migrates && crash, "kills a controller, because drill.kinds includes crash"},
		{"enable", func(r rawCommands) texts { return r.Enable }, &n.Commands.Enable, false, ""},
		{"disable", func(r rawCommands) texts { return r.Disable }, &n.Commands.Disable, false, ""},
	} {
		at, raw := s.texts("commands."+cmd.key, func(r rawSettings) texts { return cmd.of(r.Commands) })
		if !raw.set {
			if cmd.needed && *cmd.to == nil && !n.Access.IsManual() { // a person knows how
				c.addMissing(at, "the command (argument list) that %s", cmd.why)
			}
			continue
		}
		in.format = cmd.key == "format"
		*cmd.to = c.argv(at, raw, in)
		if in.format && migrates {
			c.initialControllers(at, *cmd.to, m.Quorum.Mode)
		}
	}
	if manager, ok := n.Manager(); ok && controller {
		n.Commands.Enable = either(n.Commands.Enable, manager.Enable())
		n.Commands.Disable = either(n.Commands.Disable, manager.Disable())
	}
}

func either(said, derived []string) []string {
	if len(said) > 0 {
		return said
	}
	return derived
}

// initialControllers: a dynamic quorum's folders are formatted with its first
// voters (KIP-853), and a static one's refuse to be.
func (c *checker) initialControllers(at string, argv []string, mode string) {
	named := slices.ContainsFunc(argv, func(a string) bool { return strings.Contains(a, "{initial_controllers}") })
	switch {
	case len(argv) == 0:
	case mode == "dynamic" && !named:
		c.add(at, "quorum.mode is dynamic, which requires the initial voters at format time: add \"--initial-controllers={initial_controllers}\"")
	case mode == "static" && named:
		c.add(at, "quorum.mode is static, which must be formatted without {initial_controllers}")
	}
}

func (c *checker) argv(at string, raw texts, in filler) []string {
	argv, ok := c.argvList(at, raw, "an argument list such as [systemctl, start, kafka]; commands do not run in a shell")
	switch {
	case !ok:
		return nil
	case len(argv) == 0:
		c.add(at, "empty: a command needs a program")
		return nil
	case argv[0] == "":
		c.add(at+"[0]", "empty: the first element must be the program")
	}
	c.arguments(at, argv)
	out, words := make([]string, 0, len(argv)), shellWords{argv, in.node.Access.Argv, nodeNames}
	if in.format {
		words.fills = fillable
	}
	for i, a := range argv {
		here := fmt.Sprintf("%s[%d]", at, i)
		if wrong := words.in(i); wrong != "" {
			c.add(here, "%s", wrong)
		} else {
			a = in.fill(here, a)
		}
		out = append(out, a)
	}
	return out
}

// argvList is list for a command: a single word stands for itself, and a whole command
// line is shown as the list that it means.
func (c *checker) argvList(at string, raw texts, say string) ([]string, bool) {
	if raw.one == nil || raw.one.not != "" || raw.one.value == "" || configgen.LooksSecret(raw.one.value) {
		return c.items(at, raw, say)
	}
	line := strings.TrimSpace(raw.one.value)
	switch {
	case yes(line), no(line), folded(line) == "none":
		c.add(at, "%q is not a command: omit the key if there is none, or write %s", line, say)
		return nil, false
	case len(strings.Fields(line)) == 1:
		return []string{line}, true
	}
	c.add(at, "a command must be an argument list, because it does not run in a shell: write %s", shellWords{argv: []string{line}}.split(0))
	return nil, false
}

// nodeNames are the placeholders that every command of a node may have.
var nodeNames = []string{"{id}", "{host}", "{rack}", "{port}", "{properties}"}

var fillable = append([]string{"{cluster_id}", "{metadata_version}", "{initial_controllers}"}, nodeNames...)

// jaasTemplate is a JAAS config whose passwords are all actions of a Go template, as kubectl fills them in.
var jaasTemplate = regexp.MustCompile(`[\w.]+LoginModule required( username="[\w.@-]+"| \w+="\{\{index \.data "[\w.-]+" \| base64decode\}\}")+;`)

// arguments are seen by every user of the machine, and by whoever reads a plan.
func (c *checker) arguments(at string, argv []string) {
	for i, a := range argv {
		here := fmt.Sprintf("%s[%d]", at, i)
		if strings.ContainsRune(a, 0) {
			c.add(here, "contains a NUL byte, which is not allowed in an argument")
		}
		if configgen.LooksSecret(jaasTemplate.ReplaceAllString(a, "")) {
			c.add(here, "appears to contain a secret, which would be visible in plans and process lists: have the program read it from a file or an environment variable")
		}
	}
}

// placeholder is a name in braces. ${...} belongs to Kafka's config providers, %{...}
// mostly to curl, and {{end}} to the templates of docker.
var placeholder = regexp.MustCompile(`[$%]?\{[A-Za-z_][A-Za-z0-9_-]*\}|\{\{(?:end|else|break|continue)\}\}`)

// ofOthers says whether what looks like a placeholder is for the program that gets it.
func ofOthers(p string, known []string) bool {
	return p[0] == '$' || strings.HasPrefix(p, "{{") || p[0] == '%' && !slices.Contains(known, p[1:])
}

// filler replaces placeholders by what is known of one node.
type filler struct {
	c               *checker
	node            *Node
	nodeAt          string
	propertiesKnown bool
	format          bool
	hushed          bool // a secret is filled: no problem quotes it
}

func (f filler) fillAll(at string, in []string) []string {
	out := make([]string, 0, len(in))
	for i, s := range in {
		out = append(out, f.fill(fmt.Sprintf("%s[%d]", at, i), s))
	}
	return out
}

// unclosed is a placeholder without its second brace. That of {id, state}, for jq, comes later.
var unclosed = regexp.MustCompile(`(\{(?:id|host|rack|port|properties|cluster_id|metadata_version|initial_controllers))(?:$|[/.@:,-][^{}]*(?:$|\{))`)

func (f filler) fill(at, s string) string {
	if found := unclosed.FindStringSubmatch(s); found != nil && !f.hushed {
		f.c.add(at, "a } is missing after %s", found[1])
	}
	return placeholder.ReplaceAllStringFunc(s, func(p string) string {
		if ofOthers(p, fillable) {
			return p
		}
		if p[0] == '%' {
			return "%" + f.fill(at, p[1:])
		}
		switch p {
		case "{id}":
			return strconv.Itoa(int(f.node.ID))
		case "{host}":
			return f.node.Host
		case "{rack}":
			if f.node.Rack == "" {
				f.c.addMissing(f.nodeAt+".rack", "%s uses {rack}", at)
			}
			return f.node.Rack
		case "{port}":
			if f.node.Role != cluster.Controller {
				f.c.add(at, "{port} is the controller listener port and is not available for brokers")
			}
			return strconv.Itoa(f.node.Port)
		case "{properties}":
			if !f.propertiesKnown {
				f.c.add(at, "{properties} cannot be used in `properties` itself")
			}
			return f.node.Properties
		case "{cluster_id}", "{metadata_version}", "{initial_controllers}":
			if !f.format {
				f.c.add(at, "%s is available only in commands.format", p)
			}
			return p
		}
		shown := p
		if f.hushed {
			shown = "{...}"
		}
		f.c.add(at, "unknown placeholder %s: use {id}, {host}, {rack}, {properties}, {port}, or in format also {cluster_id}, {metadata_version}, {initial_controllers}", shown)
		return p
	})
}

// localCommand reads a command that runs on the service's host.
func (c *checker) localCommand(at string, raw texts, hint string) []string {
	argv, ok := c.argvList(at, raw, hint)
	if ok && (len(argv) == 0 || argv[0] == "") {
		c.add(at, "empty: a command needs a program")
	}
	c.arguments(at, argv)
	return argv
}
