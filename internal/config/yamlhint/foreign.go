package yamlhint

import (
	"regexp"
	"strings"
)

var (
	conflict = regexp.MustCompile(`^(<{7}|={7}|>{7})(?: .*)?$`)
	block    = regexp.MustCompile(`^\s*\{%.*%\}\s*$`)
	slashes  = regexp.MustCompile(`^(\s*)//`)
)

// foreign takes out lines that other tools left, or have still to fill in.
func (t Text) foreign([]row) ([]string, Fault) {
	for i, line := range t.Lines {
		switch {
		case conflict.MatchString(line):
			return t.resolved(i), Fault{i + 1, 1, "git's mark of a merge conflict: keep one of the two sides, and delete the lines with marks"}
		case block.MatchString(line):
			return t.with(i, ""), Fault{i + 1, 1, "a line of a template: fill the template in first, and check what comes out"}
		case slashes.MatchString(line):
			return t.with(i, slashes.ReplaceAllString(line, "$1#")), Fault{i + 1, strings.Index(line, "//") + 1, "a comment begins with # in YAML"}
		}
	}
	return nil, Fault{}
}

// resolved is the text with the first side of a conflict.
func (t Text) resolved(from int) []string {
	out := append([]string{}, t.Lines...)
	theirs := false
	for i := from; i < len(out); i++ {
		mark := conflict.FindStringSubmatch(out[i])
		if mark != nil || theirs {
			out[i] = ""
		}
		if mark != nil {
			theirs = mark[1][0] == '='
		}
		if mark != nil && mark[1][0] == '>' {
			break
		}
	}
	return out
}

// address is one of IPv6 with its port, perhaps with others: its bracket begins a list to YAML.
var address = regexp.MustCompile(`([\[,{]\s*|:\s+|^\s*-\s+)((?:\[[0-9A-Fa-f]*:[0-9A-Fa-f:.]*\]:\d+,?)+(?:/[\w./-]*)?)(\s*[,\]}]|\s*$|\s+#)`)

func (t Text) addresses(rows []row) ([]string, Fault) {
	for _, i := range t.near(rows) {
		if text := address.ReplaceAllString(rows[i].text, `$1"$2"$3`); text != rows[i].text {
			return t.with(i, text), Fault{}
		}
	}
	return nil, Fault{}
}

var (
	inDouble = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)
	escape   = regexp.MustCompile(`\\(?:x[0-9A-Fa-f]{2}|u[0-9A-Fa-f]{4}|U[0-9A-Fa-f]{8}|.)`)
)

// escapes: "kafka\.Kafka" is meant for another program, and YAML looks for an escape of its own.
func (t Text) escapes(rows []row) ([]string, Fault) {
	for _, i := range t.here(rows) {
		wrong := ""
		text := inDouble.ReplaceAllStringFunc(rows[i].text, func(quoted string) string {
			return escape.ReplaceAllStringFunc(quoted, func(pair string) string {
				if len(pair) > 2 || strings.ContainsAny(pair[1:], "0abtnvfre \"/\\N_LP") {
					return pair
				}
				wrong = pair
				return `\` + pair
			})
		})
		if wrong != "" {
			return t.with(i, text), Fault{i + 1, strings.Index(rows[i].text, wrong) + 1, "a backslash in double quotes begins an escape of YAML: put this text into single quotes"}
		}
	}
	return nil, Fault{}
}

var flowKey = regexp.MustCompile(`^\s*"[^"]+"\s*:`)

// comma is one that is missing between two lines of JSON.
func (t Text) comma(rows []row) ([]string, Fault) {
	for _, i := range t.near(rows) {
		if i == 0 || !rows[i].within || !flowKey.MatchString(rows[i].text) {
			continue
		}
		if above := strings.TrimRight(rows[i-1].text, " "); above != "" && !strings.ContainsAny(above[len(above)-1:], ",{[:") {
			return t.with(i-1, above+","), Fault{i, len(above) + 1, "a comma is missing at the end of this line"}
		}
	}
	return nil, Fault{}
}
