package draft

import (
	"cmp"
	"path"
	"slices"

	"migrator/internal/config"
)

// Node is a running broker as its machine shows it. Folders and files have the
// names that the machine gives them, also where a container has others.
type Node struct {
	Access     config.Access
	Sudo       bool   // whoever asks there is not root, and sudo lets him be
	User       string // as whom it runs
	Properties string // the file that it was started with
	Typed      string // the same as its command line has it; empty where that means several brokers
	Logs       []string
	LogDirs    []string
	Version    string // by the name of its jar
	// Link is the symlink through which it reaches its installation, LinkTarget; empty if there is none.
	Link, LinkTarget string
	Storage          string   // the tool that formats folders
	Starter          string   // Kafka's own start script
	Variables        []string // NAME=VALUE, with which that script starts the same again
	Unit             Unit
	Container        Container
}

// Unit is one of systemd; the zero one is none.
type Unit struct {
	Name string // without .service
	Text string // as systemctl cat shows it
}

// Container is one of docker or podman; the zero one is none.
type Container struct {
	Program    string
	Name       string
	Image      string
	Properties string // as it is called inside
	LogDirs    []string
	Storage    string
	Options    []string // of create, for another one like it
	Runs       []string
}

// Place is a machine that a controller may stand on.
type Place struct {
	Unit Unit   // one that starts a controller there already
	Why  string // nobody could look
}

// entry is one key of a node in migrations.yaml.
type entry struct {
	key   string
	words []string
	list  bool
	flow  bool   // the only word is YAML already
	note  string // where it was seen, or why it is a guess
}

const commands = "commands."

func (n Node) entries() []entry {
	out := []entry{{key: "access", words: []string{accessText(n.Access)}, flow: true, note: "the access that init used"}}
	if n.Properties != "" {
		out = append(out, entry{key: "properties", words: []string{n.Properties}, note: "from the running broker's command line"})
	}
	if n.User != "" && n.User != "root" && n.Unit.Name == "" && n.Container.Name == "" {
		out = append(out, entry{key: "user", words: []string{n.User}, note: "the user of the running broker"})
	}
	out = append(out, n.logs()...)
	if n.Container.Name != "" {
		out = append(out, entry{key: "log_dirs", words: n.LogDirs, list: true, note: "the host paths of the container's log.dirs"})
	}
	return append(out, n.commands()...)
}

// logs are files, else what the manager keeps of the process's output.
func (n Node) logs() []entry {
	e := entry{key: "logs", list: true}
	switch {
	case len(n.Logs) > 0:
		e.words, e.note = n.Logs, "the log files that the running broker has open"
	case n.Unit.Name != "":
		e.words, e.note = []string{"journalctl", "-u", n.Unit.Name, "-o", "cat", "-f", "-n", "0"}, "no log file was found, so this follows the unit's journal"
	case n.Container.Name != "":
		e.words, e.note = []string{n.Container.Program, "logs", "-f", "--tail=0", n.Container.Name}, "no log file was found, so this follows the container's output"
	default:
		return nil
	}
	return []entry{e}
}

// commands go through what started the process.
func (n Node) commands() []entry {
	argv := func(key, note string, words ...string) entry {
		return entry{key: commands + key, words: words, list: true, note: note}
	}
	become := []string{}
	if n.Sudo {
		become = []string{"sudo", "-n"}
	}
	through := func(program string, words ...string) []string { return slices.Concat(become, []string{program}, words) }
	switch {
	case n.Unit.Name != "":
		unit := n.Unit.Name
		return []entry{
			argv("start", "the unit of the running broker", through("systemctl", "start", unit)...),
			argv("stop", "", through("systemctl", "stop", unit)...),
			argv("running", "", "systemctl", "is-active", "--quiet", unit),
			argv("kill", "", through("systemctl", "kill", "--signal=KILL", unit)...),
		}
	case n.Container.Name != "":
		program, name := n.Container.Program, n.Container.Name
		// The engine's own failure exits 1 too, which would mean "stopped".
		const isUp = `up=$(` + `"$1" ps -q --filter "name=^$0$") || exit 9; test -n "$up"`
		return []entry{
			argv("start", "the container of the running broker", program, "start", name),
			argv("stop", "waits five minutes instead of the default ten seconds", program, "stop", "--time=300", name),
			argv("running", "", "sh", "-c", isUp, name, program),
			argv("kill", "", program, "kill", name),
		}
	case n.Typed != "":
		return n.processCommands(argv, through)
	}
	return nil
}

// processCommands are for a process that nothing manages. The brackets keep the
// pattern from finding the command that looks for it.
func (n Node) processCommands(argv func(key, note string, words ...string) entry, through func(string, ...string) []string) []entry {
	its := "[.]Kafka {properties}"
	if n.Typed != n.Properties {
		its = "[.]Kafka (" + n.Typed + "|{properties})" // as it runs now, and after a start
	}
	out := []entry{
		argv("stop", "no service manager was found, so this signals the process directly", through("pkill", "-TERM", "-f", its)...),
		argv("running", "", "pgrep", "-f", its),
		argv("kill", "", through("pkill", "-KILL", "-f", its)...),
	}
	if n.Starter == "" {
		return out
	}
	start := []string{n.Starter, "-daemon", "{properties}"}
	if len(n.Variables) > 0 {
		start = slices.Concat([]string{"env"}, n.Variables, start)
	}
	if n.User != "" && n.User != "root" {
		start = slices.Concat([]string{"runuser", "-u", n.User, "--"}, start)
	}
	return append([]entry{argv("start", Check+" no service manager was found, so this uses Kafka's script with the observed variables", through(start[0], start[1:]...)...)}, out...)
}

// Check begins the note of what was guessed.
const Check = "CHECK:"

func accessText(a config.Access) string {
	p := pairs{"kind: " + a.Kind}
	if a.Kind == config.OverSSH {
		p = p.text("user", a.SSH.User).text("key_file", a.SSH.KeyFile)
		if len(a.SSH.Become) > 0 {
			p = append(p, "become: "+flow(a.SSH.Become))
		}
	}
	return p.String()
}

// typical is what the nodes have in common, with {id} and {host} where they differ
// by these. What only some have, their own entries say.
func typical(list []Broker) Node {
	var found []Broker
	for _, b := range list {
		if b.Node != nil {
			found = append(found, b)
		}
	}
	if len(found) == 0 {
		return Node{}
	}
	common := func(of func(Node) []string) []string {
		said := make([]own, 0, len(found))
		for _, b := range found {
			said = append(said, own{b.ID, b.Host, of(*b.Node)})
		}
		return template(said)
	}
	one := func(of func(Node) string) string {
		words := common(func(n Node) []string { return []string{of(n)} })
		return words[0]
	}
	out := *found[0].Node // access and programs: a difference is an entry of the node
	out.Properties = one(func(n Node) string { return n.Properties })
	out.Typed = one(func(n Node) string { return n.Typed })
	out.Logs = common(func(n Node) []string { return n.Logs })
	out.Variables = common(func(n Node) []string { return n.Variables })
	out.LogDirs = common(func(n Node) []string { return n.LogDirs })
	out.Version = one(func(n Node) string { return n.Version })
	out.Starter = one(func(n Node) string { return n.Starter })
	out.Link = one(func(n Node) string { return n.Link })
	out.LinkTarget = one(func(n Node) string { return n.LinkTarget })
	out.Unit.Name = one(func(n Node) string { return n.Unit.Name })
	out.Container.Name = one(func(n Node) string { return n.Container.Name })
	out.Container.Properties = one(func(n Node) string { return n.Container.Properties })
	out.Container.Options = common(func(n Node) []string { return n.Container.Options })
	out.Container.Runs = common(func(n Node) []string { return n.Container.Runs })
	out.Container.LogDirs = common(func(n Node) []string { return n.Container.LogDirs })
	return out
}

// versions are those that the brokers run, the oldest first.
func versions(list []Broker) []string {
	var out []string
	for _, b := range list {
		if b.Node != nil && b.Node.Version != "" {
			out = append(out, b.Node.Version)
		}
	}
	slices.SortFunc(out, func(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) })
	return slices.Compact(out)
}

func dirOf(files []string) string {
	if len(files) == 0 || !path.IsAbs(files[0]) {
		return ""
	}
	return path.Dir(files[0])
}
