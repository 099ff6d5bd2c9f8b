package findings

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/phases/gates"
)

var tlsLimits = row{Row{Code: "MIG339", Severity: Block, Kind: gates.Availability, Title: "Brokers and controllers have no TLS version or cipher suite in common.",
	Why: "The controllers form a quorum, but the brokers cannot register.", Reference: "Kafka 3.9 documentation, encryption with SSL"}, checkTlsLimits}

// checkTlsLimits: brokers call the controllers' listener over TLS with limits of
// their own, and with none in common they never register.
func checkTlsLimits(l *look) {
	q := l.s.Migration.Quorum.Listener
	first := l.firstBroker()
	if !strings.HasSuffix(q.Protocol, "SSL") || first.doc == nil {
		return
	}
	_, protocol, _ := interBroker(first)
	prefix := "listener.name." + strings.ToLower(q.Name) + "."
	for _, key := range []string{"ssl.enabled.protocols", "ssl.cipher.suites"} {
		for _, n := range l.controllerNodes() {
			here, said := setting(n, prefix+key)
			if !said {
				here, said = setting(n, key)
			}
			if !said && strings.HasSuffix(protocol, "SSL") {
				here = first.value(key)
			}
			for _, f := range l.brokerFiles() {
				values := f.node.SettingValues(prefix + key)
				if len(values) == 0 {
					values = []string{f.onListener(q.Name, key)}
				}
				for _, there := range values {
					if here == "" || there == "" || common(here, there) {
						continue
					}
					l.found(n.Name()+" settings in migrations.yaml", fmt.Sprintf("%s is %s here, but %s on %s", key, here, there, f.node.Name()),
						"Configure a common value on both sides, because the brokers connect to this listener.")
				}
			}
		}
	}
}

func common(a, b string) bool {
	return slices.ContainsFunc(items(a), func(one string) bool { return slices.Contains(items(b), one) })
}
