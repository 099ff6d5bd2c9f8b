package survey

import (
	"context"
	"encoding/json"
	"path"
	"regexp"
	"slices"
	"strings"

	"migrator/internal/configgen"
	"migrator/internal/preflight/draft"
)

// lookBeside prints the names of a broker's jars, which of Kafka's scripts are there,
// and the log files that the process has open. Nothing of it is run.
const lookBeside = `for f in "$1"/kafka_2.*.jar "$1"/kafka-server-common-*.jar; do [ -e "$f" ] && echo "jar ${f##*/}"; done
for f in "$2/bin/kafka-storage.sh" "$2/bin/kafka-storage" "$(command -v kafka-storage.sh)" "$(command -v kafka-storage)"; do [ -x "$f" ] && echo "storage $f" && break; done
for f in "$2/bin/kafka-server-start.sh" "$2/bin/kafka-server-start"; do [ -x "$f" ] && echo "starter $f" && break; done
[ -L "$2" ] && echo "link $(readlink -f "$2")"
ls -l "/proc/$3/fd" | sed -n 's/.* -> \(\/.*\.log\)$/log \1/p' | sort -u
echo end`

// detail fills in what a broker's machine says of it beside its own file.
func (l looker) detail(ctx context.Context, k *jvm) {
	libs := libsOf(k.argv)
	home := path.Dir(libs)
	if confluent, ok := strings.CutSuffix(libs, "/share/java/kafka"); ok {
		home = confluent
	}
	text, _, err := l.output(ctx, []string{"sh", "-c", lookBeside + " 2>/dev/null", "sh", k.root() + libs, home, k.pid}, 0)
	if err != nil {
		text = ""
	}
	var open []string
	for line := range strings.Lines(text) {
		what, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		switch what {
		case "jar":
			if m := jarVersion.FindStringSubmatch(value); m != nil {
				k.node.Version = m[1]
			}
		case "link":
			if k.root() == "" && path.IsAbs(home) && path.IsAbs(value) {
				k.node.Link, k.node.LinkTarget = home, value
			}
		case "storage":
			k.node.Storage = value
		case "starter":
			k.node.Starter = value
		case "log":
			open = append(open, value)
		}
	}
	k.node.User = k.user
	k.node.Variables = l.variables(ctx, k)
	k.node.Logs = l.logFiles(ctx, k, open)
	if program, id := containerIn(k.groups); id != "" {
		l.container(ctx, k, program, id, home)
	} else if unit := unitIn(k.groups); unit != "" {
		k.node.Unit = l.unit(ctx, unit)
	}
}

// passedOn are the variables that Kafka's start script reads.
var passedOn = []string{"KAFKA_HEAP_OPTS", "KAFKA_JVM_PERFORMANCE_OPTS", "KAFKA_LOG4J_OPTS", "KAFKA_OPTS", "JAVA_HOME", "JMX_PORT"}

// variables are those that the process was started with, but for one that seems to
// hold a secret.
func (l looker) variables(ctx context.Context, k *jvm) []string {
	var out []string
	if dir := optionOf(k.argv, "-Dkafka.logs.dir="); path.IsAbs(dir) {
		out = append(out, "LOG_DIR="+dir)
	}
	environ, err := l.machine.ReadFile(ctx, "/proc/"+k.pid+"/environ")
	if err != nil {
		return out
	}
	for entry := range strings.SplitSeq(string(environ), "\x00") {
		name, value, _ := strings.Cut(entry, "=")
		// The script exports its own logging configuration, and that of another version differs.
		scriptDefault := name == "KAFKA_LOG4J_OPTS" && strings.Contains(value, "bin/../")
		if slices.Contains(passedOn, name) && !scriptDefault && value != "" && configgen.RedactText(entry) == entry && !configgen.LooksSecret(value) {
			out = append(out, entry)
		}
	}
	return out
}

var jarVersion = regexp.MustCompile(`^kafka(?:_2\.\d+|-server-common)-(\d[A-Za-z0-9.-]*?)(?:-test|-sources|-javadoc|-test-sources)?\.jar$`)

// libsOf is the folder of Kafka's jars.
func libsOf(argv []string) string {
	classPath := commandLine(argv).ClassPath
	entries := strings.Split(classPath, ":")
	for _, e := range entries {
		if jarVersion.MatchString(path.Base(e)) {
			return path.Dir(path.Clean(e))
		}
	}
	for _, e := range entries {
		if strings.HasSuffix(e, "/share/java/kafka/*") { // Confluent lists other directories first
			return path.Dir(path.Clean(e))
		}
	}
	for _, e := range entries {
		if strings.HasSuffix(e, "/*") {
			return path.Dir(path.Clean(e))
		}
	}
	return ""
}

// logFiles are those that tell of starts and of the controller's work: by the names
// that Kafka gives them, else whatever logs the process has open.
func (l looker) logFiles(ctx context.Context, k *jvm, open []string) []string {
	var out []string
	if dir := optionOf(k.argv, "-Dkafka.logs.dir="); dir != "" {
		if !path.IsAbs(dir) {
			dir = path.Join(k.cwd, dir)
		}
		for _, name := range []string{"server.log", "controller.log"} {
			file := path.Join(dir, name)
			if info, err := l.machine.Stat(ctx, k.root()+file); err == nil && info.Exists {
				out = append(out, file)
			}
		}
	}
	if len(out) > 0 {
		return out
	}
	for _, file := range open {
		inData := slices.ContainsFunc(k.node.LogDirs, func(dir string) bool { return strings.HasPrefix(file, dir+"/") })
		if !inData && !otherLogs.MatchString(path.Base(file)) && len(out) < 3 {
			out = append(out, file)
		}
	}
	return out
}

// otherLogs are those in which no start and no migration shows.
var otherLogs = regexp.MustCompile(`(?i)gc|request|authorizer|cleaner|state-change|connect|audit|jmx`)

func optionOf(argv []string, option string) string {
	for _, a := range slices.Backward(argv) {
		if value, ok := strings.CutPrefix(a, option); ok {
			return value
		}
	}
	return ""
}

// unit is that of the process, if it is about Kafka: a broker that somebody started
// by hand or by cron is in another service's group.
func (l looker) unit(ctx context.Context, name string) draft.Unit {
	text, whole, err := l.output(ctx, []string{"systemctl", "cat", "--", name}, 0)
	if err != nil || !whole || !strings.Contains(strings.ToLower(text), "kafka") {
		return draft.Unit{}
	}
	return draft.Unit{Name: strings.TrimSuffix(name, ".service"), Text: text}
}

// contained is what the engine says of a container, and no variable of it: those may
// hold secrets.
type contained struct {
	Name, Image, Network, Restart, User, Path string
	Args                                      []string
	Mounts                                    []mount
}

type mount struct {
	Type, Name, Source, Destination string
	RW                              bool
}

const containedFormat = `{"Name":{{json .Name}},"Image":{{json .Config.Image}},"User":{{json .Config.User}},"Network":{{json .HostConfig.NetworkMode}},` +
	`"Restart":{{json .HostConfig.RestartPolicy.Name}},"Path":{{json .Path}},"Args":{{json .Args}},"Mounts":{{json .Mounts}}}`

// container asks the engine for the name of a process's container, and what its
// folders are called on the machine.
func (l looker) container(ctx context.Context, k *jvm, program, id, home string) {
	text, _, err := l.output(ctx, []string{program, "inspect", "--type", "container", "--format", containedFormat, "--", id}, 0)
	var said contained
	if err != nil || json.Unmarshal([]byte(text), &said) != nil {
		return
	}
	k.node.Container = draft.Container{Program: program, Name: strings.TrimPrefix(said.Name, "/"), Image: said.Image,
		Properties: k.node.Properties, LogDirs: k.node.LogDirs, Storage: path.Join(home, "bin", "kafka-storage.sh"),
		Options: said.options(k.node.Variables), Runs: append([]string{said.Path}, said.Args...)}
	k.node.Properties = said.outside(k.node.Properties)
	for _, files := range []*[]string{&k.node.Logs, &k.node.LogDirs} {
		var out []string
		for _, f := range *files {
			if o := said.outside(f); o != "" {
				out = append(out, o)
			}
		}
		*files = out
	}
	k.node.Storage, k.node.Starter = "", ""
}

// outside is what the machine calls a file of the container; empty where it is in no mount.
func (c contained) outside(file string) string {
	best, out := "", ""
	for _, m := range c.Mounts {
		rest, in := strings.CutPrefix(file, strings.TrimSuffix(m.Destination, "/")+"/")
		if in && len(m.Destination) > len(best) {
			best, out = m.Destination, path.Join(m.Source, rest)
		}
	}
	return out
}

// options make another container like this one.
func (c contained) options(variables []string) []string {
	out := []string{"--network", c.Network}
	for _, o := range [][2]string{{"--restart", c.Restart}, {"--user", c.User}} {
		if o[1] != "" && o[1] != "no" {
			out = append(out, o[0], o[1])
		}
	}
	mounts := slices.Clone(c.Mounts) // the engine keeps no order
	slices.SortFunc(mounts, func(a, b mount) int { return strings.Compare(a.Destination, b.Destination) })
	for _, m := range mounts {
		source, mode := m.Source, ""
		if m.Type == "volume" {
			source = m.Name
		}
		if !m.RW {
			mode = ":ro"
		}
		out = append(out, "-v", source+":"+m.Destination+mode)
	}
	for _, v := range variables {
		out = append(out, "-e", v)
	}
	return out
}
