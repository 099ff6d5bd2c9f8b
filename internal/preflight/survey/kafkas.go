package survey

import (
	"context"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/configgen"
	"migrator/internal/preflight/draft"
)

// listJava prints each Java process with its user, its folder and its control groups,
// without starting a program for any other process. A space is what Linux calls a
// namespace of processes; the first is that of the machine.
const listJava = `echo "space $(readlink /proc/$$/ns/pid)"
for p in /proc/[0-9]*; do
  read -r name 2>/dev/null <"$p/comm" && [ "$name" = java ] || continue
  echo "pid ${p#/proc/}"
  echo "space $(readlink "$p/ns/pid")"
  echo "user $(stat -c %U "$p")"
  echo "cwd $(readlink "$p/cwd")"
  while read -r g; do echo "group $g"; done <"$p/cgroup"
done 2>/dev/null; echo end`

// jvm is a running broker in ZooKeeper mode.
type jvm struct {
	pid, user, cwd string
	space          string // empty where it cannot be read
	groups         []string
	argv           []string
	node           draft.Node
	id             int32
	cluster        string // by its log folder; empty where that cannot be read
}

// brokersOn finds the brokers that run on a machine. An error beside them says why there
// may be more.
func brokersOn(ctx context.Context, l looker) ([]jvm, error) {
	text, _, err := l.output(ctx, []string{"sh", "-c", listJava}, 0)
	if err != nil {
		return nil, err
	}
	var out []jvm
	var hidden error
	for _, k := range javasOf(text) {
		cmdline, err := l.machine.ReadFile(ctx, "/proc/"+k.pid+"/cmdline")
		if err != nil {
			continue // it ended meanwhile, or is not ours to see
		}
		k.argv = strings.Split(strings.TrimRight(string(cmdline), "\x00"), "\x00")
		if !startsKafka(k.argv) {
			continue
		}
		switch ours, err := l.identify(ctx, &k); {
		case err != nil:
			hidden = fmt.Errorf("a Kafka process of user %s is running, but its properties file cannot be read: %w. Connect as that user, or as a user with passwordless sudo", k.user, err)
		case ours:
			out = append(out, k)
		}
	}
	return out, hidden
}

// javasOf reads what listJava says. A machine within this one, such as one of LXC, shows
// its processes here too. It is reached as a machine of its own, and its paths are not
// this one's; a container's are found through its engine.
func javasOf(text string) []jvm {
	blocks := strings.Split("\n"+text, "\npid ")
	here := javaOf(blocks[0]).space
	var out []jvm
	for _, block := range blocks[1:] {
		k := javaOf(block)
		if _, id := containerIn(k.groups); id != "" || k.space == "" || k.space == here {
			out = append(out, k)
		}
	}
	return out
}

// javaOf reads what listJava says of one process.
func javaOf(block string) jvm {
	lines := strings.Split(block, "\n")
	k := jvm{pid: lines[0]}
	if _, err := strconv.Atoi(k.pid); err != nil {
		k.pid = "0"
	}
	for _, line := range lines[1:] {
		key, value, _ := strings.Cut(line, " ")
		switch key {
		case "space":
			k.space = value
		case "user":
			k.user = value
		case "cwd":
			k.cwd = value
		case "group":
			k.groups = append(k.groups, value)
		}
	}
	return k
}

// identify reads the process's file: whether it is a broker in ZooKeeper mode, and which. A container's is reached
// through the process's own root.
func (l looker) identify(ctx context.Context, k *jvm) (ours bool, err error) {
	k.node.Typed = propertiesOf(k.argv)
	if k.node.Typed == "" {
		return false, nil
	}
	k.node.Properties = k.node.Typed
	if !path.IsAbs(k.node.Typed) {
		k.node.Properties = path.Join(k.cwd, k.node.Typed)
	}
	file, err := l.machine.ReadFile(ctx, k.root()+k.node.Properties)
	if err != nil {
		return false, err
	}
	doc, err := configgen.Parse(file)
	if err != nil {
		return false, err
	}
	if roles, _ := doc.Value("process.roles"); roles != "" {
		return false, nil
	}
	dirs, _ := doc.Value("log.dirs")
	if dirs == "" {
		dirs, _ = doc.Value("log.dir")
	}
	for _, d := range strings.Split(dirs, ",") {
		if d = strings.TrimSpace(d); path.IsAbs(d) {
			k.node.LogDirs = append(k.node.LogDirs, path.Clean(d))
		}
	}
	k.id = -1
	said, _ := doc.Value("broker.id")
	if id, err := strconv.ParseInt(strings.TrimSpace(said), 10, 32); err == nil {
		k.id = int32(id)
	}
	l.stamped(ctx, k)
	return k.id >= 0, nil
}

// stamped takes what the log folder says, where it may be read: an id that Kafka gave
// stands nowhere else.
func (l looker) stamped(ctx context.Context, k *jvm) {
	if len(k.node.LogDirs) == 0 {
		return
	}
	file, err := l.machine.ReadFile(ctx, k.root()+path.Join(k.node.LogDirs[0], "meta.properties"))
	if err != nil {
		return
	}
	doc, err := configgen.Parse(file)
	if err != nil {
		return
	}
	k.cluster, _ = doc.Value("cluster.id")
	said, _ := doc.Value("broker.id")
	if id, err := strconv.ParseInt(said, 10, 32); err == nil {
		k.id = int32(id)
	}
}

// root is where the process's files are, when it is in a container.
func (k jvm) root() string {
	if _, id := containerIn(k.groups); id != "" {
		return "/proc/" + k.pid + "/root"
	}
	return ""
}

// propertiesOf is the first argument behind Kafka's class.
func propertiesOf(argv []string) string {
	at := slices.IndexFunc(argv, func(a string) bool {
		return strings.HasSuffix(a, "Kafka") && strings.Contains(a, ".") && !strings.HasPrefix(a, "-")
	})
	if at < 0 || at+1 >= len(argv) || strings.HasPrefix(argv[at+1], "-") {
		return ""
	}
	return argv[at+1]
}

var containerGroup = regexp.MustCompile(`(docker|libpod)[-/]([0-9a-f]{64})`)

// containerIn is the engine's program and the id of the container whose process it is.
// A whole machine may be one too: there a unit stands below it.
func containerIn(groups []string) (program, id string) {
	if unitIn(groups) != "" {
		return "", ""
	}
	for _, g := range groups {
		if m := containerGroup.FindStringSubmatch(g); m != nil {
			return map[string]string{"docker": "docker", "libpod": "podman"}[m[1]], m[2]
		}
	}
	return "", ""
}

// unitIn is the unit of the machine's own systemd whose process it is.
func unitIn(groups []string) string {
	for _, g := range groups {
		parts := strings.Split(g, "/")
		last := parts[len(parts)-1]
		if slices.Contains(parts, "system.slice") && !slices.Contains(parts, "user.slice") && strings.HasSuffix(last, ".service") {
			return last
		}
	}
	return ""
}
