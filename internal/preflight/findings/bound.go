package findings

import (
	"strings"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
)

// BoundTo is the name that a controller will listen on and nowhere else, by
// migrations.yaml or by the file that it has. Empty where no name decides: it
// listens on all addresses, or on one that is written as such.
func BoundTo(s Survey, n config.Node) string {
	if n.Role != cluster.Controller || n.Composed() { // its host cannot tell what the name is in a container
		return ""
	}
	text, said := setting(n, "listeners")
	if _, doc, _ := readable(s.Snapshot.Files[n.ID], n.Role); !said && doc != nil {
		if now, _ := doc.Value("listeners"); configgen.KeepsListeners(now, s.Migration.Quorum.Listener.Name, n.Port) {
			text = now
		}
	}
	for _, e := range listenersOf(text) {
		written := strings.Trim(e.host, "0123456789.") == "" || strings.Contains(e.host, ":")
		if !written && !configgen.Loopback(e.host) && !strings.Contains(e.host, "${") {
			return e.host
		}
	}
	return ""
}

var boundToLoopback = row{Row{Code: "MIG347", Severity: Warn, Start: true, Title: "A controller would listen only on a loopback address.",
	Why: "The other controllers cannot reach it, so the quorum does not form.", Reference: "Kafka 3.9 documentation, listeners"}, checkBoundToLoopback}

// checkBoundToLoopback: Debian and Ubuntu write 127.0.1.1 and the machine's own name
// into /etc/hosts. Others resolve that name rightly, and reach nobody.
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
