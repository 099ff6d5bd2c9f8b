package findings

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/phases/gates"
)

// aclStores are where Kafka keeps rules: literal ones, and prefixed ones since 2.0.
func aclStores() []string { return []string{"/kafka-acl", "/kafka-acl-extended/prefixed"} }

func aclTypes() []string {
	return []string{"Cluster", "DelegationToken", "Group", "Topic", "TransactionalId", "User"}
}

func aclOperations() []string {
	return []string{"Any", "All", "Read", "Write", "Create", "Delete", "Alter", "Describe", "ClusterAction", "DescribeConfigs", "AlterConfigs", "IdempotentWrite", "CreateTokens", "DescribeTokens"}
}

// rules hands every znode with rules of a known type to visit.
func (l *look) rules(visit func(z Znode)) {
	for _, store := range aclStores() {
		for _, kind := range aclTypes() {
			l.below(store+"/"+kind, func(_ string, z Znode) { visit(z) })
		}
	}
}

var brokenRules = row{Row{Code: "MIG261", Severity: Block, Kind: gates.Safety, Copy: true, BreaksRestart: true, Title: "An ACL in ZooKeeper cannot be parsed.",
	Why:       "The metadata migration aborts, and the active controller exits.",
	Reference: "Kafka 3.9 AclEntry"}, checkBrokenRules}

// checkBrokenRules stop the copy: AclEntry.fromBytes throws.
func checkBrokenRules(l *look) {
	l.rules(func(z Znode) {
		if fault := ruleFault(z.Data); fault != "" {
			l.found(z.Path, fault, repairACL)
		}
	})
}

// ruleFault is what Kafka would throw at. No data and no JSON are no rules to it.
func ruleFault(data []byte) string {
	fields, fault := object(data)
	if fault != "" {
		return ""
	}
	var version int
	if json.Unmarshal(fields["version"], &version) != nil || version != 1 {
		return "its version is not 1"
	}
	var list []map[string]any
	if json.Unmarshal(fields["acls"], &list) != nil || list == nil {
		return `it has no "acls" list`
	}
	for _, rule := range list {
		text := func(key string) string { s, _ := rule[key].(string); return s }
		kind, name, ok := strings.Cut(text("principal"), ":")
		switch {
		case !ok || kind == "":
			return fmt.Sprintf("principal %q is not of the form User:name", text("principal"))
		case name == "" && kind == "User":
			return fmt.Sprintf("principal %q has no name", text("principal"))
		case !slices.Contains([]string{"Allow", "Deny", "Any"}, text("permissionType")):
			return fmt.Sprintf("permissionType %q is unknown", text("permissionType"))
		case !slices.Contains(aclOperations(), text("operation")):
			return fmt.Sprintf("operation %q is unknown", text("operation"))
		case text("host") == "":
			return "an ACL has no host"
		}
	}
	return ""
}

var ignoredRules = row{Row{Code: "MIG262", Severity: Warn, Copy: true, BreaksRestart: true, Title: "An ACL is stored under a path that Kafka ignores.",
	Why:       "It is not enforced now and is not migrated (Ignoring unknown ResourceType).",
	Reference: "Kafka 3.9 AclAuthorizer.loadAllAcls"}, checkIgnoredRules}

// checkIgnoredRules are passed over by the copy, as the authorizer passes over them now.
func checkIgnoredRules(l *look) {
	const fix = "This ACL is not enforced. Add the intended ACL with kafka-acls.sh, and remove this znode. " + firstACLDenies
	t, ok := l.tree()
	if !ok {
		return
	}
	for _, store := range aclStores() {
		for _, kind := range t.Children(store) {
			if !slices.Contains(aclTypes(), kind) {
				l.found(store+"/"+kind, "unknown resource type", fix+deleteAll(store+"/"+kind))
			}
		}
	}
	for _, pattern := range t.Children("/kafka-acl-extended") {
		if pattern != "prefixed" {
			l.found("/kafka-acl-extended/"+pattern, "unknown pattern type", fix+deleteAll("/kafka-acl-extended/"+pattern))
		}
	}
	l.rules(func(z Znode) {
		if _, fault := object(z.Data); fault != "" && len(z.Data) > 0 {
			l.found(z.Path, fault, restoreACLs)
		}
	})
}

// rulesCount is how many znodes have rules.
func (l *look) rulesCount() int {
	n := 0
	l.rules(func(Znode) { n++ })
	return n
}

var rulesWithoutAuthorizer = row{Row{Code: "MIG263", Severity: Warn, UntilFinalized: true, Title: "ZooKeeper contains ACLs, but no broker has an authorizer.",
	Why:       "The ACLs are migrated and take effect if an authorizer is enabled later.",
	Reference: "KIP-801"}, checkRulesWithoutAuthorizer}

// checkRulesWithoutAuthorizer are stored and enforced by nobody.
func checkRulesWithoutAuthorizer(l *look) {
	files := l.brokerFiles()
	n := l.rulesCount()
	if n == 0 || len(files) == 0 || slices.ContainsFunc(files, func(f propertiesFile) bool { return f.value("authorizer.class.name") != "" }) {
		return
	}
	l.found("/kafka-acl", fmt.Sprintf("%d resources have ACLs, but no broker sets authorizer.class.name", n), unusedACLs)
}

var authorizerWithoutStore = row{Row{Code: "MIG264", Severity: Warn, Copy: true, Title: "The brokers use AclAuthorizer, but /kafka-acl does not exist.",
	Why:       "Only ACLs under this chroot are migrated, so the cluster would have no ACLs in KRaft mode.",
	Reference: "Kafka 3.9 AclAuthorizer"}, checkAuthorizerWithoutStore}

// checkAuthorizerWithoutStore: the rules are somewhere else, from where nothing is copied.
func checkAuthorizerWithoutStore(l *look) {
	if _, present, ok := l.znode("/kafka-acl"); !ok || present {
		return
	}
	for _, f := range l.brokerFiles() {
		if class := f.value("authorizer.class.name"); strings.HasSuffix(class, ".AclAuthorizer") && f.value("authorizer.zookeeper.url") == "" {
			l.found(f.at("authorizer.class.name"), class+", but /kafka-acl does not exist", "The authorizer creates /kafka-acl at startup, so its ACLs may be under another chroot. Find them; only ACLs under this chroot are migrated.")
		}
	}
}

// tokens are how many delegation tokens there are; their content is never read.
func (l *look) tokens() int {
	n := 0
	l.below("/delegation_token/tokens", func(string, Znode) { n++ })
	return n
}

const keepTokensCurrent = "Keep the service running from load until the last broker is in KRaft mode: it writes the missing notifications. " +
	"With procedure: documented, approve that repair when the status offers it. The tokens are migrated, and the controllers get the brokers' key."

var delegationTokens = row{Row{Code: "MIG265", Severity: Info, Copy: true, Title: "The cluster has delegation tokens.",
	Why:       "The controllers need the brokers' secret key to verify them. During dual write, Kafka does not notify ZooKeeper-mode brokers of new, renewed or revoked tokens.",
	Reference: "KAFKA-15219"}, checkDelegationTokens}

func checkDelegationTokens(l *look) {
	if n := l.tokens(); n > 0 {
		l.found("/delegation_token/tokens", fmt.Sprintf("%d tokens", n), keepTokensCurrent)
	}
}

var tokensWithoutKey = row{Row{Code: "MIG266", Severity: Block, Kind: gates.Safety, Copy: true, Title: "The cluster has delegation tokens, but a broker has no delegation token key.",
	Why:       "The controllers get the brokers' key. Without it, tokens cannot be verified or renewed.",
	Reference: "KAFKA-15219"}, checkTokensWithoutKey}

// checkTokensWithoutKey: nobody could verify or renew them on the controllers.
func checkTokensWithoutKey(l *look) {
	n := l.tokens()
	if n == 0 {
		return
	}
	for _, f := range l.brokerFiles() {
		if f.value("delegation.token.secret.key") == "" && f.value("delegation.token.master.key") == "" {
			l.found(f.at("delegation.token.secret.key"), fmt.Sprintf("delegation.token.secret.key is not set, but there are %d tokens", n),
				"Set the key that the tokens were created with on every broker. If no broker has a key, the tokens cannot be used and Kafka never removes them, so you can delete each one instead. "+
					inShell(zkCommand{verb: "delete", path: "/delegation_token/tokens/TOKEN"}))
		}
	}
}
