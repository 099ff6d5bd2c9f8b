package config

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"migrator/internal/base/childenv"
	"migrator/internal/base/textfile"
	"migrator/internal/configgen"
)

// providerUse is ${provider:key} or ${provider:path:key}.
var providerUse = regexp.MustCompile(`\$\{([^}]*?):(?:([^}]*?):)?([^}]*?)\}`)

// ProvidedValue is a value of a client's properties file, with the placeholders of Kafka's own
// config providers replaced. Its errors quote no value.
func ProvidedValue(doc *configgen.Document, key string) (string, error) {
	value, _ := doc.Value(key)
	var failed error
	value = providerUse.ReplaceAllStringFunc(value, func(use string) string {
		m := providerUse.FindStringSubmatch(use)
		if !slices.Contains(doc.List("config.providers"), m[1]) {
			return use // as in Kafka, it is part of the value
		}
		class, _ := doc.Value("config.providers." + m[1] + ".class")
		text, err := provide(strings.TrimSpace(class), m[2], m[3])
		if err != nil {
			failed = fmt.Errorf("the config provider %s: %w", m[1], err)
		}
		return text
	})
	return value, failed
}

func provide(class, path, key string) (string, error) {
	switch strings.TrimPrefix(class, "org.apache.kafka.common.config.provider.") {
	case "EnvVarConfigProvider":
		if value, set := os.LookupEnv(key); set {
			childenv.Hide(key)
			return value, nil
		}
		return "", fmt.Errorf("the variable %s is not set for this process", key)
	case "DirectoryConfigProvider":
		text, err := readProvided(filepath.Join(path, key), textfile.DecodeUTF8)
		return string(text), err
	case "FileConfigProvider":
		doc, err := readProvided(path, parseUnicodeProperties)
		if err != nil {
			return "", err
		}
		if value, set := doc.Value(key); set {
			return value, nil
		}
		return "", fmt.Errorf("%s has no key %s", path, key)
	default:
		return "", fmt.Errorf("migrator cannot run the Java class %q: set this value in migrations.yaml instead", class)
	}
}

// readProvided reads a file of a config provider. Kafka requires UTF-8 in these, unlike in client.properties.
func readProvided[T any](path string, decode func([]byte) (T, error)) (content T, err error) {
	data, err := readBounded(path)
	if err != nil {
		return content, err
	}
	if content, err = decode(data); err != nil {
		err = fmt.Errorf("%s: %w", path, err)
	}
	return content, err
}
