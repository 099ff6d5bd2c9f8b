package draft

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/base/slashpath"
	"migrator/internal/config"
)

var controllerLogsKey = keySpec{"logs", "same format as for brokers", `["/var/log/kafka/controller-{id}/server.log", "/var/log/kafka/controller-{id}/controller.log"]`}

var controllerKeys = []keySpec{
	{"access", "how migrator accesses the controllers' hosts", config.Local},
	{"properties", "the properties file that migrator creates for each controller", "/etc/kafka/controller-{id}.properties"},
	{"user", "", ""},
	controllerLogsKey,
	{"log_dirs", "an empty directory for the metadata log", `["/var/lib/kafka/metadata-{id}"]`},
}

var controllerCommands = []keySpec{
	{commandPrefix + "format", "", ""},
	{commandPrefix + "start", "same format as for brokers", `[systemctl, start, "kafka-controller@{id}"]`},
	{commandPrefix + "stop", "same format as for brokers", `[systemctl, stop, "kafka-controller@{id}"]`},
	{commandPrefix + "running", "same format as for brokers", `[systemctl, is-active, --quiet, "kafka-controller@{id}"]`},
	{commandPrefix + "kill", "used only by the crash drill", `[systemctl, kill, --signal=KILL, "kafka-controller@{id}"]`},
}

// placement is a proposed host and port for a controller.
type placement struct {
	host string
	port int
	why  string
}

// placements proposes three or five controllers. It prefers the ZooKeeper hosts, because the quorum
// replaces ZooKeeper, and then the host of a single-host cluster. Otherwise, it leaves the hosts
// empty.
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
			if cause := c.Places[s].Why; cause != "" {
				why = "a ZooKeeper host, which is a common choice, but it could not be inspected: " + sanitize.Line(cause)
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

// shareHost reports whether the controllers run on one host and therefore need distinct names.
func shareHost(proposed []placement) bool {
	return proposed[0].host != "" && proposed[0].host == proposed[1].host
}

// existingUnit returns the controller unit that is already installed on every proposed host. ok is
// false if a host lacks it or if the controllers share a host.
func (c Cluster) existingUnit(proposed []placement) (u Unit, ok bool) {
	for i, s := range proposed {
		installed := c.Places[s.host].Unit
		if installed.Name == "" || i > 0 && installed.Name != u.Name || len(unitPropertiesPattern.FindString(installed.Text)) == 0 {
			return Unit{}, false
		}
		u = installed
	}
	return u, !shareHost(proposed)
}

// unitPropertiesPattern captures the properties file in a unit's ExecStart.
var unitPropertiesPattern = regexp.MustCompile(`(?m)^ExecStart=.*?[ "'](/[^ "'\n]+\.properties)`)

// unitLogDirPattern captures the server log directory that a unit sets.
var unitLogDirPattern = regexp.MustCompile(`(?:\bLOG_DIR=|-Dkafka\.logs\.dir=)(/[^ "'\n]+)`)

const derivedNote = Check + " derived from the brokers' value"

// deriveController derives a controller's layout from the brokers' layout.
func (c Cluster) deriveController(proposed []placement) (n Node, unit Unit) {
	n = typicalNode(c.Brokers)
	colocated := shareHost(proposed)
	if n.Container.Name != "" {
		return n.asControllerContainer(colocated).withoutTemporaryMetadata(), Unit{}
	}
	if n.Properties == "" {
		return Node{}, Unit{}
	}
	n.Properties = controllerFilePath(c.instanceAsID(n, n.Properties), colocated)
	if len(n.LogDirs) > 0 {
		n.LogDirs = []string{controllerDir(c.instanceAsID(n, n.LogDirs[0]), "-metadata", colocated)}
	}
	logs := controllerDir(cmp.Or(dirOf(n.Logs), "/var/log/kafka"), "/controller", colocated)
	if n.Unit.Name != "" || n.Systemd && n.Starter != "" {
		n = n.asControllerUnit()
		logs = "/var/log/" + n.Unit.Name
	}
	n = n.withoutTemporaryMetadata()
	if u, ok := c.existingUnit(proposed); ok {
		unit, n.Unit.Name = u, u.Name
		n.Properties = unitPropertiesPattern.FindStringSubmatch(u.Text)[1]
		if m := unitLogDirPattern.FindStringSubmatch(u.Text); m != nil {
			logs = m[1]
		} else {
			logs = ""
		}
	}
	// The broker's log4j file need not exist on a controller's host, or in Kafka 4.x.
	n.Process.FixedLogs = n.Process.FixedLogs || slices.ContainsFunc(n.Process.Options, func(option string) bool {
		return isLog4jFile(option) && !n.scriptAdds(option)
	})
	n.Typed, n.Logs = n.Properties, nil
	if logs != "" {
		n.Logs = []string{path.Join(logs, "server.log"), path.Join(logs, "controller.log")}
	}
	if strings.Contains(n.Starter, "{id}") { // such an installation exists only for the brokers' IDs
		n.Starter = path.Join(n.Process.Home, "bin", path.Base(n.Starter))
	}
	if link := c.controllerLink(proposed); link != "" {
		n = n.installedAt(link)
	}
	return n, unit
}

// withoutTemporaryMetadata leaves the metadata log directory to the operator, who knows a durable
// one that the user can write, if the derived one would not survive a reboot or has no mount.
func (n Node) withoutTemporaryMetadata() Node {
	if len(n.LogDirs) == 0 || isTemporary(n.LogDirs[0]) && !slashpath.Throwaway(n.LogDirs[0], n.Properties) {
		n.LogDirs, n.Container.LogDirs = nil, nil
	}
	return n
}

// instanceAsID marks the instance name of a template unit in a path as {id} if the brokers have
// different instances, so that a controller stays out of one broker's directories.
func (c Cluster) instanceAsID(n Node, file string) string {
	_, instance, _ := strings.Cut(n.Unit.Name, "@")
	if instance == "" || !slices.ContainsFunc(c.Brokers, func(b Broker) bool { return b.Node != nil && b.Node.Unit.Name != n.Unit.Name }) {
		return file
	}
	return strings.NewReplacer("/"+instance+"/", "/{id}/", "-"+instance+"/", "-{id}/", "-"+instance+".", "-{id}.").Replace(file)
}

// asControllerUnit names the controller's unit, and moves its files out of the directories that a
// reboot empties or that an upgrade replaces.
func (n Node) asControllerUnit() Node {
	name := controllerName(cmp.Or(n.Unit.Name, "kafka"))
	n.Unit.Name = name
	if strings.Contains(n.Properties+n.metadataDir(), "{id}") {
		n.Unit.Name += "-{id}"
	}
	lost := func(file string) bool { return isTemporary(file) || isInside(file, n.Link) }
	if lost(n.Properties) {
		n.Properties = path.Join("/etc", name, path.Base(n.Properties))
	}
	if dir := n.metadataDir(); dir == "" || lost(dir) {
		n.LogDirs = []string{"/var/lib/" + n.Unit.Name}
	}
	return n
}

// installedAt makes the controller run from its own symlink.
func (n Node) installedAt(link string) Node {
	move := strings.NewReplacer(n.Link+"/", link+"/", n.Process.Home+"/", link+"/").Replace
	n.Storage, n.Starter = link+"/bin/kafka-storage.sh", move(n.Starter)
	if strings.HasSuffix(n.Starter, "-start") { // Confluent's scripts have no suffix
		n.Storage = strings.TrimSuffix(n.Storage, ".sh")
	}
	n.Process.ClassPath, n.Process.Home = strings.Split(move(strings.Join(n.Process.ClassPath, ":")), ":"), link
	return n
}

// controllerFilePath derives a path such as controller.properties from server.properties. It avoids
// per-broker directories, which do not exist for a controller.
func controllerFilePath(file string, colocated bool) string {
	if file == "" {
		return ""
	}
	name := controllerFileName(path.Base(file))
	dir, perNode := strings.CutSuffix(sharedDirPrefix(path.Dir(file)), "/")
	if (colocated || perNode) && !strings.Contains(name, "{id}") {
		name = strings.TrimSuffix(name, path.Ext(name)) + "-{id}" + path.Ext(name)
	}
	return path.Join("/", dir, name)
}

// controllerFileName derives a controller's file name from a broker's.
func controllerFileName(name string) string {
	if name = asController(name); strings.Contains(name, "controller") {
		return name
	}
	return "controller-" + name
}

// sharedDirPrefix returns the leading part of dir that all nodes share. The result ends with a
// slash if dir contains {id}.
func sharedDirPrefix(dir string) string {
	before, _, perNode := strings.Cut(dir, "{id}")
	if !perNode {
		return dir
	}
	return before[:strings.LastIndexByte(before, '/')+1]
}

// controllerDir derives a directory that no broker uses. It avoids per-broker parent directories,
// such as disk mounts, which do not exist for a controller.
func controllerDir(dir, name string, colocated bool) string {
	parent, last := path.Split(dir)
	switch {
	case strings.Contains(parent, "{id}"):
		above := sharedDirPrefix(path.Clean(parent))
		if above == "/" {
			above = "/var/lib/kafka"
		}
		return path.Join(above, strings.Trim(name, "/-")+"-{id}")
	case strings.Contains(last, "{id}"):
		return path.Join(parent, asController(last))
	case colocated:
		return dir + name + "-{id}"
	}
	return dir + name
}

// asController replaces "server" and "broker" in a name with "controller".
func asController(name string) string {
	for _, role := range []string{"server", "broker"} {
		name = strings.Replace(name, role, "controller", 1)
	}
	return name
}

// instancePattern matches the part of a name that identifies one broker, and unusual characters.
var instancePattern = regexp.MustCompile(`@.*|[-_.]?\{(id|host)\}|^-+|[^\w.-]`)

// controllerName derives the name of a controller's unit or container from a broker's.
func controllerName(broker string) string {
	return cmp.Or(instancePattern.ReplaceAllString(broker, ""), "kafka") + "-controller"
}

// controllerEntries returns the entries of controller_defaults that can be derived from the
// brokers, and the metadata log directory as the controller sees it.
func (c Cluster) controllerEntries(proposed []placement) (out []entry, dir string) {
	if typicalNode(c.Brokers).Properties == "" {
		return nil, ""
	}
	_, existing := c.deriveController(proposed)
	n := c.launches(proposed)[0].asProcess()
	note := derivedNote
	if existing.Name != "" {
		note = "the unit " + existing.Name + " that exists on the controllers' hosts"
	}
	out = n.entries()
	for i, e := range out {
		switch {
		case e.key == "access":
			out[i].note = "same as for the brokers"
		case e.key == "properties", e.key == "logs", e.key == commandPrefix+"start":
			out[i].note = note
		default:
			out[i].note = ""
		}
	}
	out = slices.DeleteFunc(out, func(e entry) bool {
		return e.key == "log_dirs" || e.key == "access" && !hasRemoteAccess(c.Brokers) && !shareHost(proposed)
	})
	if len(n.LogDirs) > 0 {
		out = append(out, entry{key: "log_dirs", words: n.LogDirs, list: true, note: derivedNote + ": an empty directory"})
	}
	return append(out, n.formatEntry()...), n.metadataDir()
}

// formatEntry returns the format command, which uses the storage tool of the brokers' installation.
// For a container, the tool runs in a temporary container with the same volumes.
func (n Node) formatEntry() []entry {
	argv := slices.Concat([]string{n.Storage}, formatArguments, []string{"{properties}"})
	if inside := n.Container; inside.Name != "" {
		argv = slices.Concat([]string{inside.Program, "run", "--rm", "--network=none", "--volumes-from", inside.Name, inside.Image, inside.Storage}, formatArguments, []string{inside.Properties})
	}
	if n.Storage == "" && n.Container.Storage == "" {
		return nil
	}
	return []entry{{key: commandPrefix + "format", words: argv, list: true, note: "from the Kafka installation"}}
}

var formatArguments = []string{"format", "--cluster-id={cluster_id}", "--release-version={metadata_version}", "--config"}

// metadataDir returns the metadata log directory as the node's process sees it.
func (n Node) metadataDir() string {
	dirs := n.LogDirs
	if n.Container.Name != "" {
		dirs = n.Container.LogDirs
	}
	if len(dirs) == 0 {
		return ""
	}
	return dirs[0]
}

// withFormat adds a format command that relies on PATH if no installation was found.
func withFormat(found []entry) []entry {
	if !slices.ContainsFunc(found, func(e entry) bool { return e.key == commandPrefix+"format" }) {
		found = append(found, entry{key: commandPrefix + "format", words: slices.Concat([]string{"kafka-storage.sh"}, formatArguments, []string{"{properties}"}), list: true})
	}
	return found
}

func controllerDefaults(line func(string, ...any), c Cluster, proposed []placement) {
	found, dir := c.controllerEntries(proposed)
	line("    controller_defaults:")
	writeKeys(line, "      ", controllerKeys, found)
	line("      settings:                  # additional properties for the controllers")
	line("        - key: log.dirs")
	if dir == "" {
		line("          value: %s the same directory; such as \"/var/lib/kafka/metadata-{id}\"", Mark)
	} else {
		line("          value: %s", yamlScalar(dir))
	}
	c.writeControllerSecurity(line)
	writeKeys(line, "      ", controllerCommands, withFormat(found))
}

// controllerID proposes an ID above all broker IDs, because brokers and controllers share one ID space.
func (c Cluster) controllerID(index int) int32 {
	base := int32(3000)
	for _, b := range c.Brokers {
		for base <= b.ID && base < 1<<30 {
			base += 1000
		}
	}
	return base + int32(index) + 1
}

func controllers(line func(string, ...any), c Cluster, proposed []placement) {
	line("    controllers:                 # three or five, in different racks if possible")
	launches, ports := c.launches(proposed), c.monitoringPorts(proposed)
	controller := launches[0].asProcess()
	for i, s := range proposed {
		if controller.Unit.Name == "" { // a unit has these notes itself
			for _, note := range slices.Concat(launches[i].notes, controller.Container.monitoringNotes(ports[i]), controller.Container.log4jNotes()) {
				line("      # %s %s", Check, sanitize.Line(note))
			}
		}
		if controller.Container.Name != "" {
			line("      # %s create its container first, like a broker's:", Check)
			line("      #   %s", controller.createCommand(c.controllerID(i), s.host, ports[i]))
		}
		line("      - id: %d", c.controllerID(i))
		if s.host == "" {
			line("        host: %s the host of this controller; such as controller-%d.example.com", Mark, i+1)
		} else {
			line("        host: %s  # %s %s", quote(s.host), Check, s.why)
		}
		line("        port: %d", s.port)
		// Without a unit, the start command has the controller's monitoring ports.
		own, common := launches[i].asProcess().commandEntries(), controller.commandEntries()
		if len(own) > 0 && !slices.Equal(own[0].words, common[0].words) {
			writeKeys(line, "        ", optional(controllerCommands), own[:1])
		}
	}
}
