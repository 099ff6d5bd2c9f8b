package findings

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/configdef"
	"migrator/internal/phases/gates"
)

const migrationFlag = "zookeeper.metadata.migration.enable"

var byteOrderMarks = row{Row{Code: "MIG308", Severity: Warn, Title: "A properties file starts with a byte order mark.",
	Why: "Kafka does not recognize the first key, so that config has its default value.", Reference: "java.util.Properties"}, checkByteOrderMarks}

// checkByteOrderMarks: Java takes the mark as part of the first key.
func checkByteOrderMarks(l *look) {
	for _, f := range slices.Concat(l.brokerFiles(), l.controllerFiles()) {
		if f.doc.HasBOM() {
			l.found(f.at(""), "the file starts with a UTF-8 byte order mark, so Kafka does not recognize its first key", "Check what the first line sets, because it will take effect. Then save the file without the byte order mark.")
		}
	}
}

var windowsLines = row{Row{Code: "MIG320", Severity: Info, Title: "A properties file has Windows line endings.",
	Why: "Java and migrator handle them, but a value that is copied into another kind of file keeps the carriage return.", Reference: "java.util.Properties"}, checkWindowsLines}

func checkWindowsLines(l *look) {
	for _, f := range slices.Concat(l.brokerFiles(), l.controllerFiles()) {
		if strings.Contains(string(f.file.Content), "\r\n") {
			l.found(f.at(""), "lines end in CR LF", "No action is needed. migrator keeps the file's line endings.")
		}
	}
}

var contradictions = row{Row{Code: "MIG309", Severity: Warn, Title: "A key is set twice with different values.",
	Why: "Kafka uses the last value, so editing the first one has no effect.", Reference: "KAFKA-7795"}, checkContradictions}

// checkContradictions: people edit the first line, Kafka takes the last.
func checkContradictions(l *look) {
	for _, f := range slices.Concat(l.brokerFiles(), l.controllerFiles()) {
		for _, key := range f.doc.Keys() {
			lines := f.doc.Lines(key)
			if len(lines) < 2 || !f.differ(key) {
				continue
			}
			value := "the last one applies"
			if shown := configgen.Redact(key, f.value(key)); shown == f.value(key) {
				value = fmt.Sprintf("the last one, %q, applies", shown)
			}
			l.found(f.at(key), fmt.Sprintf("%s is set on lines %s with different values; %s", key, humanize.Numbers(lines), value), "Keep only one of the lines.")
		}
	}
}

func (f propertiesFile) differ(key string) bool {
	last := f.value(key)
	return slices.ContainsFunc(f.doc.Entries(), func(e configgen.Entry) bool {
		return e.Key == key && strings.TrimSpace(e.Value) != last
	})
}

// misspelt are keys that Kafka ignores without a word, and what was meant.
func misspelt() map[string]string {
	return map[string]string{
		"zookeeper.metadata.migration.enabled": migrationFlag, "zookeeper.metadata.migration": migrationFlag,
		"zookeeper.migration.enable": migrationFlag, "metadata.migration.enable": migrationFlag,
		"controller.listener.name": "controller.listener.names", "controllers.listener.names": "controller.listener.names",
		"controller.quorum.voter": "controller.quorum.voters", "controllers.quorum.voters": "controller.quorum.voters",
		"controller.quorum.bootstrap.server": "controller.quorum.bootstrap.servers",
		"process.role":                       "process.roles", "inter.broker.protocol": "inter.broker.protocol.version",
		"inter.broker.listener.names": "inter.broker.listener.name", "listeners.security.protocol.map": "listener.security.protocol.map",
		"log.directories": "log.dirs", "zookeeper.connection": "zookeeper.connect", "super.user": "super.users",
		"authorizer.class": "authorizer.class.name",
	}
}

var misspeltKeys = row{Row{Code: "MIG310", Severity: Warn, Title: "A key that the migration depends on is misspelled.",
	Why: "Kafka silently ignores unknown keys.", Reference: "Kafka 3.9 documentation, ZooKeeper to KRaft migration"}, checkMisspeltKeys}

func checkMisspeltKeys(l *look) {
	known := misspelt()
	for _, f := range slices.Concat(l.brokerFiles(), l.controllerFiles()) {
		for _, key := range f.doc.Keys() {
			meant, ok := known[strings.ToLower(key)]
			if low := strings.ToLower(key); !ok && low != key && slices.Contains(slices.Collect(maps.Values(known)), low) {
				meant, ok = low, true
			}
			if ok {
				l.found(f.at(key), key+" is not a Kafka config; the intended key is probably "+meant, "Correct the key, or remove it.")
			}
		}
	}
}

var flaglessControllers = row{Row{Code: "MIG311", Severity: Block, Kind: gates.Safety, Start: true, Title: "A controller's properties file does not enable migration.",
	Why: "If the first leader of an empty metadata log has migration disabled, it writes the state NONE, and the quorum can never migrate.", Reference: "KIP-866"}, checkFlaglessControllers}

// checkFlaglessControllers: whoever starts such a file by hand makes a quorum that
// can never migrate; its first record says NONE for ever.
func checkFlaglessControllers(l *look) {
	if log, _ := l.s.Snapshot.Log.Get(); log.Image.State == cluster.StatePreMigration {
		l.behind(codeUncorrected)
		return
	}
	for _, f := range l.controllerFiles() {
		if !slices.Contains(f.list("process.roles"), "controller") || strings.EqualFold(f.value(migrationFlag), "true") {
			continue
		}
		l.found(f.at("process.roles"), "the controller's file does not have "+migrationFlag+"=true", flaglessController)
	}
}

var otherControllers = row{Row{Code: "MIG312", Severity: Warn, Title: "A properties file lists different controllers or ZooKeeper servers than migrations.yaml.",
	Why: "Provisioning writes the values from migrations.yaml. If the file is correct, you would get the wrong quorum.", Reference: "KIP-866"}, checkOtherControllers}

// checkOtherControllers: provisioning writes these keys anew, so a difference means
// that somebody had something else in mind.
func checkOtherControllers(l *look) {
	const fix = "Correct migrations.yaml or the file so that they match. Provisioning writes the values from migrations.yaml."
	want := voters(l.s.Migration.Inventory().Controllers)
	for _, f := range slices.Concat(l.brokerFiles(), l.controllerFiles()) {
		if got := f.list("controller.quorum.voters"); len(got) > 0 {
			slices.Sort(got)
			if !slices.Equal(got, want) {
				l.found(f.at("controller.quorum.voters"), fmt.Sprintf("the voters are %s, but migrations.yaml has %s", strings.Join(got, ","), strings.Join(want, ",")), fix)
			}
		}
	}
	for _, f := range l.controllerFiles() {
		if got := f.value("zookeeper.connect"); got != "" && compareConnect(got, l.s.Migration.ZooKeeper.Connect) != sameEnsemble {
			l.found(f.at("zookeeper.connect"), fmt.Sprintf("%s, but migrations.yaml has %s", got, l.s.Migration.ZooKeeper.Connect), fix)
		}
		if got := f.value("node.id"); got != "" && got != strconv.Itoa(int(f.node.ID)) {
			l.found(f.at("node.id"), fmt.Sprintf("node.id is %s, but migrations.yaml has %d", got, f.node.ID), fix)
		}
	}
}

func voters(nodes []cluster.Node) []string {
	var out []string
	for _, n := range nodes {
		out = append(out, fmt.Sprintf("%d@%s", n.ID, configgen.HostPort(n)))
	}
	slices.Sort(out)
	return out
}

var earlyKRaft = row{Row{Code: "MIG313", Severity: Block, Kind: gates.Safety, Start: true, Plan: true, Title: "A broker's properties file has KRaft configs before the migration has started.",
	Why: "At its next restart, the broker starts in the wrong mode or fails to start.", Reference: "KIP-866"}, checkEarlyKRaft}

// checkEarlyKRaft: with these keys the next restart, planned or not, boots the broker
// in another mode, or not at all.
func checkEarlyKRaft(l *look) {
	for _, f := range l.brokerFiles() {
		flag := strings.EqualFold(f.value(migrationFlag), "true")
		switch roles := f.value("process.roles"); {
		case roles != "":
			l.about(f.node).found(f.at("process.roles"), "process.roles="+roles, "Remove the line. Otherwise, the broker restarts in KRaft mode without any metadata.")
		case flag:
			l.about(f.node).found(f.at(migrationFlag), migrationFlag+"=true", "Remove the line. migrator adds it when the controllers are running.")
		case f.value("controller.listener.names") != "":
			l.about(f.node).found(f.at("controller.listener.names"), "controller.listener.names is set, but migration is not enabled", "Remove the line. A ZooKeeper-mode broker does not start with it.")
		}
	}
}

// reasoned are the keys that migrator must know the value of.
func reasoned() []string {
	return []string{"broker.id", "node.id", "process.roles", "listener.security.protocol.map", "inter.broker.listener.name", "security.inter.broker.protocol",
		"log.dirs", "log.dir", "metadata.log.dir", "inter.broker.protocol.version", "authorizer.class.name", migrationFlag}
}

var placeholders = row{Row{Code: "MIG316", Severity: Block, Kind: gates.Safety, Plan: true, Title: "A config that the plan depends on contains a placeholder.",
	Why: "The plan needs this value and cannot resolve it. If no config provider fills it in, another tool generates the file and would overwrite migrator's changes.", Reference: "KIP-421"}, checkPlaceholders}

func checkPlaceholders(l *look) {
	for _, f := range l.brokerFiles() {
		for _, key := range append(reasoned(), "listeners", "advertised.listeners") {
			v := f.value(key)
			if strings.HasSuffix(key, "listeners") {
				v = strings.Join(listenerNames(v), ",") // hosts and ports need not be known
			}
			switch provided := configgen.Provided(f.doc, v); {
			case !strings.Contains(v, "${") || provided && strings.HasSuffix(key, ".id"):
			case provided:
				l.about(f.node).found(f.at(key), key+" gets its value from a config provider", "Write the actual value into the file, because the plan depends on it. Other configs can keep their placeholders.")
			default:
				l.about(f.node).found(f.at(key), key+" has a placeholder that another tool replaces", "Write the actual value into the file. If a container image generates the file at each start, its environment variables are the real source.")
			}
		}
	}
}

var providers = row{Row{Code: "MIG317", Severity: Info, Title: "Some values come from config providers.",
	Why: "A controller that cannot resolve them does not start.", Reference: "KIP-421"}, checkProviders}

// checkProviders: controllers resolve the same placeholders with the same files.
func checkProviders(l *look) {
	for _, f := range l.brokerFiles() {
		names := f.value("config.providers")
		if names == "" {
			continue
		}
		n := 0
		for _, e := range f.doc.Entries() {
			if strings.Contains(e.Value, "${") {
				n++
			}
		}
		l.found(f.at("config.providers"), fmt.Sprintf("config.providers=%s, used in %d values", names, n), "Make sure that the same files, variables and provider JARs exist on every controller, because these configs are copied to the controllers.")
	}
}

var trailingBlanks = row{Row{Code: "MIG318", Severity: Warn, Title: "A value has significant trailing whitespace.",
	Why: "Kafka cannot find a config provider or plugin class whose name contains a space.", Reference: "Kafka 3.9 AbstractConfig"}, checkTrailingBlanks}

// checkTrailingBlanks: Kafka trims every value of its own settings, listeners' and
// classes' too (ConfigDef). It reads config.providers before that, and hands
// what plug-ins have of their own to them as it stands.
func checkTrailingBlanks(l *look) {
	for _, f := range l.brokerFiles() {
		for _, key := range f.doc.Keys() {
			v, _ := f.doc.Value(key)
			_, kafkas := configdef.Find(configdef.Broker, key)
			switch ends := strings.TrimRight(v, " \t\r\f") != v; {
			case key == "config.providers" && strings.ContainsAny(v, " \t\r\f"):
				l.found(f.at(key), key+" contains a space, which Kafka treats as part of a provider's name, so that provider's placeholders are not resolved", "Remove the space.")
			case ends && strings.HasPrefix(key, "config.providers.") && strings.HasSuffix(key, ".class"):
				l.found(f.at(key), key+" ends with a space, which Kafka treats as part of the class name", "Remove the space.")
			case ends && strings.Contains(key, ".class") && !kafkas:
				l.found(f.at(key), key+" ends with a space, which a plugin may treat as part of the class name", "Remove the space.")
			}
		}
	}
}
