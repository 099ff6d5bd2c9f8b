package configgen

import (
	"encoding/json"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// Lengths of secrets in bytes.
const (
	shortestSecret = 3  // a shorter value is hidden only by its key
	mixedSecret    = 8  // from here, letters mixed with other characters do not occur by chance
	longSecret     = 16 // from here, no value does
)

// Secrets are values to hide wherever a text quotes them. The zero value is empty.
type Secrets struct {
	byPrefix map[string][]string
	size     int
}

// Size returns the total length of the values.
func (s *Secrets) Size() int { return s.size }

// Add adds a value as it is, as programs escape it, and line by line.
func (s *Secrets) Add(value string) {
	asJSON, _ := json.Marshal(value) // a string always encodes
	quoted := strconv.Quote(value)
	forms := []string{value, strings.TrimSpace(value), string(asJSON[1 : len(asJSON)-1]), quoted[1 : len(quoted)-1], url.QueryEscape(value)}
	for line := range strings.Lines(value) {
		if line = strings.TrimSpace(line); len(line) >= longSecret {
			forms = append(forms, line)
		}
	}
	if s.byPrefix == nil {
		s.byPrefix = map[string][]string{}
	}
	for _, form := range forms {
		if len(form) < shortestSecret || pemMarker.MatchString(form) {
			continue
		}
		if known := s.byPrefix[form[:shortestSecret]]; !slices.Contains(known, form) {
			form = strings.Clone(form) // a substring would keep its whole file in memory
			s.byPrefix[form[:shortestSecret]], s.size = append(known, form), s.size+len(form)
		}
	}
}

// Hide replaces the secrets in text. Overlapping secrets are replaced together.
func (s *Secrets) Hide(text string) string {
	if s.size == 0 {
		return text
	}
	var b strings.Builder
	done := 0
	for at := 0; at+shortestSecret <= len(text); at++ {
		for _, value := range s.byPrefix[text[at:at+shortestSecret]] {
			after, found := strings.CutPrefix(text[at:], value)
			if !found || !meansSecret(text[:at], value, after) {
				continue
			}
			if at >= done {
				b.WriteString(text[done:at] + Redacted)
			}
			done = max(done, at+len(value))
		}
	}
	return b.String() + text[done:]
}

// commonWords are popular passwords that ordinary output is full of. Hiding them everywhere
// would make the output useless, and the gaps would reveal the password.
var commonWords = strings.Fields(`admin broker client cluster confluent controller default kafka keystore localhost metadata
	migrator pass password redacted root secret server test token truststore user zookeeper`)

var (
	// pemMarker must stay visible, because RedactText finds other PEM blocks by it.
	pemMarker   = regexp.MustCompile(`^-----[A-Z ]+(-----)?$`)
	nameBefore  = regexp.MustCompile(`(\w[.-]?|/)$`)
	nameAfter   = regexp.MustCompile(`^([.-]?\w|/)`)
	labelBefore = regexp.MustCompile(`(?i)(password|passphrase|secret|token|key|value)( is| was)?[ :='"\\\[(]+$`)
)

func isMixed(value string) bool {
	return len(value) >= mixedSecret && strings.ContainsFunc(value, unicode.IsLetter) && strings.TrimFunc(value, unicode.IsLetter) != ""
}

// meansSecret tells a quoted secret from the same characters in a path, a name or a sentence.
func meansSecret(before, value, after string) bool {
	const context = 24
	before = before[max(0, len(before)-context):]
	switch {
	case len(value) >= longSecret, isMixed(value):
		return true
	case nameAfter.MatchString(after[:min(len(after), context)]), nameBefore.MatchString(before):
		return false
	case len(value) == shortestSecret, slices.Contains(commonWords, strings.ToLower(value)):
		return labelBefore.MatchString(before)
	}
	return true
}

// RedactValues hides the secrets of configs in a text.
func RedactValues(text string, configs map[string]string) string {
	var s Secrets
	for key, value := range configs {
		if s.AddConfig(key, value); Redact(key, value) != value {
			s.Add(value)
		}
	}
	return s.Hide(text)
}
