package draft

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/config"
)

var controllerKeys = []asked{
	{"access", "how migrator accesses the controllers' hosts", config.Local},
	{"properties", "the properties file that migrator creates for each controller", "/etc/kafka/controller-{id}.properties"},
	{"user", "", ""},
	{"logs", "same format as for brokers", `["/var/log/kafka/controller-{id}/server.log", "/var/log/kafka/controller-{id}/controller.log"]`},
	{"log_dirs", "an empty directory for the metadata log", `["/var/lib/kafka/metadata-{id}"]`},
}

var controllerCommands = []asked{
	{commands + "format", "", ""},
	{commands + "start", "same format as for brokers", `[systemctl, start, "kafka-controller@{id}"]`},
	{commands + "stop", "same format as for brokers", `[systemctl, stop, "kafka-controller@{id}"]`},
	{commands + "running", "same format as for brokers", `[systemctl, is-active, --quiet, "kafka-controller@{id}"]`},
	{commands + "kill", "used only by the crash drill", `[systemctl, kill, --signal=KILL, "kafka-controller@{id}"]`},
}

// placement is where a controller may stand.
type placement struct {
	host string
	port int
	why  string
}

// placements are three or five: the machines of ZooKeeper, whose work a quorum takes
// over; or the only machine that there is; or nobody knows.
func (c Cluster) placements() []placement {
	_, port := FreeListener(c)
	var servers, hosts []string
	for _, s := range c.Servers {
		if config.ValidHost(s) && !slices.Contains(servers, s) {
			servers = append(servers, s)
		}
	}
	for _, b := range c.Brokers {
		if !slices.Contains(hosts, b.Host) {
			hosts = append(hosts, b.Host)
		}
	}
	var out []placement
	switch {
	case len(servers) >= 3:
		for _, s := range servers[:3+2*min(1, len(servers)/5)] {
			why := "a ZooKeeper host, which is a common choice"
			if unseen := c.Places[s].Why; unseen != "" {
				why = "a ZooKeeper host, which is a common choice, but it could not be inspected: " + sanitize.Line(unseen)
			}
			out = append(out, placement{s, port, why})
		}
	case len(hosts) == 1 && len(servers) == 1 && c.Brokers[0].Node != nil && config.ValidHost(hosts[0]):
		for i := range 3 {
			out = append(out, placement{hosts[0], port, "the same host as all other nodes"})
			for port++; i < 2 && c.taken(port); port++ {
			}
		}
	default:
		out = slices.Repeat([]placement{{port: port}}, 3)
	}
	return out
}

// together says that several controllers share a machine, and need names of their own.
func together(seats []placement) bool { return seats[0].host != "" && seats[0].host == seats[1].host }

// standing is a unit that starts a controller on every machine where one is to
// stand; ok is false where one of them lacks it.
func (c Cluster) standing(seats []placement) (u Unit, ok bool) {
	for i, s := range seats {
		there := c.Places[s.host].Unit
		if there.Name == "" || i > 0 && there.Name != u.Name || len(propertiesIn.FindString(there.Text)) == 0 {
			return Unit{}, false
		}
		u = there
	}
	return u, !together(seats)
}

// propertiesIn is a file that a unit starts a node with.
var propertiesIn = regexp.MustCompile(`(?m)^ExecStart=.*?[ "'](/[^ "'\n]+\.properties)`)

// logsIn is the folder that a unit has a node write its logs to.
var logsIn = regexp.MustCompile(`(?:\bLOG_DIR=|-Dkafka\.logs\.dir=)(/[^ "'\n]+)`)

const byExample = Check + " derived from the brokers' value"

// controllerLike is a controller laid out as the brokers are.
func (c Cluster) controllerLike(seats []placement) (n Node, unit Unit) {
	n = typical(c.Brokers)
	n.LogDirs = slices.Clone(n.LogDirs)
	many, logs := together(seats), dirOf(n.Logs)
	if n.Container.Name != "" {
		return n.contained(many), Unit{}
	}
	n.Properties = besideFile(n.Properties, many)
	n.Typed = n.Properties
	for i, d := range n.LogDirs {
		n.LogDirs[i] = besideFolder(d, "-metadata", many)
	}
	n.LogDirs = n.LogDirs[:min(1, len(n.LogDirs))]
	if logs != "" {
		logs = besideFolder(logs, "/controller", many)
	}
	if n.Unit.Name != "" {
		n.Unit.Name = controllerUnit(n.Unit.Name, many)
	}
	if u, ok := c.standing(seats); ok {
		unit, n.Unit.Name = u, u.Name
		n.Properties = propertiesIn.FindStringSubmatch(u.Text)[1]
		if m := logsIn.FindStringSubmatch(u.Text); m != nil && logs != "" {
			logs = m[1]
		}
	}
	if logs != "" {
		n.Logs = []string{path.Join(logs, "server.log"), path.Join(logs, "controller.log")}
	}
	n.Variables = ownVariables(n.Variables, logs)
	if own := c.controllerLink(seats); own != "" {
		n.Storage, n.Starter = own+"/bin/kafka-storage.sh", strings.Replace(n.Starter, n.Link+"/", own+"/", 1)
		if strings.HasSuffix(n.Starter, "-start") { // Confluent's scripts have no suffix
			n.Storage = strings.TrimSuffix(n.Storage, ".sh")
		}
	}
	return n, unit
}

// ownVariables leave out what opens a port, which a broker on the machine has.
func ownVariables(of []string, logs string) []string {
	var out []string
	for _, v := range of {
		switch name, _, _ := strings.Cut(v, "="); {
		case name == "LOG_DIR" && logs != "":
			out = append(out, "LOG_DIR="+logs)
		case name != "JMX_PORT" && !strings.Contains(v, "-javaagent"):
			out = append(out, v)
		}
	}
	return out
}

// besideFile is server.properties made controller.properties. A folder that each
// broker has for itself is not there for a controller.
func besideFile(file string, many bool) string {
	if file == "" {
		return ""
	}
	name := fileName(path.Base(file))
	dir, ofEach := strings.CutSuffix(beforeID(path.Dir(file)), "/")
	if (many || ofEach) && !strings.Contains(name, "{id}") {
		name = strings.TrimSuffix(name, path.Ext(name)) + "-{id}" + path.Ext(name)
	}
	return path.Join("/", dir, name)
}

// fileName is a controller's, after a broker's.
func fileName(name string) string {
	if name = asController(name); strings.Contains(name, "controller") {
		return name
	}
	return "controller-" + name
}

// beforeID is a folder as far as all nodes share it; with a slash behind where that
// is not all of it.
func beforeID(dir string) string {
	before, _, ofEach := strings.Cut(dir, "{id}")
	if !ofEach {
		return dir
	}
	return before[:strings.LastIndexByte(before, '/')+1]
}

// besideFolder is a folder that no broker has. One above it that each broker has for
// itself, such as a disk, is not there for a controller.
func besideFolder(dir, name string, many bool) string {
	parent, last := path.Split(dir)
	switch {
	case strings.Contains(parent, "{id}"):
		above := beforeID(path.Clean(parent))
		if above == "/" {
			above = "/var/lib/kafka"
		}
		return path.Join(above, strings.Trim(name, "/-")+"-{id}")
	case strings.Contains(last, "{id}"):
		return path.Join(parent, asController(last))
	case many:
		return dir + name + "-{id}"
	}
	return dir + name
}

// asController puts the role into a name.
func asController(name string) string {
	for _, role := range []string{"server", "broker"} {
		name = strings.Replace(name, role, "controller", 1)
	}
	return name
}

// controllerUnit is the broker's template with another id, else a unit of its own.
func controllerUnit(unit string, many bool) string {
	name, instance, isTemplate := strings.Cut(unit, "@")
	switch {
	case isTemplate && instance == "{id}":
		return name + "-controller@{id}"
	case many:
		return name + "-controller@{id}"
	}
	return name + "-controller"
}

// controllerEntries are what controller_defaults can say already, and the metadata
// log's folder as the controller itself calls it.
func (c Cluster) controllerEntries(seats []placement) (out []entry, folder string) {
	if typical(c.Brokers).Properties == "" {
		return nil, ""
	}
	n, standing := c.controllerLike(seats)
	note := byExample
	if standing.Name != "" {
		note = "the unit " + standing.Name + " that exists on the controllers' hosts"
	}
	out = n.entries()
	for i, e := range out {
		switch {
		case e.key == "access":
			out[i].note = "same as for the brokers"
		case e.key == "properties", e.key == "logs", e.key == commands+"start":
			out[i].note = note
		default:
			out[i].note = ""
		}
	}
	out = slices.DeleteFunc(out, func(e entry) bool {
		return e.key == "log_dirs" || e.key == "access" && !c.reached() && !together(seats)
	})
	if len(n.LogDirs) > 0 {
		out = append(out, entry{key: "log_dirs", words: n.LogDirs, list: true, note: byExample + ": an empty directory"})
	}
	return append(out, n.format()...), n.folder()
}

// format is the tool that the brokers' software brings. That of a container runs in
// one that has its folders.
func (n Node) format() []entry {
	argv := slices.Concat([]string{n.Storage}, formatArguments, []string{"{properties}"})
	if inside := n.Container; inside.Name != "" {
		argv = slices.Concat([]string{inside.Program, "run", "--rm", "--network=none", "--volumes-from", inside.Name, inside.Image, inside.Storage}, formatArguments, []string{inside.Properties})
	}
	if n.Storage == "" && n.Container.Storage == "" {
		return nil
	}
	return []entry{{key: commands + "format", words: argv, list: true, note: "from the brokers' Kafka installation"}}
}

// longCommand is how much is shown of one that a person copies, in bytes.
const longCommand = 8 << 10

var formatArguments = []string{"format", "--cluster-id={cluster_id}", "--release-version={metadata_version}", "--config"}

// folder is the metadata log's, as the node itself calls it.
func (n Node) folder() string {
	dirs := n.LogDirs
	if n.Container.Name != "" {
		dirs = n.Container.LogDirs
	}
	if len(dirs) == 0 {
		return ""
	}
	return dirs[0]
}

func controllerDefaults(line func(string, ...any), c Cluster, seats []placement) {
	found, folder := c.controllerEntries(seats)
	if !slices.ContainsFunc(found, func(e entry) bool { return e.key == commands+"format" }) {
		found = append(found, entry{key: commands + "format", words: slices.Concat([]string{"kafka-storage.sh"}, formatArguments, []string{"{properties}"}), list: true})
	}
	line("    controller_defaults:")
	write(line, "      ", controllerKeys, found)
	line("      settings:                  # additional properties for the controllers")
	line("        - key: log.dirs")
	if folder == "" {
		line("          value: %s the same directory; such as \"/var/lib/kafka/metadata-{id}\"", Mark)
	} else {
		line("          value: %s", word(folder))
	}
	write(line, "      ", controllerCommands, found)
}

// controllers proposes ids that are far from every broker's: both kinds share one
// space of ids.
func controllers(line func(string, ...any), c Cluster, seats []placement) {
	base := int32(3000)
	for _, b := range c.Brokers {
		for base <= b.ID && base < 1<<30 {
			base += 1000
		}
	}
	line("    controllers:                 # three or five, in different racks if possible")
	like, _ := c.controllerLike(seats)
	for i, s := range seats {
		if like.Container.Name != "" {
			line("      # %s create its container first, like a broker's:", Check)
			line("      #   %s", sanitize.Truncate(like.create(base+int32(i)+1, s.host), longCommand))
		}
		line("      - id: %d", base+int32(i)+1)
		if s.host == "" {
			line("        host: %s the host of this controller; such as controller-%d.example.com", Mark, i+1)
		} else {
			line("        host: %s  # %s %s", quote(s.host), Check, s.why)
		}
		line("        port: %d", s.port)
	}
}
