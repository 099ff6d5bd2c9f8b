package findings

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
)

var othersDisagree = row{Row{Code: "MIG319", Severity: Warn, Title: "Brokers disagree on a setting that the controllers decide in KRaft mode.",
	Why: "The controllers get one of the values, and it counts for all brokers.", Reference: "Kafka 3.9 ControllerServer"}, checkOthersDisagree}

// checkOthersDisagree: in KRaft mode one value counts for all. Keys with a finding of
// their own are left to it.
func checkOthersDisagree(l *look) {
	var files []configgen.BrokerFile
	for _, f := range l.zooKeeperBrokers() {
		files = append(files, configgen.BrokerFile{ID: f.node.ID, Content: f.file.Content})
	}
	list, err := configgen.Disagreements(files)
	if err != nil {
		l.unsure(err.Error(), "Correct the named file.")
	}
	own := []string{authorizerKey, "password.encoder.secret", "delegation.token.secret.key", "delegation.token.master.key", "inter.broker.protocol.version", "inter.broker.listener.name", "zookeeper.connect"}
	for _, d := range list {
		if !slices.Contains(own, d.Key) {
			l.found(d.Key, d.String(), "Make the brokers agree, or set the value you want in the controllers' settings and waive this: "+d.Reason+".")
		}
	}
}

var encoderSecretsDisagree = row{Row{Code: "MIG327", Severity: Block, Kind: gates.Safety, Start: true, Title: "Brokers disagree on password.encoder.secret.",
	Why: "The controllers decode encrypted settings with one secret; another broker's abort the copy.", Reference: "KAFKA-14801"}, checkEncoderSecretsDisagree}

func checkEncoderSecretsDisagree(l *look) {
	l.disagree("password.encoder.secret", "", "Give all brokers the same secret: with password.encoder.old.secret a broker encodes its values anew at its restart. The controllers take over one of them to decode the copy.")
}

var tokenKeysDisagree = row{Row{Code: "MIG328", Severity: Block, Kind: gates.Safety, Title: "Brokers disagree on the key of delegation tokens.",
	Why: "Tokens made with one key are refused by the others.", Reference: "KAFKA-15219"}, checkTokenKeysDisagree}

func checkTokenKeysDisagree(l *look) {
	l.disagree("delegation.token.secret.key", "delegation.token.master.key", "Give all brokers the same key: the controllers take over one of them.")
	for _, f := range l.brokerFiles() {
		a, b := f.value("delegation.token.secret.key"), f.value("delegation.token.master.key")
		if a != "" && b != "" && a != b {
			l.found(f.at("delegation.token.master.key"), "delegation.token.master.key differs from delegation.token.secret.key, its newer name", "Keep the newer name only.")
		}
	}
}

var principalBuilders = row{Row{Code: "MIG329", Severity: Warn, Title: "A principal builder is not Kafka's own.",
	Why: "KRaft forwards requests with the principal in the builder's own form; without KafkaPrincipalSerde that fails.", Reference: "KIP-590"}, checkPrincipalBuilders}

// checkPrincipalBuilders: forwarded requests carry the principal in the builder's own form.
func checkPrincipalBuilders(l *look) {
	for _, f := range l.brokerFiles() {
		if class := f.value("principal.builder.class"); class != "" && !strings.HasPrefix(class, "org.apache.kafka.") {
			l.found(f.at("principal.builder.class"), class, "Find out whether it implements KafkaPrincipalSerde, and put its jar on the controllers. Then waive this with what you found out.")
		}
	}
}

var policies = row{Row{Code: "MIG330", Severity: Warn, Title: "A topic or configuration policy moves to the controllers.",
	Why: "In KRaft mode the controllers enforce it: without its jar they fail, without its settings it decides otherwise.", Reference: "KAFKA-18886, KIP-1252"}, checkPolicies}

func checkPolicies(l *look) {
	for _, f := range l.brokerFiles() {
		for _, key := range []string{"create.topic.policy.class.name", "alter.config.policy.class.name"} {
			class := f.value(key)
			if class == "" {
				continue
			}
			fix := "Put its jar on every controller; migrator carries the key there, private settings of the policy belong into the controllers' settings."
			if strings.HasPrefix(key, "alter.") && f.value("alter.config.policy.kraft.compatibility.enable") == "" {
				fix += " In KRaft mode it sees other arguments for SUBTRACT, APPEND and DELETE; try it, or set alter.config.policy.kraft.compatibility.enable=true (3.9.2)."
			}
			l.found(f.at(key), class, fix)
		}
	}
}

var scramControllers = row{Row{Code: "MIG331", Severity: Block, Kind: gates.Safety, Plan: true, Title: "Nodes log in to the controllers with SCRAM.",
	Why: "The credentials lie in the log that a quorum must first read: after a full stop it never forms again.", Reference: "KAFKA-15513"}, checkScramControllers}

// checkScramControllers: the credentials lie in the log that the quorum must first read.
func checkScramControllers(l *look) {
	const key, fix = "sasl.mechanism.controller.protocol", "Use TLS, PLAIN over TLS or GSSAPI between controllers, and give brokers such an identity towards them too."
	for _, n := range l.s.Migration.Nodes {
		if v, ok := setting(n, key); ok && strings.HasPrefix(strings.ToUpper(v), "SCRAM") {
			l.found(n.Name()+" settings in migrations.yaml", key+"="+v, fix)
		}
	}
	for _, f := range slices.Concat(l.brokerFiles(), l.controllerFiles()) {
		if v := f.value(key); strings.HasPrefix(strings.ToUpper(v), "SCRAM") {
			l.found(f.at(key), key+"="+v, fix)
		}
	}
}

var outsideLogins = row{Row{Code: "MIG332", Severity: Warn, Title: "A login of the brokers, or how they call ZooKeeper, stands in no properties file, and controllers need it.",
	Why: "In hybrid mode controllers call the brokers and write ZooKeeper; without the login brokers go on with frozen metadata.", Reference: "KAFKA-15670"}, checkOutsideLogins}

// checkOutsideLogins: a login in a JAAS file of the JVM's is seen in no properties file.
func checkOutsideLogins(l *look) {
	f := l.firstBroker()
	if f.doc == nil {
		return
	}
	name, protocol, ok := interBroker(f)
	if ok && strings.HasPrefix(protocol, "SASL_") && !l.hasJAAS(f, name) {
		l.found(f.at("sasl.mechanism.inter.broker.protocol"), fmt.Sprintf("brokers log in to %s with a JAAS file that the JVM is given", name),
			"Give every controller the same login: the JAAS file by java.security.auth.login.config in its environment, or its listener.name.LISTENER.MECHANISM.sasl.jaas.config in the controllers' settings.")
	}
	jvm, seen := l.s.Machines[f.node.ID].Process.Get()
	byCertificate := strings.EqualFold(f.value("zookeeper.ssl.client.enable"), "true") && seen && !slices.Contains(jvm.Options, jaasFile)
	if strings.EqualFold(f.value("zookeeper.set.acl"), "true") && !byCertificate {
		l.found(f.at("zookeeper.set.acl"), "brokers log in to ZooKeeper with the section Client of a JAAS file",
			"Give every controller the same file and principal, also where ZooKeeper is called with TLS; without it the copy cannot read /config/users or write /migration. Waive this if they log in by certificate alone.")
	}
	if options := slices.DeleteFunc(slices.Clone(jvm.Options), func(name string) bool { return !forZooKeeper(name) }); len(options) > 0 {
		l.found(f.node.Name(), "its JVM calls ZooKeeper with the options "+someOf(options),
			"Give the JVM of every controller the same -D options (KAFKA_OPTS in its environment): it calls ZooKeeper too, and its properties file does not have them.")
	}
}

const jaasFile = "java.security.auth.login.config"

// forZooKeeper knows the options of ZooKeeper's client. Kafka sets none of them on
// the command line by itself.
func forZooKeeper(option string) bool {
	return strings.HasPrefix(option, "zookeeper.") || option == "jute.maxbuffer"
}

// hasJAAS counts keys with the listener's prefix only: a bare sasl.jaas.config in
// a server's file is ignored with a warning (3.9, JaasContext).
func (l *look) hasJAAS(f propertiesFile, name string) bool {
	in := func(key string) bool {
		return strings.HasSuffix(key, ".sasl.jaas.config") && strings.HasPrefix(key, "listener.name."+strings.ToLower(name)+".")
	}
	if slices.ContainsFunc(f.doc.Keys(), in) {
		return true
	}
	for _, n := range l.s.Migration.Nodes {
		if n.Role == cluster.Controller && !slices.ContainsFunc(n.Settings, func(s config.Setting) bool { return in(s.Key) }) {
			return false
		}
	}
	return true
}

var keylessControllers = row{Row{Code: "MIG333", Severity: Block, Kind: gates.Safety, Title: "The controllers' listener is TLS and they get no key store.",
	Why: "The controllers do not start.", Reference: "Kafka 3.9 manual, encryption with SSL"}, checkKeylessControllers}

// checkKeylessControllers: a TLS listener needs a key store, the controllers' own or
// one that comes along with the inter-broker settings.
func checkKeylessControllers(l *look) {
	q := l.s.Migration.Quorum.Listener
	f := l.firstBroker()
	if !strings.HasSuffix(q.Protocol, "SSL") || f.doc == nil {
		return
	}
	_, protocol, _ := interBroker(f)
	own := "listener.name." + strings.ToLower(q.Name) + "."
	has := func(get func(string) bool) bool {
		return get("ssl.keystore.location") || get("ssl.keystore.key") || get(own+"ssl.keystore.location") || get(own+"ssl.keystore.key")
	}
	carried := strings.HasSuffix(protocol, "SSL") && has(func(key string) bool { return f.value(key) != "" })
	for _, n := range l.s.Migration.Nodes {
		if n.Role != cluster.Controller || carried || has(func(key string) bool { _, ok := setting(n, key); return ok }) || l.fileHas(n, has) {
			continue
		}
		l.found(n.Name()+" settings in migrations.yaml", "the controllers' listener is "+q.Protocol+" and nothing names a key store", "Add ssl.keystore.location and what belongs to it to the settings of the controllers.")
	}
}

func (l *look) fileHas(n config.Node, has func(func(string) bool) bool) bool {
	_, doc, _ := readable(l.s.Snapshot.Files[n.ID], n.Role)
	return doc != nil && has(func(key string) bool { return propertiesFile{node: n, doc: doc}.value(key) != "" })
}
