package config_test

import (
	"strings"
	"testing"

	"migrator/internal/config"
)

// A leading > starts a YAML block scalar, and the parser's error quotes the rest of the line.
func TestParse_SyntaxErrorOmitsUnquotedPassword(t *testing.T) {
	text := editMinimal(t, kafkaLine, `    kafka: {version: 3.9.2, sasl: {user: me, password: >hun"ter2xyz"}}`)
	if _, err := config.Parse("f", []byte(text)); err == nil || strings.Contains(err.Error(), "ter2xyz") || strings.Contains(err.Error(), "hun") {
		t.Errorf("got %v, want an error that omits the password", err)
	}
}
