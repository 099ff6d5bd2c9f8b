package survey

import (
	"cmp"
	"context"
	"strings"
	"time"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/facts"
	"migrator/internal/preflight/findings"
	"migrator/internal/remote/connect"
)

// readCredentials reads a broker's JAAS file and truststore. For one that cannot be read, init asks or preflight does.
func (l looker) readCredentials(ctx context.Context, k *jvm) {
	c := &k.node.Credentials
	if c.JAASFile = jaasFileIn(strings.Join(k.argv, " ")); c.JAASFile != "" {
		text, _ := l.machine.ReadFile(ctx, k.root()+c.JAASFile)
		c.JAAS = string(text)
	}
	ib, _ := configgen.FromBroker(c.Properties)
	truststore := func(name string) string {
		name = "ssl.truststore." + name
		return strings.TrimSpace(cmp.Or(k.configs[configgen.ListenerKey(ib.Listener, name)], k.configs[name]))
	}
	if file := truststore("location"); file != "" {
		store, _ := l.machine.ReadFile(ctx, k.root()+k.resolve(file))
		c.CA = connect.AuthoritiesAsPEM(store, config.NewSecret(truststore("password")))
	}
}

// Identities is the part of Read that shows the principals of migrator and the nodes, and their ACLs.
func Identities(ctx context.Context, m config.Migration, snap facts.Snapshot) (findings.Survey, error) {
	s, seen, err := around(ctx, m, snap, nil)
	if err == nil {
		machines(ctx, m, &s, nil, time.Now())
		keyStores(ctx, &s, seen, nil)
	}
	return s, err
}
