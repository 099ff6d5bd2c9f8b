package draft

import (
	"path"
	"slices"
	"strings"

	"migrator/internal/base/shellquote"
)

// contained is a controller in a container of its own, whose folders are mounted like
// a broker's.
func (n Node) contained(many bool) Node {
	if !strings.Contains(n.Container.Name, "{id}") {
		n.Container.Name = controllerUnit(n.Container.Name, false)
		if many {
			n.Container.Name += "-{id}"
		}
	}
	theirs := n.Container.Properties
	n.Properties = path.Join(path.Dir(n.Properties), fileName(path.Base(n.Properties)))
	n.Container.Properties = path.Join(path.Dir(theirs), fileName(path.Base(theirs)))
	n.Container.Runs = slices.Clone(n.Container.Runs)
	for i, word := range n.Container.Runs {
		n.Container.Runs[i] = strings.ReplaceAll(word, theirs, n.Container.Properties)
	}
	n.LogDirs, n.Container.LogDirs = n.LogDirs[:min(1, len(n.LogDirs))], n.Container.LogDirs[:min(1, len(n.Container.LogDirs))]
	return n
}

// create is what a person types to make the container of one controller.
func (n Node) create(id int32, host string) string {
	c := n.Container
	argv := slices.Concat([]string{c.Program, "create", "--name", c.Name}, c.Options)
	if len(c.Runs) > 0 {
		argv = append(argv, "--entrypoint", c.Runs[0])
	}
	argv = append(argv, c.Image)
	if len(c.Runs) > 1 {
		argv = append(argv, c.Runs[1:]...)
	}
	text := shellquote.Join(fill(argv, id, host))
	if folders := c.ownFolders(); len(folders) > 0 {
		text = shellquote.Join(fill(append([]string{"mkdir", "-p"}, folders...), id, host)) + " && " + text
	}
	return text
}

// ownFolders are those of the machine that each container has for itself.
func (c Container) ownFolders() []string {
	var out []string
	for i, option := range c.Options {
		if i == 0 || c.Options[i-1] != "-v" || strings.HasSuffix(option, ":ro") {
			continue
		}
		if folder, _, _ := strings.Cut(option, ":"); path.IsAbs(folder) {
			out = append(out, folder)
		}
	}
	return out
}
