package findings

import (
	"strings"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
)

// BoundTo returns the hostname that a controller's listener binds to, according to migrations.yaml
// or its properties file. It is empty if the listener binds to all addresses or to a literal IP
// address.
func BoundTo(s Survey, n config.Node) string {
	if n.Role != cluster.Controller || n.Composed() { // the name can resolve differently inside the container
		return ""
	}
	text, isSet := setting(n, "listeners")
	if _, doc, _ := readable(s.Snapshot.Files[n.ID], n.Role); !isSet && doc != nil {
		if current, _ := doc.Value("listeners"); configgen.KeepsListeners(current, s.Migration.Quorum.Listener.Name, n.Port) {
			text = current
		}
	}
	for _, e := range listenersOf(text) {
		literalIP := strings.Trim(e.host, "0123456789.") == "" || strings.Contains(e.host, ":")
		if !literalIP && !configgen.Loopback(e.host) && !strings.Contains(e.host, "${") {
			return e.host
		}
	}
	return ""
}

var boundToLoopback = row{Row{Code: "MIG347", Severity: Warn, Start: true, Title: "A controller would listen only on a loopback address.",
	Why: "The other controllers cannot reach it, so the quorum does not form.", Reference: "Kafka 3.9 documentation, listeners"}, checkBoundToLoopback}

// checkBoundToLoopback detects hostnames that resolve to loopback on their own host. Debian and
// Ubuntu map the hostname to 127.0.1.1 in /etc/hosts. Other nodes resolve the real address and
// cannot connect.
func checkBoundToLoopback(l *look) {
	if l.oneMachine() {
		return
	}
	for _, n := range l.controllerNodes() {
		name := BoundTo(*l.s, n)
		if name == "" || l.unreachable(n) {
			continue
		}
		address, ok := need(l.about(n), "the address that "+name+" resolves to on the host of "+n.Name(), l.s.Machines[n.ID].Leads, "Run getent ahosts "+name+" on that host. The first address must not be a loopback address.")
		if ok && configgen.Loopback(address) {
			l.about(n).found(n.Name()+" "+n.Properties, "it listens only on "+name+", which resolves to "+address+" on its own host",
				"Set listeners: "+l.s.Migration.Quorum.Listener.Name+"://:PORT in this node's `settings` in migrations.yaml, or remove the line from its properties file so that the plan generates it. Alternatively, correct /etc/hosts on that host.")
		}
	}
}
