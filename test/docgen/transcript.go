package docgen

import (
	"regexp"
	"strings"
)

var (
	control = regexp.MustCompile(`\x1b\[[0-9;?]* ?[A-Za-z]|\^D\x08\x08`)
	figure  = regexp.MustCompile(`[0-9]+(?:[.,:][0-9]+)*`)
	blanks  = regexp.MustCompile(`\s+`)
)

// OnScreen leaves what stays on a screen.
func OnScreen(said string) string {
	var out []string
	for line := range strings.Lines(said) {
		line = strings.TrimRight(line, "\r\n ")
		line = line[strings.LastIndexByte(line, '\r')+1:] // progress is overwritten or erased
		out = append(out, strings.TrimRight(control.ReplaceAllString(line, ""), " "))
	}
	return strings.Trim(strings.Join(out, "\n"), "\n")
}

// Shows compares a page's output with the real one, line by line. Numbers may differ, and ...
// matches any text or, on a line of its own, any number of lines.
func Shows(page []string, said string) bool {
	var pattern strings.Builder
	pattern.WriteString(`^`)
	for _, line := range page {
		line = strings.TrimSpace(line)
		if line == "..." {
			pattern.WriteString(`(?:.*\n)*`)
			continue
		}
		for i, part := range strings.Split(line, "...") {
			if i > 0 {
				pattern.WriteString(`.*`)
			}
			part = blanks.ReplaceAllString(figure.ReplaceAllString(part, "0"), " ")
			pattern.WriteString(regexp.QuoteMeta(part))
		}
		pattern.WriteString(`\n`)
	}
	pattern.WriteString(`$`)
	var real strings.Builder
	for line := range strings.Lines(said) {
		real.WriteString(blanks.ReplaceAllString(figure.ReplaceAllString(strings.TrimSpace(line), "0"), " ") + "\n")
	}
	return regexp.MustCompile(pattern.String()).MatchString(real.String())
}
