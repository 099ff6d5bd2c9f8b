package configdef

import (
	"strings"

	"migrator/internal/base/cmdline"
)

// Default is the name of the default entity in ZooKeeper. Its configs apply to all entities of its
// type.
const Default = "<default>"

// Unreadable returns the reason why Kafka cannot parse a stored value, or "". Surrounding
// whitespace is an error, because Kafka sometimes parses a number without using its definition.
func (s Setting) Unreadable(value string) string {
	why := s.Validate(value)
	if why == "" && s.Number() && strings.TrimSpace(value) != value {
		return "whitespace before or after the number"
	}
	return why
}

// Mend returns the command that fixes a value. The command sets the intended number if that is
// unambiguous, and otherwise deletes the config. kind is "topics" or "brokers".
func (s Setting) Mend(bootstrap, kind, name, value string) string {
	command := Alter(bootstrap, kind, name)
	if trimmed := strings.TrimSpace(value); s.Number() && s.Validate(trimmed) == "" {
		return command.With("--add-config %v=%v", s.Key, trimmed).String()
	}
	return command.With("--delete-config %v", s.Key).String() + " (or --add-config with the intended value)"
}

// Alter returns the start of a kafka-configs.sh command that alters one entity or the default
// entity.
func Alter(bootstrap, kind, name string) cmdline.Command {
	command := cmdline.New("kafka-configs.sh --bootstrap-server %v --entity-type %v", bootstrap, kind)
	if name == Default {
		return command.With("--entity-default --alter")
	}
	return command.With("--entity-name %v --alter", name)
}
