package yamlhint

import (
	"fmt"
	"regexp"
	"strings"
)

// Fault is one slip. Its message quotes no value, which could be a secret, and is
// empty where there is no doubt about what is meant.
type Fault struct {
	Line, Column int // from 1
	Message      string
}

// Text is lines that a parser refused.
type Text struct {
	Lines []string
	Line  int // where it stopped, from 1
	// Belongs says whether a file can have a key below another; below "", anywhere.
	Belongs func(parent, key string) bool
	Stops   func(lines []string) int // the line where a parser stops, or 0
}

// Next answers the lines with one slip mended, and the slip; nil for one that it does
// not know.
func (t Text) Next() ([]string, Fault) {
	rows, open := rowsOf(t.Lines)
	for _, look := range []func([]row) ([]string, Fault){t.foreign, t.tabs, t.typeset, t.addresses, t.escapes, t.comma, t.quote, t.braces, t.item, t.assignment, t.heading} {
		if lines, fault := look(rows); lines != nil {
			return lines, fault
		}
	}
	if open != nil {
		return t.closed(rows, *open)
	}
	for _, look := range []func([]row) ([]string, Fault){t.colon, t.indent, t.reserved} {
		if lines, fault := look(rows); lines != nil {
			return lines, fault
		}
	}
	return nil, Fault{}
}

// near are the rows where the cause of a parser's stop can be, the nearest first.
func (t Text) near(rows []row) []int {
	var out []int
	for _, i := range []int{t.Line - 1, t.Line - 2, t.Line, t.Line - 3} {
		if i >= 0 && i < len(rows) {
			out = append(out, i)
		}
	}
	return out
}

// here is the row where the parser stopped, if it was read.
func (t Text) here(rows []row) []int {
	if t.Line < 1 || t.Line > len(rows) {
		return nil
	}
	return []int{t.Line - 1}
}

// with is the lines with another text in one of them.
func (t Text) with(i int, text string) []string {
	out := append([]string{}, t.Lines...)
	out[i] = text
	return out
}

var (
	oddBlank  = regexp.MustCompile(`[\x{a0}\x{1680}\x{2000}-\x{200b}\x{202f}\x{205f}\x{3000}]`)
	aroundKey = regexp.MustCompile(`^[ \x{a0}\x{1680}\x{2000}-\x{200b}\x{202f}\x{205f}\x{3000}]*(?:- )?[\w-]+:[\x{a0}\x{1680}\x{2000}-\x{200b}\x{202f}\x{205f}\x{3000}]*`)
	oddQuote  = regexp.MustCompile(`[“”„‟«»]`)
	fence     = regexp.MustCompile("^\\s*(```|~~~)\\w*\\s*$")
)

// Blanks makes blanks of those around keys that a web page or a word processor made:
// they look like any other, and a parser takes them for a part of the key.
func Blanks(lines []string) {
	for i, line := range lines {
		if at := aroundKey.FindString(line); at != "" {
			lines[i] = oddBlank.ReplaceAllString(at, " ") + line[len(at):]
		}
	}
}

// typeset takes back what word processors, chats and web pages make of a text.
func (t Text) typeset([]row) ([]string, Fault) {
	changed := false
	out := make([]string, len(t.Lines))
	for i, line := range t.Lines {
		out[i] = oddQuote.ReplaceAllString(oddBlank.ReplaceAllString(line, " "), `"`)
		if fence.MatchString(line) {
			out[i] = ""
		}
		changed = changed || out[i] != line
	}
	if !changed {
		return nil, Fault{}
	}
	return out, Fault{}
}

const (
	counts = `\[\w+(?:[:-]|\.\.)\w+\]` // of many hosts: kafka[01:60]
	brace  = ` ?(?:\{\{[^{}]*\}\}|\$?\{[^\s{}:,]+\})`
	char   = `(?:[^\s:,\[\]{}"'#]|:[^\s,\[\]{}"']| [^\s,#\[\]{}"'])`
)

var braced = regexp.MustCompile(`([\[,{]\s*|:\s+|^\s*-\s+)((?:` + char + `*` + brace + `|` + char + `+` + counts + `)(?:` + char + `|` + brace + `|` + counts + `)*)(\s*[,\]}]|\s*$|\s+#)`)

// braces: [stop, node-{id}] is no YAML, since a brace within a list begins a mapping.
func (t Text) braces(rows []row) ([]string, Fault) {
	for _, i := range t.near(rows) {
		text := rows[i].text
		for { // neighbours share the comma between them
			next := braced.ReplaceAllString(text, `$1"$2"$3`)
			if next == text {
				break
			}
			text = next
		}
		if text != rows[i].text {
			return t.with(i, text), Fault{}
		}
	}
	return nil, Fault{}
}

var dash = regexp.MustCompile(`^(\s*)[-–—•*]([^\s-].*)$`)

// item is an entry of a list without a blank after its dash.
func (t Text) item(rows []row) ([]string, Fault) {
	for _, i := range t.near(rows) {
		m := dash.FindStringSubmatch(rows[i].text)
		if m == nil || rows[i].within {
			continue
		}
		return t.with(i, m[1]+"- "+m[2]), Fault{i + 1, len(m[1]) + 1, "a blank is missing after the dash"}
	}
	return nil, Fault{}
}

var bare = regexp.MustCompile(`^(\s*(?:- +)*)([A-Za-z][\w-]*)\s*(?:#.*)?$`)

// heading is a key without its colon, above what belongs to it.
func (t Text) heading(rows []row) ([]string, Fault) {
	for _, i := range t.near(rows) {
		m := bare.FindStringSubmatch(rows[i].text)
		if m == nil || rows[i].within || !t.Belongs("", m[2]) || i+1 == len(rows) {
			continue
		}
		return t.with(i, m[1]+m[2]+":"), Fault{i + 1, len(m[1]) + len(m[2]) + 1, "a colon is missing after " + m[2]}
	}
	return nil, Fault{}
}

var assigned = regexp.MustCompile(`^(\s*(?:- +)*)([A-Za-z][\w-]*)(\s*=\s*|:|\s*：\s*|\s+:\s*|\s+)([^\s:=].*)?$`)

// assignment is a key that is written as in other files: version=3.9.2, version:3.9.2.
func (t Text) assignment(rows []row) ([]string, Fault) {
	for _, i := range t.near(rows) {
		m := assigned.FindStringSubmatch(rows[i].text)
		if m == nil || rows[i].within || !t.Belongs("", m[2]) || m[4] == "" || m[4][0] == '#' {
			continue
		}
		say := "a colon is missing after " + m[2]
		switch strings.TrimSpace(m[3]) {
		case ":", "：":
			say = "a blank is missing after the colon"
		case "=":
			say = "YAML has a colon and a blank where = stands"
		}
		return t.with(i, m[1]+m[2]+": "+m[4]), Fault{i + 1, len(m[1]) + len(m[2]) + 1, say + ": write " + m[2] + ": ..."}
	}
	return nil, Fault{}
}

var partner = map[byte]string{'[': "]", '{': "}", '"': `"`, '\'': "'"}

// nextKey goes on with a mapping in braces.
var nextKey = regexp.MustCompile(`,\s*[\w-]+:\s`)

// closed ends what is open: a quote before the brackets around it, all else with its
// last line.
func (t Text) closed(rows []row, o opening) ([]string, Fault) {
	fault := Fault{o.row + 1, o.char + 1, fmt.Sprintf("this %c is never closed: a %s is missing", o.sign, partner[o.sign])}
	at, quoted := o.last, o.sign == '"' || o.sign == '\''
	if quoted {
		at = o.row
	}
	text, rest := rows[at].text, ""
	if o.end > 0 {
		return t.with(at, text[:o.end]+partner[o.sign]+text[o.end:]), fault
	}
	if next := nextKey.FindStringIndex(text[min(o.char, len(text)):]); quoted && o.inside > 0 && next != nil {
		end := o.char + next[0]
		return t.with(at, text[:end]+partner[o.sign]+text[end:]), fault
	}
	if i := strings.LastIndex(text, " #"); i > 0 && (at > o.row || i > o.char) {
		text, rest = text[:i], text[i:]
	}
	text = strings.TrimRight(text, " ")
	for n := 0; quoted && text != "" && n < o.inside && strings.ContainsAny(text[len(text)-1:], "]}"); n++ {
		text, rest = text[:len(text)-1], text[len(text)-1:]+rest
	}
	return t.with(at, text+partner[o.sign]+rest), fault
}

var unopened = regexp.MustCompile(`([\[,{]\s*|:\s+|^\s*-\s+)((?:` + char + `|` + brace + `)+)"(\s*[,\]}]|\s*$)`)

// quote is a text whose first quote is missing.
func (t Text) quote(rows []row) ([]string, Fault) {
	for _, i := range t.here(rows) {
		if m := unopened.FindStringSubmatchIndex(rows[i].text); m != nil {
			text := rows[i].text
			return t.with(i, text[:m[4]]+`"`+text[m[4]:]), Fault{i + 1, m[4] + 1, "a quote is missing before this text, which has one at its end"}
		}
	}
	return nil, Fault{}
}

var twice = regexp.MustCompile(`^(\s*(?:- +)*[\w.-]+:\s+)([^\s"'\[{|>&*!#].*?:(?:\s.*|$))$`)

// colon is a text with a colon and a blank in it, which YAML takes for a key.
func (t Text) colon(rows []row) ([]string, Fault) {
	for _, i := range t.here(rows) {
		m := twice.FindStringSubmatch(rows[i].text)
		if m == nil || rows[i].within {
			continue
		}
		quoted := `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(m[2]) + `"`
		return t.with(i, m[1]+quoted), Fault{i + 1, len(m[1]) + 1, "a text with a colon and a blank in it needs quotes, and a second key a line of its own"}
	}
	return nil, Fault{}
}

var special = regexp.MustCompile("^(\\s*(?:- +)*[\\w.-]+:\\s+|\\s*(?:- +)+)([@`%][^\"]*|[>|][^\\s\\d+\"-][^\"]*)$")

var specialInFlow = regexp.MustCompile(`([\[,{]\s*|:\s+)([>|]{1,2}|[>|][^\s\d+",\[\]{}-][^,\[\]{}"]*)(\s*[,\]}])`)

// reserved is a text that begins with a sign that YAML keeps for itself.
func (t Text) reserved(rows []row) ([]string, Fault) {
	for _, i := range t.here(rows) {
		if m := specialInFlow.FindStringSubmatchIndex(rows[i].text); m != nil {
			text := rows[i].text
			return t.with(i, text[:m[4]]+`"`+text[m[4]:m[5]]+`"`+text[m[5]:]), Fault{i + 1, m[4] + 1, "a text that begins with " + text[m[4]:m[4]+1] + " needs quotes"}
		}
		if m := special.FindStringSubmatch(rows[i].text); m != nil && !rows[i].within {
			return t.with(i, m[1]+`"`+m[2]+`"`), Fault{i + 1, len(m[1]) + 1, "a text that begins with " + m[2][:1] + " needs quotes"}
		}
	}
	return nil, Fault{}
}
