package configgen

import (
	"slices"
	"strconv"
	"strings"

	"migrator/internal/kafka/jaas"
)

const jaasKey = "sasl.jaas.config"

// LoginOption returns an option of a JAAS entry, such as username, or "" if it is unset. The value
// may be a secret.
func LoginOption(entry, name string) string {
	module, _ := jaas.Parse(entry) // Kafka cannot use a malformed entry either
	return module.Option(name)
}

// publicOptions describe the identity and the login method. All other options are treated as
// secrets.
var publicOptions = []string{"principal", "keyTab", "useKeyTab", "storeKey", "serviceName", "useTicketCache", "ticketCache", "renewTGT", "doNotPrompt", "refreshKrb5Config",
	"isInitiator", "debug", "username", "tokenauth", "clientId", "scope", "oauth.client.id", "oauth.scope"}

// redactOptions redacts only the secrets of a JAAS entry, so that a reviewer can see the identity.
// It marks the secrets that differ from the older entry. ok is false if value is not a JAAS entry.
func redactOptions(key, value string, older *string) (shown string, ok bool) {
	module, err := jaas.Parse(value)
	if err != nil || !strings.HasSuffix(key, jaasKey) {
		return "", false
	}
	return module.Format(func(o jaas.Option) string {
		switch {
		case slices.Contains(publicOptions, o.Name) && !secretShape(o.Value):
			if o.Value == "true" || o.Value == "false" {
				return o.Value
			}
			return strconv.Quote(o.Value)
		case older != nil && LoginOption(*older, o.Name) != o.Value:
			return redactedChange
		default:
			return redactedText
		}
	}), true
}

// HasSecret reports whether a config's value contains a secret. A JAAS entry that only names a keytab does not.
func HasSecret(key, value string) bool {
	if shown, isJAAS := redactOptions(key, value, nil); isJAAS {
		return strings.Contains(shown, redactedText)
	}
	return Redact(key, value) != value
}
