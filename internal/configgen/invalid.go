package configgen

import (
	"fmt"
	"strings"

	"migrator/internal/kafka/configdef"
)

// Refusal is a config whose value Kafka rejects.
type Refusal struct{ Key, Text string }

// Refused returns the configs in doc that violate Kafka's types and ranges. A trailing comment is
// part of the value.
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
