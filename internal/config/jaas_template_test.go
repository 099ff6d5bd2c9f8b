package config

import (
	"fmt"
	"strings"
	"testing"
)

func TestArguments_AcceptAJAASTemplateWithoutALiteralPassword(t *testing.T) {
	const template = `{{index .data "password" | base64decode}}`
	for password, accepted := range map[string]bool{template: true, "hunter2": false, "hunter2" + template: false} {
		_, err := Parse("migrations.yaml", fmt.Appendf(nil, `migrations:
  - kafka: {sasl: {password: {command: [kubectl, '--output=go-template=a.PlainLoginModule required username="u" password="%s" user_u="%s";']}}}
`, template, password))
		if refused := strings.Contains(fmt.Sprint(err), "appears to contain a secret"); refused == accepted {
			t.Errorf("%s: %v", password, err)
		}
	}
}
