package findings

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

// TLSListener is a listener of a node that speaks TLS.
type TLSListener struct {
	Name    string
	Address string // host:port as other nodes call it
	// Quiet: nothing needs to listen there yet.
	Quiet bool
}

// Handshake is what became of looking at one.
type Handshake struct {
	TLSListener
	// Shown is unknown where there was no connection.
	Shown facts.Fact[Shown]
}

// unseen: somebody should listen there, and migrator did not reach it.
func (h Handshake) unseen() bool { return !h.Quiet && !h.Shown.Known() }

// Shown is the certificate that a listener shows.
type Shown struct {
	Failure  string // why it shows none; the rest is empty then
	Subject  string // as Java writes it (RFC 2253), not bounded
	Names    []string
	From     time.Time
	Until    time.Time
	Fits     bool   // it is for the host of the listener's address, as Java judges
	Distrust string // why what migrations.yaml trusts does not cover it; empty when it does
}

// Trusting is whether a node trusts a certificate that it will be shown.
type Trusting struct {
	Who     int32  // the node that trusts or not
	Store   string // where its authorities are
	Whom    int32
	Address string             // where that one was seen to show it
	Doubt   facts.Fact[string] // why it does not; empty when it does
}

// TLSListeners are all of every node's: as brokers are registered, else as their
// files say, and the controllers'.
func TLSListeners(s Survey) map[int32][]TLSListener {
	out := map[int32][]TLSListener{}
	l := look{s: &s}
	tree, _ := s.Tree.Get()
	for _, f := range l.brokerFiles() {
		out[f.node.ID] = f.speakTLS(slices.Concat(registeredAt(tree, f.node.ID), listenersOf(f.value("advertised.listeners")), listenersOf(f.value("listeners"))))
	}
	q := s.Migration.Quorum.Listener
	for _, c := range s.Migration.Inventory().Controllers {
		if strings.HasSuffix(q.Protocol, "SSL") {
			running, known := s.Snapshot.Running[c.ID].Get()
			out[c.ID] = []TLSListener{{Name: q.Name, Address: join(c.Host, fmt.Sprint(c.Port)), Quiet: !known || !running}}
		}
	}
	return out
}

// speakTLS keeps those with TLS, the first address of each.
func (f propertiesFile) speakTLS(endpoints []listener) []TLSListener {
	var out []TLSListener
	protocols, seen := f.protocols(), map[string]bool{}
	for _, e := range endpoints {
		name := strings.ToUpper(e.name)
		if seen[name] || !strings.HasSuffix(strings.ToUpper(protocols[name]), "SSL") || e.port == "" || strings.Contains(e.host+e.port, "${") {
			continue
		}
		seen[name] = true
		if e.host == "" || e.host == "0.0.0.0" || e.host == "::" {
			e.host = f.node.Host
		}
		out = append(out, TLSListener{Name: e.name, Address: join(e.host, e.port)})
	}
	return out
}

// Call is one that a node makes to another's TLS listener from the migration's
// begin on and did not need before: brokers and controllers to controllers, and
// controllers to brokers in ZooKeeper mode. Brokers call one another already.
type Call struct {
	From, To config.Node
	Handshake
	ByName bool // it compares the name in the certificate
	sasl   bool // it logs in with SASL
}

// TrustStore is where a node has its authorities: one of the two.
type TrustStore struct {
	Path     string // on the node
	PEM      string // in its settings
	Password config.Secret
}

// Readable says whether a store is named, by a value that is known here.
func (t TrustStore) Readable() bool {
	return t.Path+t.PEM != "" && !strings.Contains(t.Path+t.PEM+t.Password.Reveal(), "${")
}

// Name is where the authorities are, for people.
func (t TrustStore) Name() string {
	if t.PEM != "" {
		return "ssl.truststore.certificates"
	}
	return t.Path
}

// Calls are those to listeners that were looked at.
func Calls(s Survey) []Call {
	l := look{s: &s}
	return l.calls(l.future())
}

func (l *look) calls(f future) []Call {
	first := l.firstBroker()
	if first.doc == nil {
		return nil
	}
	interBrokerName, protocol, _ := interBroker(first)
	protocols := map[cluster.Role]string{cluster.Broker: protocol, cluster.Controller: l.s.Migration.Quorum.Listener.Protocol}
	var out []Call
	for _, to := range l.s.Migration.Nodes {
		for _, h := range l.s.Handshakes[to.ID] {
			for _, from := range l.s.Migration.Nodes {
				if from.ID == to.ID || !f.isCalled(from, to, h.Name, interBrokerName) {
					continue
				}
				how, said := f.on(from, h.Name, "ssl.endpoint.identification.algorithm")
				out = append(out, Call{From: from, To: to, Handshake: h, ByName: !said || how != "", // Kafka's default is https
					sasl: strings.HasPrefix(protocols[to.Role], "SASL_")})
			}
		}
	}
	return out
}

func (f future) isCalled(from, to config.Node, listener, interBroker string) bool {
	if to.Role == cluster.Controller {
		return true
	}
	doc := f.docs[to.ID]
	if doc == nil || from.Role != cluster.Controller || !strings.EqualFold(listener, interBroker) {
		return false
	}
	return propertiesFile{node: to, doc: doc}.value("process.roles") == ""
}

// Trust is one that a call needs.
type Trust struct {
	Who, Whom config.Node
	Store     TrustStore
	Address   string // where Whom shows the certificate in question
}

// Trusts are those of nodes that call in what they are shown, and of nodes that
// are called and ask for a certificate in what the others show.
func Trusts(s Survey) []Trust {
	l := look{s: &s}
	f := l.future()
	var out []Trust
	seen := map[string]bool{}
	add := func(t Trust) {
		key := fmt.Sprintf("%d %s %s%s", t.Who.ID, t.Address, t.Store.Path, t.Store.PEM)
		if t.Address != "" && t.Store.Readable() && !seen[key] {
			seen[key] = true
			out = append(out, t)
		}
	}
	for _, c := range l.calls(f) {
		add(Trust{Who: c.From, Whom: c.To, Store: f.trustStore(c.From, c.Name), Address: c.Address})
		// With SASL no certificate is asked for unless the listener's own setting says so (KIP-684).
		if !c.sasl && f.asksForCertificates(c.To, c.Name) {
			h, _ := f.callsWith(c.From, s.Handshakes[c.From.ID], c.Name)
			add(Trust{Who: c.To, Whom: c.From, Store: f.trustStore(c.To, c.Name), Address: h.Address})
		}
	}
	return out
}

func (f future) trustStore(n config.Node, listener string) TrustStore {
	var t TrustStore
	t.Path, _ = f.on(n, listener, "ssl.truststore.location")
	t.PEM, _ = f.on(n, listener, "ssl.truststore.certificates")
	password, _ := f.on(n, listener, "ssl.truststore.password")
	t.Password = config.NewSecret(password)
	return t
}
