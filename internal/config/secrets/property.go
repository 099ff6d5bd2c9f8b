package secrets

import (
	"cmp"
	"fmt"
	"strings"

	"migrator/internal/base/textfile"
	"migrator/internal/configgen"
)

// property is one value of a properties file, such as a client.properties that
// Kafka's own tools have. Of a login it is the password.
func property(path, key string) (string, error) {
	text, err := contents(path)
	if err != nil {
		return "", err
	}
	doc, err := configgen.Parse(textfile.Normalize([]byte(text)))
	if err != nil {
		return "", err
	}
	value, ok := doc.Value(key)
	if !ok {
		return "", fmt.Errorf("it has no key %s", key)
	}
	if strings.HasSuffix(key, "sasl.jaas.config") {
		value = cmp.Or(configgen.LoginOption(value, "password"), configgen.LoginOption(value, "clientSecret"))
	}
	return filled(value)
}
