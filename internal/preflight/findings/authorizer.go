package findings

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/lists"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
)

const (
	aclAuthorizer      = "kafka.security.authorizer.AclAuthorizer"
	simpleAuthorizer   = "kafka.security.auth.SimpleAclAuthorizer" // gone since Kafka 3.0
	standardAuthorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
)

const authorizerKey = "authorizer.class.name"

var authorizersThatCannot = row{Row{Code: "MIG321", Severity: Block, Kind: gates.Safety, Title: "The authorizer does not support the broker's mode.",
	Why: "The broker does not start, or it makes wrong authorization decisions.", Reference: "KIP-801"}, checkAuthorizersThatCannot}

// checkAuthorizersThatCannot: each of the stock classes belongs to one mode.
func checkAuthorizersThatCannot(l *look) {
	for _, f := range l.zooKeeperBrokers() {
		switch f.value(authorizerKey) {
		case standardAuthorizer:
			l.found(f.at(authorizerKey), standardAuthorizer+" is set on a ZooKeeper-mode broker, where it receives no ACLs", "Use "+aclAuthorizer+" until the broker is in KRaft mode; migrator then replaces it. Do not remove the authorizer, because that allows all access.")
		case simpleAuthorizer:
			l.found(f.at(authorizerKey), simpleAuthorizer+", which was removed in Kafka 3.0", "Use "+aclAuthorizer+", which reads the same ACLs.")
		}
	}
}

var foreignAuthorizers = row{Row{Code: "MIG322", Severity: Warn, Title: "The brokers use a third-party authorizer.",
	Why: "It must support KRaft. The migration copies only the ACLs of AclAuthorizer.", Reference: "KIP-801"}, checkForeignAuthorizers}

// checkForeignAuthorizers: only the stock authorizer's ACLs are copied.
func checkForeignAuthorizers(l *look) {
	for _, f := range l.brokerFiles() {
		class := f.value(authorizerKey)
		if class != "" && !slices.Contains([]string{aclAuthorizer, simpleAuthorizer, standardAuthorizer}, class) && !strings.Contains(class, "${") {
			l.found(f.at(authorizerKey), class+f.zooKeeperRules(), Remedy("MIG322"))
		}
	}
}

// zooKeeperRules: authorizers of other distributions name the stores of their
// rules; one of them is ZooKeeper's.
func (f propertiesFile) zooKeeperRules() string {
	for _, key := range f.doc.Keys() {
		if strings.HasSuffix(key, "access.rule.providers") && strings.Contains(f.value(key), "ZK_ACL") {
			return ", whose " + key + " includes ZK_ACL, but KRaft nodes need KRAFT_ACL"
		}
	}
	return ""
}

var authorizersDisagree = row{Row{Code: "MIG323", Severity: Block, Kind: gates.Safety, Title: "The brokers use different authorizers.",
	Why: "The controllers get one of them and apply it to the whole cluster.", Reference: "KIP-801"}, checkAuthorizersDisagree}

func checkAuthorizersDisagree(l *look) {
	l.disagree(authorizerKey, "", "Configure the same authorizer on all brokers, because the controllers get only one.")
	first := l.firstBroker()
	if first.doc == nil || first.value(authorizerKey) != "" { // an adoption gives it to the KRaft brokers
		return
	}
	for _, f := range l.brokerFiles() {
		if f.file.Mode == cluster.KRaft && f.value(authorizerKey) != "" {
			l.found(first.at(authorizerKey), "there is no authorizer here, but "+f.node.Name()+" has one", "Configure an authorizer and the same super.users on all brokers, and restart those that you change.")
			return
		}
	}
}

// disagree notes brokers whose value of a key differs from the first broker's.
// A secret is compared and never shown.
func (l *look) disagree(key, alias, fix string) {
	value := func(f propertiesFile) string {
		if v := f.value(key); v != "" || alias == "" {
			return v
		}
		return f.value(alias)
	}
	files := l.zooKeeperBrokers()
	for _, f := range files[min(1, len(files)):] {
		if value(f) == value(files[0]) {
			continue
		}
		l.found(f.at(key), fmt.Sprintf("%s is %s here, but %s on %s", key, shown(key, value(f)), shown(key, value(files[0])), files[0].node.Name()), fix)
	}
}

func shown(key, value string) string {
	if value == "" {
		return "not set"
	}
	return configgen.Redact(key, value)
}

var aclsElsewhere = row{Row{Code: "MIG324", Severity: Block, Kind: gates.Safety, Copy: true, Title: "ACLs are stored in a different ZooKeeper than the metadata.",
	Why: "These ACLs are not migrated, so afterward all requests are denied or all are allowed.", Reference: "Kafka 3.9 AclAuthorizer, authorizer.zookeeper.url"}, checkAclsElsewhere}

// checkAclsElsewhere: the copy takes ACLs from the controllers' zookeeper.connect only.
func checkAclsElsewhere(l *look) {
	for _, f := range l.zooKeeperBrokers() {
		url := f.value("authorizer.zookeeper.url")
		if f.value(authorizerKey) == aclAuthorizer && url != "" && compareConnect(url, l.s.Migration.ZooKeeper.Connect) == otherTree {
			l.found(f.at("authorizer.zookeeper.url"), url, copyACLs)
		}
		if servers, _ := splitConnect(url); f.value(authorizerKey) == aclAuthorizer && len(servers) > 0 && !l.knowsAServer(servers) {
			l.found(f.at("authorizer.zookeeper.url"), url, "If both values refer to the same ensemble, write this one exactly like zookeeper.connect. Otherwise, the ACLs must move. "+copyACLs)
		}
	}
}

func (l *look) knowsAServer(servers []string) bool {
	ours, _ := splitConnect(l.s.Migration.ZooKeeper.Connect)
	return slices.ContainsFunc(servers, func(s string) bool { return slices.Contains(ours, s) })
}

var noSuperUsers = row{Row{Code: "MIG325", Severity: Block, Kind: gates.Safety, Title: "An authorizer is enabled, but the nodes are not super users.",
	Why: "Registration, vote and fetch requests are denied before the ACLs can be loaded, so the quorum does not form.", Reference: "KIP-801"}, checkNoSuperUsers}

// checkNoSuperUsers: StandardAuthorizer cannot look ACLs up before the log is
// readable, so whoever helps to make it readable must be a super user.
func checkNoSuperUsers(l *look) {
	for _, f := range l.brokerFiles() {
		if !stockAuthorizer(f) {
			continue
		}
		l.mustBeSuper(f, f.value("super.users"), f.at("super.users"),
			"Add the principals of all brokers and all controllers to super.users on every node, separated by semicolons.")
	}
	first := l.firstBroker() // reads every file: once for all nodes
	for _, n := range l.controllerNodes() {
		if v, ok := setting(n, "super.users"); ok && first.authorizer() != "" {
			l.mustBeSuper(first, v, n.Name()+" settings in migrations.yaml", l.superUsersRemedy(n))
		}
	}
	l.anonymousNodesMustBeSuper(first)
	byName := l.byCertificates()
	l.items = append(l.items, byName.items...)
	if byName.unseen || len(byName.gaps) > 0 {
		l.behind(untold)
	}
}

// anonymousNodesMustBeSuper covers a PLAINTEXT controller listener, on which no node has a name.
func (l *look) anonymousNodesMustBeSuper(first propertiesFile) {
	if l.s.Migration.Quorum.Listener.Protocol != "PLAINTEXT" || !stockAuthorizer(first) {
		return
	}
	fix := "Use SASL or TLS in quorum.listener, and make the nodes' principals super users."
	if l.s.Snapshot.Log.Known() {
		fix = "The listener of a running quorum cannot be changed, so run " + cmdline.For(l.s.Migration.Name, "migrator revert --to initial").Code() + " first. " + fix
	}
	if l.anonymousListener() == "" {
		users := strings.Join(append(principals(first.value("super.users")), anonymous), ";")
		fix += fmt.Sprintf(" Alternatively, if only the nodes and migrator can reach the controllers' port, add this to the controllers' `settings`: {key: super.users, value: %q}.", users)
	}
	for _, n := range l.controllerNodes() {
		if users := l.superUsersOf(n, first); !strings.Contains(users, "${") && !slices.Contains(principals(users), anonymous) {
			l.found(n.Name(), "the controllers' listener is PLAINTEXT, so nodes connect as User:ANONYMOUS, which is not a super user", fix)
		}
	}
}

func (l *look) mustBeSuper(f propertiesFile, users, where, fix string) {
	if strings.Contains(users, "${") {
		return
	}
	list := principals(users)
	if len(list) == 0 {
		l.found(where, "an authorizer is set, but super.users is not", fix)
		return
	}
	if _, protocol, _ := interBroker(f); protocol == "PLAINTEXT" && !slices.Contains(list, anonymous) {
		l.found(where, "the inter-broker listener is PLAINTEXT, so nodes connect as User:ANONYMOUS, which is not a super user", "Enable SASL or TLS on the listener and make the nodes' principals super users. You can add User:ANONYMOUS instead, but that makes every client of a PLAINTEXT listener a super user.")
	}
	user := f.loginName()
	if user != "" && !slices.Contains(list, "User:"+user) {
		l.found(where, "the brokers authenticate as User:"+user+", which is not a super user", fix)
	}
}

func principals(users string) []string { return lists.Split(users, ";") }

// loginName is the user of a SASL/PLAIN or SCRAM login between brokers, when
// the file itself has it.
func (f propertiesFile) loginName() string {
	name, protocol, ok := interBroker(f)
	mechanism := f.value("sasl.mechanism.inter.broker.protocol")
	if !ok || !strings.HasPrefix(protocol, "SASL_") || mechanism != "PLAIN" && !strings.HasPrefix(mechanism, "SCRAM-") {
		return ""
	}
	return userOf(f.value("listener.name." + strings.ToLower(name) + "." + strings.ToLower(mechanism) + ".sasl.jaas.config"))
}

// userOf is the user of a JAAS entry; "" when it says none or hides it.
func userOf(jaas string) string { return jaasValue(jaas, "username") }

func jaasValue(jaas, name string) string {
	value := configgen.LoginOption(jaas, name)
	if strings.Contains(value, "${") {
		return ""
	}
	return value
}

var oddSuperUsers = row{Row{Code: "MIG326", Severity: Warn, Title: "super.users has a formatting error.",
	Why: "An entry that does not exactly match Kafka's principal name has no effect.", Reference: "KIP-801"}, checkOddSuperUsers}

// checkOddSuperUsers: the list is separated by semicolons and compared letter by letter.
func checkOddSuperUsers(l *look) {
	for _, f := range l.brokerFiles() {
		l.oddUsers(f.at("super.users"), f.value("super.users"))
	}
	for _, n := range l.s.Migration.Nodes {
		for _, users := range n.SettingValues("super.users") {
			l.oddUsers(n.Name()+" settings in migrations.yaml", users)
		}
	}
}

func (l *look) oddUsers(where, users string) {
	switch {
	case strings.Contains(users, ",User:"), strings.Contains(users, ", User:"):
		l.found(where, "users are separated by commas, so Kafka reads them as one name", "Separate users with semicolons.")
	case strings.Contains(users, "user:"):
		l.found(where, "user: is in lowercase, which Kafka treats as a different principal type", "Write the prefix as User: with a capital U.")
	}
	for _, p := range principals(users) {
		if strings.HasPrefix(p, "User:CN=") && strings.Contains(p, ", ") {
			l.found(where, p+" has spaces after its commas", "Write the name without spaces, as Kafka does: User:CN=b1,OU=X,O=Y. The authorizer log shows the exact name.")
		}
	}
}

// setting is an extra setting of a node in migrations.yaml; the last one counts.
func setting(n config.Node, key string) (string, bool) {
	if values := n.SettingValues(key); len(values) > 0 {
		return values[len(values)-1], true
	}
	return "", false
}

// firstBroker is the file that the controllers' settings are taken from.
func (l *look) firstBroker() propertiesFile {
	if files := l.zooKeeperBrokers(); len(files) > 0 {
		return files[0]
	}
	if files := l.brokerFiles(); len(files) > 0 {
		return files[0]
	}
	return propertiesFile{}
}

// authorizer returns the authorizer class, or "" if there is no file, as after firstBroker found none.
func (f propertiesFile) authorizer() string {
	if f.doc == nil {
		return ""
	}
	return f.value(authorizerKey)
}

// isThirdParty reports whether a config names a class that is not part of Kafka.
func isThirdParty(class string) bool {
	return class != "" && !strings.HasPrefix(class, "org.apache.kafka.")
}
