package secrets

import (
	"fmt"
	"strings"

	"migrator/internal/config"
	"migrator/internal/kafka/jaas"
)

// property reads one value from a properties file, such as the client.properties of Kafka's tools.
// For a JAAS entry it returns the password, unless the source specifies an option.
func property(from *config.SecretSource) (string, error) {
	text, err := contents(from.File)
	if err != nil {
		return "", err
	}
	doc, err := config.ParseClientProperties([]byte(text))
	if err != nil {
		return "", err
	}
	if _, ok := doc.Value(from.Key); !ok {
		return "", fmt.Errorf("it has no key %s", from.Key)
	}
	value, err := config.ProvidedValue(doc, from.Key)
	if err != nil {
		return "", err
	}
	if !strings.HasSuffix(from.Key, "sasl.jaas.config") {
		return filled(value)
	}
	module, err := jaas.Parse(value)
	if err != nil {
		return "", err
	}
	return loginSecret(module, from.Option)
}

func fromJAASFile(from *config.SecretSource) (string, error) {
	module, err := config.JAASModule(from.File, from.Section)
	if err != nil {
		return "", err
	}
	return loginSecret(module, from.Option)
}

func loginSecret(module jaas.Module, option string) (string, error) {
	for _, name := range config.LoginSecrets {
		if option == "" && module.Option(name) != "" {
			option = name
		}
	}
	return filled(module.Option(option))
}
