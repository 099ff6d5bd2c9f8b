package configdef

import (
	"fmt"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/base/shellquote"
)

// Default is how ZooKeeper spells the entity that speaks for all of its kind.
const Default = "<default>"

// maxName is the longest name that Kafka gives a topic.
const maxName = 249

// Unreadable says why Kafka cannot read a stored value, "" when it can. Where a
// number is read without its definition, a blank beside it is enough.
func (s Setting) Unreadable(value string) string {
	why := s.Validate(value)
	if why == "" && s.Number() && strings.TrimSpace(value) != value {
		return "whitespace before or after the number"
	}
	return why
}

// Mend is the command that mends a value: with the number that was meant, where
// that is plain. kind is "topics" or "brokers".
func (s Setting) Mend(bootstrap, kind, name, value string) string {
	command := Alter(bootstrap, kind, name)
	if trimmed := strings.TrimSpace(value); s.Number() && s.Validate(trimmed) == "" {
		return command + " --add-config " + s.Key + "=" + trimmed
	}
	return command + " --delete-config " + s.Key + " (or --add-config with the intended value)"
}

// Alter begins a command that changes settings of one entity, or of all by default.
func Alter(bootstrap, kind, name string) string {
	which := "--entity-name " + shellquote.Word(sanitize.Truncate(name, maxName))
	if name == Default {
		which = "--entity-default"
	}
	return fmt.Sprintf("kafka-configs.sh --bootstrap-server %s --entity-type %s %s --alter", bootstrap, kind, which)
}
