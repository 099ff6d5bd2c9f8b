package findings

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"

	"migrator/internal/base/sanitize"
)

const mappingRules = "ssl.principal.mapping.rules"

// mapping is ssl.principal.mapping.rules: what Kafka makes of a certificate's
// subject, by the first rule whose pattern is the whole of it (3.9,
// SslPrincipalMapper, KIP-371).
type mapping []mappingRule

type mappingRule struct {
	pattern     string // empty and asIs: the rule DEFAULT
	replacement string
	letters     string // L or U: the name in lower or upper case
	asIs        bool
}

// errNoRule is a subject that no rule applies to: Kafka refuses such a connection.
var errNoRule = errors.New("no rule of ssl.principal.mapping.rules applies to it")

// mappingOf reads the rules; none said is DEFAULT. Commas and blanks stand
// between them, slashes inside a pattern have a backslash before them.
func mappingOf(text string) (mapping, error) {
	rest := strings.TrimSpace(text)
	if rest == "" {
		return mapping{{asIs: true}}, nil
	}
	var out mapping
	for rest != "" {
		rule, after, err := oneRule(rest)
		if err != nil {
			return nil, fmt.Errorf("ssl.principal.mapping.rules: %w", err)
		}
		out = append(out, rule)
		after = strings.TrimLeft(after, " \t")
		if after != "" && after[0] != ',' {
			return nil, fmt.Errorf("ssl.principal.mapping.rules: unexpected %q after a rule", sanitize.Line(after))
		}
		rest = strings.TrimLeft(after, ", \t")
	}
	return out, nil
}

func oneRule(text string) (rule mappingRule, after string, err error) {
	if after, ok := strings.CutPrefix(text, "DEFAULT"); ok {
		return mappingRule{asIs: true}, after, nil
	}
	after, ok := strings.CutPrefix(text, "RULE:")
	if !ok {
		return rule, "", fmt.Errorf("%q is neither RULE:pattern/replacement/ nor DEFAULT", sanitize.Line(text))
	}
	if rule.pattern, after, ok = upToSlash(after); ok {
		rule.replacement, after, ok = upToSlash(after)
	}
	if !ok {
		return rule, "", fmt.Errorf("a slash is missing in %q", sanitize.Line(text))
	}
	if after != "" && (after[0] == 'L' || after[0] == 'U') {
		rule.letters, after = after[:1], after[1:]
	}
	return rule, after, nil
}

// upToSlash cuts at the first slash without a backslash before it.
func upToSlash(text string) (before, after string, ok bool) {
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '\\':
			i++
		case '/':
			return text[:i], text[i+1:], true
		}
	}
	return "", "", false
}

// name is what Kafka calls the holder of a certificate with this subject. An
// error other than errNoRule means that it cannot be told here.
func (m mapping) name(subject string) (string, error) {
	for _, r := range m {
		if r.asIs {
			return subject, nil
		}
		out, applies, err := r.apply(subject)
		if err != nil {
			return "", fmt.Errorf("ssl.principal.mapping.rules, pattern %q: %w", sanitize.Line(r.pattern), err)
		}
		if applies {
			return out, nil
		}
	}
	return "", errNoRule
}

// longestSubject in characters; the search below counts them in a pattern.
const longestSubject = 900

// apply replaces as Java's replaceAll does. Unlike Go it takes an empty match
// right after another one, so that (.*) puts its replacement in twice.
func (r mappingRule) apply(subject string) (name string, applies bool, err error) {
	whole, err := regexp.Compile(`\A(?:` + r.pattern + `)\z`)
	switch {
	case err != nil:
		return "", false, errors.New("it uses Java-specific regular expression syntax, which migrator cannot evaluate")
	case !whole.MatchString(subject):
		return "", false, nil
	case utf8.RuneCountInString(subject) > longestSubject:
		return "", false, errors.New("the subject is too long to evaluate")
	}
	var b strings.Builder
	for from, at := 0, 0; at <= len(subject); {
		m, err := r.find(subject, at)
		if err != nil {
			return "", false, err
		}
		if m == nil {
			b.WriteString(subject[from:])
			break
		}
		with, err := r.expand(subject, m)
		if err != nil {
			return "", false, err
		}
		b.WriteString(subject[from:m[0]] + with)
		from, at = m[1], m[1]
		if m[0] == m[1] {
			_, size := utf8.DecodeRuneInString(subject[at:])
			at += max(size, 1)
		}
	}
	return withCase(b.String(), r.letters), true, nil
}

// find is the first match that begins at a byte or later, with its groups; the
// text before is seen by anchors.
func (r mappingRule) find(subject string, at int) ([]int, error) {
	re, err := regexp.Compile(fmt.Sprintf(`\A(?s:.{%d})(?s:.*?)((?:%s))`, utf8.RuneCountInString(subject[:at]), r.pattern))
	if err != nil {
		return nil, err
	}
	m := re.FindStringSubmatchIndex(subject)
	if m == nil {
		return nil, nil
	}
	return m[2:], nil
}

// expand puts groups into the replacement: $3 is a group, a backslash takes
// what follows as it is.
func (r mappingRule) expand(subject string, m []int) (string, error) {
	groups, absent := len(m)/2-1, 0
	var b strings.Builder
	for i := 0; i < len(r.replacement); i++ {
		c := r.replacement[i]
		next := byte(0)
		if i+1 < len(r.replacement) {
			next = r.replacement[i+1]
		}
		switch {
		case c == '\\' && next != 0:
			b.WriteByte(next)
			i++
		case c != '$':
			b.WriteByte(c)
		case next < '0' || next > '9':
			return "", errors.New("its replacement is invalid in Java or uses a named group")
		default:
			group, digits := int(next-'0'), 1
			for d := i + 2; d < len(r.replacement) && r.replacement[d] >= '0' && r.replacement[d] <= '9' && group*10+int(r.replacement[d]-'0') <= groups; d++ {
				group, digits = group*10+int(r.replacement[d]-'0'), digits+1
			}
			switch {
			case group > groups && (groups == 0 || absent > 0):
				return "", errors.New("its replacement refers to groups that are not in the pattern, so Kafka rejects the connection")
			case group > groups:
				b.WriteByte('$')
				absent++ // Kafka takes one for text, and stumbles over a second
			default:
				i += digits
				if m[2*group] >= 0 {
					b.WriteString(subject[m[2*group]:m[2*group+1]])
				}
			}
		}
	}
	return b.String(), nil
}
