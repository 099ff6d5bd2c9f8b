package survey

import (
	"cmp"
	"context"
	"regexp"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/jaas"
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
		if err != nil {
			return nil, err
		}
		return parseJAAS(string(data))
	})
}

// parseJAAS keeps only the names. One with a placeholder is left empty.
func parseJAAS(text string) (findings.JAAS, error) {
	sections, err := jaas.ParseFile(text)
	out := findings.JAAS{}
	for section, modules := range sections {
		name := func(option string) string {
			for _, m := range modules {
				if value := m.Option(option); value != "" && !strings.Contains(value, "${") {
					return sanitize.Line(value)
				}
			}
			return ""
		}
		out[section] = findings.JAASLogin{Principal: name("principal"), User: name("username")}
	}
	return out, err
}

// claims are those of migrator's own OAuth token, or the principal of its Kerberos ticket.
func claims(ctx context.Context, s *config.SASL) facts.Fact[map[string]string] {
	if s != nil && s.Kerberos != nil {
		return fact(ctx, "migrator's ticket cache", func(context.Context) (map[string]string, error) {
			principal, err := connect.Principal(s.Kerberos)
			return map[string]string{findings.PrincipalClaim: principal}, err
		})
	}
	if s == nil || s.OAuth == nil {
		return facts.Fact[map[string]string]{}
	}
	return fact(ctx, "migrator's OAuth token", func(ctx context.Context) (map[string]string, error) { return connect.Claims(ctx, s.OAuth) })
}
