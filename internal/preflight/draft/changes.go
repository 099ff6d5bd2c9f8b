package draft

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"migrator/internal/base/cmdline"
)

// ChangeKind says what a Change creates.
type ChangeKind string

// The kinds of changes.
const (
	Directory ChangeKind = "directory" // without an owner, any existing directory is accepted
	Upload    ChangeKind = "upload"    // Source is the name of a file that init wrote
	HostCopy  ChangeKind = "copy"      // Source is a file on the same host
	Symlink   ChangeKind = "symlink"   // Source is its target
	Reload    ChangeKind = "reload"    // of systemd
)

// Change is one thing that root does on a controller's host. init prints it as a command, and
// stores it for `migrator node install`.
type Change struct {
	Kind       ChangeKind `json:"kind"`
	Controller int32      `json:"controller,omitempty"` // 0: every controller
	Path       string     `json:"path,omitempty"`
	Source     string     `json:"source,omitempty"`
	Owner      string     `json:"owner,omitempty"` // empty: root
	Private    bool       `json:"private,omitempty"`
}

// Changes are applied in order.
type Changes []Change

// UnitFile is the path of a generated unit.
func UnitFile(name string) string {
	return "/etc/systemd/system/" + strings.TrimSuffix(name, ".service") + ".service"
}

// Mode returns the permissions of a file.
func (c Change) Mode() uint32 {
	if c.Private {
		return 0o600
	}
	return 0o644
}

// Argv is the command for root, in the directory that has init's files. It is nil if the change is
// invalid.
func (c Change) Argv() []string {
	var owner []string
	if c.Owner != "" {
		owner = []string{"-o", c.Owner}
	}
	switch {
	case c.Kind == Reload:
		return []string{"systemctl", "daemon-reload"}
	case !path.IsAbs(c.Path):
		return nil
	case c.Kind == Directory && c.Owner == "":
		return append([]string{"mkdir", "-p", "-m", "755"}, withParents(c.Path)...)
	case c.Kind == Directory:
		return []string{"install", "-d", "-o", c.Owner, c.Path}
	case c.Kind == Upload && isFileName(c.Source), c.Kind == HostCopy && path.IsAbs(c.Source):
		return slices.Concat([]string{"install", "-m", fmt.Sprintf("%o", c.Mode())}, owner, []string{c.Source, c.Path})
	case c.Kind == Symlink && path.IsAbs(c.Source):
		return []string{"ln", "-sfn", c.Source, c.Path}
	}
	return nil
}

// withParents lists the directories below the top level, because mkdir applies the umask to those that are not named.
func withParents(dir string) []string {
	if parent := path.Dir(dir); path.Dir(parent) != "/" {
		return append(withParents(parent), dir)
	}
	return []string{dir}
}

func (c Change) String() string { return cmdline.Join(c.Argv()) }

// For returns the changes on a host with these controllers.
func (list Changes) For(controllers ...int32) Changes {
	return slices.DeleteFunc(slices.Clone(list), func(c Change) bool { return c.Controller != 0 && !slices.Contains(controllers, c.Controller) })
}

// Instructions tell an operator how to make the changes on the given hosts.
func (list Changes) Instructions(hosts string) string {
	var files []string
	commands := ""
	for _, c := range list {
		if commands += "  " + c.String() + "\n"; c.Kind == Upload {
			files = append(files, c.Source)
		}
	}
	if len(files) == 0 {
		return "Run as root on " + hosts + ":\n" + commands
	}
	return "Copy " + strings.Join(files, ", ") + " to " + hosts + ", which also needs Kafka and its user, and run there as root:\n" + commands
}

func isFileName(name string) bool { return name == path.Base(name) && !strings.HasPrefix(name, "-") }
