package configgen

import (
	"slices"
	"strconv"
	"strings"

	"migrator/internal/kafka/jaas"
)

const jaasKey = "sasl.jaas.config"

// LoginOption is an option of a JAAS entry such as username, or "" when it says
// none. The value may be a secret.
func LoginOption(entry, name string) string {
	module, _ := jaas.Parse(entry) // Kafka cannot use such an entry either
	return module.Option(name)
}

// publicOptions say who logs in and how. Every other option counts as a secret.
var publicOptions = []string{"principal", "keyTab", "useKeyTab", "storeKey", "serviceName", "useTicketCache", "ticketCache", "renewTGT", "doNotPrompt", "refreshKrb5Config",
	"isInitiator", "debug", "username", "tokenauth", "clientId", "scope", "oauth.client.id", "oauth.scope"}

// redactOptions hides only the secrets of a JAAS entry, so that a reviewer sees whose identity
// it is. It marks those that differ from an older entry. ok is false for any other value.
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
