package noderead

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/remote"
)

// listJVMs describes its own PID namespace, and then each Kafka or ZooKeeper server. It compares their
// properties files with $1 itself, because a start waits for it and each further command can take
// seconds. It does not fork for other programs, and needs no pgrep, which Kafka images often lack.
// A stop repeats it until the process is gone, so it prints only the PID of a server with another file.
const listJVMs = `namespace() {
  echo "space $(readlink "$1/ns/pid")"
  while read -r key ids; do [ "$key" != NSpid: ] || echo "levels $ids"; done <"$1/status"
}
{ namespace /proc/$$
for p in /proc/[0-9]*; do
  read -r name <"$p/comm" && case $name in java|java[0-9]*|java-[0-9]*) ;; *) false ;; esac || continue
  file=$(tr '\000' '\n' <"$p/cmdline" | sed -n -e '/^-cp$/{n;d;}' -e '/^-classpath$/{n;d;}' -e '/^--class-path$/{n;d;}' \
    -e '/^[^-].*\..*Kafka$/{n;p;q;}' -e '/^org\.apache\.zookeeper\.server\./{s/.*/-/p;q;}')
  [ -n "$file" ] || continue
  echo "pid ${p#/proc/}"
  from=$p/cwd/; [ -d "$from." ] || from=/
  case $file in -*) false ;; "${1:-$file}") echo "match name" ;; /*) [ "$file" -ef "$1" ] && echo "match file" ;; *) [ "$from$file" -ef "$1" ] && echo "match file" ;; esac || continue
  namespace "$p"
  echo "user $(stat -c %U "$p")"
  echo "cwd $(readlink "$p/cwd")"
  while read -r g; do echo "group $g"; done <"$p/cgroup"
done; } 2>/dev/null; true`

// JVM is a running Java process. Only the PID and Args are set if it has another properties file.
type JVM struct {
	PID, User string
	Dir       string // empty if migrator's user may not read it
	Cgroups   []string
	// Nested is true in a container or a nested system, where a path may name another file.
	Nested bool
	// Matches is true if it runs Kafka with the properties file that was asked for.
	Matches bool
	Args    JavaArgs // see WithArgs

	sameName  bool
	sameFile  bool   // on the host
	namespace string // readable only for the own user
	levels    int    // of PID namespaces; 0 before Linux 4.1
}

// ListJVMs returns the Kafka and ZooKeeper servers that are visible on a host, with one command.
// Those that run Kafka with the file under any of its names come first, and nested ones after others.
// An empty file matches every Kafka server.
func ListJVMs(ctx context.Context, host remote.Node, file string) ([]JVM, error) {
	res, err := host.Run(ctx, []string{"sh", "-c", listJVMs, "sh", file})
	text, err := CompleteOutput("sh", res, err)
	if err != nil {
		return nil, err
	}
	return parseJVMs(text), nil
}

// WithArgs reads the command lines. It leaves out a process that has exited or cannot be read.
func WithArgs(ctx context.Context, host remote.Node, jvms ...JVM) (out []JVM) {
	for _, j := range jvms {
		data, _ := host.ReadFile(ctx, "/proc/"+j.PID+"/cmdline")
		if len(data) > 0 {
			j.Args = strings.Split(strings.TrimRight(string(data), "\x00"), "\x00")
			out = append(out, j)
		}
	}
	return out
}

func parseJVMs(text string) []JVM {
	all := []JVM{{}} // the shell comes first
	for line := range strings.Lines(text) {
		j := &all[len(all)-1]
		switch key, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " "); key {
		case "pid":
			all = append(all, JVM{PID: value})
		case "match":
			j.sameName, j.sameFile = value == "name", value == "file"
		case "space":
			j.namespace = value
		case "levels":
			j.levels = len(strings.Fields(value))
		case "user":
			j.User = value
		case "cwd":
			j.Dir = value
		case "group":
			j.Cgroups = append(j.Cgroups, value)
		}
	}
	var own, nested, others []JVM
	for _, j := range all[1:] {
		j.Nested = j.levels > all[0].levels || j.namespace != "" && j.namespace != all[0].namespace
		j.Matches = j.sameName || j.sameFile && !j.Nested
		switch _, err := strconv.Atoi(j.PID); {
		case err != nil: // a directory's name can imitate a line
		case !j.Matches:
			others = append(others, j)
		case j.Nested:
			nested = append(nested, j)
		default:
			own = append(own, j)
		}
	}
	return slices.Concat(own, nested, others)
}

// ReadEnvironment returns the variables of a process, which may contain secrets. It is empty if
// migrator's user may not read them.
func ReadEnvironment(ctx context.Context, host remote.Node, pid string) map[string]string {
	data, _ := host.ReadFile(ctx, "/proc/"+pid+"/environ")
	env := map[string]string{}
	for entry := range strings.SplitSeq(string(data), "\x00") {
		if name, value, ok := strings.Cut(entry, "="); ok {
			env[name] = value
		}
	}
	return env
}
