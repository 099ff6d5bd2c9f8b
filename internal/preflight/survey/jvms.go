package survey

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"migrator/internal/configgen"
	"migrator/internal/preflight/draft"
	"migrator/internal/remote/noderead"
)

// jvm is a running Kafka node, or a stopped controller, which has no pid.
type jvm struct {
	pid, user, cwd string
	cgroups        []string
	argv           noderead.JavaArgs
	configs        map[string]string // from its properties file
	node           draft.Node
	id             int32
	clusterID      string // from meta.properties; empty if it cannot be read
}

// findNodes returns the Kafka nodes that run on a host. If it also returns an error, the list may be
// incomplete.
func findNodes(ctx context.Context, l looker) ([]jvm, error) {
	all, err := noderead.ListJVMs(ctx, l.machine, "")
	if err != nil {
		return nil, err
	}
	var out []jvm
	var readErr error
	all = slices.DeleteFunc(all, func(p noderead.JVM) bool { return !p.Matches || inNestedSystem(p) })
	for _, p := range noderead.WithArgs(ctx, l.machine, all...) {
		k := jvm{pid: p.PID, user: p.User, cwd: p.Dir, cgroups: p.Cgroups, argv: p.Args}
		switch identified, err := l.identifyNode(ctx, &k, k.argv.Properties()); {
		case err != nil:
			readErr = fmt.Errorf("a Kafka process of user %s is running, but its properties file cannot be read: %w. Connect as that user, or as a user with passwordless sudo", k.user, err)
		case identified:
			out = append(out, k)
		}
	}
	return out, readErr
}

// inNestedSystem reports a process of a system such as LXC, which has its own paths and is accessed
// as a separate host. The paths of a container are resolved through its engine.
func inNestedSystem(p noderead.JVM) bool {
	_, container := containerFromCgroups(p.Cgroups)
	return p.Nested && container == ""
}

// identifyNode reads a node's role, ID and directories from its properties file. A file in a
// container is read through /proc/PID/root.
func (l looker) identifyNode(ctx context.Context, k *jvm, properties string) (identified bool, err error) {
	k.node.Typed = properties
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
	if k.configs, err = configgen.Values(file); err != nil {
		return false, err
	}
	k.node.Credentials.Properties = file
	k.node.Controller = strings.Contains(k.configs["process.roles"], "controller")
	dirs, _ := configgen.LogDirs(file) // directories with placeholders stay unknown
	for _, d := range dirs {
		if path.IsAbs(d) {
			k.node.LogDirs = append(k.node.LogDirs, path.Clean(d))
		}
	}
	if dir := strings.TrimSpace(k.configs["metadata.log.dir"]); path.IsAbs(dir) {
		k.node.MetadataDir = path.Clean(dir)
	}
	k.id = nodeIDIn(k.configs)
	l.readIdentity(ctx, k)
	return k.id >= 0, nil
}

func nodeIDIn(configs map[string]string) int32 {
	return parseNodeID(cmp.Or(configs["node.id"], configs["broker.id"]))
}

// readIdentity reads the cluster ID and node ID from meta.properties, if it is readable. A
// generated broker ID is not in the properties file.
func (l looker) readIdentity(ctx context.Context, k *jvm) {
	if len(k.node.LogDirs) == 0 {
		return
	}
	meta := l.readConfigs(ctx, k, path.Join(k.node.LogDirs[0], "meta.properties"))
	k.clusterID = meta["cluster.id"]
	if id := nodeIDIn(meta); id >= 0 {
		k.id = id
	}
}

// root returns the host path of the process's root directory if it runs in a container.
func (k jvm) root() string {
	if _, id := containerFromCgroups(k.cgroups); id != "" {
		return "/proc/" + k.pid + "/root"
	}
	return ""
}

var containerCgroupPattern = regexp.MustCompile(`(docker|libpod)[-/]([0-9a-f]{64})`)

// containerFromCgroups returns the container engine and container ID of a process. A container in
// which the process runs as a systemd unit counts as a host.
func containerFromCgroups(groups []string) (program, id string) {
	if unitFromCgroups(groups) != "" {
		return "", ""
	}
	for _, g := range groups {
		if m := containerCgroupPattern.FindStringSubmatch(g); m != nil {
			return map[string]string{"docker": "docker", "libpod": "podman"}[m[1]], m[2]
		}
	}
	return "", ""
}

// unitFromCgroups returns the systemd system unit of a process. It ignores user units.
func unitFromCgroups(groups []string) string {
	for _, g := range groups {
		parts := strings.Split(g, "/")
		last := parts[len(parts)-1]
		if slices.Contains(parts, "system.slice") && !slices.Contains(parts, "user.slice") && strings.HasSuffix(last, ".service") {
			return last
		}
	}
	return ""
}
