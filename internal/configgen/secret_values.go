package configgen

import (
	"regexp"
	"slices"
	"strings"

	"migrator/internal/kafka/jaas"
)

var (
	// jaasOption is one option of a JAAS entry, also of one that does not parse.
	jaasOption  = regexp.MustCompile(`([\w.$@-]+)\s*=\s*(?:"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)'|([^\s;"']+))`)
	urlPassword = regexp.MustCompile(`://[^/:@\s]*:([^/\s]+)@`)
	// labeled finds a value in any syntax: a command, a query string, a header or a note.
	labeled = regexp.MustCompile(`(?i)(?:(?:storepass|keypass|--password) +|authorization[=:] *\w+ +|[?&]sig=|(?:password|secret)[ \t]*[=:](?:\s*"|[ \t]*))["']?([^\s"'&;,\]]+)`)
	// location is a path or a URL without credentials. Keys such as PWD and token.endpoint.uri have one.
	location = regexp.MustCompile(`^(/[a-z][a-z0-9_.-]*(/[\w.-]*)*|\w+://[^@?]*)$`)
)

// AddFile adds the secrets of a properties, JAAS or env file, or of a process's arguments or
// environment, including those that are commented out.
func (s *Secrets) AddFile(file []byte) {
	if len(file) > maxFile {
		return
	}
	for _, m := range labeled.FindAllSubmatch(file, -1) {
		s.addFragments(string(m[1]))
	}
	var others strings.Builder // the assignments that Java would not read
	isList, continued := slices.Contains(file, 0), false
	for line := range strings.Lines(strings.ReplaceAll(string(file), "\x00", "\n")) {
		s.addEmbedded(line, holdsSecret)
		body := strings.TrimLeft(line, "#! \t")
		if continued || (isList || body != line) && strings.ContainsAny(body, "=:") {
			others.WriteString(body)
			continued = strings.HasSuffix(strings.TrimSpace(body), `\`)
		}
	}
	s.addProperties([]byte(others.String()), true)
	if !isList {
		s.addProperties(file, false)
	}
}

// addProperties needs a separator in prose, where a sentence may begin with the word password.
func (s *Secrets) addProperties(file []byte, prose bool) {
	doc, err := Parse(file)
	if err != nil {
		return
	}
	for _, e := range doc.entries {
		if e.span.equals || !prose {
			s.AddConfig(e.Key, e.Value)
		}
	}
}

// AddConfig adds the value of a secret key, and the secrets within any value.
func (s *Secrets) AddConfig(key, value string) {
	value = strings.TrimSpace(value)
	if !holdsSecret(key) {
		s.addEmbedded(value, holdsSecret)
		return
	}
	s.addLiteral(value)
	if strings.HasSuffix(strings.ToLower(key), "passwords") {
		s.addFragments(strings.Split(value, ",")...)
	}
	if _, password, ok := strings.Cut(value, ":"); ok && strings.HasSuffix(key, "user.info") {
		s.addLiteral(password)
	}
	isSecret := holdsSecret
	if strings.Contains(strings.ToLower(key), "jaas") {
		isSecret = func(option string) bool { return !slices.Contains(publicOptions, option) }
		module, _ := jaas.Parse(value) // it resolves escapes; addEmbedded covers a malformed entry
		for _, o := range module.Options {
			if isSecret(o.Name) {
				s.addLiteral(o.Value)
			}
		}
	}
	s.addEmbedded(value, isSecret)
}

// holdsSecret is narrower than secretName, because a value that is added is hidden everywhere.
func holdsSecret(name string) bool {
	return strings.HasPrefix(name, "user_") || Secret(name) && !describesSecret(name)
}

// addEmbedded adds the passwords of URLs, and the values of options with secret names.
func (s *Secrets) addEmbedded(text string, isSecret func(name string) bool) {
	for _, m := range urlPassword.FindAllStringSubmatch(text, -1) {
		s.addLiteral(m[1])
	}
	// The expression is slow, and most lines have no secret.
	mayHaveOne := strings.Count(text, "=") > 1
	if before, _, assigns := strings.Cut(text, "="); assigns && !mayHaveOne {
		words := strings.FieldsFunc(before, func(r rune) bool { return strings.ContainsRune(" \t#!/;\"'", r) })
		mayHaveOne = slices.ContainsFunc(words, isSecret)
	}
	if !mayHaveOne {
		return
	}
	for _, m := range jaasOption.FindAllStringSubmatch(text, -1) {
		startsJAASEntry := strings.Contains(strings.ToLower(m[1]), "jaas") // its first word is a class
		if isSecret(m[1]) && !startsJAASEntry {
			s.addLiteral(m[2] + m[3] + m[4])
		} else if quoted := m[2] + m[3]; quoted != "" { // as in KAFKA_OPTS="-Da.password=b"
			s.addEmbedded(quoted, holdsSecret)
		}
	}
}

// addFragments adds values that may be ordinary words, unless they look like one.
func (s *Secrets) addFragments(values ...string) {
	for _, value := range values {
		if isMixed(value) {
			s.addLiteral(value)
		}
	}
}

// addLiteral skips a value that only says where a secret is, or whether there is one.
func (s *Secrets) addLiteral(value string) {
	isSwitch := slices.Contains([]string{"true", "false", "null", "none", "yes"}, strings.ToLower(value))
	if !isSwitch && !strings.HasPrefix(value, "${") && !location.MatchString(value) {
		s.Add(value)
	}
}
