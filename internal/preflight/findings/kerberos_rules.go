package findings

import (
	"cmp"
	"errors"
	"regexp"
	"strconv"
	"strings"
)

const kerberosRules = "sasl.kerberos.principal.to.local.rules"

// kerberosRule is RULE:[COMPONENTS:FORMAT](FILTER)s/FROM/TO/g/L, as KerberosShortNamer reads it.
var kerberosRule = regexp.MustCompile(`^RULE:\[(\d+):([^\]]*)\](?:\(([^)]*)\))?(?:s/([^/]*)/([^/]*)/(g)?)?/?([LU])?$`)

var groupReference = regexp.MustCompile(`\$(\d+)`)

// shortName is the name that brokers give a Kerberos principal. DEFAULT is taken to apply,
// which it does in the brokers' default realm.
func shortName(principal, rules string) (string, error) {
	name, realm, _ := strings.Cut(principal, "@")
	parts := append([]string{realm}, strings.Split(name, "/")...)
	for _, rule := range items(cmp.Or(rules, "DEFAULT")) {
		m := kerberosRule.FindStringSubmatch(rule)
		switch {
		case rule == "DEFAULT":
			return parts[1], nil
		case m == nil || realm == "":
			return "", errors.New(kerberosRules + " cannot be evaluated for " + principal)
		case m[1] != strconv.Itoa(len(parts)-1):
			continue
		}
		base := groupReference.ReplaceAllStringFunc(m[2], func(ref string) string {
			if i, err := strconv.Atoi(ref[1:]); err == nil && i < len(parts) {
				return parts[i]
			}
			return ref
		})
		filter, filterErr := regexp.Compile("^(?:" + cmp.Or(m[3], ".*") + ")$")
		from, fromErr := regexp.Compile(m[4])
		if filterErr != nil || fromErr != nil {
			return "", errors.New(kerberosRules + " has a pattern that only Java can evaluate")
		}
		if filter.MatchString(base) {
			return withCase(substitute(from, base, m[5], m[6] == "g"), m[7]), nil
		}
	}
	return "", errors.New("no rule in " + kerberosRules + " matches " + principal)
}

func substitute(from *regexp.Regexp, text, to string, all bool) string {
	to = groupReference.ReplaceAllString(to, "$${$1}")
	if all {
		return from.ReplaceAllString(text, to)
	}
	at := from.FindStringSubmatchIndex(text)
	if at == nil {
		return text
	}
	return text[:at[0]] + string(from.ExpandString(nil, to, text, at)) + text[at[1]:]
}

func withCase(name, flag string) string {
	switch flag {
	case "L":
		return strings.ToLower(name)
	case "U":
		return strings.ToUpper(name)
	default:
		return name
	}
}
