package configgen

import (
	"fmt"
	"strings"

	"migrator/internal/kafka/configdef"
)

// Refusal is a setting whose value Kafka cannot take.
type Refusal struct{ Key, Text string }

// Refused lists those of a file, by Kafka's own table of types and ranges. A
// comment behind a value is part of that value.
func Refused(doc *Document) []Refusal {
	var out []Refusal
	for _, key := range doc.Keys() {
		value, _ := doc.Value(key)
		s, known := configdef.Find(configdef.Broker, key)
		if !known || strings.Contains(value, "${") {
			continue
		}
		if why := s.Validate(value); why != "" {
			out = append(out, Refusal{key, fmt.Sprintf("%s=%q: %s", bounded(key), bounded(Redact(key, value)), why)})
		}
	}
	return out
}
