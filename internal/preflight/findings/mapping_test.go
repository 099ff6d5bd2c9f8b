package findings

import (
	"strings"
	"testing"
)

// TestNamesMadeByRules: what SslPrincipalMapper of Kafka 3.9.2 answered to the same.
func TestNamesMadeByRules(t *testing.T) {
	const users = `RULE:^CN=(.*?),OU=Users.*$/$1/`
	for _, c := range []struct{ name, rules, subject, want string }{
		{"none", ``, `CN=b1,O=Lab`, `CN=b1,O=Lab`},
		{"the default, with blanks around", `  DEFAULT  `, `CN=b1`, `CN=b1`},
		{"a group", users, `CN=ann,OU=Users,O=Lab`, `ann`},
		{"in lower case", users + `L, DEFAULT`, `CN=Ann,OU=Users,O=Lab`, `ann`},
		{"the second rule", users + `L, DEFAULT`, `CN=Ann,OU=Others,O=Lab`, `CN=Ann,OU=Others,O=Lab`},
		{"in upper case", `RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1@lab/U`, `CN=b1.lab,O=Lab`, `B1.LAB@LAB`},
		{"a comma in a pattern", `RULE:^cn=(.*)$/$1/,RULE:^CN=(.*),O=(.*)$/$2\$$1/`, `CN=b1,O=Lab`, `Lab$b1`},
		{"a comma in braces", `RULE:^CN=(.{2,3}),.*$/$1/,DEFAULT`, `CN=b1,O=Lab`, `b1`},
		{"a slash in pattern and replacement", `RULE:^CN=(a\/b)$/x\/$1/`, `CN=a/b`, `x/a/b`},
		{"an empty match at the end counts too", `RULE:(.*)/x-$1/`, `CN=b1`, `x-CN=b1x-`},
		{"the same without groups", `RULE:b*/-/`, `bbb`, `--`},
		{"the whole must match, but less is replaced", `RULE:CN=(.*?)/<$1>/`, `CN=abc`, `<>abc`},
		{"a group that is not there", `RULE:^CN=(.*?)$/$1$4/`, `CN=abc`, `abc$4`},
		{"a digit after a group", `RULE:^CN=(.*?)$/$12/`, `CN=abc`, `abc2`},
		{"all of it", `RULE:^CN=(.*?)$/$0-x/`, `CN=abc`, `CN=abc-x`},
		{"a group without a part", `RULE:^CN=(.*),O=(.*)(,C=..)?$/$2$3/`, `CN=b1,O=Lab`, `Lab`},
		{"case left aside", `RULE:(?i)^cn=(.*?),.*$/$1/`, `CN=B1,O=x`, `B1`},
		{"letters of more than one byte", `RULE:^(CN)=(.)(.*)$/$1$3$2\q/`, `CN=äöü`, `CNöüäq`},
		{"an empty rule is none", `DEFAULT,,RULE:a/b/`, `CN=a`, `CN=a`},

		{"no rule applies", users, `CN=Ann,OU=Others,O=Lab`, `! no rule`},
		{"no group in the pattern", `RULE:^CN=abc$/$1/`, `CN=abc`, `! Kafka rejects`},
		{"two groups that are not there", `RULE:^CN=(.*)$/$1@$2@$3/`, `CN=A`, `! Kafka rejects`},
		{"a letter that is no flag", `RULE:^CN=(.*?)$/$1/X`, `CN=abc`, `! after a rule`},
		{"no rule at all", `CN=(.*)`, `CN=abc`, `! neither RULE:`},
		{"the last slash is missing", `RULE:^CN=(.*?)$/$1`, `CN=abc`, `! slash is missing`},
		{"a longer word", `DEFAULTS`, `CN=a`, `! after a rule`},
		{"a semicolon", `RULE:^CN=(.*)$/$1/L ; DEFAULT`, `CN=A`, `! after a rule`},
		{"a group by name", `RULE:^CN=(.*)$/${1}/`, `CN=A`, `! named group`},
		{"looking ahead, which only Java can", `RULE:^CN=(?!x)(.*)$/$1/`, `CN=B1`, `! Java-specific`},
		{"a subject without end", users, `CN=` + strings.Repeat("x", 2000) + `,OU=Users`, `! too long`},
	} {
		got := ""
		m, err := mappingOf(c.rules)
		if err == nil {
			got, err = m.name(c.subject)
		}
		if err != nil {
			got = "! " + err.Error()
		}
		if says, fails := strings.CutPrefix(c.want, "! "); fails && !strings.Contains(got, says) || fails != (err != nil) || !fails && got != c.want {
			t.Errorf("%s: %s of %s is %q, want %q", c.name, c.rules, c.subject, got, c.want)
		}
	}
}
