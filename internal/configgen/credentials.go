package configgen

import (
	"slices"
	"strings"

	"migrator/internal/kafka/jaas"
)

// identifies reports whether a key holds a node's credentials, or the password that opens them.
func identifies(key string) bool {
	return slices.ContainsFunc([]string{jaasKey, "ssl.keystore.location", "ssl.keystore.key", "ssl.keystore.certificate.chain", "ssl.keystore.password", "ssl.key.password"},
		func(suffix string) bool { return strings.HasSuffix(key, suffix) })
}

// identityIn returns the identity that two nodes must have in common to share a credential.
func identityIn(key, value string) string {
	if module, err := jaas.Parse(value); err == nil && strings.HasSuffix(key, jaasKey) {
		return module.Identity()
	}
	return strings.TrimSpace(value)
}

// principalHost is the host of a Kerberos principal in a JAAS config; empty for any other config.
func principalHost(key, value string) string {
	if module, err := jaas.Parse(value); err == nil && strings.HasSuffix(key, jaasKey) {
		return module.Host()
	}
	return ""
}

// FromBrokers is FromBroker of the first file, without the credentials that belong to one
// broker: those that differ between the files, and any Kerberos principal of a host.
func FromBrokers(files [][]byte) (InterBroker, error) {
	ib, err := FromBroker(files[0])
	if err != nil || !slices.ContainsFunc(ib.Carried, func(s Setting) bool { return identifies(s.Key) }) {
		return ib, err
	}
	var others []*Document
	for _, file := range files[1:] {
		if doc, err := Parse(file); err == nil { // its own rendering reports the error
			others = append(others, doc)
		}
	}
	ib.Carried = slices.DeleteFunc(ib.Carried, func(s Setting) bool {
		if !identifies(s.Key) {
			return false
		}
		identity := identityIn(s.Key, s.Value)
		own := principalHost(s.Key, s.Value) != "" || slices.ContainsFunc(others, func(doc *Document) bool {
			value, set := doc.Value(s.Key) // KRaft mode removes ZooKeeper's keys
			return set && identityIn(s.Key, value) != identity
		})
		if own {
			ib.Withheld = append(ib.Withheld, s.Key)
		}
		return own
	})
	return ib, nil
}

// lacksKeystore reports that a key is the password of a withheld keystore, and that the controller
// has none in its place. Kafka rejects such a password, or applies it to the node's general keystore.
func lacksKeystore(in input, key string) bool {
	family, name, _ := strings.Cut(key, "ssl.")
	if name != "keystore.password" && name != "key.password" {
		return false
	}
	stores := []string{family + "ssl.keystore.location", family + "ssl.keystore.key"}
	return slices.ContainsFunc(stores, func(store string) bool { return slices.Contains(in.settings.InterBroker.Withheld, store) }) &&
		!slices.ContainsFunc(stores, func(store string) bool { return in.value(store) != "" })
}

// WithAuthorizer gives the controllers the authorizer that the brokers get in KRaft mode.
func (ib InterBroker) WithAuthorizer(class string) InterBroker {
	const key = "authorizer.class.name"
	ib.Carried = append(slices.DeleteFunc(slices.Clone(ib.Carried), func(s Setting) bool { return s.Key == key }), Setting{key, class})
	return ib
}

// withheldNotes name the brokers' credentials for which a controller's file has none of its own.
func withheldNotes(in input) []string {
	var out []string
	for _, key := range in.settings.InterBroker.Withheld {
		if _, own := in.doc.Value(key); !own && has(in, migrationFlag) {
			out = append(out, bounded(key)+" is not copied, because it belongs to one broker: the controller uses its own credentials")
		}
	}
	return out
}

// PrincipalsOf lists the keys of a file that log in with the Kerberos principal of a host.
func PrincipalsOf(file []byte, host string) []string {
	values, _ := Values(file) // such a file has no usable principal
	short := func(name string) string { first, _, _ := strings.Cut(strings.ToLower(name), "."); return first }
	var keys []string
	for key, value := range values {
		if owner := principalHost(key, value); owner != "" && short(owner) == short(host) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys
}
