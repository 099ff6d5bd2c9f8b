package configgen

import (
	"slices"
	"strings"
)

// ListenerKey returns the key of a config that applies to one listener.
func ListenerKey(listener, name string) string {
	return "listener.name." + strings.ToLower(listener) + "." + name
}

// SourceOf returns the key from which a config of the controller listener is copied, if it is one.
func (q Quorum) SourceOf(key string) (source string, copied bool) {
	name, ofListener := strings.CutPrefix(key, ListenerKey(q.ListenerName, ""))
	return ListenerKey(q.ConfigsFrom, name), ofListener && q.copies(name)
}

// copies leaves out PLAIN, whose users and callback handler are those of the other listener's clients.
func (q Quorum) copies(name string) bool {
	ofMechanism := q.Mechanism != "PLAIN" && strings.HasPrefix(name, strings.ToLower(q.Mechanism)+".sasl.")
	ofSASL := q.Mechanism != "" && strings.HasPrefix(name, "sasl.") && name != "sasl.enabled.mechanisms"
	ofTLS := strings.HasSuffix(q.ListenerProtocol, "SSL") && strings.HasPrefix(name, "ssl.")
	return q.ConfigsFrom != "" && slices.Contains([]bool{ofMechanism, ofSASL, ofTLS}, true)
}

// copyListenerConfigs gives the controller listener the node's own credentials, which therefore never leave its file.
func (r *renderer) copyListenerConfigs() error {
	q := r.in.settings.Quorum
	for _, source := range r.in.doc.Keys() {
		name, ofListener := strings.CutPrefix(source, ListenerKey(q.ConfigsFrom, ""))
		if !ofListener || !q.copies(name) {
			continue
		}
		value, _ := r.in.doc.Value(source)
		copied := row{key: ListenerKey(q.ListenerName, name), value: text(value), own: true,
			reason: "same as on the listener " + q.ConfigsFrom, source: "quorum.listener.configs_from"}
		if err := r.set(copied); err != nil {
			return err
		}
	}
	return nil
}
