package runbook

import (
	"cmp"
	"path"
	"strings"

	"migrator/internal/base/shellquote"
	"migrator/internal/phases/plan"
)

// write says how one file is replaced: the change, where the whole new file is,
// and the hashes that prove both.
func (w *writer) write(i int, s plan.Step, a plan.Action) {
	before := a.Before
	earlier, again := w.replaced[*a.Node]
	if again {
		before = earlier.sha
	}
	w.replaced[*a.Node] = replaced{i, a.After}
	if before == a.After {
		w.para("%s of node %s already has the planned content: do not change it.", a.Path, node(a))
		return
	}
	w.para("Replace `%s` of node %s. The diff is:", a.Path, node(a))
	w.change(s, a)
	if again {
		w.para("(This diff is against the file as it was when the runbook was generated. Step %d has replaced the file since then: install the whole file instead of applying the diff.)", earlier.step+1)
	}
	source := w.whole(i, a)
	if a.Deliver != "" {
		w.para("The node's real file is generated. This command replaces the file and delivers it as %s:", a.Deliver)
		w.code(shellquote.Join([]string{"migrator", "deliver", w.in.Migration.Name, "--node", node(a), "--cluster-id=" + w.in.Plan.ClusterID, "--file", cmp.Or(source, "NEW_FILE")}))
		return
	}
	var lines []string
	if before != "" {
		lines = append(lines, w.on(a.Node, []string{"sha256sum", a.Path})+"     # "+before)
		if w.in.Backup != nil {
			lines = append(lines, w.on(a.Node, []string{"cp", "-p", "-n", a.Path, w.in.Backup(a.Path, before)}))
		}
	}
	if n, ok := w.in.Migration.Node(*a.Node); ok && source != "" {
		lines = append(lines, place(n, source, a.Path, a.After, before == "")...)
	}
	lines = append(lines, w.on(a.Node, []string{"sha256sum", a.Path})+"     # "+a.After)
	w.code(lines...)
}

// change is the redacted diff with its reasons.
func (w *writer) change(s plan.Step, a plan.Action) {
	for _, d := range s.Diffs {
		if a.Node == nil || d.Node != *a.Node || d.Path != a.Path {
			continue
		}
		if d.Unified == "" {
			w.para("(no differences)")
			continue
		}
		w.code(strings.Split(strings.TrimSuffix(d.Unified, "\n"), "\n")...)
		for _, text := range d.Notes {
			w.code("# note: " + text)
		}
	}
}

// whole says where the new file is; the answer is its path, when it is known.
func (w *writer) whole(i int, a plan.Action) string {
	if w.in.Folder == "" {
		w.para("Secrets are redacted, and this runbook does not contain the whole file. To get the file, generate the runbook again with `--out DIRECTORY`, or, if this plan was approved, take `blobs/%s` from the service's data directory. You can also apply the diff above to a copy and verify the result with the last hash.", a.After)
		return ""
	}
	name := path.Join(w.in.Folder, fileName(i, *a.Node))
	w.para("The complete new file is `%s`. It may contain secrets.", name)
	return name
}

// owner: what root makes for a controller that runs as its own user, that one cannot open.
func (w *writer) owner(a plan.Action) {
	n, ok := w.in.Migration.Node(*a.Node)
	if !ok || n.Access.IsPod() {
		return
	}
	var lines []string
	user := n.User
	if m, ok := n.Manager(); ok && user == "" && m.Kind == "systemd" {
		lines = append(lines, on(n, m.Command("show", "-p", "User", "-p", "Group", m.Unit))+"     # if User is empty, the node runs as root: skip the remaining commands")
	}
	if user == "" {
		user = "USER:GROUP"
	}
	w.para("The properties file and log directories must be owned by the node's user:")
	w.code(append(lines, on(n, []string{"chown", user, n.Properties}), on(n, append([]string{"chown", "-h", "-R", user}, n.LogDirs...)))...)
}
