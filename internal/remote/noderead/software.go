package noderead

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/kafka/facts"
	"migrator/internal/remote"
)

// Software checks that a node has the files or packages that the install and revert commands need.
// It changes nothing.
func Software(ctx context.Context, host remote.Node, s config.Software) (facts.Present, error) {
	var out facts.Present
	installChecks := [][]string{s.Present}
	if len(s.Present) == 0 {
		installChecks = presenceChecks(s.Install)
	}
	out.Asked = len(installChecks) > 0
	for _, argv := range slices.Concat(installChecks, presenceChecks(s.Back)) {
		res, err := host.Run(ctx, argv)
		if err != nil {
			return out, err
		}
		if res.Exit != 0 {
			out.Missing = sanitize.Line(fmt.Sprintf("%s exits with code %d", cmdline.Of(argv).Code(), res.Exit))
			break
		}
	}
	return out, nil
}

// presenceChecks returns commands that exit with 0 if the source of an install command exists. It
// returns nil if it does not recognize the command.
func presenceChecks(argv []string) [][]string {
	if link, ok := LinkOf(argv); ok {
		return [][]string{{"test", "-e", link.Target}}
	}
	argv, at, words := firstCommand(argv)
	if at < 0 {
		return nil
	}
	switch program := path.Base(argv[at]); {
	case (program == "docker" || program == "podman") && len(words) == 3 && words[0] == "tag":
		return [][]string{append(slices.Clone(argv[:at+1]), "image", "inspect", "--format=ok", words[1])}
	case (program == "apt-get" || program == "apt") && slices.Contains(words, "install"):
		return [][]string{append([]string{"apt-get", "--simulate"}, argv[at+1:]...)}
	case !slices.Contains([]string{"dpkg", "rpm", "dnf", "yum"}, program):
		return nil
	}
	program := path.Base(argv[at])
	var out [][]string
	for _, w := range words {
		switch {
		case path.IsAbs(w):
			out = append(out, []string{"test", "-e", w})
		case (program == "dnf" || program == "yum") && strings.Contains(w, ".") && !strings.Contains(w, "/"):
			out = append(out, []string{program, "--quiet", "--showduplicates", "list", w})
		}
	}
	return out
}

// firstCommand unwraps a simple `sh -c`. at is the index of the program, -1 if there is
// none, and words are its arguments without options.
func firstCommand(argv []string) (command []string, at int, words []string) {
	if len(argv) == 3 && argv[1] == "-c" && !strings.ContainsAny(argv[2], "$`'\"*?;|<>(\\\n") {
		first, _, _ := strings.Cut(argv[2], "&&") // later commands may depend on files that the first one creates
		return firstCommand(strings.Fields(first))
	}
	at = slices.IndexFunc(argv, func(a string) bool {
		return !IsWrapper(a) && !strings.HasPrefix(a, "-") && !strings.Contains(a, "=")
	})
	return argv, at, slices.DeleteFunc(slices.Clone(argv[at+1:]), func(a string) bool { return strings.HasPrefix(a, "-") })
}

// Link is the symlink that an install command creates.
type Link struct {
	Target, Path string
	Replaces     bool // its options replace an existing symlink to a directory
}

// LinkOf recognizes ln with an absolute link path.
func LinkOf(argv []string) (Link, bool) {
	argv, at, words := firstCommand(argv)
	if at < 0 || path.Base(argv[at]) != "ln" || len(words) != 2 || !path.IsAbs(words[1]) {
		return Link{}, false
	}
	has := func(letters string, long ...string) bool {
		return slices.ContainsFunc(argv[at+1:], func(a string) bool {
			return slices.Contains(long, a) || strings.HasPrefix(a, "-") && !strings.HasPrefix(a, "--") && strings.ContainsAny(a, letters)
		})
	}
	link := Link{Target: path.Clean(words[0]), Path: path.Clean(words[1]), Replaces: has("f", "--force") && has("nT", "--no-dereference", "--no-target-directory")}
	if !path.IsAbs(link.Target) {
		link.Target = path.Join(path.Dir(link.Path), link.Target)
	}
	return link, true
}

// IsWrapper reports whether a program only runs another one.
func IsWrapper(program string) bool {
	return slices.Contains([]string{"sudo", "doas", "runuser", "env", "nice", "ionice", "nohup", "setsid", "timeout", "systemd-run"}, path.Base(program))
}
