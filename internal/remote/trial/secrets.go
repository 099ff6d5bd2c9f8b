package trial

import (
	"encoding/base64"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/config/secrets"
	"migrator/internal/configgen"
)

// Secrets are the values that a container can read and that its output must not reveal.
type Secrets struct {
	Values  []string // contents of Kubernetes Secrets and of secret files
	Unread  error    // the reason why Values is incomplete, if it is
	configs []map[string]string
}

// With adds configs or variables, whose names show which ones are secret.
func (s Secrets) With(configs map[string]string) Secrets {
	s.configs = append(slices.Clip(s.configs), configs)
	return s
}

// Redact hides the secrets wherever the text quotes them.
func (s Secrets) Redact(text string) string {
	var known configgen.Secrets
	for _, value := range s.Values {
		known.AddFile([]byte(value))
		known.Add(base64.StdEncoding.EncodeToString([]byte(value)))
		for _, spelling := range spellings(value) {
			known.Add(spelling)
		}
	}
	for _, configs := range s.configs {
		for key, value := range configs {
			for _, spelling := range spellings(value) {
				known.AddConfig(key, spelling)
			}
		}
	}
	return known.Hide(text)
}

// spellings returns a value and its items, each also as `set -x` prints it. Charts keep lists of
// passwords in one value.
func spellings(value string) (out []string) {
	separator := ","
	if strings.Contains(strings.TrimSpace(value), "\n") {
		separator = "\n"
	}
	for _, item := range append(strings.Split(value, separator), value) {
		out = append(out, item, strings.ReplaceAll(item, "'", `'\''`))
	}
	return slices.Compact(out)
}

// Exit describes the end of a failed container, with the last lines of its output if they are safe to show.
func (s Secrets) Exit(code int, output string) string {
	text := "exits with code " + strconv.Itoa(code)
	if s.Unread != nil {
		return text + " (its output is not shown, because it could not be redacted: " + sanitize.Line(s.Unread.Error()) + ")"
	}
	var lines []string
	for line := range strings.Lines(secrets.Redact(s.Redact(sanitize.WithoutColors(output)))) {
		if line = strings.TrimSpace(line); line != "" {
			lines = append(lines, sanitize.Line(line))
		}
	}
	return text + " after " + strconv.Quote(strings.Join(lines[max(0, len(lines)-3):], " | "))
}
