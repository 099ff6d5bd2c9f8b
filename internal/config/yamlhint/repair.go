package yamlhint

import (
	"regexp"
)

const specialSpaces = `\x{a0}\x{1680}\x{2000}-\x{200b}\x{202f}\x{205f}\x{3000}`

var (
	specialSpace     = regexp.MustCompile(`[` + specialSpaces + `]`)
	keyWithSpaces    = regexp.MustCompile(`^[ ` + specialSpaces + `]*(?:- )?[\w-]+:[` + specialSpaces + `]*`)
	typographicQuote = regexp.MustCompile(`[“”„‟«»]`)
	codeFence        = regexp.MustCompile("^\\s*(```|~~~)\\w*\\s*$")
)

// NormalizeSpaces replaces non-breaking spaces around keys, which a parser would accept
// as part of the key. It reports the first line that it changed.
func NormalizeSpaces(lines []string) (Hint, bool) {
	return rewriteAll(lines, "non-breaking spaces were read as ordinary spaces: replace them", func(line string) string {
		prefix := keyWithSpaces.FindString(line)
		return specialSpace.ReplaceAllString(prefix, " ") + line[len(prefix):]
	})
}

// Repair makes one repair in lines that the parser rejected at errorLine, and describes it.
func Repair(lines []string, errorLine int) (Hint, bool) {
	hint, changed := rewriteAll(lines, "not valid YAML: a Markdown fence was ignored, or typographic quotes or spaces were read as plain ones; correct the file", func(line string) string {
		if codeFence.MatchString(line) {
			return ""
		}
		return typographicQuote.ReplaceAllString(specialSpace.ReplaceAllString(line, " "), `"`)
	})
	if changed {
		return hint, true
	}
	// Only lines near the error: elsewhere the same text may be inside a quoted string.
	for _, pattern := range []*regexp.Regexp{ipv6Address, placeholder} {
		for _, i := range nearbyLines(lines, errorLine) {
			if quoted := quoteMatches(pattern, lines[i]); quoted != lines[i] {
				lines[i] = quoted
				return Hint{i + 1, 1, "not valid YAML: a value that contains brackets or braces was read as text; put quotes around it"}, true
			}
		}
	}
	return Hint{}, false
}

func rewriteAll(lines []string, message string, rewrite func(string) string) (first Hint, changed bool) {
	for i, line := range lines {
		if lines[i] = rewrite(line); lines[i] != line && !changed {
			first, changed = Hint{i + 1, 1, message}, true
		}
	}
	return first, changed
}

const (
	valueStart = `([\[,{]\s*|:\s+|^\s*-\s+)`
	valueEnd   = `(\s*[,\]}]|\s*$|\s+#)`
	hostRange  = `\[\w+(?:[:-]|\.\.)\w+\]` // kafka[01:60]
	braces     = ` ?(?:\{\{[^{}]*\}\}|\$?\{[^\s{}:,]+\})`
	plainChar  = `(?:[^\s:,\[\]{}"'#]|:[^\s,\[\]{}"']| [^\s,#\[\]{}"'])`
)

// To YAML, the brackets in [::1]:2181 start a list and the braces in [stop, node-{id}] a mapping.
var (
	ipv6Address = regexp.MustCompile(valueStart + `((?:\[[0-9A-Fa-f]*:[0-9A-Fa-f:.]*\]:\d+,?)+(?:/[\w./-]*)?)` + valueEnd)
	placeholder = regexp.MustCompile(valueStart + `((?:` + plainChar + `*` + braces + `|` + plainChar + `+` + hostRange + `)(?:` + plainChar + `|` + braces + `|` + hostRange + `)*)` + valueEnd)
)

// quoteMatches repeats for placeholders, because adjacent values share the comma between them.
func quoteMatches(pattern *regexp.Regexp, line string) string {
	for {
		next := pattern.ReplaceAllString(line, `$1"$2"$3`)
		if next == line || pattern != placeholder {
			return next
		}
		line = next
	}
}
