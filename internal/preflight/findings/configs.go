package findings

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/kafka/configdef"
	"migrator/internal/phases/gates"
)

// defaultEntity is what ZooKeeper calls the default of a kind.
const defaultEntity = configdef.Default

// entity is one znode with settings, below /config.
type entity struct {
	kind, name, path string // name as the znode spells it; "u/clients/c" for a user's client
	null             bool
	fault            string            // why Kafka reads no settings from it
	values           map[string]string // as text
	wrong            []string          // keys whose value is no text
}

// entities are the znodes of these kinds, a user's clients included.
func (l *look) entities(kinds ...string) []entity {
	var out []entity
	for _, kind := range kinds {
		l.below("/config/"+kind, func(name string, z Znode) {
			out = append(out, readEntity(kind, name, z))
			if kind == "users" {
				l.below(z.Path+"/clients", func(client string, z Znode) {
					out = append(out, readEntity(kind, name+"/clients/"+client, z))
				})
			}
		})
	}
	return out
}

// readEntity reads what Kafka reads (ConfigEntityZNode): no data and no
// "config" are no settings, a value that is no text throws.
func readEntity(kind, name string, z Znode) entity {
	out := entity{kind: kind, name: name, path: z.Path, null: z.Data == nil, values: map[string]string{}}
	fields, fault := object(z.Data)
	if fault != "" {
		out.fault = fault
		return out
	}
	var config map[string]json.RawMessage
	if json.Unmarshal(fields["config"], &config) != nil || config == nil {
		out.fault = `it has no "config" of the form {"key":"value"}`
		return out
	}
	for _, key := range sortedKeys(config) {
		var text *string
		if json.Unmarshal(config[key], &text) != nil || text == nil {
			out.wrong = append(out.wrong, key)
			continue
		}
		out.values[key] = *text
	}
	return out
}

func configKinds() []string { return []string{"brokers", "clients", "ips", "topics", "users"} }

var unreadConfigs = row{Row{Code: "MIG241", Severity: Warn, Copy: true, BreaksRestart: true, Title: "A config znode cannot be parsed.",
	Why:       "Kafka treats it as empty, so its configs are not effective and are not migrated.",
	Reference: "Kafka 3.9 ConfigEntityZNode"}, checkUnreadConfigs}

// checkUnreadConfigs are znodes that Kafka takes for no settings. A user without
// data is the usual parent of its clients.
func checkUnreadConfigs(l *look) {
	for _, e := range l.entities(configKinds()...) {
		if e.fault != "" && (e.kind != "users" || !e.null) {
			l.found(e.path, e.fault, restoreConfigs+" If no configs are intended, write an empty set. "+inShell(zkCommand{"set", e.path, `{"version":1,"config":{}}`}))
		}
	}
}

var wrongConfigs = row{Row{Code: "MIG242", Severity: Block, Kind: gates.Safety, Copy: true, BreaksRestart: true, Title: "A config value in ZooKeeper is not a string.",
	Why:       "The metadata migration aborts, and the active controller exits.",
	Reference: "Kafka 3.9 ConfigEntityZNode"}, checkWrongConfigs}

func checkWrongConfigs(l *look) {
	for _, e := range l.entities(configKinds()...) {
		if len(e.wrong) > 0 {
			l.found(e.path, "values that are not strings: "+some(e.wrong), noRestartYet+e.editRemedy(`Make every value a string: {"version":1,"config":{"key":"value"}}.`))
		}
	}
}

var orphanedConfigs = row{Row{Code: "MIG243", Severity: Info, Copy: true, Title: "ZooKeeper contains configs for a topic that does not exist.",
	Why:       "They are not migrated.",
	Reference: "Kafka 3.9 ZkTopicMigrationClient"}, checkOrphanedConfigs}

// checkOrphanedConfigs belong to topics that are not there.
func checkOrphanedConfigs(l *look) {
	t, ok := l.tree()
	if !ok {
		return
	}
	for _, name := range t.Children("/config/topics") {
		if _, there := t.Get("/brokers/topics/" + name); !there {
			l.found("/config/topics/"+name, "the topic does not exist", "No action is needed. The znode is not migrated, and it is deleted when dual write first synchronizes ZooKeeper.")
		}
	}
}

var oddBrokerConfigs = row{Row{Code: "MIG233", Severity: Block, Kind: gates.Safety, Copy: true, BreaksRestart: true, Title: "/config/brokers has a child that is not a broker ID.",
	Why:       "The metadata migration parses the name as a number and aborts, and the active controller exits.",
	Reference: "Kafka 3.9 ZkMigrationClient.migrateBrokerConfigs"}, checkOddBrokerConfigs}

// checkOddBrokerConfigs stop the copy: Kafka reads the name as a number.
func checkOddBrokerConfigs(l *look) {
	for _, e := range l.entities("brokers") {
		if _, ok := plainID(e.name); !ok && e.name != defaultEntity {
			l.found(e.path, "the name is neither a broker ID nor "+defaultEntity, noRestartYet+"If the values are needed, set them for the correct broker ID with kafka-configs.sh. Then remove the znode. "+deleteAll(e.path))
		}
	}
}

var strangersConfigs = row{Row{Code: "MIG234", Severity: Info, Copy: true, Title: "ZooKeeper contains configs for a broker that does not exist.",
	Why:       "They are migrated and apply to any future broker with this ID.",
	Reference: "KIP-226"}, checkStrangersConfigs}

// checkStrangersConfigs belong to brokers that are not there.
func checkStrangersConfigs(l *look) {
	live, ok := l.liveIDs()
	if !ok {
		return
	}
	for _, e := range l.entities("brokers") {
		id, ok := plainID(e.name)
		if _, ours := l.s.Migration.Node(id); ok && !ours && !live[id] && len(e.values) > 0 {
			l.found(e.path, "configs of a broker that does not exist: "+some(sortedKeys(e.values)), "A new broker with this ID would inherit them. Unless the broker will return, remove the znode. "+deleteAll(e.path))
		}
	}
}

var dynamicPlaceholders = row{Row{Code: "MIG239", Severity: Warn, Copy: true, Title: "Dynamic configs contain config provider placeholders.",
	Why:       "A node without the config provider silently drops the value.",
	Reference: "KIP-421"}, checkDynamicPlaceholders}

// checkDynamicPlaceholders are resolved on every node that reads them, controllers included.
func checkDynamicPlaceholders(l *look) {
	for _, e := range l.entities("brokers", "topics") {
		var keys []string
		for _, key := range sortedKeys(e.values) {
			if strings.Contains(e.values[key], "${") {
				keys = append(keys, key)
			}
		}
		if len(keys) > 0 {
			l.found(e.path, "placeholders in "+some(keys), "Every node that reads these values needs the config provider with its JARs and files. Install it everywhere, or replace the placeholders with the values.")
		}
	}
}

// passwordKeys end the names of settings of type password that can be dynamic
// (Kafka 3.9 DynamicBrokerConfig).
func passwordKeys() []string {
	return []string{"ssl.keystore.password", "ssl.key.password", "ssl.keystore.key", "ssl.keystore.certificate.chain",
		"ssl.truststore.password", "ssl.truststore.certificates", "sasl.jaas.config"}
}

// passwords are the keys of an entity that hold one, by whether it is encoded.
func (e entity) passwords() (encoded, clear []string) {
	for _, key := range sortedKeys(e.values) {
		if !slices.ContainsFunc(passwordKeys(), func(end string) bool { return strings.HasSuffix(key, end) }) {
			continue
		}
		switch value := e.values[key]; {
		case strings.Contains(value, "encryptedPassword:"):
			encoded = append(encoded, key)
		case value != "":
			clear = append(clear, key)
		}
	}
	return encoded, clear
}

const encoderSecret = "password.encoder.secret"

var passwordsWithoutSecret = row{Row{Code: "MIG237", Severity: Block, Kind: gates.Safety, Copy: true, Title: "Dynamic passwords are encrypted, but a broker has no password.encoder.secret.",
	Why:       "Without the secret, a controller migrates the encrypted text as the password, and the listener fails at the next restart.",
	Reference: "KAFKA-14801"}, checkPasswordsWithoutSecret}

// checkPasswordsWithoutSecret: a controller without the secret copies the encoded
// text as if it were the password.
func checkPasswordsWithoutSecret(l *look) {
	for _, e := range l.entities("brokers", "topics") {
		encoded, _ := e.passwords()
		if len(encoded) == 0 {
			continue
		}
		for _, f := range l.brokerFiles() {
			if f.value(encoderSecret) == "" {
				l.found(e.path, fmt.Sprintf("%s encrypted, but %s has no %s", some(encoded), f.at(encoderSecret), encoderSecret),
					"Add the secret that was used to encrypt them to every broker's properties file; the controllers get it from there. "+
						e.editRemedy("If the secret is lost and no broker uses these passwords, remove their keys instead."))
			}
		}
	}
}

var clearPasswords = row{Row{Code: "MIG238", Severity: Block, Kind: gates.Safety, Copy: true, Title: "A dynamic password is not encrypted.",
	Why:       "A controller with password.encoder.secret cannot decrypt it, so the metadata migration aborts and the active controller exits.",
	Reference: "Kafka 3.9 ZkConfigMigrationClient"}, checkClearPasswords}

// checkClearPasswords: a controller with the secret cannot decode what was never encoded.
func checkClearPasswords(l *look) {
	secret := slices.ContainsFunc(l.brokerFiles(), func(f propertiesFile) bool { return f.value(encoderSecret) != "" })
	if !secret {
		return
	}
	for _, e := range l.entities("brokers", "topics") {
		if _, clear := e.passwords(); len(clear) > 0 {
			l.found(e.path, "not encrypted, although the brokers set "+encoderSecret+": "+some(clear), "The broker ignores this value. To use it, set it again with kafka-configs.sh, which encrypts it. "+e.editRemedy("Otherwise, remove the key."))
		}
	}
}
