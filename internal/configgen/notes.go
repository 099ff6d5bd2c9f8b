package configgen

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/kafka/cluster"
)

// notes lists what is legal but often a mistake. They never quote secrets.
func notes(before *Document, in input) []string {
	after, role := in.doc, in.node.Role
	out := append(saslNotes(in), tlsNotes(in)...)
	if role == cluster.Controller {
		out = slices.Concat(out, elsewhereNotes(in), withheldNotes(in))
	}
	for _, note := range []string{foreignNote(after), clientStoreNote(in)} {
		if note != "" {
			out = append(out, note)
		}
	}
	if g, ok := GeneratedBy("", before.raw); ok {
		out = append(out, g.String())
	}
	if before.HasBOM() {
		out = append(out, "the file starts with a byte order mark, which Java treats as part of the first key")
	}
	for _, key := range after.Keys() {
		if lines := after.Lines(key); len(lines) > 1 {
			out = append(out, fmt.Sprintf("%s is set on lines %s; the last one applies", bounded(key), humanize.Numbers(lines)))
		}
	}
	class, _ := after.Value("authorizer.class.name")
	switch trimmed := strings.TrimSpace(class); {
	case trimmed != "" && trimmed != aclAuthorizer && trimmed != standardAuthorizer:
		out = append(out, fmt.Sprintf("authorizer.class.name %s is a third-party authorizer: it must support KRaft, and its ACLs are not migrated", bounded(trimmed)))
	case trimmed == standardAuthorizer:
		if !filled(after, "super.users") {
			out = append(out, fmt.Sprintf("StandardAuthorizer without super.users: %ss cannot register before the ACLs are loaded", role))
		}
	}
	for _, key := range after.Keys() {
		value, _ := after.Value(key)
		if strings.HasPrefix(key, "ssl.") && strings.HasSuffix(key, ".location") && role == cluster.Controller {
			out = append(out, fmt.Sprintf("%s refers to a file that must exist on the controller", key))
		}
		if strings.HasPrefix(key, "super.users") && strings.Contains(value, ",User:") {
			out = append(out, "super.users separates users with commas, but Kafka requires semicolons")
		}
	}
	return out
}

// saslNotes: a controller listener with SASL needs settings of its own, or the
// node dies looking for the brokers' mechanism.
func saslNotes(in input) []string {
	name := in.settings.Quorum.ListenerName
	if !has(in, "controller.listener.names") || !strings.HasPrefix(in.settings.Quorum.ListenerProtocol, "SASL_") {
		return nil
	}
	var out []string
	if !has(in, "sasl.mechanism.controller.protocol") {
		out = append(out, "sasl.mechanism.controller.protocol is not set, so nodes authenticate to the controllers with GSSAPI")
	}
	key := "listener.name." + strings.ToLower(name) + ".sasl.enabled.mechanisms"
	if in.node.Role == cluster.Controller && !has(in, key) {
		out = append(out, key+" is not set, so the controller listener also enables every mechanism in sasl.enabled.mechanisms")
	}
	return out
}

// tlsNotes: with TLS on the controllers' listener a controller needs a key, and
// everybody who calls it a trust store; Kafka starts without either.
func tlsNotes(in input) []string {
	name := in.settings.Quorum.ListenerName
	if !has(in, "controller.listener.names") || !strings.HasSuffix(in.settings.Quorum.ListenerProtocol, "SSL") {
		return nil
	}
	set := func(keys ...string) bool {
		return slices.ContainsFunc(keys, func(key string) bool {
			return has(in, key) || has(in, "listener.name."+strings.ToLower(name)+"."+key)
		})
	}
	var out []string
	if in.node.Role == cluster.Controller && !set("ssl.keystore.location", "ssl.keystore.key") {
		out = append(out, "the controller listener uses TLS, but this controller has no ssl.keystore, so no node can connect to it")
	}
	if !set("ssl.truststore.location", "ssl.truststore.certificates") {
		out = append(out, "the controller listener uses TLS, but the file has no ssl.truststore, so only Java's default CAs are trusted")
	}
	return out
}

// clientStoreNote: like a key store, a trust store that is only a dynamic
// setting cannot be added to an open listener (SslFactory of 3.9.2), so the
// whole dynamic change is refused. Without clients' certificates none is needed.
func clientStoreNote(in input) string {
	names, err := listenerNames(in.doc, "listeners")
	if err != nil || in.node.Role != cluster.Broker || !has(in, "controller.listener.names") {
		return ""
	}
	m, err := listenerProtocols(in.doc)
	if err != nil {
		return ""
	}
	for _, name := range names {
		of := func(key string) string {
			value, ok := in.doc.Value("listener.name." + strings.ToLower(name) + "." + key)
			if !ok {
				value, _ = in.doc.Value(key)
			}
			return strings.TrimSpace(value)
		}
		protocol, _ := m.protocol(name)
		asks := strings.HasSuffix(strings.ToUpper(protocol), "SSL") && (of("ssl.client.auth") == "required" || of("ssl.client.auth") == "requested")
		if asks && of("ssl.truststore.location") == "" && of("ssl.truststore.certificates") == "" && of("ssl.engine.factory.class") == "" {
			return fmt.Sprintf("listener %s requests client certificates, but the file has no ssl.truststore for it; a truststore that is set only dynamically is lost in KRaft mode", bounded(name))
		}
	}
	return ""
}

// elsewhereNotes name what a controller needs beside its file.
func elsewhereNotes(in input) []string {
	var out []string
	providers := false
	for _, key := range in.doc.Keys() {
		value, _ := in.doc.Value(key)
		class := strings.TrimSpace(value)
		ours := strings.HasPrefix(class, "org.apache.kafka.") || strings.HasPrefix(class, "kafka.")
		if (strings.Contains(key, ".class") || key == "security.providers") && class != "" && !ours && key != "authorizer.class.name" {
			out = append(out, fmt.Sprintf("%s refers to %s: the controller needs its JAR, and its own configs must be in the controller's `settings`", bounded(key), bounded(Redact(key, class))))
		}
		providers = providers || strings.Contains(value, "${")
	}
	if providers && has(in, "config.providers") {
		out = append(out, "some values come from config.providers: their files and variables must exist on the controller")
	}
	ib := in.settings.InterBroker
	login := func(key string) bool {
		return strings.HasPrefix(key, "listener.name."+strings.ToLower(ib.Listener)+".") && strings.HasSuffix(key, ".sasl.jaas.config")
	}
	if strings.HasPrefix(strings.ToUpper(ib.Protocol), "SASL_") && !slices.ContainsFunc(in.doc.Keys(), login) {
		out = append(out, fmt.Sprintf("the controller authenticates to the brokers on listener %s, but the file has no credentials for it, so they must be in its JAAS file", bounded(ib.Listener)))
	}
	if acl, err := boolean(in.doc, "zookeeper.set.acl"); err == nil && acl {
		note := "zookeeper.set.acl is true: the controller's JAAS file needs the same Client section as the brokers"
		if tls, err := boolean(in.doc, "zookeeper.ssl.client.enable"); err != nil || tls {
			note += ", unless they authenticate to ZooKeeper with a certificate only" // both at once are two names
		}
		out = append(out, note)
	}
	return out
}

// foreignNote: a key that only begins like Kafka's is somebody else's, or a
// misspelt one that Kafka ignores without a word.
func foreignNote(doc *Document) string {
	var foreign []string
	for _, key := range doc.Keys() {
		if strings.HasPrefix(key, "zookeeper.") && key != migrationFlag && !slices.Contains(zooKeeperKeys(), key) {
			foreign = append(foreign, bounded(key))
		}
	}
	if len(foreign) == 0 {
		return ""
	}
	return "not a Kafka config, left unchanged: " + humanize.List(foreign, 5)
}
