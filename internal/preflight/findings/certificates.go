package findings

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/config"
	"migrator/internal/phases/gates"
)

// soonEnds: a week's soak and a week to come back from it.
const soonEnds = 14 * 24 * time.Hour

// untold is the finding that says which certificates and trust stores were not seen.
const untold = "MIG386"

// shown hands every certificate that was seen to visit, with where.
func (l *look) shown(visit func(n config.Node, where string, h Handshake, c Shown)) {
	for _, n := range l.s.Migration.Nodes {
		for _, h := range l.s.Handshakes[n.ID] {
			c, ok := h.Shown.Get()
			switch {
			case ok:
				visit(n, h.at(n), h, c)
			case h.unseen():
				l.behind(untold)
			}
		}
	}
}

func (h Handshake) at(n config.Node) string {
	return fmt.Sprintf("%s listener %s at %s", n.Name(), h.Name, h.Address)
}

var endedCertificates = row{Row{Code: "MIG381", Severity: Block, Kind: gates.Availability, Title: "A node's certificate has expired or is not valid yet.",
	Why: "Peers that verify the certificate cannot connect, so the node is isolated after its next restart.", Reference: "RFC 5280, validity"}, checkEndedCertificates}

// checkEndedCertificates judges by the time of the look.
func checkEndedCertificates(l *look) {
	l.shown(func(_ config.Node, where string, h Handshake, c Shown) {
		switch now := h.Shown.Begun(); {
		case c.Failure != "":
		case now.After(c.Until):
			l.found(where, fmt.Sprintf("the certificate of %s expired on %s", c.Subject, day(c.Until)), "Renew the certificate on that node. A broker reloads its keystore without a restart when you alter the listener's config.")
		case now.Before(c.From):
			l.found(where, fmt.Sprintf("the certificate of %s is not valid before %s", c.Subject, day(c.From)), "Correct the clock, or issue a certificate that is valid now.")
		}
	})
}

var endingCertificates = row{Row{Code: "MIG382", Severity: Warn, Title: "A node's certificate expires soon.",
	Why: "A migration with its soak takes days, and a revert takes longer. A node that restarts after the expiry cannot connect.", Reference: "RFC 5280, validity"}, checkEndingCertificates}

func checkEndingCertificates(l *look) {
	l.shown(func(_ config.Node, where string, h Handshake, c Shown) {
		if left := c.Until.Sub(h.Shown.Begun()); c.Failure == "" && left >= 0 && left < soonEnds {
			l.found(where, fmt.Sprintf("the certificate of %s expires on %s", c.Subject, day(c.Until)), "Renew it before the migration, or waive this finding if the migration will finish well before that date.")
		}
	})
}

func day(t time.Time) string { return t.UTC().Format("2006-01-02 15:04 UTC") }

var failedHandshakes = row{Row{Code: "MIG383", Severity: Warn, Title: "The TLS handshake with a listener fails.",
	Why: "Other nodes may fail in the same way, and migrator cannot verify steps through this listener.", Reference: "Kafka 3.9 documentation, encryption with SSL"}, checkFailedHandshakes}

// checkFailedHandshakes: where migrator itself must get in it says too what it does
// not trust.
func checkFailedHandshakes(l *look) {
	first := l.firstBroker()
	l.shown(func(n config.Node, where string, h Handshake, c Shown) {
		ours := strings.EqualFold(h.Name, l.s.Migration.Quorum.Listener.Name)
		if first.doc != nil {
			ours = ours || strings.EqualFold(h.Name, l.bootstrapListener(first))
		}
		switch {
		case c.Failure != "":
			l.found(where, c.Failure, "Check the node's server log at the same time. Compare its listener's protocol, keystore, ssl.enabled.protocols and ssl.cipher.suites with the other nodes.")
		case ours && c.Distrust != "":
			l.found(where, c.Subject+": "+c.Distrust, "Add the issuing CA to the CA file under kafka.tls or quorum.tls in migrations.yaml.")
		}
	})
}

var otherNames = row{Row{Code: "MIG384", Severity: Block, Kind: gates.Availability, Title: "A certificate does not match the hostname that other nodes connect to.",
	Why: "Hostname verification fails, so brokers and controllers cannot connect to each other.", Reference: "KIP-294, ssl.endpoint.identification.algorithm"}, checkOtherNames}

// checkOtherNames is one item for each listener, with the nodes that will call it.
func checkOtherNames(l *look) {
	callers := map[string][]Call{}
	var order []string
	for _, c := range Calls(*l.s) {
		shown, ok := c.Shown.Get()
		if c.unseen() {
			l.behind(untold)
		}
		if !ok || shown.Failure != "" || shown.Fits || !c.ByName {
			continue
		}
		where := c.at(c.To)
		if callers[where] == nil {
			order = append(order, where)
		}
		callers[where] = append(callers[where], c)
	}
	for _, where := range order {
		list := callers[where]
		shown, _ := list[0].Shown.Get()
		l.found(where, fmt.Sprintf("its certificate is valid for %s, but %s%s will connect to %s", someOf(shown.Names), list[0].From.Name(), more(len(list)-1), hostOf(list[0].Address)),
			"Issue a certificate for that hostname or address, or configure the nodes to use a name from the certificate. An empty ssl.endpoint.identification.algorithm on the connecting nodes disables hostname verification.")
	}
}

func more(n int) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf(" and %d more", n)
}

func someOf(names []string) string {
	return cmp.Or(humanize.List(names, 5), "no name")
}

func hostOf(address string) string { return address[:max(strings.LastIndexByte(address, ':'), 0)] }

var untrustedCertificates = row{Row{Code: "MIG385", Severity: Block, Kind: gates.Availability, Title: "A node does not trust a peer's certificate.",
	Why: "The TLS handshake fails, so brokers and controllers cannot connect to each other.", Reference: "Kafka 3.9 documentation, encryption with SSL"}, checkUntrustedCertificates}

func checkUntrustedCertificates(l *look) {
	l.shown(func(config.Node, string, Handshake, Shown) {}) // whoever was not seen cannot be compared
	for _, t := range l.s.Trusts {
		why, ok := t.Doubt.Get()
		if !ok {
			l.behind(untold)
		}
		who, whom := l.node(t.Who), l.node(t.Whom)
		if ok && why != "" {
			l.about(who).found(who.Name()+" "+t.Store, fmt.Sprintf("%s at %s presents a certificate that is not signed by a CA in this truststore: %s", whom.Name(), t.Address, why),
				"Add the issuing CA to this truststore. A node loads its truststore at startup.")
		}
	}
}

func (l *look) node(id int32) config.Node {
	n, _ := l.s.Migration.Node(id) // the survey names only nodes of the migration
	return n
}

var untoldCertificates = row{Row{Code: "MIG386", Severity: Warn, Title: "A node's certificate, principal or truststore cannot be checked.",
	Why: "A missing super user, a ZooKeeper ACL that excludes a controller, or an untrusted certificate would show only when a connection is rejected.", Reference: "KIP-801; Kafka 3.9 documentation, encryption with SSL"}, checkUntoldCertificates}

func checkUntoldCertificates(l *look) {
	l.unseenListeners()
	l.unreadKeyStores()
	l.unknownZooKeeperAccess()
	for _, g := range l.byCertificates().gaps {
		l.unsure(g.Cause, g.How)
	}
	for _, t := range l.s.Trusts {
		if !t.Doubt.Known() && !l.unreachable(l.node(t.Who)) {
			l.about(l.node(t.Who)).unsure(l.node(t.Who).Name()+" "+t.Store+": "+t.Doubt.Cause(), "Give migrator read access to the truststore, and set the correct password in the node's `settings`. Alternatively, compare the truststore with the certificates manually.")
		}
	}
}

// unseenListeners has one line for each cause: where the way from migrator to the
// brokers' own network is closed, three hundred of them have one fault.
func (l *look) unseenListeners() {
	unseen := map[string][]string{}
	for _, n := range l.s.Migration.Nodes {
		for _, h := range l.s.Handshakes[n.ID] {
			if h.unseen() {
				unseen[h.Shown.Cause()] = append(unseen[h.Shown.Cause()], h.at(n))
			}
		}
	}
	for _, cause := range slices.Sorted(maps.Keys(unseen)) {
		list := unseen[cause]
		l.unsure(fmt.Sprintf("the certificate of %s%s: %s", list[0], more(len(list)-1), cause),
			"Make the listener reachable from migrator's host, or check the certificate's expiry, names and issuer from a node: openssl s_client -connect HOST:PORT -showcerts.")
	}
}
