package findings

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
)

// future is what nodes will run with: the settings of migrations.yaml, their
// files, and what controllers take over from the first broker's.
type future struct {
	carried map[string]string
	docs    map[int32]*configgen.Document
	quorum  configgen.Quorum
}

func (l *look) future() future {
	out := future{carried: map[string]string{}, docs: map[int32]*configgen.Document{}, quorum: l.s.Migration.QuorumConfigs()}
	for _, n := range l.s.Migration.Nodes {
		if _, doc, _ := readable(l.s.Snapshot.Files[n.ID], n.Role); doc != nil {
			out.docs[n.ID] = doc
		}
	}
	for _, e := range l.carried().Carried {
		out.carried[e.Key] = strings.TrimSpace(e.Value)
	}
	return out
}

// value of a key; said is false where nothing sets it. Secrets among them.
func (f future) value(n config.Node, key string) (value string, said bool) {
	for _, s := range slices.Backward(n.SettingsIn(cluster.KRaft)) {
		if s.Key == key {
			text, _ := s.Text() // without it there is no plan, which says why
			return strings.TrimSpace(text), true
		}
	}
	if v, ok := setting(n, key); ok {
		return v, true
	}
	if v, ok := f.carried[key]; ok && n.Role == cluster.Controller && !keepsOwn(key) {
		return v, true
	}
	if doc := f.docs[n.ID]; doc != nil {
		if v, ok := doc.Value(key); ok {
			return strings.TrimSpace(v), true
		}
	}
	if source, copied := f.quorum.SourceOf(key); copied && source != key {
		return f.value(n, source)
	}
	v, ok := f.carried[key]
	return v, ok && n.Role == cluster.Controller
}

// keepsOwn: a value that the controller's file has already stays (configgen).
func keepsOwn(key string) bool {
	return strings.HasPrefix(key, "ssl.") && key != mappingRules || strings.HasPrefix(key, "listener.name.")
}

// on is a listener's own value of a key, else the node's. Kafka reads both for
// whoever calls it there and for its own calls to others there.
func (f future) on(n config.Node, listener, key string) (value string, said bool) {
	if v, ok := f.value(n, "listener.name."+strings.ToLower(listener)+"."+key); ok {
		return v, true
	}
	return f.value(n, key)
}

// asksForCertificates says whether whoever calls a listener of n with TLS and
// without SASL is known by a certificate.
func (f future) asksForCertificates(n config.Node, listener string) bool {
	asks, _ := f.on(n, listener, "ssl.client.auth")
	return slices.Contains([]string{"required", "requested"}, strings.ToLower(asks))
}

// keyStore is which certificate a node shows on a listener, as server and as
// client, in a form that only serves to be compared: it may hold a key.
func keyStore(on func(key string) (string, bool)) string {
	var out []string
	for _, key := range []string{"ssl.keystore.location", "ssl.keystore.certificate.chain", "ssl.keystore.key"} {
		v, _ := on(key)
		out = append(out, v)
	}
	return strings.Trim(strings.Join(out, "\n"), "\n")
}

// now is keyStore of the file that a node runs with.
func (f future) now(n config.Node, listener string) string {
	doc := f.docs[n.ID]
	if doc == nil {
		return ""
	}
	file := propertiesFile{node: n, doc: doc}
	return keyStore(func(key string) (string, bool) { return file.onListener(listener, key), true })
}

func (f future) then(n config.Node, listener string) string {
	return keyStore(func(key string) (string, bool) { return f.on(n, listener, key) })
}

// callsWith is the handshake that showed the certificate with which n will call
// a listener: one of a listener of its own with the same key store. Without it
// there is a reason, but for a listener that was not seen, which MIG386 names if it
// should run, and for a node without a key store, which MIG325 and MIG333 name.
func (f future) callsWith(n config.Node, list []Handshake, listener string) (h Handshake, why string) {
	wanted, unseen := f.then(n, listener), false
	if wanted == "" {
		return Handshake{}, ""
	}
	for _, h := range list {
		listens := f.then(n, h.Name)
		if n.Role == cluster.Broker {
			listens = f.now(n, h.Name) // what migrations.yaml adds to its file comes with the migration
		}
		shown, ok := h.Shown.Get()
		switch {
		case listens != wanted:
			why = fmt.Sprintf("%s uses a different keystore to connect to listener %s than it uses to listen", n.Name(), listener)
		case !ok:
			unseen = true
		case shown.Failure != "":
			why = fmt.Sprintf("%s at %s presents no certificate: %s", n.Name(), h.Address, shown.Failure)
		default:
			return h, ""
		}
	}
	switch {
	case unseen:
		return Handshake{}, ""
	case why == "":
		return Handshake{}, n.Name() + " has no TLS listener that presents its certificate"
	}
	return Handshake{}, why
}
