// Package configdef provides Kafka's definitions of broker and topic configs: type, range, valid
// values and default. testdata/Settings.java generates settings.go from Kafka 3.9.2, and a test
// against real Kafka verifies it.
package configdef

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Scope is the resource type that a config applies to. Some configs exist in both scopes under
// different names.
type Scope string

// Config scopes.
const (
	Broker Scope = "broker"
	Topic  Scope = "topic"
)

// Setting is the definition of one config.
type Setting struct {
	Key         string
	Type        string // BOOLEAN, CLASS, DOUBLE, INT, LIST, LONG, PASSWORD, SHORT or STRING
	Least, Most string // numeric bounds; empty if unbounded
	Choices     []string
	Dynamic     bool // can be changed while the broker runs
	Default     string
}

// Table returns the raw definition table for Kafka 3.9.
func Table() string { return table }

// Table4 returns the raw definition table for Kafka 4.1.
func Table4() string { return table4 }

type scopedKey struct {
	scope Scope
	key   string
}

var settings, settings4 = parseTable(table), parseTable(table4)

func parseTable(table string) map[scopedKey]Setting {
	out := map[scopedKey]Setting{}
	for line := range strings.Lines(table) {
		f := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		s := Setting{Key: f[1], Type: f[2], Least: f[3], Most: f[4], Dynamic: f[6] != "", Default: f[7]}
		if f[5] != "" {
			s.Choices = strings.Split(f[5], ",")
		}
		out[scopedKey{Scope(f[0]), f[1]}] = s
	}
	return out
}

// Find returns the definition of a config. A per-listener config (listener.name.NAME.KEY) resolves
// to the definition of KEY.
func Find(scope Scope, key string) (Setting, bool) { return find(settings, scope, key) }

// Find4 is Find for Kafka 4.1.
func Find4(scope Scope, key string) (Setting, bool) { return find(settings4, scope, key) }

func find(settings map[scopedKey]Setting, scope Scope, key string) (Setting, bool) {
	if rest, ok := strings.CutPrefix(key, "listener.name."); ok && scope == Broker {
		_, key, _ = strings.Cut(rest, ".")
		if s, ok := settings[scopedKey{scope, key}]; ok {
			return s, true
		}
		// Try the form with a SASL mechanism: listener.name.NAME.MECHANISM.KEY.
		_, key, _ = strings.Cut(key, ".")
	}
	s, ok := settings[scopedKey{scope, key}]
	return s, ok
}

// Number reports whether the config has a numeric type.
func (s Setting) Number() bool {
	return slices.Contains([]string{"SHORT", "INT", "LONG", "DOUBLE"}, s.Type)
}

// Validate returns the reason why Kafka rejects a value. It returns "" if the value is valid or the
// definition is not sufficient to decide.
func (s Setting) Validate(value string) string {
	trimmed := strings.TrimFunc(value, func(r rune) bool { return r <= ' ' }) // matches Java's String.trim
	switch s.Type {
	case "BOOLEAN":
		if !strings.EqualFold(trimmed, "true") && !strings.EqualFold(trimmed, "false") {
			return "not true or false"
		}
	case "SHORT", "INT", "LONG":
		n, err := strconv.ParseInt(trimmed, 10, map[string]int{"SHORT": 16, "INT": 32, "LONG": 64}[s.Type])
		if err != nil {
			return describeParseError(s.Type, err)
		}
		return s.checkRange(float64(n))
	case "DOUBLE":
		// Java accepts a type suffix that Go does not.
		n, err := strconv.ParseFloat(strings.TrimRight(trimmed, "dDfF"), 64)
		if err != nil {
			return "not a number"
		}
		return s.checkRange(n)
	case "STRING":
		return s.checkChoice(trimmed)
	case "LIST":
		if trimmed == "" {
			return ""
		}
		for item := range strings.SplitSeq(trimmed, ",") {
			if why := s.checkChoice(strings.TrimSpace(item)); why != "" {
				return why
			}
		}
	}
	return ""
}

func describeParseError(kind string, err error) string {
	if errors.Is(err, strconv.ErrRange) {
		return "too large for Kafka's type " + strings.ToLower(kind)
	}
	return "not an integer"
}

func (s Setting) checkRange(n float64) string {
	lower, upper := parseBound(s.Least, math.Inf(-1)), parseBound(s.Most, math.Inf(1))
	switch {
	case n < lower:
		return fmt.Sprintf("less than %s", s.Least)
	case n > upper:
		return fmt.Sprintf("greater than %s", s.Most)
	}
	return ""
}

func parseBound(text string, fallback float64) float64 {
	if n, err := strconv.ParseFloat(text, 64); err == nil {
		return n
	}
	return fallback
}

func (s Setting) checkChoice(value string) string {
	if len(s.Choices) == 0 || slices.Contains(s.Choices, value) {
		return ""
	}
	return "not one of " + strings.Join(s.Choices, ", ")
}
