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

// shellWords detects syntax that only a shell or template engine would expand. Without this check,
// a stop could succeed and the following start fail, which leaves the node down.
type shellWords struct {
	argv    []string
	wrapper []string // the command prefix, such as [ssh, b1]
	fills   []string // the placeholders that are available in this value
}

// in validates argv[i]. It returns an error message with a suggested fix, or "".
func (w shellWords) in(i int) string {
	a, all := w.argv[i], append(slices.Clone(w.wrapper), w.argv...)
	if configgen.LooksSecret(a) || slices.ContainsFunc(all, func(p string) bool { return expanders[programName(p)] }) {
		return "" // errors must not quote secrets, and scripts have their own syntax
	}
	if found := template.FindStringSubmatch(a); found != nil && !goTemplateKeywords[found[1]] {
		return w.unexpandedMessage(found[0], found[1])
	}
	if slices.ContainsFunc(all, func(p string) bool { return shells[programName(p)] }) {
		return ""
	}
	if w.isProgram(i) && isCommandLine(a) {
		return "a single argument with spaces is treated as the program name: write " + w.split(i)
	}
	if slices.Contains(operators, a) && !slices.Contains(w.argv, "-exec") {
		return strconv.Quote(a) + " is shell syntax, but commands do not run in a shell: write " + formatArgv([]string{"sh", "-c", strings.Join(w.argv, " ")})
	}
	if strings.HasSuffix(a, "@%i") || strings.HasSuffix(a, "@%I") {
		return w.unexpandedMessage(a[len(a)-2:], "id")
	}
	return w.checkVariables(a)
}

// unread returns an error message if v, which is not a command, contains an unexpanded variable.
func (w shellWords) unread(v string) string {
	if found := template.FindStringSubmatch(v); found != nil {
		return w.unexpandedMessage(found[0], found[1])
	}
	if found := specifier.FindStringSubmatch(v); found != nil {
		return w.unexpandedMessage(found[1], "id")
	}
	return w.checkVariables(v)
}

func (w shellWords) checkVariables(text string) string {
	if found := variable.FindStringSubmatch(text); found != nil {
		return w.unexpandedMessage(found[0], found[1]+found[2])
	}
	if found := angleBracketPattern.FindStringSubmatch(text); found != nil {
		return w.unexpandedMessage(found[1], found[2])
	}
	return ""
}

var (
	template            = regexp.MustCompile(`\{\{-?\s*([A-Za-z_][\w.]*)\s*(?:\|[^}]*)?-?\}\}`)
	variable            = regexp.MustCompile("\\$\\{([A-Za-z_]\\w*)(?::?[-+?=][^}]*)?\\}|\\$([A-Za-z_]\\w*)|\\$\\([^)]+\\)|`[^`]+`")
	angleBracketPattern = regexp.MustCompile(`(?:^|[^?P\\])(<([A-Za-z][\w .-]*)>)`)
	specifier           = regexp.MustCompile(`(%[iI])(?:\W|$)`) // systemd instance specifier
	// goTemplateKeywords are valid bare words in Docker and Podman templates, where field names
	// start with a dot.
	goTemplateKeywords = map[string]bool{"end": true, "else": true, "break": true, "continue": true}
	operators          = []string{"&&", "||", "|", ";", "&", "2>&1"}
	shells             = setOf("sh bash dash ash ksh zsh fish ssh su runuser flock script watch xargs tmux screen systemd-run env envsubst")
	expanders          = setOf("awk gawk mawk nawk sed perl python ruby node php lua jq yq expr expect make find ansible ansible-playbook salt parallel pdsh pssh clush pwsh")
)

func setOf(words string) map[string]bool {
	out := map[string]bool{}
	for _, w := range strings.Fields(words) {
		out[w] = true
	}
	return out
}

// programName strips the directory and version: /usr/bin/python3.11 becomes python.
func programName(program string) string { return strings.TrimRight(path.Base(program), "0123456789.") }

// unexpandedMessage describes an unexpanded variable and suggests the matching placeholder, if any.
func (w shellWords) unexpandedMessage(text, name string) string {
	if name = strings.ToLower(name); strings.Contains(text, "random-uuid") { // Kafka's quickstart uses it to generate a cluster ID
		name = "cluster_id"
	}
	for suggestion, names := range map[string]string{"{id}": "id node_id broker_id node.id broker.id", "{host}": "host hostname inventory_hostname ansible_host",
		"{rack}": "rack", "{cluster_id}": "cluster_id kafka_cluster_id", "{port}": "port", "{properties}": "properties"} {
		if slices.Contains(strings.Fields(names), name) && slices.Contains(w.fills, suggestion) {
			return text + " is not expanded, because no shell or template engine reads this file: write " + suggestion
		}
	}
	return text + " is not expanded, because no shell or template engine reads this file: write the value itself"
}

// isProgram reports whether argv[i] is the program: the first argument, or the one that sudo or
// doas runs.
func (w shellWords) isProgram(i int) bool {
	for i > 1 && strings.HasPrefix(w.argv[i-1], "-") {
		i--
	}
	return i == 0 || i == 1 && slices.Contains([]string{"sudo", "doas"}, path.Base(w.argv[0]))
}

// isCommandLine distinguishes a command line such as "systemctl start kafka" from a program path
// that contains a space.
func isCommandLine(program string) bool {
	words := strings.Fields(program)
	if len(words) < 2 || existsLocally(program) {
		return false
	}
	first := words[0]
	return !strings.Contains(first, "/") || ManagerKind(first) != "" || strings.HasSuffix(first, ".sh") || strings.HasSuffix(first, ";") ||
		slices.Contains([]string{"sudo", "doas"}, path.Base(first)) ||
		slices.ContainsFunc(words[1:], func(w string) bool {
			return len(w) > 1 && (w[0] == '-' || w[0] == '/') || slices.Contains(operators, w)
		})
}

// existsLocally reports whether a program with this name exists on this host.
func existsLocally(program string) bool {
	candidates := []string{program}
	if !strings.Contains(program, "/") {
		candidates = nil
		for _, dir := range filepath.SplitList(os.Getenv("PATH")) {
			candidates = append(candidates, filepath.Join(dir, program))
		}
	}
	return slices.ContainsFunc(candidates, func(file string) bool {
		info, err := os.Stat(file)
		return err == nil && !info.IsDir()
	})
}

// split formats the argument list to suggest when argv[i] is an entire command line.
func (w shellWords) split(i int) string {
	if strings.ContainsAny(w.argv[i], "\n|&;<>$`'\"") {
		return formatArgv(slices.Concat(w.argv[:i], []string{"sh", "-c", strings.Join(w.argv[i:], " ")}))
	}
	return formatArgv(slices.Concat(w.argv[:i], strings.Fields(w.argv[i]), w.argv[i+1:]))
}

var plainScalarPattern = regexp.MustCompile(`^[\w./@+=-]+$`)

// formatArgv formats argv as a YAML flow list, with secrets redacted.
func formatArgv(argv []string) string {
	out := make([]string, 0, len(argv))
	for i, a := range argv {
		switch {
		case configgen.LooksSecret(a), i > 0 && strings.HasPrefix(argv[i-1], "-") && configgen.Secret(strings.TrimLeft(argv[i-1], "-")):
			a = "..."
		case !plainScalarPattern.MatchString(a):
			a = strconv.Quote(a)
		}
		out = append(out, a)
	}
	return "[" + strings.Join(out, ", ") + "]"
}
