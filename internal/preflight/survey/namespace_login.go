package survey

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/preflight/draft"
	"migrator/internal/remote/kube"
)

// chartLogin is the inter-broker listener of a chart that has generated its own SASL users.
type chartLogin struct {
	kube.Logins
	listener string
}

// findLogin chooses the inter-broker user, which exists in every release and may do everything.
// Only the inter-broker listener knows it.
func (n *Namespace) findLogin(ctx context.Context, pod *kube.Node, configs map[string]string) error {
	listener, mechanism := configs["inter.broker.listener.name"], configs["sasl.mechanism.inter.broker.protocol"]
	if !slices.Contains(strings.Split(configs["listener.security.protocol.map"], ","), listener+":SASL_PLAINTEXT") ||
		mechanism != "PLAIN" && !strings.HasPrefix(mechanism, "SCRAM-") {
		return nil
	}
	logins, err := pod.Logins(ctx)
	if err != nil || logins.InterBroker.User == "" {
		return err
	}
	n.login = chartLogin{logins, listener}
	n.Kafka.SASL = &config.SASL{Mechanism: mechanism, User: logins.InterBroker.User, Password: fromSecret(pod.Pod, logins.InterBroker, "%s")}
	for endpoint := range strings.SplitSeq(configs["advertised.listeners"], ",") {
		if address, ok := strings.CutPrefix(endpoint, listener+"://"); ok {
			n.Kafka.Bootstrap = []string{address}
		}
	}
	return nil
}

// fromSecret is a command that prints format with the login's password.
func fromSecret(p config.Pod, l kube.Login, format string) *config.SecretSource {
	password := fmt.Sprintf("{{index .data %q | base64decode}}", l.Key)
	return &config.SecretSource{Command: p.Kubectl("get", "secret", l.Secret, "--output=go-template="+strings.ReplaceAll(format, "%s", password))}
}

// describeLogin secures the controller listener as the chart would in KRaft mode.
func (n Namespace) describeLogin(c *draft.Cluster, pods *draft.Pods) {
	if c.Kafka.SASL != nil && c.Kafka.SASL == n.Kafka.SASL && slices.Equal(c.Bootstrap, n.Kafka.Bootstrap) {
		c.Bootstrap = nil
		for _, b := range c.Brokers[:min(3, len(c.Brokers))] {
			if at := slices.IndexFunc(b.Listeners, func(l draft.Listener) bool { return l.Name == n.login.listener }); at >= 0 {
				c.Bootstrap = append(c.Bootstrap, b.Listeners[at].Address)
			}
		}
	}
	if l := n.login.Controller; l.User != "" {
		jaas := `org.apache.kafka.common.security.plain.PlainLoginModule required username="` + l.User + `" password="%s" user_` + l.User + `="%s";`
		pods.Quorum = &draft.QuorumLogin{JAAS: fromSecret(pods.Access, l, jaas),
			SASL: &config.SASL{Mechanism: "PLAIN", User: l.User, Password: fromSecret(pods.Access, l, "%s")}}
	}
}
