package findings

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/phases/gates"
)

var weakControllerListener = row{Row{Code: "MIG476", Severity: Block, Kind: gates.Availability, Start: true,
	Title:     "The controller listener is less protected than the inter-broker listener.",
	Why:       "Without a login, any client that reaches a controller is an administrator. Without TLS, passwords and metadata cross the network unencrypted.",
	Reference: "Kafka 3.9 documentation, listener configuration"}, checkWeakControllerListener}

const overrideWeakListener = "If only the nodes can reach that port, you can override the gate preflight-availability instead."

// checkWeakControllerListener lets a running quorum continue, because its listener cannot be changed.
func checkWeakControllerListener(l *look) {
	broker, q := l.firstBroker(), l.s.Migration.Quorum.Listener
	name, protocol, ok := interBroker(broker)
	if !ok || l.s.Snapshot.Log.Known() {
		return
	}
	f := l.future()
	needsLogin := func(n config.Node, listener, protocol string) bool {
		certificate, _ := f.on(n, listener, "ssl.client.auth")
		return strings.HasPrefix(protocol, "SASL_") || protocol == "SSL" && strings.EqualFold(certificate, "required")
	}
	var lacks []string
	open := slices.ContainsFunc(l.controllerNodes(), func(n config.Node) bool { return !needsLogin(n, q.Name, q.Protocol) })
	if open && needsLogin(broker.node, name, protocol) {
		lacks = append(lacks, "a login")
	}
	if strings.HasSuffix(protocol, "SSL") && !strings.HasSuffix(q.Protocol, "SSL") {
		lacks = append(lacks, "TLS")
	}
	if len(lacks) > 0 {
		seen := fmt.Sprintf("the listener %s of the brokers requires %s, but that of the controllers does not", name, strings.Join(lacks, " and "))
		remedy := l.remedy("MIG476")
		if broker.node.Access.IsPod() { // init cannot issue a certificate for the controllers' names
			remedy = `Follow "Encrypt the controller listener on Kubernetes" in reference/deployments.md of the manual, ` +
				"or secured.md for a login. " + overrideWeakListener
		}
		l.found("quorum.listener in migrations.yaml", seen, remedy)
	}
}
