package runbook

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"migrator/internal/base/shellquote"
	"migrator/internal/config"
)

// on is the line that runs argv where a node's commands run, typed on the
// machine where migrator runs. What a person drives is typed at the node itself.
func on(n config.Node, argv []string) string {
	if n.Access.IsManual() && len(argv) == 0 {
		return "# on " + n.Host + ", use your usual procedure: migrations.yaml specifies no command"
	}
	return n.Access.Typed(argv, shellquote.Join)
}

// on is the line for the node of an action.
func (w *writer) on(id *int32, argv []string) string {
	if id != nil {
		if n, ok := w.in.Migration.Node(*id); ok {
			return on(n, argv)
		}
	}
	return shellquote.Join(argv)
}

// onAll runs one command with what each node adds to it: once for all nodes of
// this machine, and once for each other.
func onAll(nodes []config.Node, argv []string, more func(config.Node) []string) string {
	here := slices.Clone(argv)
	var lines []string
	for _, n := range nodes {
		if n.Access.IsRemote() {
			lines = append(lines, on(n, slices.Concat(argv, more(n))))
			continue
		}
		here = append(here, more(n)...)
	}
	if len(here) > len(argv) {
		lines = append([]string{shellquote.Join(here)}, lines...)
	}
	return strings.Join(lines, "\n")
}

// place puts a whole file of this machine in the place of a node's; owner and
// mode of one that is there stay.
func place(n config.Node, source, target, hash string, isNew bool) []string {
	switch {
	case n.Access.IsRemote():
		return sendAside(n, source, target, hash, isNew)
	case isNew:
		return []string{shellquote.Join([]string{"install", "-m", "0640", source, target}) + "     # then chown it to the node's user"}
	default:
		return []string{shellquote.Join([]string{"cp", source, target}) + "     # keeps the owner and mode"}
	}
}

// sendAside lets a connection that is cut tear nothing but a file aside: the
// node may start at any moment, and half a properties file is one too.
func sendAside(n config.Node, source, target, hash string, isNew bool) []string {
	aside := target + ".new"
	lines := []string{on(n, []string{"cp", "-p", target, aside}) + "     # keeps the owner and mode"}
	if isNew {
		lines = []string{on(n, []string{"dd", "if=/dev/null", "of=" + aside}), on(n, []string{"chmod", "0640", aside}) + "     # then chown it to the node's user"}
	}
	return append(lines,
		on(n, []string{"dd", "of=" + aside, "conv=fsync"})+" < "+shellquote.Join([]string{source})+"     # if this is denied although you own the file, run chmod u+w before and chmod u-w after",
		on(n, []string{"sha256sum", aside})+"     # "+hash+"; otherwise copy it again",
		on(n, []string{"mv", "-f", aside, target}))
}

// copyAll keeps every properties file.
func (w *writer) copyAll() string {
	here := []string{"cp", "-p", "-t", "DIRECTORY"}
	var lines []string
	for _, n := range w.in.Migration.Nodes {
		if n.Access.IsRemote() {
			lines = append(lines, on(n, []string{"cat", n.Properties})+" > "+shellquote.Join([]string{path.Join("DIRECTORY", fmt.Sprintf("%s-%d.properties", n.Role, n.ID))}))
			continue
		}
		here = append(here, n.Properties)
	}
	if len(here) > 4 {
		lines = append([]string{shellquote.Join(here)}, lines...)
	}
	return strings.Join(lines, "\n")
}
