package draft

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"migrator/internal/base/slashpath"
	"migrator/internal/configgen"
)

// Process is what a broker's JVM was started with, whichever unit, file or script set it. Options
// and Environment can contain secrets.
type Process struct {
	Java, Class, Dir string
	Home             string   // the Kafka installation
	Options          []string // without the class path
	ClassPath        []string
	Plugins          []string // the entries of ClassPath that Kafka's script does not add
	Environment      []string // NAME=VALUE, without the variables of Kafka's scripts
	Ports            []int    // on which it listens
	HeapBytes        int64    // 0 if it has no -Xmx
	// FixedLogs is true unless LOG_DIR moves all of its server logs.
	FixedLogs bool
	// EditedScript is true if Kafka's start script would override the variables that it is given.
	EditedScript bool
	// HiddenEnvironment is true if init had no permission to read the variables.
	HiddenEnvironment bool
}

// launch is how one controller's JVM is started.
type launch struct {
	node      Node
	variables []string          // NAME=VALUE
	private   []string          // variables that may contain secrets
	copies    map[string]string // the broker's temporary files, and the controller's copies
	notes     []string
}

// The variables that Kafka's script turns into JVM options, in its order.
const (
	heapOpts        = "KAFKA_HEAP_OPTS"
	performanceOpts = "KAFKA_JVM_PERFORMANCE_OPTS"
	gcLogOpts       = "KAFKA_GC_LOG_OPTS"
	jmxOpts         = "KAFKA_JMX_OPTS"
	log4jOpts       = "KAFKA_LOG4J_OPTS"
	otherOpts       = "KAFKA_OPTS"
)

// OptionVariables are the variables from which Kafka's script takes JVM options.
var OptionVariables = []string{heapOpts, performanceOpts, gcLogOpts, jmxOpts, log4jOpts, otherOpts}

// RuntimeVariablePattern matches the variables that affect the JVM and never contain a secret.
var RuntimeVariablePattern = regexp.MustCompile(`^(KRB5\w*|TZ|LANG|LC_ALL|LD_LIBRARY_PATH|MALLOC_ARENA_MAX)=`)

var (
	// droppedOptionPattern matches the size of the broker's heap, its debugger, and LOG_DIR.
	droppedOptionPattern = regexp.MustCompile(`^-(Xm[sxn]\d|XX:(\w*(Heap|New)Size|\w+RAM(Percentage|Fraction))=|agentlib:jdwp|Xrunjdwp|Xdebug|Dkafka\.logs\.dir=)`)
	gcLogOptionPattern   = regexp.MustCompile(`^-(Xlog:gc|Xloggc|verbose:gc|XX:.*(PrintGC|GCLogFile))`)
	// outputOptionPattern captures the path that an option writes to, and the text around it.
	outputOptionPattern = regexp.MustCompile(`^(-Xloggc:|-Xlog:[^:]*:(?:file=)?|-XX:(?:HeapDumpPath|ErrorFile|LogFile|ArchiveClassesAtExit)=|-XX:\w*FlightRecord.*\b(?:filename|repository)=|-D(?i:[\w.-]*(?:pid|log)[._-]?(?:file|dir))=)"?([^:,"]+)"?(.*)$`)
	optionPathPattern   = regexp.MustCompile(`/[^:,=]+`)
)

// HasSecret reports whether a JVM option, or any option in a variable, may contain a secret.
func HasSecret(text string) bool {
	return slices.ContainsFunc(strings.Fields(strings.Replace(text, "=-D", "= -D", 1)), func(word string) bool {
		public := strings.HasPrefix(word, "-Dzookeeper.sasl.client") // names of a service and a JAAS section
		return !public && (configgen.RedactText(word) != word || configgen.LooksSecret(word))
	})
}

// usesScript reports whether Kafka's start script can reproduce the process. It is preferred,
// because it adapts to a new version of Kafka or Java.
func (n Node) usesScript() bool {
	return n.Starter != "" && !n.Process.EditedScript && n.Process.Class == "kafka.Kafka"
}

// launches derives the start of each proposed controller from a broker's process.
func (c Cluster) launches(proposed []placement) []launch {
	n, _ := c.deriveController(proposed)
	var out []launch
	for _, ports := range c.monitoringPorts(proposed) {
		l := launch{node: n, copies: map[string]string{}, notes: ports.notes()}
		options := []string{c.controllerHeap(n.Process)}
		for _, original := range n.Process.Options {
			option := ports.move(original)
			if !shareHost(proposed) {
				option = l.onOwnHost(option)
			}
			switch option, keep := l.adapt(option); {
			case option == original:
				options = append(options, l.withOwnIdentity(c, option))
			case keep:
				options = append(options, option)
			}
		}
		l.node.Process.Environment = nil
		for _, variable := range n.Process.Environment {
			l.node.Process.Environment = append(l.node.Process.Environment, l.withOwnIdentity(c, variable))
		}
		l.setVariables(options)
		out = append(out, l)
	}
	return out
}

// controllerHeap is the broker's heap up to 1 GiB, or more if the cluster's size requires it.
func (c Cluster) controllerHeap(p Process) string {
	bytes := int64(1 << 30)
	if p.HeapBytes > 0 {
		bytes = min(bytes, p.HeapBytes)
	}
	const mib = 1 << 20
	return fmt.Sprintf("-Xmx%dm", (max(bytes, c.ControllerHeap)+mib-1)/mib)
}

// onOwnHost cannot adapt an option with a secret, because systemd expands nothing in an EnvironmentFile.
func (l *launch) onOwnHost(option string) string {
	own := WithOwnHost(option)
	if own != option && HasSecret(option) {
		l.notes = append(l.notes, "an agent in the EnvironmentFile listens on the broker's address. Correct it on each host")
		return option
	}
	return own
}

// adapt gives the controller its own files in one of the broker's options.
func (l *launch) adapt(option string) (adapted string, keep bool) {
	name, value, _ := strings.Cut(option, "=")
	output := outputOptionPattern.FindStringSubmatch(option)
	switch {
	case droppedOptionPattern.MatchString(option), l.node.scriptAdds(option):
		return "", false
	case isLog4jFile(option) && l.node.Process.FixedLogs, strings.HasSuffix(name, "dir") && isTemporary(value):
		return "", false
	case strings.ContainsAny(option, " \t\r\n"):
		l.notes = append(l.notes, "the broker's option "+name+" was omitted, because its value contains spaces")
		return "", false
	case value == l.node.Credentials.JAASFile && l.node.copiesJAAS():
		return name + "=" + l.node.jaasFile(), true
	case output != nil:
		return output[1] + ownOutput(dirOf(l.node.Logs), output[1], output[2]) + output[3], true
	}
	return optionPathPattern.ReplaceAllStringFunc(option, func(file string) string {
		if !isTemporary(file) || l.node.Unit.Name == "" {
			return file
		}
		l.copies[file] = path.Join(path.Dir(l.node.Properties), "controller-"+path.Base(file))
		return l.copies[file]
	}), true
}

// ownOutput moves the path of an option into the controller's server log directory.
func ownOutput(logs, option, file string) string {
	switch option = strings.ToLower(option); {
	case file == "stdout", file == "stderr", path.Dir(file) == "/dev":
		return file
	case option == "-xx:heapdumppath=", strings.HasSuffix(option, "dir="):
		return logs
	}
	return path.Join(logs, path.Base(file))
}

func isLog4jFile(option string) bool {
	return strings.HasPrefix(option, "-Dlog4j.configuration") || strings.HasPrefix(option, "-Dlog4j2.configuration")
}

// scriptAdds reports whether an option is a default of Kafka's script that depends on the version.
func (n Node) scriptAdds(option string) bool {
	defaultGCLog := slices.ContainsFunc(n.Process.Options, func(o string) bool { return strings.Contains(o, "/kafkaServer-gc.log") })
	defaultLog4j := isLog4jFile(option) && strings.Contains(option, "/../")
	return n.usesScript() && (defaultLog4j || defaultGCLog && gcLogOptionPattern.MatchString(option))
}

// variableFor selects the variable for an option. Secrets get KAFKA_OPTS to themselves, so that
// the other options stay readable in the unit.
func variableFor(option string, anySecret bool) string {
	switch {
	case HasSecret(option):
		return otherOpts
	case strings.HasPrefix(option, "-Xmx"):
		return heapOpts
	case gcLogOptionPattern.MatchString(option):
		return gcLogOpts
	case strings.HasPrefix(option, "-Dcom.sun.management."):
		return jmxOpts
	case isLog4jFile(option):
		return log4jOpts
	case anySecret, strings.HasPrefix(option, "-X"), option == "-server":
		return performanceOpts
	}
	return otherOpts
}

func (l *launch) setVariables(options []string) {
	p := l.node.Process
	if p.FixedLogs {
		options = append(options, "-Dlog4j.configuration=file:"+l.node.log4jFile())
	}
	values, anySecret := map[string][]string{}, slices.ContainsFunc(options, HasSecret)
	for _, option := range options {
		name := variableFor(option, anySecret)
		values[name] = append(values[name], option)
	}
	l.variables = []string{"LOG_DIR=" + dirOf(l.node.Logs)}
	if home, ok := strings.CutSuffix(p.Java, "/bin/java"); ok && home != "/usr" && home != "" {
		l.variables = append(l.variables, "JAVA_HOME="+home)
	}
	if len(p.Plugins) > 0 {
		l.variables = append(l.variables, "CLASSPATH="+strings.Join(p.Plugins, ":"))
	}
	for _, name := range OptionVariables {
		if len(values[name]) > 0 {
			l.add(name+"="+strings.Join(values[name], " "), name == otherOpts && anySecret)
		}
	}
	if p.HiddenEnvironment {
		l.notes = append(l.notes, "init could not read the broker's environment. Add the variables that Kafka needs, or run init as root")
	}
	for _, variable := range p.Environment {
		isIdentity := identityPattern.MatchString(variable) && !HasSecret(variable)
		l.add(variable, !RuntimeVariablePattern.MatchString(variable) && !isIdentity)
	}
}

func (l *launch) add(variable string, private bool) {
	if private {
		l.private = append(l.private, variable)
	} else {
		l.variables = append(l.variables, variable)
	}
}

// asProcess returns the controller with the variables for a start without a service manager. It
// has no start script if a command in migrations.yaml cannot reproduce the process.
func (l launch) asProcess() Node {
	n := l.node
	n.Variables, n.Process.Environment = l.variables, nil
	if !n.usesScript() || len(l.private) > 0 {
		n.Starter = ""
	}
	return n
}

// isTemporary reports whether a reboot or a periodic cleanup removes the file.
func isTemporary(file string) bool {
	return slashpath.TemporaryRoot(file) != ""
}

func isInside(file, dir string) bool {
	return dir != "" && strings.HasPrefix(path.Clean(file)+"/", dir+"/")
}
