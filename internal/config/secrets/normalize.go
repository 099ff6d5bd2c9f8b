package secrets

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"migrator/internal/base/textfile"
	"migrator/internal/config"
)

// assignment matches a line from an environment or properties file: a variable name, or a key whose
// last word indicates a secret, followed by a value.
var assignment = regexp.MustCompile(`^\s*(export\s+)?([A-Z][A-Z0-9]*(_[A-Z0-9]+)+\s*=|(?i:([a-z0-9]+[_.-])*(pass|password|passwd|passphrase|pwd|pw|secret|token|key)(\s*=|:\s)))\s*\S`)

// typed extracts a secret from text that a user typed or pasted. It decodes the text and
// strips trailing newlines. Other surrounding text may be intentional, so it is kept, and Warnings
// reports it.
func typed(text string) (string, error) {
	decoded, err := textfile.DecodeUTF8([]byte(text))
	plain := withoutEnd(string(decoded))
	switch {
	case err != nil:
		return "", err
	case strings.HasPrefix(plain, "$ANSIBLE_VAULT;"):
		return "", errors.New("it is encrypted with Ansible Vault: have Ansible write the decrypted secret instead")
	}
	return filled(plain)
}

// Warnings reports secrets that appear to include extra text, such as quotes or spaces. Extra text
// makes authentication fail, but it may be part of the real secret, so the value is used unchanged.
// It also reports those in an unsupported encoding.
func Warnings(f config.File) []config.Problem {
	var out []config.Problem
	for _, s := range f.Secrets {
		if s.From.Key != "" || len(s.From.Command) > 0 {
			continue // the value comes from a parser or a command
		}
		text, err := read(context.Background(), s.From)
		warning := s.At
		switch extra := describeExtraText(text); {
		case errors.As(err, new(*textfile.EncodingError)):
			warning.Message = fmt.Sprintf("the secret in %s cannot be used: %v", s.From, err)
		case err != nil, extra == "": // any other error is reported when the secret is used, possibly on another host
			continue
		default:
			warning.Message = fmt.Sprintf("the secret in %s: %s, which is treated as part of the secret. If that is unintended, store only the secret there", s.From, extra)
		}
		out = append(out, warning)
	}
	return out
}

// describeExtraText describes suspicious text around a secret without quoting any of the value. It
// returns "" if there is none.
func describeExtraText(text string) string {
	first, _ := utf8.DecodeRuneInString(text)
	last, _ := utf8.DecodeLastRuneInString(text)
	switch {
	case strings.Contains(text, "\n"):
		return "it has multiple lines"
	case strings.HasSuffix(strings.TrimSpace(text), ";"):
		return "" // a JAAS entry, where surrounding spaces are harmless
	case isInvisible(first):
		return "it starts with a space or an invisible character"
	case isInvisible(last):
		return "it ends with a space or an invisible character"
	case len(text) > 2 && first == last && (first == '"' || first == '\''):
		return "it is enclosed in quotes"
	case assignment.MatchString(text):
		return "it starts with a name, like NAME=value"
	default:
		return ""
	}
}

// isInvisible reports whether r is whitespace, a control character or a zero-width character. Web
// pages and chat tools add them to copied text.
func isInvisible(r rune) bool {
	return unicode.IsSpace(r) || unicode.IsControl(r) || unicode.Is(unicode.Cf, r)
}

func filled(text string) (string, error) {
	if strings.TrimSpace(text) == "" {
		return "", errors.New("it is empty")
	}
	return text, nil
}
