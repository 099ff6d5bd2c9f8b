package web

import (
	"fmt"
	"html/template"
	"regexp"
	"slices"
	"strconv"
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

var longIDList = regexp.MustCompile(`\b(broker|controller|node)s? (\d+(?:, \d+){6,})`)

// shortenIDs keeps a step that restarts a whole rack to one line.
func shortenIDs(text string) string {
	return longIDList.ReplaceAllStringFunc(text, func(match string) string {
		parts := longIDList.FindStringSubmatch(match)
		return parts[1] + "s " + humanize.List(strings.Split(parts[2], ", "), 3)
	})
}

// commandsIn are the complete commands of migrator that a message quotes. A bare verb is
// left out, because its button has the command with the migration's name.
func commandsIn(text, name string) []string {
	var out []string
	for _, match := range quoted.FindAllStringSubmatch(text, -1) {
		if words := strings.Fields(match[1]); len(words) > 0 && words[0] == "migrator" && slices.Contains(words, name) {
			out = append(out, match[1])
		}
	}
	return out
}

// grouped writes 41200 as 41,200.
func grouped(n int) string {
	if n < 1000 {
		return strconv.Itoa(n)
	}
	return fmt.Sprintf("%s,%03d", grouped(n/1000), n%1000)
}
