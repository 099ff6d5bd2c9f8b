package web

import (
	"html/template"
	"regexp"

	"migrator/internal/base/humanize"
)

var quoted = regexp.MustCompile("`([^`]+)`")

// prose renders a message as a sentence, with its `commands` as code. The text is
// untrusted, so it is escaped before the only markup is added.
func prose(text string) template.HTML {
	return template.HTML(quoted.ReplaceAllString(template.HTMLEscapeString(humanize.Sentence(text)), "<code>$1</code>"))
}
