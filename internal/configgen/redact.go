package configgen

import (
	"regexp"
	"strings"
)

// Redacted stands in place of a secret.
const Redacted = "[redacted]"

const redactedText, redactedChange = Redacted, "[redacted, changed]"

// Redact returns the value as it may be shown: secrets, by key or by the shape
// of the value, become [redacted].
func Redact(key, value string) string {
	if value != "" && (secretName(key) || secretShape(value)) {
		return redactedText
	}
	return value
}

// RedactText covers the lines of any text, a command's output or a log's, that
// look as if they held a secret, and PEM blocks as a whole. A key at the
// beginning of such a line stays.
func RedactText(text string) string {
	var b strings.Builder
	inPEM, continued := false, false
	for line := range strings.Lines(text) {
		body := strings.TrimRight(line, "\r\n")
		lower := strings.ToLower(body)
		begins := strings.Contains(lower, "-----begin")
		hidden := true
		switch from := secretFrom(body); {
		case inPEM || begins:
			b.WriteString(redactedText)
			inPEM = (inPEM || begins) && !strings.Contains(lower, "-----end")
		case continued:
			b.WriteString(redactedText)
		case secretShape(body):
			trimmed := strings.TrimLeft(body, "#! \t")
			b.WriteString(body[:len(body)-len(trimmed)] + keyPart(trimmed) + redactedText)
		case from >= 0:
			b.WriteString(body[:from] + redactedText)
		default:
			b.WriteString(quotedSecret.ReplaceAllString(body, "${1}"+redactedText+"${2}"))
			hidden = false
		}
		continued = hidden && strings.HasSuffix(body, `\`)
		b.WriteString(line[len(body):])
	}
	return b.String()
}

// LooksSecret says whether an argument of a command looks as if it held a secret:
// by its shape, or since it gives a value to a key that is surely one. The name
// of a file in a folder of secrets is none.
func LooksSecret(argument string) bool {
	if secretShape(argument) {
		return true
	}
	key, value, assigned := strings.Cut(argument, "=")
	key = strings.TrimLeft(strings.TrimSpace(key), "-")
	return assigned && strings.TrimSpace(value) != "" && !strings.ContainsAny(key, "/ ") && surelySecret(key) && !strings.HasPrefix(value, "/")
}

// secretName also knows user_NAME, the JAAS option for the password of a PLAIN or DIGEST user.
// It becomes a key of the file when the line before it is commented out.
func secretName(name string) bool { return strings.HasPrefix(name, "user_") || Secret(name) }

// secretShape knows secrets by their looks, whatever the key is called.
func secretShape(value string) bool {
	v := strings.ToLower(value)
	for _, mark := range []string{"-----begin", "loginmodule", "password=", "password =", "password:", "secret=", "secret:", "pwd=", "accountkey=", "accesskey=", "stored_key=", "server_key="} {
		if strings.Contains(v, mark) {
			return true
		}
	}
	for _, pair := range jsonPair.FindAllStringSubmatch(value, -1) {
		if Secret(pair[1]) {
			return true
		}
	}
	return plainUser.MatchString(value) || bearer.MatchString(v) || urlWithPassword(v)
}

var (
	jsonPair  = regexp.MustCompile(`"([^"\\]{1,100})\\?"\s*:\s*\S`) // also within quotes of its own
	textPair  = regexp.MustCompile(`(?:^|[\s,;&?#!])-*([A-Za-z][\w.@-]*)\s*(?:=|:\s)\s*[^\s/]`)
	plainUser = regexp.MustCompile(`user_[^\s=]+\s*=\s*\\?["']`)
	// quotedSecret is a password of keytool, or the part of one at which Kafka's JAAS parser fails.
	quotedSecret = regexp.MustCompile(`((?:store|key)pass +)\S+|'.*'( in JAAS config)`)
	bearer       = regexp.MustCompile(`\bbearer\s+[\w.~+/-]{16,}|\bauthorization\s*(:|=\s*(basic|bearer) )`)
)

// secretFrom is where the value of the first secret key of a line begins; -1
// when there is none. The name of a file is no secret.
func secretFrom(line string) int {
	for _, at := range textPair.FindAllStringSubmatchIndex(line, -1) {
		if secretName(line[at[2]:at[3]]) {
			return at[1] - 1
		}
	}
	return -1
}

// urlWithPassword looks at each URL of a list.
func urlWithPassword(v string) bool {
	for _, rest := range strings.Split(v, "://")[1:] {
		authority, _, _ := strings.Cut(rest, "/")
		user, _, hasUser := strings.Cut(authority, "@")
		if hasUser && strings.Contains(user, ":") {
			return true
		}
	}
	return false
}
