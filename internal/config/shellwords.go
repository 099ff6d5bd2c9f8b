package config

import (
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/configgen"
)

// shellWords looks for text that only a shell or a template would have turned into
// what is meant: a stop would work, the start after it fail, and the node stay down.
type shellWords struct {
	argv    []string
	through []string // what the commands are given to, such as [ssh, b1]
	fills   []string // placeholders that are filled here
}

// in says what is wrong with one argument and what to write instead, or nothing.
func (w shellWords) in(i int) string {
	a, all := w.argv[i], append(slices.Clone(w.through), w.argv...)
	if configgen.LooksSecret(a) || slices.ContainsFunc(all, func(p string) bool { return expanders[tool(p)] }) {
		return "" // a secret is not quoted, and code has signs of its own
	}
	if found := template.FindStringSubmatch(a); found != nil && !goWords[found[1]] {
		return w.unfilled(found[0], found[1])
	}
	if slices.ContainsFunc(all, func(p string) bool { return shells[tool(p)] }) {
		return ""
	}
	if w.program(i) && commandLine(a) {
		return "a single argument with spaces is treated as the program name: write " + w.split(i)
	}
	if slices.Contains(operators, a) && !slices.Contains(w.argv, "-exec") {
		return strconv.Quote(a) + " is shell syntax, but commands do not run in a shell: write " + flow([]string{"sh", "-c", strings.Join(w.argv, " ")})
	}
	if strings.HasSuffix(a, "@%i") || strings.HasSuffix(a, "@%I") {
		return w.unfilled(a[len(a)-2:], "id")
	}
	return w.variables(a)
}

// unread is in for a value that is no command.
func (w shellWords) unread(v string) string {
	if found := template.FindStringSubmatch(v); found != nil {
		return w.unfilled(found[0], found[1])
	}
	if found := specifier.FindStringSubmatch(v); found != nil {
		return w.unfilled(found[1], "id")
	}
	return w.variables(v)
}

func (w shellWords) variables(text string) string {
	if found := variable.FindStringSubmatch(text); found != nil {
		return w.unfilled(found[0], found[1]+found[2])
	}
	if found := angled.FindStringSubmatch(text); found != nil {
		return w.unfilled(found[1], found[2])
	}
	return ""
}

var (
	template  = regexp.MustCompile(`\{\{-?\s*([A-Za-z_][\w.]*)\s*(?:\|[^}]*)?-?\}\}`)
	variable  = regexp.MustCompile("\\$\\{([A-Za-z_]\\w*)(?::?[-+?=][^}]*)?\\}|\\$([A-Za-z_]\\w*)|\\$\\([^)]+\\)|`[^`]+`")
	angled    = regexp.MustCompile(`(?:^|[^?P\\])(<([A-Za-z][\w .-]*)>)`)
	specifier = regexp.MustCompile(`(%[iI])(?:\W|$)`) // of systemd
	// goWords stand alone in the templates of docker and podman, whose names begin with a dot.
	goWords   = map[string]bool{"end": true, "else": true, "break": true, "continue": true}
	operators = []string{"&&", "||", "|", ";", "&", "2>&1"}
	shells    = setOf("sh bash dash ash ksh zsh fish ssh su runuser flock script watch xargs tmux screen systemd-run env envsubst")
	expanders = setOf("awk gawk mawk nawk sed perl python ruby node php lua jq yq expr expect make find ansible ansible-playbook salt parallel pdsh pssh clush pwsh")
)

func setOf(words string) map[string]bool {
	out := map[string]bool{}
	for _, w := range strings.Fields(words) {
		out[w] = true
	}
	return out
}

// tool is python for /usr/bin/python3.11.
func tool(program string) string { return strings.TrimRight(path.Base(program), "0123456789.") }

// unfilled names the placeholder that is meant, where there is one.
func (w shellWords) unfilled(text, name string) string {
	if name = strings.ToLower(name); strings.Contains(text, "random-uuid") { // a new cluster's, in Kafka's quickstart
		name = "cluster_id"
	}
	for meant, names := range map[string]string{"{id}": "id node_id broker_id node.id broker.id", "{host}": "host hostname inventory_hostname ansible_host",
		"{rack}": "rack", "{cluster_id}": "cluster_id kafka_cluster_id", "{port}": "port", "{properties}": "properties"} {
		if slices.Contains(strings.Fields(names), name) && slices.Contains(w.fills, meant) {
			return text + " is not expanded, because no shell or template engine reads this file: write " + meant
		}
	}
	return text + " is not expanded, because no shell or template engine reads this file: write the value itself"
}

// program is the first argument, or the one that sudo is given.
func (w shellWords) program(i int) bool {
	for i > 1 && strings.HasPrefix(w.argv[i-1], "-") {
		i--
	}
	return i == 0 || i == 1 && slices.Contains([]string{"sudo", "doas"}, path.Base(w.argv[0]))
}

// commandLine tells "systemctl start kafka" from a program in a folder whose name
// has a blank.
func commandLine(program string) bool {
	words := strings.Fields(program)
	if len(words) < 2 || isHere(program) {
		return false
	}
	first := words[0]
	return !strings.Contains(first, "/") || ManagerKind(first) != "" || strings.HasSuffix(first, ".sh") || strings.HasSuffix(first, ";") ||
		slices.Contains([]string{"sudo", "doas"}, path.Base(first)) ||
		slices.ContainsFunc(words[1:], func(w string) bool {
			return len(w) > 1 && (w[0] == '-' || w[0] == '/') || slices.Contains(operators, w)
		})
}

// isHere looks for a program of that name on this machine.
func isHere(program string) bool {
	at := []string{program}
	if !strings.Contains(program, "/") {
		at = nil
		for _, dir := range filepath.SplitList(os.Getenv("PATH")) {
			at = append(at, filepath.Join(dir, program))
		}
	}
	return slices.ContainsFunc(at, func(file string) bool {
		info, err := os.Stat(file)
		return err == nil && !info.IsDir()
	})
}

// split is the argv that is meant by a whole command line.
func (w shellWords) split(i int) string {
	if strings.ContainsAny(w.argv[i], "\n|&;<>$`'\"") {
		return flow(slices.Concat(w.argv[:i], []string{"sh", "-c", strings.Join(w.argv[i:], " ")}))
	}
	return flow(slices.Concat(w.argv[:i], strings.Fields(w.argv[i]), w.argv[i+1:]))
}

var plain = regexp.MustCompile(`^[\w./@+=-]+$`)

// flow is a list as migrations.yaml has it.
func flow(argv []string) string {
	out := make([]string, 0, len(argv))
	for i, a := range argv {
		switch {
		case configgen.LooksSecret(a), i > 0 && strings.HasPrefix(argv[i-1], "-") && configgen.Secret(strings.TrimLeft(argv[i-1], "-")):
			a = "..."
		case !plain.MatchString(a):
			a = strconv.Quote(a)
		}
		out = append(out, a)
	}
	return "[" + strings.Join(out, ", ") + "]"
}
