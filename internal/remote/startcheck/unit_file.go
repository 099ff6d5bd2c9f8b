package startcheck

import (
	"regexp"
	"strconv"
	"strings"
)

// unit describes the process that systemd will start. Its environment may contain secrets.
type unit struct {
	loaded           bool
	user, directory  string
	argv             []string // before variables are expanded
	environment      map[string]string
	environmentFiles []environmentFile
	// prepares: systemd or another command creates files before the start.
	prepares bool
}

type environmentFile struct {
	path     string
	optional bool
}

var unitProperties = []string{"LoadState", "User", "WorkingDirectory", "Environment", "EnvironmentFiles", "ExecStart", "ExecStartPre", "LogsDirectory", "StateDirectory", "RuntimeDirectory"}

var (
	execArgv = regexp.MustCompile(`path=(.+?) ; argv\[\]=(.+?) ; ignore_errors=`)
	// systemctl quotes an assignment that has spaces.
	assignment = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|\S+`)
)

// parseUnit reads the output of systemctl show.
func parseUnit(text string) unit {
	u := unit{environment: map[string]string{}}
	for line := range strings.Lines(text) {
		switch key, value, _ := strings.Cut(strings.TrimSpace(line), "="); key {
		case "LoadState":
			u.loaded = value == "loaded"
		case "User":
			u.user = value
		case "WorkingDirectory":
			if strings.HasPrefix(value, "/") { // a prefix makes it optional
				u.directory = value
			}
		case "Environment":
			for _, word := range assignment.FindAllString(value, -1) {
				name, text, _ := strings.Cut(unquote(word), "=")
				u.environment[name] = text
			}
		case "EnvironmentFile", "EnvironmentFiles":
			if path, flag, ok := strings.Cut(value, " (ignore_errors="); ok {
				u.environmentFiles = append(u.environmentFiles, environmentFile{path, flag == "yes)"})
			}
		case "ExecStart":
			if m := execArgv.FindStringSubmatch(value); m != nil {
				u.argv = strings.Fields(m[2])
				u.argv[0] = m[1]
			}
		case "ExecStartPre", "LogsDirectory", "StateDirectory", "RuntimeDirectory":
			u.prepares = u.prepares || value != ""
		}
	}
	return u
}

var backslash = regexp.MustCompile(`\\(x[0-9a-f]{2}|.)`)

func unquote(word string) string {
	if len(word) >= 2 && word[0] == '"' && word[len(word)-1] == '"' {
		word = word[1 : len(word)-1]
	}
	return backslash.ReplaceAllStringFunc(word, func(escape string) string {
		if code, err := strconv.ParseUint(strings.TrimPrefix(escape, `\x`), 16, 8); err == nil { // older versions write a space so
			return string(rune(code))
		}
		return escape[1:]
	})
}

// fileAssignment is a line of an EnvironmentFile. systemd ignores one that begins with export.
var fileAssignment = regexp.MustCompile(`(?m)^[ \t]*([A-Za-z_]\w*)[ \t]*=[ \t]*("(?s:[^"\\]|\\.)*"|'[^']*'|.*)`)

// readVariables applies an EnvironmentFile, which overrides Environment.
func (u *unit) readVariables(text string) {
	text = strings.ReplaceAll(strings.ReplaceAll(text, "\r\n", "\n"), "\\\n", "")
	for _, m := range fileAssignment.FindAllStringSubmatch(text, -1) {
		value := strings.TrimSpace(m[2])
		if inner, quoted := strings.CutPrefix(value, "'"); quoted {
			u.environment[m[1]] = strings.TrimSuffix(inner, "'")
		} else {
			u.environment[m[1]] = unquote(value)
		}
	}
}

var variableUse = regexp.MustCompile(`\$\{(\w+)\}`)

// expand follows systemd: $NAME as a whole word may be unset, and is split into words.
// unset are the names in braces that have no value.
func (u unit) expand() (argv, unset []string) {
	for _, word := range u.argv {
		if name, ok := strings.CutPrefix(word, "$"); ok && !strings.HasPrefix(name, "{") {
			argv = append(argv, strings.Fields(u.environment[name])...)
			continue
		}
		argv = append(argv, variableUse.ReplaceAllStringFunc(word, func(use string) string {
			value, set := u.environment[use[2:len(use)-1]]
			if !set {
				unset = append(unset, use[2:len(use)-1])
			}
			return value
		}))
	}
	return argv, unset
}
