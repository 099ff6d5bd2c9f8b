package noderead

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/kafka/facts"
	"migrator/internal/remote"
)

// Software asks a node whether what installs a version, and what takes it back, would
// find what they need. It changes nothing.
func Software(ctx context.Context, machine remote.Node, s config.Software) (facts.Present, error) {
	var out facts.Present
	own := [][]string{s.Present}
	if len(s.Present) == 0 {
		own = questions(s.Install)
	}
	out.Asked = len(own) > 0
	for _, argv := range slices.Concat(own, questions(s.Back)) {
		res, err := machine.Run(ctx, argv)
		if err != nil {
			return out, err
		}
		if res.Exit != 0 {
			out.Missing = sanitize.Line(fmt.Sprintf("`%s` exits with code %d", strings.Join(argv, " "), res.Exit))
			break
		}
	}
	return out, nil
}

// questions are commands that exit 0 where the given one would find its source; none
// where that cannot be told from it.
func questions(argv []string) [][]string {
	if len(argv) == 3 && argv[1] == "-c" && !strings.ContainsAny(argv[2], "$`'\"*?;|<>(\\\n") {
		first, _, _ := strings.Cut(argv[2], "&&") // what follows may need what this one brings
		return questions(strings.Fields(first))
	}
	at := slices.IndexFunc(argv, func(a string) bool {
		return !IsWrapper(a) && !strings.HasPrefix(a, "-") && !strings.Contains(a, "=")
	})
	if at < 0 {
		return nil
	}
	program := path.Base(argv[at])
	words := slices.DeleteFunc(slices.Clone(argv[at+1:]), func(a string) bool { return strings.HasPrefix(a, "-") })
	switch {
	case program == "ln" && len(words) == 2 && path.IsAbs(words[0]):
		return [][]string{{"test", "-e", words[0]}}
	case program == "ln" && len(words) == 2 && path.IsAbs(words[1]):
		return [][]string{{"test", "-e", path.Join(path.Dir(words[1]), words[0])}}
	case (program == "docker" || program == "podman") && len(words) == 3 && words[0] == "tag":
		return [][]string{append(slices.Clone(argv[:at+1]), "image", "inspect", "--format=ok", words[1])}
	case (program == "apt-get" || program == "apt") && slices.Contains(words, "install"):
		return [][]string{append([]string{"apt-get", "--simulate"}, argv[at+1:]...)}
	case !slices.Contains([]string{"dpkg", "rpm", "dnf", "yum"}, program):
		return nil
	}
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

// IsWrapper reports whether a program only runs another one.
func IsWrapper(program string) bool {
	return slices.Contains([]string{"sudo", "doas", "runuser", "env", "nice", "ionice", "nohup", "setsid", "timeout", "systemd-run"}, path.Base(program))
}
