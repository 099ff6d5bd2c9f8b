package findings

import (
	"encoding/base64"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/kafka/kraftlog"
	"migrator/internal/phases/gates"
)

// quotaKeys are what DynamicConfig of Kafka 3.9 knows; true: a whole number.
func quotaKeys(kind string) map[string]bool {
	if kind == "ips" {
		return map[string]bool{"connection_creation_rate": true}
	}
	return map[string]bool{"producer_byte_rate": true, "consumer_byte_rate": true, "request_percentage": false, "controller_mutation_rate": false}
}

func scramKeys() []string { return []string{"SCRAM-SHA-256", "SCRAM-SHA-512"} }

// credential says whether a key is a user's SCRAM credential and no quota.
func (e entity) credential(key string) bool {
	return e.kind == "users" && !strings.Contains(e.name, "/clients/") && slices.Contains(scramKeys(), key)
}

func quotaKinds() []string { return []string{"clients", "ips", "users"} }

var brokenQuotas = row{Row{Code: "MIG251", Severity: Block, Kind: gates.Safety, Copy: true, BreaksRestart: true, Title: "A quota is unknown or not a number.",
	Why:       "The metadata migration aborts (Unexpected client quota configuration value) and the active controller exits, or dual write stops.",
	Reference: "Kafka 3.9 ZkConfigMigrationClient"}, checkBrokenQuotas}

// checkBrokenQuotas: everything that is no credential is read as a number, and one
// that is none throws; a key that Kafka does not know cannot be written back.
func checkBrokenQuotas(l *look) {
	for _, e := range l.entities(quotaKinds()...) {
		fix := noRestartYet + e.editRemedy("kafka-configs.sh cannot change such a quota, so edit the znode: write a plain number in quotes, or remove the key.")
		for _, key := range sortedKeys(e.values) {
			if e.credential(key) {
				continue
			}
			whole, known := quotaKeys(e.kind)[key]
			number, err := kraftlog.ParseQuota(e.values[key])
			switch {
			case err != nil && slices.Contains(scramKeys(), key) || strings.HasPrefix(key, "SCRAM-"):
				l.found(e.path, key+" is parsed as a quota but is not a number", fix)
			case err != nil:
				l.found(e.path, fmt.Sprintf("%s=%s is not a number", key, e.values[key]), fix)
			case !known:
				l.found(e.path, key+" is not a known quota", fix)
			case whole && number != float64(int64(number)):
				l.found(e.path, fmt.Sprintf("%s=%s is not an integer, so dual write could not write it to ZooKeeper", key, e.values[key]), fix)
			}
		}
	}
}

// entityParts are the names within an entity's znode name.
func (e entity) parts() []string {
	user, client, two := strings.Cut(e.name, "/clients/")
	if !two {
		return []string{e.name}
	}
	return []string{user, client}
}

var undecodableNames = row{Row{Code: "MIG252", Severity: Block, Kind: gates.Safety, Copy: true, BreaksRestart: true, Title: "The name of a user or client cannot be decoded.",
	Why:       "The metadata migration aborts, and the active controller exits.",
	Reference: "KAFKA-16222"}, checkUndecodableNames}

// checkUndecodableNames: names are form-encoded, and one that is not throws.
func checkUndecodableNames(l *look) {
	for _, e := range l.entities(quotaKinds()...) {
		for _, part := range e.parts() {
			if _, err := url.QueryUnescape(part); err != nil {
				l.found(e.path, part+" is not a valid URL-encoded name", noRestartYet+renameEntity+deleteAll(e.path))
			}
		}
	}
}

// sanitized is the one znode name that Kafka gives to an entity (Sanitizer).
func sanitized(name string) string {
	return strings.NewReplacer("+", "%20", "~", "%7E").Replace(url.QueryEscape(name))
}

var oddNames = row{Row{Code: "MIG253", Severity: Warn, Copy: true, Title: "The name of a user or client has a nonstandard encoding.",
	Why:       "It is migrated under a different name, and dual write creates a second znode for it.",
	Reference: "KAFKA-16222, KAFKA-16411"}, checkOddNames}

// checkOddNames are copied under another name than was meant, or written back to another znode.
func checkOddNames(l *look) {
	for _, e := range l.entities("clients", "users") {
		for _, part := range e.parts() {
			name, err := url.QueryUnescape(part)
			switch {
			case part == defaultEntity || err != nil:
			case sanitized(name) != part:
				l.found(e.path, fmt.Sprintf("Kafka decodes it as %q and encodes that as %s, which creates a second znode", name, sanitized(name)), renameEntity+deleteAll(e.path))
			case name == defaultEntity:
				l.found(e.path, "the name resembles the default entity", "If you meant the default, set it with --entity-default, and remove this znode. "+deleteAll(e.path))
			case name != strings.TrimSpace(name):
				l.found(e.path, fmt.Sprintf("%q has leading or trailing spaces", name), "Continue only if the spaces are unintended. "+renameEntity+deleteAll(e.path))
			}
		}
	}
}

var brokenCredentials = row{Row{Code: "MIG254", Severity: Block, Kind: gates.Safety, Copy: true, BreaksRestart: true, Title: "A SCRAM credential cannot be parsed.",
	Why:       "The metadata migration aborts, and the active controller exits.",
	Reference: "Kafka 3.9 ScramCredentialUtils"}, checkBrokenCredentials}

// checkBrokenCredentials: a SCRAM credential that cannot be read throws. What it holds is never shown.
func checkBrokenCredentials(l *look) {
	for _, e := range l.entities("users") {
		for _, key := range scramKeys() {
			if text, there := e.values[key]; there && e.credential(key) && !validCredential(text) {
				l.found(e.path, key+" does not have the form salt, stored_key, server_key, iterations", noRestartYet+"Set the user's password again with kafka-configs.sh. "+e.editRemedy("If no client logs in with this credential, remove its key instead."))
			}
		}
	}
}

// validCredential follows ScramCredentialUtils.credentialFromString.
func validCredential(text string) bool {
	parts := map[string]string{}
	for item := range strings.SplitSeq(text, ",") {
		key, value, ok := strings.Cut(item, "=")
		if !ok {
			return false
		}
		parts[key] = value
	}
	for _, key := range []string{"salt", "stored_key", "server_key"} {
		if raw, err := base64.StdEncoding.DecodeString(parts[key]); err != nil || len(raw) == 0 {
			return false
		}
	}
	_, err := strconv.ParseInt(parts["iterations"], 10, 32)
	return err == nil && len(parts) == 4
}

var scramUsers = row{Row{Code: "MIG255", Severity: Info, Copy: true, Title: "Some users authenticate with SCRAM.",
	Why:       "KRaft stores SCRAM credentials in the metadata log, so nodes cannot use them to connect to the controllers.",
	Reference: "KIP-900"}, checkScramUsers}

// checkScramUsers log in with what only the metadata log will know.
func checkScramUsers(l *look) {
	var users []string
	for _, e := range l.entities("users") {
		if slices.ContainsFunc(scramKeys(), func(key string) bool { return e.credential(key) && validCredential(e.values[key]) }) {
			users = append(users, e.name)
		}
	}
	if len(users) > 0 {
		l.found("/config/users", fmt.Sprintf("%d users with SCRAM credentials: %s", len(users), some(users)),
			"The credentials are migrated. Brokers and controllers need a different mechanism for the controller listener: PLAIN over TLS, GSSAPI or mTLS.")
	}
}

var strangeChildren = row{Row{Code: "MIG256", Severity: Warn, Copy: true, Title: "A user znode has a child other than `clients`.",
	Why:       "It is not migrated.",
	Reference: "Kafka 3.9 AdminZkClient.fetchAllChildEntityConfigs"}, checkStrangeChildren}

// checkStrangeChildren of a user are passed over without a word.
func checkStrangeChildren(l *look) {
	t, ok := l.tree()
	if !ok {
		return
	}
	for _, user := range t.Children("/config/users") {
		for _, name := range t.Children("/config/users/" + user) {
			if name != "clients" {
				l.found("/config/users/"+user+"/"+name, "`clients` is the only valid child of a user znode", "It is not migrated. Set the intended configs again with kafka-configs.sh, and remove this child. "+deleteAll("/config/users/"+user+"/"+name))
			}
		}
	}
}
