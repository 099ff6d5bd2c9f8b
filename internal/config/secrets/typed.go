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

// assignment is a line of an environment or properties file: the name of a variable, or
// one whose last word says that a secret follows.
var assignment = regexp.MustCompile(`^\s*(export\s+)?([A-Z][A-Z0-9]*(_[A-Z0-9]+)+\s*=|(?i:([a-z0-9]+[_.-])*(pass|password|passwd|passphrase|pwd|pw|secret|token|key)(\s*=|:\s)))\s*\S`)

// typed is the secret in a text that a person wrote or pasted, without what an editor
// adds. What else stands beside it may be meant: Doubts names that.
func typed(text string) (string, error) {
	plain := withoutEnd(string(textfile.Normalize([]byte(text))))
	switch {
	case !utf8.ValidString(plain):
		return filled(withoutEnd(text)) // a key of random bytes
	case strings.HasPrefix(plain, "$ANSIBLE_VAULT;"):
		return "", errors.New("it is encrypted with Ansible Vault: have Ansible write the decrypted secret instead")
	}
	return filled(plain)
}

// Warnings names each secret of a file beside which something stands that would be a part
// of it. A login with it fails, but a secret may look so: it is taken as it is.
func Warnings(f config.File) []config.Problem {
	var out []config.Problem
	for _, s := range f.Secrets {
		if s.From.Key != "" || len(s.From.Command) > 0 {
			continue // a program wrote it
		}
		text, err := read(context.Background(), s.From)
		if err != nil {
			continue // told where it is needed, which may be on another machine
		}
		if beside := around(text); beside != "" {
			doubt := s.At
			doubt.Message = fmt.Sprintf("the secret in %s: %s, which is treated as part of the secret. If that is unintended, store only the secret there", s.From, beside)
			out = append(out, doubt)
		}
	}
	return out
}

// around names what stands beside a secret, and nothing of either.
func around(text string) string {
	first, _ := utf8.DecodeRuneInString(text)
	last, _ := utf8.DecodeLastRuneInString(text)
	switch {
	case !utf8.ValidString(text):
		return ""
	case strings.Contains(text, "\n"):
		return "it has multiple lines"
	case strings.HasSuffix(strings.TrimSpace(text), ";"):
		return "" // a JAAS entry, which blanks do not change
	case unseen(first):
		return "it starts with a space or an invisible character"
	case unseen(last):
		return "it ends with a space or an invisible character"
	case len(text) > 2 && first == last && (first == '"' || first == '\''):
		return "it is enclosed in quotes"
	case assignment.MatchString(text):
		return "it starts with a name, like NAME=value"
	default:
		return ""
	}
}

// unseen are blanks of every kind, and marks that take no room: pages and chats add them.
func unseen(r rune) bool {
	return unicode.IsSpace(r) || unicode.IsControl(r) || unicode.Is(unicode.Cf, r)
}

func filled(text string) (string, error) {
	if strings.TrimSpace(text) == "" {
		return "", errors.New("it is empty")
	}
	return text, nil
}
