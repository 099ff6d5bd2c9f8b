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

var endedCertificates = row{Row{Code: "MIG381", Severity: Block, Kind: gates.Availability, Title: "A node's certificate is not valid now.",
	Why: "Nobody who checks it connects any more: after its next restart the node stays alone.", Reference: "RFC 5280, validity"}, checkEndedCertificates}

// checkEndedCertificates judges by the time of the look.
func checkEndedCertificates(l *look) {
	l.shown(func(_ config.Node, where string, h Handshake, c Shown) {
		switch now := h.Shown.Begun(); {
		case c.Failure != "":
		case now.After(c.Until):
			l.found(where, fmt.Sprintf("the certificate of %s ended on %s", c.Subject, day(c.Until)), "Renew it on that node; brokers take up a new key store without a restart when the listener's setting is altered.")
		case now.Before(c.From):
			l.found(where, fmt.Sprintf("the certificate of %s begins on %s", c.Subject, day(c.From)), "Correct the clock, or make a certificate that is valid now.")
		}
	})
}

var endingCertificates = row{Row{Code: "MIG382", Severity: Warn, Title: "A node's certificate ends soon.",
	Why: "A migration with its soak takes days, and a way back some more: nodes that restart then are refused.", Reference: "RFC 5280, validity"}, checkEndingCertificates}

func checkEndingCertificates(l *look) {
	l.shown(func(_ config.Node, where string, h Handshake, c Shown) {
		if left := c.Until.Sub(h.Shown.Begun()); c.Failure == "" && left >= 0 && left < soonEnds {
			l.found(where, fmt.Sprintf("the certificate of %s ends on %s", c.Subject, day(c.Until)), "Renew it before the migration begins, or waive this when the migration is over long before.")
		}
	})
}

func day(t time.Time) string { return t.UTC().Format("2006-01-02 15:04 UTC") }

var failedHandshakes = row{Row{Code: "MIG383", Severity: Warn, Title: "A TLS listener does not let migrator in.",
	Why: "What keeps migrator out may keep other nodes out; where migrator has to call, no step can be proven.", Reference: "Kafka 3.9 manual, encryption with SSL"}, checkFailedHandshakes}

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
			l.found(where, c.Failure, "Look into the node's log for the same moment, and compare its listener's protocol, key store, ssl.enabled.protocols and ssl.cipher.suites with the other nodes'.")
		case ours && c.Distrust != "":
			l.found(where, c.Subject+": "+c.Distrust, "Put the authority that signed it into what tls of kafka or quorum in migrations.yaml names.")
		}
	})
}

var otherNames = row{Row{Code: "MIG384", Severity: Block, Kind: gates.Availability, Title: "A certificate is not for the name that other nodes call.",
	Why: "They refuse it: brokers never reach the controllers, or controllers not the brokers.", Reference: "KIP-294, ssl.endpoint.identification.algorithm"}, checkOtherNames}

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
		l.found(where, fmt.Sprintf("its certificate is for %s, and %s%s will call %s", someOf(shown.Names), list[0].From.Name(), more(len(list)-1), hostOf(list[0].Address)),
			"Make a certificate with that name (or address), or let the nodes call it by a name that it has; an empty ssl.endpoint.identification.algorithm on those that call compares no names, knowingly.")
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

var untrustedCertificates = row{Row{Code: "MIG385", Severity: Block, Kind: gates.Availability, Title: "A node does not trust a certificate that it will be shown.",
	Why: "One of both refuses the connection: brokers never reach the controllers, or controllers not the brokers.", Reference: "Kafka 3.9 manual, encryption with SSL"}, checkUntrustedCertificates}

func checkUntrustedCertificates(l *look) {
	l.shown(func(config.Node, string, Handshake, Shown) {}) // whoever was not seen cannot be compared
	for _, t := range l.s.Trusts {
		why, ok := t.Doubt.Get()
		if !ok {
			l.behind(untold)
		}
		who, whom := l.node(t.Who), l.node(t.Whom)
		if ok && why != "" {
			l.found(who.Name()+" "+t.Store, fmt.Sprintf("%s at %s shows a certificate that nobody in it has signed: %s", whom.Name(), t.Address, why),
				"Add the authority that signed it to this trust store. A node reads the store at its start.")
		}
	}
}

func (l *look) node(id int32) config.Node {
	i := slices.IndexFunc(l.s.Migration.Nodes, func(n config.Node) bool { return n.ID == id })
	if i < 0 {
		return config.Node{}
	}
	return l.s.Migration.Nodes[i]
}

var untoldCertificates = row{Row{Code: "MIG386", Severity: Warn, Title: "Whom nodes show themselves as, or whom they trust, cannot be told.",
	Why: "Whether they are super users and let one another in shows only when they are refused.", Reference: "KIP-801; Kafka 3.9 manual, encryption with SSL"}, checkUntoldCertificates}

func checkUntoldCertificates(l *look) {
	l.unseenListeners()
	for _, g := range l.byCertificates().gaps {
		l.unsure(g.Cause, g.How)
	}
	for _, t := range l.s.Trusts {
		if !t.Doubt.Known() && !l.unreachable(l.node(t.Who)) {
			l.unsure(l.node(t.Who).Name()+" "+t.Store+": "+t.Doubt.Cause(), "Let migrator read the trust store, and say its right password in the node's settings; or compare it with the certificates by hand.")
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
			"Let migrator's host reach the listener, or look at the certificate from a node, its end, names and authority: openssl s_client -connect HOST:PORT -showcerts.")
	}
}
