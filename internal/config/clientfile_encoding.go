package config

import (
	"fmt"
	"regexp"
	"unicode/utf16"

	"migrator/internal/base/textfile"
	"migrator/internal/configgen"
)

// ParseClientProperties parses a file such as client.properties. Its bytes are ISO-8859-1, as for
// Kafka's tools, so that both send the same password. Those tools cannot read UTF-16 at all.
func ParseClientProperties(data []byte) (*configgen.Document, error) {
	if textfile.IsUTF16(data) {
		return parseUnicodeProperties(data)
	}
	text, err := textfile.Decode(data)
	if err != nil {
		return nil, err
	}
	return configgen.Parse(text)
}

// nonASCII matches a character outside of ASCII, with a backslash that escapes it. It also matches
// an escaped backslash, so that the second one does not count as an escape.
var nonASCII = regexp.MustCompile(`\\\\|\\?([^[:ascii:]])`)

// parseUnicodeProperties parses a properties file whose characters are not ISO-8859-1.
func parseUnicodeProperties(data []byte) (*configgen.Document, error) {
	text, err := textfile.DecodeUTF8(data)
	if err != nil {
		return nil, err
	}
	return configgen.Parse(nonASCII.ReplaceAllFunc(text, func(match []byte) (escaped []byte) {
		character := nonASCII.FindSubmatch(match)[1]
		if character == nil {
			return match
		}
		for _, unit := range utf16.Encode([]rune(string(character))) {
			escaped = fmt.Appendf(escaped, `\u%04x`, unit)
		}
		return escaped
	}))
}
