package draft

import (
	"cmp"
	"path"
	"slices"

	"migrator/internal/config"
)

// Node describes a running broker or an existing controller as observed on its host. Paths are host
// paths, even if the node runs in a container.
type Node struct {
	Controller  bool
	Access      config.Access
	Sudo        bool   // the login user is not root but can use sudo
	User        string // the user that the process runs as
	Properties  string // the file that it was started with
	Typed       string // that file as written on the command line; empty if it matches several brokers
	Logs        []string
	LogDirs     []string
	MetadataDir string // metadata.log.dir of a controller, as its process sees it
	Version     string // from the name of its JAR
	// Link is the symlink to the broker's installation, and LinkTarget is its target. Both are
	// empty if there is no symlink.
	Link, LinkTarget string
	Storage          string   // the tool that formats log directories
	Starter          string   // Kafka's own start script
	Variables        []string // NAME=VALUE pairs that the script needs to reproduce the process; they can contain secrets
	Process          Process
	Credentials      Credentials
	InitScript       string // a SysV script that finds the broker by the name of Kafka's main class
	Systemd          bool   // the host runs systemd, and init has root access to it
	Unit             Unit
	Container        Container
}

// Unit is a systemd unit. The zero value means no unit.
type Unit struct {
	Name string // without .service
	Text string // as systemctl cat shows it
}

// Container is a Docker or Podman container. The zero value means no container.
type Container struct {
	Program    string
	Name       string
	Image      string
	Properties string // the path inside the container
	LogDirs    []string
	Storage    string
	Options    []string // the options that create an equivalent container
	Runs       []string
}

// Place is a candidate host for a controller.
type Place struct {
	Unit Unit   // an existing controller unit on the host
	Why  string // why the host could not be inspected

	ZooKeeper string // the unit of its ZooKeeper server
	Access    config.Access
}

// entry is one key of a node in migrations.yaml.
type entry struct {
	key   string
	words []string
	list  bool
	flow  bool   // words[0] is already formatted as YAML
	note  string // the source of the value, or why it is a guess
}

const commandPrefix = "commands."

func (n Node) entries() []entry {
	out := []entry{{key: "access", words: []string{accessText(n.Access)}, flow: true, note: "the access that init used"}}
	if n.Properties != "" {
		out = append(out, entry{key: "properties", words: []string{n.Properties}, note: "from " + n.subject() + "'s command line"})
	}
	if n.User != "" && n.User != "root" && n.Unit.Name == "" && n.Container.Name == "" {
		out = append(out, entry{key: "user", words: []string{n.User}, note: "the user of " + n.subject()})
	}
	out = append(out, n.logEntries()...)
	if n.Container.Name != "" {
		out = append(out, entry{key: "log_dirs", words: n.LogDirs, list: true, note: "the host paths of the container's log.dirs"})
	}
	if n.Controller {
		out = append(out, n.storageEntries()...)
	}
	return append(out, n.commandEntries()...)
}

// subject names the node in the notes on its values.
func (n Node) subject() string {
	if n.Controller {
		return "the controller"
	}
	return "the running broker"
}

// logEntries returns the log files, or else a command that follows the process's output through its
// service manager.
func (n Node) logEntries() []entry {
	e := entry{key: "logs", list: true}
	switch {
	case len(n.Logs) > 0:
		e.words, e.note = n.Logs, "the log files that "+n.subject()+" has open"
	case n.Unit.Name != "":
		e.words, e.note = []string{"journalctl", "-u", n.Unit.Name, "-o", "cat", "-f", "-n", "0"}, "no log file was found, so this follows the unit's journal"
	case n.Container.Name != "":
		e.words, e.note = []string{n.Container.Program, "logs", "-f", "--tail=0", n.Container.Name}, "no log file was found, so this follows the container's output"
	default:
		return nil
	}
	return []entry{e}
}

// commandEntries returns commands that use the service manager that started the process.
func (n Node) commandEntries() []entry {
	argv := func(key, note string, words ...string) entry {
		return entry{key: commandPrefix + key, words: words, list: true, note: note}
	}
	become := []string{}
	if n.Sudo {
		become = []string{"sudo", "-n"}
	}
	withSudo := func(program string, words ...string) []string { return slices.Concat(become, []string{program}, words) }
	switch {
	case n.Unit.Name != "":
		unit := n.Unit.Name
		return []entry{
			argv("start", "the unit of "+n.subject(), withSudo("systemctl", "start", unit)...),
			argv("stop", "", withSudo("systemctl", "stop", unit)...),
			argv("running", "", "systemctl", "is-active", "--quiet", unit),
			argv("kill", "", withSudo("systemctl", "kill", "--signal=KILL", unit)...),
		}
	case n.Container.Name != "":
		program, name := n.Container.Program, n.Container.Name
		// A failure of the container engine also exits with code 1, which would mean "stopped".
		const isUp = `up=$(` + `"$1" ps -q --filter "name=^$0$") || exit 9; test -n "$up"`
		return []entry{
			argv("start", "the container of "+n.subject(), program, "start", name),
			argv("stop", "waits five minutes instead of the default ten seconds", program, "stop", "--time=300", name),
			argv("running", "", "sh", "-c", isUp, name, program),
			argv("kill", "", program, "kill", name),
		}
	case n.Typed != "":
		return n.processCommands(argv, withSudo)
	}
	return nil
}

// processCommands returns the commands for a process without a service manager. The brackets
// prevent the pattern from matching the command line that contains it.
func (n Node) processCommands(argv func(key, note string, words ...string) entry, withSudo func(string, ...string) []string) []entry {
	pattern := "[.]Kafka {properties}"
	if n.Typed != n.Properties {
		pattern = "[.]Kafka (" + n.Typed + "|{properties})" // the command line before and after a restart
	}
	out := []entry{
		argv("stop", "no service manager was found, so this signals the process directly", withSudo("pkill", "-TERM", "-f", pattern)...),
		argv("running", "", "pgrep", "-f", pattern),
		argv("kill", "", withSudo("pkill", "-KILL", "-f", pattern)...),
	}
	if !n.scriptReproducesProcess() {
		return out
	}
	start := []string{n.Starter, "-daemon", "{properties}"}
	if variables := slices.Concat(n.Variables, n.Process.Environment); len(variables) > 0 {
		start = slices.Concat([]string{"env"}, variables, start)
	}
	if n.User != "" && n.User != "root" {
		start = slices.Concat([]string{"runuser", "-u", n.User, "--"}, start)
	}
	return append([]entry{argv("start", Check+" no service manager was found, so this uses Kafka's script with the observed variables", withSudo(start[0], start[1:]...)...)}, out...)
}

// scriptReproducesProcess reports whether a command without secrets can start the same process. An
// edited script could add its options a second time.
func (n Node) scriptReproducesProcess() bool {
	isPrivate := func(variable string) bool { return !RuntimeVariablePattern.MatchString(variable) }
	secrets := slices.ContainsFunc(n.Variables, HasSecret) || slices.ContainsFunc(n.Process.Environment, isPrivate)
	return n.Starter != "" && !secrets && !n.Process.EditedScript && !n.Process.HiddenEnvironment
}

// Check prefixes the note on a guessed value.
const Check = "CHECK:"

func accessText(a config.Access) string {
	p := pairs{"kind: " + a.Kind}
	if a.Kind == config.OverSSH {
		p = p.text("user", a.SSH.User).text("key_file", a.SSH.KeyFile)
		if len(a.SSH.Become) > 0 {
			p = append(p, "become: "+yamlList(a.SSH.Become))
		}
	}
	return p.String()
}

// typicalNode returns the values that the brokers have in common, with {id} and {host}
// placeholders. Brokers that deviate get overrides in their own entries.
func typicalNode(list []Broker) Node {
	var found []Broker
	for _, b := range list {
		if b.Node != nil {
			found = append(found, b)
		}
	}
	if len(found) == 0 {
		return Node{}
	}
	common := func(field func(Node) []string) []string {
		values := make([]nodeValue, 0, len(found))
		for _, b := range found {
			values = append(values, nodeValue{b.ID, b.Host, field(*b.Node)})
		}
		return inferTemplate(values)
	}
	one := func(field func(Node) string) string {
		words := common(func(n Node) []string { return []string{field(n)} })
		return words[0]
	}
	out := *found[0].Node // supplies access and programs; differences become overrides
	out.Properties = one(func(n Node) string { return n.Properties })
	out.Typed = one(func(n Node) string { return n.Typed })
	out.Logs = common(func(n Node) []string { return n.Logs })
	out.Variables = common(func(n Node) []string { return n.Variables })
	out.LogDirs = common(func(n Node) []string { return n.LogDirs })
	out.MetadataDir = one(func(n Node) string { return n.MetadataDir })
	out.Version = one(func(n Node) string { return n.Version })
	out.Starter = one(func(n Node) string { return n.Starter })
	for _, b := range found {
		out.Storage = cmp.Or(out.Storage, b.Node.Storage) // a stopped controller may not reveal it
	}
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

// brokerVersions returns the distinct Kafka versions of the brokers, oldest first.
func brokerVersions(list []Broker) []string {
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
