package secrets

import (
	"slices"
	"strings"
	"sync"

	"migrator/internal/config"
	"migrator/internal/configgen"
)

// leastKnown is the shortest value in bytes that is looked for in text: what is
// shorter would cover half of every page and protects nothing.
const leastKnown = 4

// given are the secrets that this process has read, to be covered wherever they
// come back, such as in the output of a command that prints its arguments. The
// longest is first: one may be a part of another, whose rest would stay.
var given struct {
	sync.Mutex
	values []string
}

func remember(s config.Secret) {
	value := s.Reveal()
	if len(value) < leastKnown {
		return
	}
	given.Lock()
	defer given.Unlock()
	if !slices.Contains(given.values, value) {
		given.values = append(given.values, value)
		slices.SortStableFunc(given.values, func(a, b string) int { return len(b) - len(a) })
	}
}

// Redact covers secrets in text from outside: those that were read by this
// process, and lines that look as if they held one.
func Redact(text string) string {
	given.Lock()
	for _, value := range given.values {
		text = strings.ReplaceAll(text, value, "[redacted]")
	}
	given.Unlock()
	return configgen.RedactText(text)
}
