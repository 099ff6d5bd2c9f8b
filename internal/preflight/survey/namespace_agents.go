package survey

import (
	"regexp"
	"slices"
	"strings"

	"migrator/internal/preflight/draft"
	"migrator/internal/remote/kube"
	"migrator/internal/remote/startcheck"
)

var agentFilePattern = regexp.MustCompile(`[:=](/[^:,=]+)`)

// podAgents groups a broker's monitoring options by the port that they open.
func podAgents(options []string) []kube.Agent {
	var groups [][]string
	var jmx []string
	jmxUsesTLS := optionOf(options, "-Dcom.sun.management.jmxremote.ssl=") != "false"
	for _, option := range options {
		switch {
		case strings.HasPrefix(option, "-javaagent:"):
			groups = append(groups, []string{option})
		case strings.HasPrefix(option, "-Dcom.sun.management."), strings.HasPrefix(option, "-Djava.rmi."), jmxUsesTLS && strings.HasPrefix(option, "-Djavax.net.ssl."):
			jmx = append(jmx, option)
		}
	}
	var out []kube.Agent
	for _, group := range append(groups, jmx) {
		for _, e := range startcheck.MetricsEndpoints(group) {
			agent := kube.Agent{Kind: e.Kind, Port: e.Port, HasSecret: slices.ContainsFunc(group, draft.HasSecret)}
			for _, option := range group {
				agent.Options = append(agent.Options, draft.WithOwnHost(option))
				for _, m := range agentFilePattern.FindAllStringSubmatch(option, -1) {
					agent.Files = append(agent.Files, m[1])
				}
			}
			out = append(out, agent)
		}
	}
	return out
}
