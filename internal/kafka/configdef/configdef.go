// Package configdef knows Kafka's settings of brokers and topics as Kafka defines
// them: type, range, choices and default. settings.go is printed by Kafka 3.9.2
// itself (testdata/Settings.java); a test on real Kafka keeps it so.
package configdef

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Scope is what a setting belongs to: some keys exist in both, with other names
// for the same thing.
type Scope string

// Scopes.
const (
	Broker Scope = "broker"
	Topic  Scope = "topic"
)

// Setting is a row of the table.
type Setting struct {
	Key         string
	Type        string // BOOLEAN, CLASS, DOUBLE, INT, LIST, LONG, PASSWORD, SHORT or STRING
	Least, Most string // of a number; empty: no limit
	Choices     []string
	Dynamic     bool // can be changed while the broker runs
	Default     string
}

// Table is the text that all of it is read from.
func Table() string { return table }

// Table4 is that of Kafka 4.1.
func Table4() string { return table4 }

type named struct {
	scope Scope
	key   string
}

var settings, settings4 = read(table), read(table4)

func read(table string) map[named]Setting {
	out := map[named]Setting{}
	for line := range strings.Lines(table) {
		f := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		s := Setting{Key: f[1], Type: f[2], Least: f[3], Most: f[4], Dynamic: f[6] != "", Default: f[7]}
		if f[5] != "" {
			s.Choices = strings.Split(f[5], ",")
		}
		out[named{Scope(f[0]), f[1]}] = s
	}
	return out
}

// Find looks a setting up. A listener's own (listener.name.NAME.KEY) is found as
// what it stands for.
func Find(scope Scope, key string) (Setting, bool) { return find(settings, scope, key) }

// Find4 is Find for Kafka 4.1.
func Find4(scope Scope, key string) (Setting, bool) { return find(settings4, scope, key) }

func find(settings map[named]Setting, scope Scope, key string) (Setting, bool) {
	if rest, ok := strings.CutPrefix(key, "listener.name."); ok && scope == Broker {
		_, key, _ = strings.Cut(rest, ".")
		if s, ok := settings[named{scope, key}]; ok {
			return s, true
		}
		// One of a SASL mechanism: listener.name.NAME.MECHANISM.KEY.
		_, key, _ = strings.Cut(key, ".")
	}
	s, ok := settings[named{scope, key}]
	return s, ok
}

// Number says whether its values are numbers.
func (s Setting) Number() bool {
	return slices.Contains([]string{"SHORT", "INT", "LONG", "DOUBLE"}, s.Type)
}

// Validate says why Kafka does not take a value; "" when it does, or when the
// table cannot tell.
func (s Setting) Validate(value string) string {
	trimmed := strings.TrimFunc(value, func(r rune) bool { return r <= ' ' }) // as Java's String.trim
	switch s.Type {
	case "BOOLEAN":
		if !strings.EqualFold(trimmed, "true") && !strings.EqualFold(trimmed, "false") {
			return "not true or false"
		}
	case "SHORT", "INT", "LONG":
		n, err := strconv.ParseInt(trimmed, 10, map[string]int{"SHORT": 16, "INT": 32, "LONG": 64}[s.Type])
		if err != nil {
			return notANumber(s.Type, err)
		}
		return s.outside(float64(n))
	case "DOUBLE":
		// Java takes a suffix that Go does not.
		n, err := strconv.ParseFloat(strings.TrimRight(trimmed, "dDfF"), 64)
		if err != nil {
			return "not a number"
		}
		return s.outside(n)
	case "STRING":
		return s.oneOf(trimmed)
	case "LIST":
		if trimmed == "" {
			return ""
		}
		for item := range strings.SplitSeq(trimmed, ",") {
			if why := s.oneOf(strings.TrimSpace(item)); why != "" {
				return why
			}
		}
	}
	return ""
}

func notANumber(kind string, err error) string {
	if errors.Is(err, strconv.ErrRange) {
		return "too large for Kafka's type " + strings.ToLower(kind)
	}
	return "not an integer"
}

func (s Setting) outside(n float64) string {
	least, most := limit(s.Least, math.Inf(-1)), limit(s.Most, math.Inf(1))
	switch {
	case n < least:
		return fmt.Sprintf("less than %s", s.Least)
	case n > most:
		return fmt.Sprintf("greater than %s", s.Most)
	}
	return ""
}

func limit(text string, none float64) float64 {
	if n, err := strconv.ParseFloat(text, 64); err == nil {
		return n
	}
	return none
}

func (s Setting) oneOf(value string) string {
	if len(s.Choices) == 0 || slices.Contains(s.Choices, value) {
		return ""
	}
	return "not one of " + strings.Join(s.Choices, ", ")
}
