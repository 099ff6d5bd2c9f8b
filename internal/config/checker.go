package config

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/goccy/go-yaml/ast"

	"migrator/internal/base/limit"
	"migrator/internal/base/lists"
	"migrator/internal/kafka/cluster"
)

// checker turns raw text into values and collects every problem on the way.
type checker struct {
	paths          [][2]string // local ones, as written and expanded
	unreadSoftware bool        // an entry of software of this migration has a fault

	file      string // its path, where it is one of several
	doc       ast.Node
	problems  []Problem
	warnings  []Problem
	secrets   []PlacedSecret
	spoilt    []string            // parts that could not be read: nothing more is missed there
	open      map[int]bool        // lines that migrator init left to a person
	sizes     map[string]int      // of the lists, by path
	judged    string              // the path of the node that is judged
	owners    map[string]string   // of the faults in *_defaults: the node that met them first
	nodesAt   map[string][]string // by a migration's path: those of its nodes, in their order
	ranges    []string            // paths of entries that stand for several nodes
	nodeCount int                 // of all migrations, with ranges expanded
	missing   []string            // paths of required keys without a value
}

func (c *checker) add(path, format string, args ...any) {
	c.note(&c.problems, path, fmt.Sprintf(format, args...))
}

func (c *checker) addMissing(path, format string, args ...any) {
	c.missing = append(c.missing, path)
	c.add(path, "missing: "+format, args...)
}

// warn is add for what is accepted all the same.
func (c *checker) warn(path, format string, args ...any) {
	c.note(&c.warnings, path, fmt.Sprintf(format, args...))
}

// addAt is add for what no path leads to.
func (c *checker) addAt(p place, path, format string, args ...any) {
	c.once(&c.problems, Problem{Path: path, Line: p.line, Column: p.column, Message: fmt.Sprintf(format, args...)})
}

func (c *checker) note(list *[]Problem, path, message string) {
	line, column := position(c.doc, path)
	c.once(list, Problem{Path: path, Line: line, Column: column, Message: message})
}

func (c *checker) isSpoilt(path string) bool {
	return slices.ContainsFunc(c.spoilt, func(at string) bool {
		rest, ok := strings.CutPrefix(path, at)
		return ok && (at == "" || rest == "" || rest[0] == '.' || rest[0] == '[')
	})
}

// once takes a problem once; a fault in *_defaults is met for every node.
func (c *checker) once(list *[]Problem, p Problem) {
	if limit.Errors.Check(len(*list)) != nil || c.isSpoilt(p.Path) {
		return
	}
	if err := limit.Errors.Check(len(*list) + 1); err != nil {
		p.Path, p.Message = "", "the file "+err.Error()+", so the rest is not reported"
	}
	if strings.Contains(p.Path, "_defaults.") && c.judged != "" {
		key := p.Path
		if list == &c.warnings {
			key = "warning: " + key
		}
		if owner := c.owners[key]; owner != "" && owner != c.judged {
			return // the same with another id in it
		}
		c.owners[key] = c.judged
	}
	if !slices.Contains(*list, p) && !c.rangeMessage(*list, p.Path) {
		*list = append(*list, p)
	}
}

// scalar gives the text, or false when the key is absent or has another shape.
func (c *checker) scalar(path string, t text) (string, bool) {
	if t.not != "" {
		c.add(path, "found %s, expected a single value", t.not)
		return "", false
	}
	if !slices.Contains([]string{"hash", "reason", "value"}, lastKey(path)) { // texts that may hold any sign
		c.filled(path, t.value)
	}
	return t.value, t.set
}

// filled notes text that a shell or a template would have replaced.
func (c *checker) filled(path, v string) {
	var names []string
	if strings.Contains(path, "_defaults") || nodePath.MatchString(path) {
		names = nodeNames
	}
	if wrong := (shellWords{fills: names}).unread(v); wrong != "" {
		c.add(path, "%s", wrong)
		c.spoilt = append(c.spoilt, path)
	}
}

// required is scalar for a key that has no default.
func (c *checker) required(path string, t text, say string) (string, bool) {
	v, ok := c.scalar(path, t)
	if ok && v != "" {
		return v, true
	}
	if t.not == "" {
		c.addMissing(path, "%s", say)
	}
	return "", false
}

func (c *checker) duration(path string, t text, to *time.Duration) bool {
	v, ok := c.scalar(path, t)
	if !ok {
		return false
	}
	d, known := parseSpan(v)
	if _, err := strconv.ParseFloat(v, 64); err == nil && !known {
		c.add(path, "%q has no unit: write %ss, %sm or %sh", v, v, v, v)
		return false
	}
	if !known {
		c.add(path, "%q is not a duration: write a number with a unit, such as 500ms, 15s, 10m, 72h or 3d", v)
		return false
	}
	*to = d
	return true
}

func (c *checker) positive(path string, t text, to *time.Duration) {
	if c.duration(path, t, to) && *to <= 0 {
		c.add(path, "%q must be greater than 0", t.value)
	}
}

func (c *checker) number(path string, t text, least, most int, to *int) {
	v, ok := c.scalar(path, t)
	if !ok {
		return
	}
	n, err := strconv.Atoi(strings.TrimSpace(v))
	if err != nil || n < least || n > most || strings.HasPrefix(v, "+") {
		if most == noLimit {
			c.add(path, "%q must be an integer of at least %d", v, least)
		} else {
			c.add(path, "%q must be an integer from %d to %d", v, least, most)
		}
		return
	}
	*to = n
}

const noLimit = 1<<31 - 1

// word takes one of a closed set, however its letters and dashes are written.
func (c *checker) word(path string, t text, allowed []string, to *string) bool {
	v, ok := c.scalar(path, t)
	if !ok {
		return false
	}
	i := slices.IndexFunc(allowed, func(word string) bool { return folded(word) == folded(v) })
	if i < 0 {
		c.add(path, "%q is not valid: use %s", v, oneOf(allowed))
		return false
	}
	*to = allowed[i]
	return true
}

func yes(word string) bool { return slices.Contains([]string{"true", "yes", "on"}, folded(word)) }
func no(word string) bool  { return slices.Contains([]string{"false", "no", "off"}, folded(word)) }

func (c *checker) boolean(path string, t text, to *bool) {
	v, ok := c.scalar(path, t)
	switch {
	case !ok:
	case yes(v), no(v):
		*to = yes(v)
	default:
		c.add(path, "%q is not valid: use true or false", v)
	}
}

func (c *checker) phase(path string, t text, to *cluster.Phase) bool {
	var names []string
	for _, p := range cluster.Phases() {
		names = append(names, string(p))
	}
	var v string
	if !c.word(path, t, names, &v) {
		return false
	}
	*to = cluster.Phase(v)
	return true
}

// list gives the values of a list, or false when it is absent or malformed.
func (c *checker) list(path string, t texts, say string) ([]string, bool) {
	out, whole := c.items(path, t, say)
	for i, v := range out {
		c.filled(fmt.Sprintf("%s[%d]", path, i), v)
	}
	return out, whole
}

// items is list for text that a shell may read.
func (c *checker) items(path string, t texts, say string) ([]string, bool) {
	if !t.set {
		return nil, false
	}
	if t.one != nil {
		c.add(path, "not a list: write %s", say)
		return nil, false
	}
	out, whole := make([]string, 0, len(t.items)), true
	for i, item := range t.items {
		at := fmt.Sprintf("%s[%d]", path, i)
		switch {
		case item.not != "":
			c.add(at, "found %s, expected a single value", item.not)
		case !item.set:
			c.add(at, "empty entry")
		}
		whole = whole && item.set && item.not == ""
		out = append(out, item.value)
	}
	return out, whole
}

// listed is a list whose single entry may stand without brackets, and several with
// commas, as Kafka's own files have them.
func (t texts) listed() texts {
	if t.one == nil || t.one.not != "" {
		return t
	}
	out := texts{set: true}
	for _, part := range lists.Split(t.one.value, ",") {
		out.items = append(out.items, text{value: part, set: true})
	}
	return out
}

func oneOf(words []string) string {
	if len(words) == 1 {
		return words[0]
	}
	return strings.Join(words[:len(words)-1], ", ") + " or " + words[len(words)-1]
}
