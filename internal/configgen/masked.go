package configgen

import "strings"

// Covered returns a copy of file for validation by Kafka, with each secret replaced by a dummy
// value so that it cannot leak through the command's input or output. Kafka accepts any password
// while it parses a file. Config providers are removed, because they would fetch secrets
// needlessly. ok is therefore false if a non-secret config uses a provider, as in ${env:PORT}.
func Covered(file []byte) (text []byte, ok bool) {
	before, err := Parse(file)
	if err != nil {
		return nil, false
	}
	var after Document
	for _, key := range before.Keys() {
		value, _ := before.Value(key)
		if key == "config.providers" || strings.HasPrefix(key, "config.providers.") {
			continue
		}
		if Redact(key, value) != value {
			value = "covered"
		}
		if strings.Contains(value, "${") || after.Append(key, value) != nil {
			return nil, false
		}
	}
	return after.Bytes(), true
}
