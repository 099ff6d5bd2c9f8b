package configgen

import (
	"bytes"
	"slices"
	"strings"

	"migrator/internal/base/sanitize"
)

// display is the file as it may be shown: physical lines stay, secrets are
// redacted, line ends become \n and unprintable bytes become escapes. Against an older
// document a secret with another value says that it changed.
func display(d, older *Document, known *Secrets) string {
	hidden := hide(d, older)
	var b strings.Builder
	at := 0
	for _, e := range d.entries {
		b.WriteString(outside(string(d.raw[at:e.span.start]), known))
		text := hidden(e)
		key := string(d.raw[e.span.start:e.span.valueStart])
		if strings.Contains(key, `"`) { // the rest of a JAAS entry whose line continuation is missing
			key = known.Hide(key)
		}
		b.WriteString(key + text)
		b.WriteString(string(d.raw[e.span.valueEnd:e.span.end]))
		at = e.span.end
	}
	b.WriteString(outside(string(d.raw[at:]), known))
	return printable(b.String())
}

// secretsIn returns the secrets that the comments of some files may quote. A diff depends only on
// its files, and not on what else the process has read, because a quorum plan's digest covers it.
func secretsIn(files ...*Document) *Secrets {
	known := &Secrets{}
	if slices.ContainsFunc(files, func(d *Document) bool { return bytes.ContainsAny(d.raw, `#!"`) }) {
		for _, d := range files {
			known.AddFile(d.raw)
		}
	}
	return known
}

// hide answers how an entry's raw value is shown.
func hide(d, older *Document) func(Entry) string {
	seen := map[string]int{}
	return func(e Entry) string {
		raw := string(d.raw[e.span.valueStart:e.span.valueEnd])
		n := seen[e.Key]
		seen[e.Key]++
		if Redact(e.Key, e.Value) == e.Value {
			return raw
		}
		var was *string
		if older != nil {
			if all := values(older, e.Key); n < len(all) && all[n] != e.Value {
				was = &all[n]
			}
		}
		if text, ok := redactOptions(e.Key, e.Value, was); ok {
			return cover(raw, text, "")
		}
		if was != nil {
			return cover(raw, redactedChange, redactedText)
		}
		return cover(raw, redactedText, redactedText)
	}
}

func values(d *Document, key string) []string {
	var out []string
	for _, e := range d.entries {
		if e.Key == key {
			out = append(out, e.Value)
		}
	}
	return out
}

// cover replaces the text of each physical line and keeps the line ends, so
// that line numbers stay those of the file.
func cover(raw, word, continued string) string {
	var b strings.Builder
	for i, line := range splitLines(raw) {
		text := strings.TrimRight(line, "\r\n")
		if i > 0 {
			word = continued
		}
		b.WriteString(word)
		if text != line {
			b.WriteString(`\` + line[len(text):])
		}
	}
	return b.String()
}

// outside redacts secrets in comments: a setting that somebody commented out,
// with its continuation lines, which often follow as comments too.
func outside(text string, known *Secrets) string {
	var b strings.Builder
	open, inPEM := false, false
	for _, line := range splitLines(text) {
		content := strings.TrimRight(line, "\r\n")
		body := strings.TrimLeft(content, "#! \t\f")
		mark := content[:len(content)-len(body)]
		switch {
		case body == "" || !strings.ContainsAny(mark, "#!"):
			open, inPEM = false, false
			b.WriteString(line)
			continue
		case open, inPEM:
			b.WriteString(mark + redactedText)
		case commentedSecret(body):
			b.WriteString(mark + known.Hide(keyPart(body)) + redactedText)
		case strings.Contains(body, "=") && secretFrom(body) >= 0:
			b.WriteString(mark + known.Hide(body[:secretFrom(body)]) + redactedText)
		default:
			b.WriteString(mark + known.Hide(body) + line[len(content):])
			continue
		}
		inPEM = (inPEM || strings.Contains(body, "-----BEGIN")) && !strings.Contains(body, "-----END")
		open = strings.HasSuffix(content, `\`)
		b.WriteString(line[len(content):])
	}
	return b.String()
}

// commentedSecret is generous: a comment that begins with a secret's dotted key
// is covered even if it is a sentence.
func commentedSecret(body string) bool {
	word := body
	if at := strings.IndexAny(body, "=: \t\f"); at >= 0 {
		word = body[:at]
	}
	assigned := strings.HasPrefix(strings.TrimLeft(body[len(word):], " \t\f"), "=")
	return secretShape(body) || secretName(word) && (assigned || strings.Contains(word, "."))
}

// keyPart keeps the key of a covered setting, so that a reader knows which.
func keyPart(body string) string {
	at := strings.IndexAny(body, "=: \t\f")
	if at < 0 || secretShape(body[:at]) {
		return ""
	}
	return body[:at+1]
}

// splitLines cuts after each line end, as Java sees them.
func splitLines(text string) []string {
	var lines []string
	raw, from := []byte(text), 0
	for i := range raw {
		if isEOL(raw[i]) && endsLine(raw, i) {
			lines = append(lines, text[from:i+1])
			from = i + 1
		}
	}
	if from < len(text) {
		lines = append(lines, text[from:])
	}
	return slices.Clip(lines)
}

// printable shows control characters, and bytes that are not UTF-8, as \x escapes. Kafka accepts any
// bytes, so the encoding of a comment is unknown.
func printable(text string) string {
	text = strings.ReplaceAll(strings.ReplaceAll(text, "\r\n", "\n"), "\r", "\n")
	return sanitize.Lines(text)
}
