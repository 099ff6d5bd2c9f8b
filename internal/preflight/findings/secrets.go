package findings

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/phases/gates"
)

var othersDisagree = row{Row{Code: "MIG319", Severity: Warn, Title: "The brokers have different values for a config that moves to the controllers.",
	Why: "The controllers get one of the values and apply it to all brokers.", Reference: "Kafka 3.9 ControllerServer"}, checkOthersDisagree}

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
			l.found(d.Key, d.String(), "Set the same value on all brokers, or set the value that you want in the controllers' `settings` and waive this finding: "+d.Reason+".")
		}
	}
}

var encoderSecretsDisagree = row{Row{Code: "MIG327", Severity: Block, Kind: gates.Safety, Copy: true, Title: "The brokers have different values of password.encoder.secret.",
	Why: "The controllers decrypt dynamic configs with one secret. A config that was encrypted with another secret aborts the metadata migration.", Reference: "KAFKA-14801"}, checkEncoderSecretsDisagree}

func checkEncoderSecretsDisagree(l *look) {
	l.disagree("password.encoder.secret", "", sameEncoderSecret)
}

var tokenKeysDisagree = row{Row{Code: "MIG328", Severity: Block, Kind: gates.Safety, Title: "The brokers have different delegation token keys.",
	Why: "A token that was created with one key is rejected by brokers with another key.", Reference: "KAFKA-15219"}, checkTokenKeysDisagree}

func checkTokenKeysDisagree(l *look) {
	l.disagree("delegation.token.secret.key", "delegation.token.master.key", sameTokenKey)
	for _, f := range l.brokerFiles() {
		a, b := f.value("delegation.token.secret.key"), f.value("delegation.token.master.key")
		if a != "" && b != "" && a != b {
			l.found(f.at("delegation.token.master.key"), "delegation.token.master.key differs from its replacement, delegation.token.secret.key", "Keep only delegation.token.secret.key.")
		}
	}
}

var principalBuilders = row{Row{Code: "MIG329", Severity: Warn, Title: "The brokers use a custom principal builder.",
	Why: "KRaft brokers forward requests with a serialized principal, which fails unless the builder implements KafkaPrincipalSerde.", Reference: "KIP-590"}, checkPrincipalBuilders}

// checkPrincipalBuilders: forwarded requests carry the principal in the builder's own form.
func checkPrincipalBuilders(l *look) {
	for _, f := range l.brokerFiles() {
		if class := f.value("principal.builder.class"); isThirdParty(class) {
			l.found(f.at("principal.builder.class"), class, "Check that it implements KafkaPrincipalSerde, and install its JAR on the controllers. Then waive this finding with the answer as the reason.")
		}
	}
}

var policies = row{Row{Code: "MIG330", Severity: Warn, Title: "A topic or config policy moves to the controllers.",
	Why: "In KRaft mode, the controllers enforce the policy. They fail without its JAR, and the policy behaves differently without its configs.", Reference: "KAFKA-18886, KIP-1252"}, checkPolicies}

func checkPolicies(l *look) {
	for _, f := range l.brokerFiles() {
		for _, key := range []string{"create.topic.policy.class.name", "alter.config.policy.class.name"} {
			class := f.value(key)
			if class == "" {
				continue
			}
			fix := "Install its JAR on every controller. migrator copies the class name, but you must add the policy's own configs to the controllers' `settings`."
			if strings.HasPrefix(key, "alter.") && f.value("alter.config.policy.kraft.compatibility.enable") == "" {
				fix += " In KRaft mode, it receives different arguments for SUBTRACT, APPEND and DELETE. Test it, or set alter.config.policy.kraft.compatibility.enable=true (3.9.2)."
			}
			l.found(f.at(key), class, fix)
		}
	}
}

var scramControllers = row{Row{Code: "MIG331", Severity: Block, Kind: gates.Safety, Plan: true, Title: "Nodes authenticate to the controllers with SCRAM.",
	Why: "The credentials are stored in the metadata log, which needs a quorum. After a full shutdown, the quorum can never form again.", Reference: "KAFKA-15513"}, checkScramControllers}

// checkScramControllers: the credentials lie in the log that the quorum must first read.
func checkScramControllers(l *look) {
	const key, fix = "sasl.mechanism.controller.protocol", "Use mTLS, PLAIN over TLS or GSSAPI on the controller listener, for both controllers and brokers."
	for _, n := range l.s.Migration.Nodes {
		for _, v := range n.SettingValues(key) {
			if strings.HasPrefix(strings.ToUpper(v), "SCRAM") {
				l.about(n).found(n.Name()+" settings in migrations.yaml", key+"="+v, fix)
			}
		}
	}
	for _, f := range slices.Concat(l.brokerFiles(), l.controllerFiles()) {
		if v := f.value(key); strings.HasPrefix(strings.ToUpper(v), "SCRAM") {
			l.about(f.node).found(f.at(key), key+"="+v, fix)
		}
	}
}

var outsideLogins = row{Row{Code: "MIG332", Severity: Warn, Title: "The controllers need credentials or ZooKeeper options that are not in the brokers' properties files.",
	Why: "In hybrid mode, the controllers connect to the brokers and write to ZooKeeper. Without the credentials, the brokers stop receiving metadata updates.", Reference: "KAFKA-15670"}, checkOutsideLogins}

// checkOutsideLogins: a login in a JAAS file of the JVM's is seen in no properties file.
func checkOutsideLogins(l *look) {
	f := l.firstBroker()
	if f.doc == nil {
		return
	}
	name, protocol, ok := interBroker(f)
	if ok && strings.HasPrefix(protocol, "SASL_") && !l.hasJAAS(f, name) && !l.controllersHave(serverSections(name)...) {
		l.about(l.controllerNodes()...).found(f.at("sasl.mechanism.inter.broker.protocol"), fmt.Sprintf("the brokers authenticate to %s with a JAAS file", name),
			"Give every controller its own credentials: set java.security.auth.login.config in its JVM options, or set listener.name.LISTENER.MECHANISM.sasl.jaas.config in the controllers' `settings`. If they have a JAAS file already, name it in controller_defaults.jaas_file.")
	}
	jvm, seen := l.s.Machines[f.node.ID].Process.Get()
	byCertificate := strings.EqualFold(f.value("zookeeper.ssl.client.enable"), "true") && seen && !slices.Contains(jvm.Options, jaasFile)
	if strings.EqualFold(f.value("zookeeper.set.acl"), "true") && !byCertificate && !l.controllersHave(zooKeeperSection) {
		l.about(append(l.controllerNodes(), f.node)...).found(f.at("zookeeper.set.acl"), "the brokers authenticate to ZooKeeper with the Client section of a JAAS file",
			"Give every controller a JAAS file whose Client section ZooKeeper maps to the brokers' name, even if ZooKeeper uses TLS. Without them, the migration cannot read /config/users or write /migration. Waive this finding if the brokers authenticate with a certificate only.")
	}
	if options := slices.DeleteFunc(slices.Clone(jvm.Options), func(name string) bool { return !forZooKeeper(name) || l.controllersSet(name) }); len(options) > 0 {
		l.about(f.node).found(f.node.Name(), "its JVM connects to ZooKeeper with the options "+someOf(options),
			"Give every controller's JVM the same -D options (KAFKA_OPTS). Controllers also connect to ZooKeeper, and these options are not in the properties file. Waive this finding if an EnvironmentFile or a script sets them.")
	}
}

// controllersSet reports whether the process or the unit of every controller has a -D option.
func (l *look) controllersSet(option string) bool {
	return !slices.ContainsFunc(l.controllerNodes(), func(n config.Node) bool {
		if p, running := l.s.Machines[n.ID].Process.Get(); running {
			return !slices.Contains(p.Options, option)
		}
		m, _ := l.s.Machines[n.ID].Managed.Get()
		return m.Unit == nil || !slices.Contains(m.Unit.Options, option)
	})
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
	for _, n := range l.controllerNodes() {
		if !slices.ContainsFunc(n.Settings, func(s config.Setting) bool { return in(s.Key) }) {
			return false
		}
	}
	return true
}

var keylessControllers = row{Row{Code: "MIG333", Severity: Block, Kind: gates.Safety, Title: "The controller listener uses TLS, but the controllers have no keystore.",
	Why: "The controllers do not start.", Reference: "Kafka 3.9 documentation, encryption with SSL"}, checkKeylessControllers}

// checkKeylessControllers: a TLS listener needs a key store, the controllers' own or
// one that comes along with the inter-broker settings.
func checkKeylessControllers(l *look) {
	q := l.s.Migration.Quorum.Listener
	f := l.firstBroker()
	if !strings.HasSuffix(q.Protocol, "SSL") || f.doc == nil {
		return
	}
	_, protocol, _ := interBroker(f)
	future := l.future()
	carried := strings.HasSuffix(protocol, "SSL") && future.now(f.node, q.Name) != "" // if it is withheld, MIG458 says so
	for _, n := range l.controllerNodes() {
		if carried || future.then(n, q.Name) != "" {
			continue
		}
		l.found(n.Name()+" settings in migrations.yaml", "the controller listener is "+q.Protocol+", but no keystore is configured", "Add ssl.keystore.location and the related configs to the controllers' `settings`.")
	}
}
