package survey

import (
	"cmp"
	"context"
	"regexp"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/facts"
	"migrator/internal/preflight/findings"
	"migrator/internal/remote/connect"
)

var jaasOption = regexp.MustCompile(`-Djava\.security\.auth\.login\.config==?(/[^\s"']+)`)

// jaasFileIn finds the JAAS file in a command line or an environment; empty if there is none.
func jaasFileIn(text string) string {
	if m := jaasOption.FindAllStringSubmatch(text, -1); m != nil {
		return m[len(m)-1][1]
	}
	return ""
}

// jaas reads the file that a node uses, or will use at its start.
func (l looker) jaas(ctx context.Context, process facts.Fact[findings.Process], manager facts.Fact[managed]) facts.Fact[findings.JAAS] {
	p, _ := process.Get()
	m, _ := manager.Get()
	file := cmp.Or(l.node.JAASFile, p.JAASFile, jaasFileIn(strings.Join(l.node.Commands.Start, " ")), m.jaasFile)
	if file == "" {
		return facts.Fact[findings.JAAS]{}
	}
	return fact(ctx, file, func(ctx context.Context) (findings.JAAS, error) {
		data, err := l.machine.ReadFile(ctx, file)
		return parseJAAS(string(data)), err
	})
}

var (
	// jaasToken matches strings first, because they may contain what looks like a comment or a brace.
	jaasToken   = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|'[^'\n]*'|//[^\n]*|(?s:/\*.*?\*/)`)
	jaasSection = regexp.MustCompile(`([\w.$-]+)\s*\{((?:"(?:[^"\\]|\\.)*"|[^}"])*)\}`)
)

// parseJAAS keeps only the names. One with a placeholder is left empty.
func parseJAAS(text string) findings.JAAS {
	text = jaasToken.ReplaceAllStringFunc(text, func(token string) string {
		if token[0] == '/' {
			return " "
		}
		return token
	})
	out := findings.JAAS{}
	for _, m := range jaasSection.FindAllStringSubmatch(text, -1) {
		name := func(option string) string {
			if value := configgen.LoginOption(m[2], option); !strings.Contains(value, "${") {
				return sanitize.Line(value)
			}
			return ""
		}
		out[m[1]] = findings.JAASLogin{Principal: name("principal"), User: name("username")}
	}
	return out
}

// claims are those of migrator's own OAuth token.
func claims(ctx context.Context, s *config.SASL) facts.Fact[map[string]string] {
	if s == nil || s.OAuth == nil {
		return facts.Fact[map[string]string]{}
	}
	return fact(ctx, "migrator's OAuth token", func(ctx context.Context) (map[string]string, error) { return connect.Claims(ctx, s.OAuth) })
}
