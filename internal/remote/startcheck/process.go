package startcheck

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/remote"
)

// listJava prints the ID and the working directory of each Java process whose command
// line contains $1 or $2.
const listJava = `for p in /proc/[0-9]*; do
  read -r name <"$p/comm" && [ "$name" = java ] || continue
  tr '\000' '\n' <"$p/cmdline" | grep -qF -e "$1" -e "$2" && echo "${p#/proc/} $(readlink "$p/cwd")"
done 2>/dev/null; true`

// jvm is a running Java process. Its arguments and environment may contain secrets.
type jvm struct {
	pid, cwd string
	argv     []string
	env      map[string]string
}

func listJVMs(ctx context.Context, host remote.Node, file, link string) ([]jvm, error) {
	res, err := host.Run(ctx, []string{"sh", "-c", listJava, "sh", file, cmp.Or(link, file)})
	if err != nil {
		return nil, err
	}
	var out []jvm
	for line := range strings.Lines(res.Output()) {
		pid, cwd, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		if _, err := strconv.Atoi(pid); err != nil {
			continue
		}
		if cmdline, err := host.ReadFile(ctx, "/proc/"+pid+"/cmdline"); err == nil { // it may have exited
			out = append(out, jvm{pid: pid, cwd: cmp.Or(cwd, "/"), argv: strings.Split(strings.TrimRight(string(cmdline), "\x00"), "\x00")})
		}
	}
	return out, nil
}

// readEnvironment leaves env nil if migrator's user may not read it.
func (j *jvm) readEnvironment(ctx context.Context, host remote.Node) {
	environ, err := host.ReadFile(ctx, "/proc/"+j.pid+"/environ")
	if err != nil {
		return
	}
	j.env = map[string]string{}
	for entry := range strings.SplitSeq(string(environ), "\x00") {
		name, value, _ := strings.Cut(entry, "=")
		j.env[name] = value
	}
}

// main is the index of Kafka's main class, or of a vendor's; -1 if there is none.
func (j jvm) main() int {
	return slices.IndexFunc(j.argv, func(a string) bool {
		return strings.HasSuffix(a, "Kafka") && strings.Contains(a, ".") && !strings.HasPrefix(a, "-")
	})
}

func (j jvm) runsWith(properties string) bool {
	at := j.main() + 1
	return at > 0 && at < len(j.argv) && move{cwd: j.cwd}.absolute(j.argv[at]) == path.Clean(properties)
}

func (j jvm) isZooKeeperFrom(link string) bool {
	server := slices.ContainsFunc(j.argv, func(a string) bool { return strings.HasPrefix(a, "org.apache.zookeeper.server.") })
	return server && j.uses(link)
}

// uses reports whether the command line has a path under a directory.
func (j jvm) uses(dir string) bool {
	return slices.ContainsFunc(j.argv, func(a string) bool {
		return slices.ContainsFunc(pathsIn(a), func(p string) bool { return strings.HasPrefix(p, dir+"/") })
	})
}

// pathsIn splits an argument such as -javaagent:/a.jar=7071:/b.yml.
func pathsIn(argument string) []string {
	words := strings.FieldsFunc(argument, func(r rune) bool { return strings.ContainsRune("=:,;", r) })
	return slices.DeleteFunc(words, func(word string) bool { return !strings.Contains(word, "/") })
}

// options are the JVM's, in the order in which later ones win.
func (j jvm) options() []string {
	return slices.Concat(strings.Fields(j.env["JAVA_TOOL_OPTIONS"]), strings.Fields(j.env["JDK_JAVA_OPTIONS"]), j.argv[1:max(j.main(), 1)], strings.Fields(j.env["_JAVA_OPTIONS"]))
}

// property is the value of a system property.
func (j jvm) property(name string) (value string) {
	for _, option := range j.options() {
		if v, ok := strings.CutPrefix(option, "-D"+name+"="); ok {
			value = v
		}
	}
	return value
}

// overrides are the KEY=VALUE arguments of --override.
func (j jvm) overrides() []string {
	var out []string
	for i, a := range j.argv {
		if setting, ok := strings.CutPrefix(a, "--override="); ok {
			out = append(out, setting)
		} else if a == "--override" && i+1 < len(j.argv) {
			out = append(out, j.argv[i+1])
		}
	}
	return out
}

func (j jvm) classPath() []string {
	text := j.env["CLASSPATH"]
	for i, a := range j.argv[:len(j.argv)-1] {
		if a == "-cp" || a == "-classpath" || a == "--class-path" {
			text = j.argv[i+1]
		}
	}
	return slices.DeleteFunc(strings.Split(text, ":"), func(entry string) bool { return entry == "" })
}

// libs is the directory of Kafka's own JARs.
func (j jvm) libs() string {
	entries := j.classPath()
	for _, isKafka := range []func(string) bool{
		func(e string) bool { return strings.HasPrefix(path.Base(e), "kafka_2.") },
		func(e string) bool { return strings.HasSuffix(e, "/share/java/kafka/*") },
		func(e string) bool { return strings.HasSuffix(e, "/libs/*") && !strings.HasSuffix(e, "/build/libs/*") },
	} {
		if i := slices.IndexFunc(entries, isKafka); i >= 0 {
			return path.Dir(entries[i])
		}
	}
	return ""
}
