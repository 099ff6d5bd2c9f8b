package web

import (
	"html/template"
	"regexp"
	"strings"

	"migrator/internal/base/humanize"
)

var quoted = regexp.MustCompile("`([^`]+)`")

// prose renders a message as a sentence, with its `commands` as code. The text is
// untrusted, so it is escaped before the only markup is added.
func prose(text string) template.HTML {
	return template.HTML(quoted.ReplaceAllString(template.HTMLEscapeString(sentence(text)), "<code>$1</code>"))
}

// sentence adds the capital and the period that a clause lacks. A first word that is a
// name, such as migrator or min.insync.replicas, keeps its case.
func sentence(text string) string {
	if first, _, _ := strings.Cut(text, " "); first != "migrator" && !strings.ContainsAny(first, ".-_/0123456789") {
		text = humanize.Capitalize(text)
	}
	// A colon may introduce a command or a path, and a period would be copied with it.
	if text == "" || strings.HasSuffix(text, ".") || strings.Contains(text, ": ") {
		return text
	}
	return text + "."
}
