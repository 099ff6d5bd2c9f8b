// Package yamlhint explains common YAML syntax errors, and repairs the few whose
// meaning is unambiguous. A message never quotes a value, which could be a secret.
package yamlhint

import (
	"regexp"
	"strings"
)

// Hint is a message about a position in the file. Line and Column start at 1.
type Hint struct {
	Line, Column int
	Message      string
}

// rule matches a faulty line. The group "at" marks the column, and the group "key",
// if present, must be a known key.
type rule struct {
	pattern *regexp.Regexp
	message string
}

func newRule(pattern, message string) rule { return rule{regexp.MustCompile(pattern), message} }

const keyStart = `^\s*(?:- +)*`

// fileRules apply to every line, because the parser often stops far from these errors.
var fileRules = []rule{
	newRule(`^(?P<at><{7}|={7}|>{7})(?: .*)?$`, "unresolved merge conflict: keep one side and delete the conflict markers"),
	newRule(`^\s*(?P<at>\{%).*%\}\s*$`, "unrendered template line: render the template first, then validate the result"),
	newRule(`^\s*(?P<at>//)`, "a YAML comment starts with #"),
	newRule(`^[ -]*(?P<at>\t)`, "tab character: indent YAML with spaces"),
}

// lineRules apply to the lines around the parser's error.
var lineRules = []rule{
	newRule(`^\s*(?P<at>[-–—•*])[^\s-]`, "a list item starts with a dash and a space"),
	newRule(keyStart+`(?P<key>[\w-]+)(?P<at>:)\S`, "add a space after the colon"),
	newRule(keyStart+`(?P<key>[\w-]+)(?P<at>\s*=)`, "separate a key from its value with a colon and a space, not with ="),
	newRule(keyStart+`(?P<key>[\w-]+)(?P<at>\s*$|\s+[^\s:])`, "add a colon after the key"),
	newRule(`^[^"]*(?:"[^"]*"[^"]*)*"(?:[^"\\]|\\.)*?(?P<at>\\)[^0abtnvfre "/\\N_LPxuU]`, "a backslash in double quotes starts an escape sequence: use single quotes"),
	newRule("(?:"+keyStart+"[\\w.-]+:\\s+|[\\[,]\\s*)(?P<at>[@`%]|[>|][^\\s\\d+-])", "put quotes around a value that starts with this character"),
	newRule(keyStart+`[\w.-]+:\s+(?P<at>[^\s"'\[{|>&*!#])[^#]*?:(?:\s|$)`, "put quotes around a value that contains a colon and a space, or move the second key to its own line"),
}

// quoteRule comes last, because a quoted string may legally span lines.
var quoteRule = newRule(`^[^"#]*(?:"(?:[^"\\]|\\.)*"[^"#]*)*(?P<at>")[^"]*$`, "unmatched quote")

// Explain looks for the cause of a syntax error that the parser reported at errorLine.
func Explain(lines []string, errorLine int, isKey func(string) bool) (Hint, bool) {
	for i, line := range lines {
		if hint, ok := match(fileRules, line, i, isKey); ok {
			return hint, true
		}
	}
	for _, i := range nearbyLines(lines, errorLine) {
		if hint, ok := match(lineRules, lines[i], i, isKey); ok {
			return hint, true
		}
	}
	for i, line := range lines[:min(errorLine, len(lines))] {
		if hint, ok := match([]rule{quoteRule}, line, i, isKey); ok {
			return hint, true
		}
	}
	return unclosedBracket(lines)
}

func match(rules []rule, line string, index int, isKey func(string) bool) (Hint, bool) {
	for _, r := range rules {
		m := r.pattern.FindStringSubmatchIndex(line)
		if m == nil {
			continue
		}
		if k := r.pattern.SubexpIndex("key"); k < 0 || isKey(line[m[2*k]:m[2*k+1]]) {
			return Hint{index + 1, m[2*r.pattern.SubexpIndex("at")] + 1, r.message}, true
		}
	}
	return Hint{}, false
}

// nearbyLines returns the indexes of the lines that can have caused an error, likeliest first.
func nearbyLines(lines []string, errorLine int) []int {
	var out []int
	for _, i := range []int{errorLine - 1, errorLine - 2, errorLine, errorLine - 3} {
		if i >= 0 && i < len(lines) {
			out = append(out, i)
		}
	}
	return out
}

var quotedOrComment = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|'[^']*'|(?:^|\s)#.*`)

// unclosedBracket finds an unmatched [ or {. The parser reports one only at the next key.
func unclosedBracket(lines []string) (Hint, bool) {
	const opening, closing = "[{", "]}"
	var open []Hint
	var expected []byte
	for i, line := range lines {
		line = quotedOrComment.ReplaceAllStringFunc(line, func(s string) string { return strings.Repeat(" ", len(s)) })
		for column, c := range []byte(line) {
			last := len(open) - 1
			switch kind := strings.IndexByte(opening, c); {
			case kind >= 0:
				open = append(open, Hint{i + 1, column + 1, "this " + string(c) + " is never closed: add a " + string(closing[kind])})
				expected = append(expected, closing[kind])
			case last < 0 || strings.IndexByte(closing, c) < 0:
			case expected[last] == c:
				open, expected = open[:last], expected[:last]
			default:
				return open[last], true
			}
		}
	}
	if len(open) == 0 {
		return Hint{}, false
	}
	return open[len(open)-1], true
}
