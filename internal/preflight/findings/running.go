package findings

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/release"
	"migrator/internal/phases/gates"
)

const protocolVersion = "inter.broker.protocol.version"

const describable = "Check that the addresses in kafka.bootstrap are reachable. Only if Kafka denies the request, grant migrator's user DescribeConfigs on the cluster."

// running is what a broker says it runs with, by name; ok is false when it did not say.
func (l *look) running(id int32) (map[string]facts.Setting, bool) {
	list, ok := l.s.Effective[id].Get()
	out := make(map[string]facts.Setting, len(list))
	for _, s := range list {
		out[s.Name] = s
	}
	return out, ok
}

// ibp is one broker's inter.broker.protocol.version, with where it comes from.
type ibp struct {
	where, seen, name string
	level             int16
}

// protocolVersions are the versions that the brokers run with, by their own
// answer, or by their files where they do not answer.
func (l *look) protocolVersions() []ibp {
	if l.raisesProtocol() {
		return nil // judged once that plan is done
	}
	var out []ibp
	for _, f := range l.brokerFiles() {
		one := ibp{where: f.at(protocolVersion)}
		text, err := configgen.EffectiveIBP(f.file.Content, l.s.Migration.Kafka.Version)
		if f.value(protocolVersion) == "" {
			one.seen = fmt.Sprintf("%s is not in the file", protocolVersion)
		} else {
			one.seen = fmt.Sprintf("%s=%s", protocolVersion, f.value(protocolVersion))
		}
		if settings, known := l.running(f.node.ID); known && settings[protocolVersion].Value != "" {
			text, err = configgen.NormalVersion(settings[protocolVersion].Value)
			one.seen += "; the effective value is " + settings[protocolVersion].Value
		}
		one.name = text
		if err == nil {
			one.level, err = configgen.FeatureLevel(text)
		}
		if err != nil {
			l.found(one.where, one.seen+": "+err.Error(), "Set a version from 3.6-IV1 to 3.9 on every broker.")
			continue
		}
		out = append(out, one)
	}
	return out
}

var differingVersions = row{Row{Code: "MIG271", Severity: Block, Kind: gates.Safety, Copy: true, Gate: gates.SameIBP, Title: "The brokers use different values of inter.broker.protocol.version.",
	Why:       "The controllers are formatted with one version. A broker with any other version can never register (UNSUPPORTED_VERSION).",
	Reference: "Kafka 3.9 KafkaServer, KAFKA-14529"}, checkDifferingVersions}

// checkDifferingVersions: controllers are formatted at one version, and a broker in
// migration mode registers with exactly its own.
func checkDifferingVersions(l *look) {
	all := l.protocolVersions()
	levels := map[string]int{}
	for _, v := range all {
		levels[v.name]++
	}
	if len(levels) < 2 {
		return
	}
	for _, v := range all {
		l.found(v.where, v.seen, raiseProtocol)
	}
}

// oldestForMigration is the first version with metadata transactions.
const oldestForMigration = "3.6-IV1"

var oldVersions = row{Row{Code: "MIG272", Severity: Block, Kind: gates.Safety, Copy: true, Gate: gates.SameIBP, Title: "A broker's inter.broker.protocol.version is older than 3.6-IV1.",
	Why:       "These versions have no metadata transactions. 3.9 controllers refuse to start the migration, and older controllers leave it half done if they fail.",
	Reference: "KAFKA-17457"}, checkOldVersions}

func checkOldVersions(l *look) {
	oldest, err := configgen.FeatureLevel(oldestForMigration)
	if err != nil {
		return
	}
	quiet := look{s: l.s} // what cannot be read at all is the other row's
	for _, v := range quiet.protocolVersions() {
		if v.level < oldest {
			l.found(v.where, v.seen, "Raise it to the installed Kafka version with a rolling restart, run the cluster for a few days, and then migrate.")
		}
	}
}

var foldersAtOldVersion = row{Row{Code: "MIG273", Severity: Block, Kind: gates.Safety, Copy: true, Title: "A broker has multiple log directories and an inter.broker.protocol.version older than 3.7-IV2.",
	Why:       "The broker refuses to start in migration mode.",
	Reference: "KAFKA-15450, KIP-858"}, checkFoldersAtOldVersion}

// checkFoldersAtOldVersion: the IBP must know directory ids.
func checkFoldersAtOldVersion(l *look) {
	const first = "3.7-IV2"
	least, err := configgen.FeatureLevel(first)
	if err != nil {
		return
	}
	quiet := look{s: l.s}
	fix := "Raise " + protocolVersion + " to " + first + " or newer on every broker before the migration."
	if l.s.Migration.AcceptsSoftware() {
		fix += " With `software`, route: documented does this for you."
	}
	versions := map[string]ibp{}
	for _, v := range quiet.protocolVersions() {
		versions[v.where] = v
	}
	for _, f := range l.brokerFiles() {
		dirs := slices.Compact(slices.Sorted(slices.Values(items(cmp.Or(f.value("log.dirs"), f.value("log.dir"))))))
		v, known := versions[f.at(protocolVersion)]
		if len(dirs) > 1 && known && v.level < least {
			l.found(f.at("log.dirs"), fmt.Sprintf("%d log directories at %s", len(dirs), v.name), fix)
		}
	}
}

var offlineFolders = row{Row{Code: "MIG274", Severity: Block, Kind: gates.Safety, Title: "A broker's log directory is offline.",
	Why:       "In migration mode, one failed directory stops the whole broker, so it cannot move to KRaft.",
	Reference: "KAFKA-16431"}, checkOfflineFolders}

// checkOfflineFolders: in migration mode one failed folder stops the whole broker.
func checkOfflineFolders(l *look) {
	for _, n := range l.brokerNodes() {
		dirs, ok := need(l, n.Name()+"'s log directories", l.s.LogDirs[n.ID], "Check that the addresses in kafka.bootstrap are reachable. Only if Kafka denies the request, grant migrator's user Describe on the cluster.")
		if !ok {
			continue
		}
		for _, d := range dirs {
			if d.Offline {
				l.found(n.Name()+" "+d.Path, "offline: "+d.Error, replaceDisk)
			}
		}
	}
}

var otherRelease = row{Row{Code: "MIG275", Severity: Block, Kind: gates.Safety, UntilFinalized: true, Title: "A broker runs a different Kafka version than migrations.yaml specifies.",
	Why:       "The properties files and the controllers' metadata.version are generated for kafka.version. A broker with another version may never register.",
	Reference: "Kafka 3.9 documentation, preparing for migration"}, checkOtherRelease}

// checkOtherRelease: what migrations.yaml says decides the controllers' version.
func checkOtherRelease(l *look) {
	want, ok := releaseOf(l.s.Migration.Kafka.Version)
	if !ok {
		return
	}
	const fix = "Set kafka.version in migrations.yaml to the version that the brokers run. All brokers must run the same version."
	for _, n := range l.brokerNodes() {
		settings, described := l.running(n.ID)
		release, _ := l.s.Releases[n.ID].Get()
		own := settings[protocolVersion]
		byDefault, _, _ := strings.Cut(own.Value, "-")
		switch {
		case l.s.Migration.Installs(cluster.Bridge) != "" && want != cluster.Bridge && release == cluster.Bridge:
			if file, ok := l.s.Snapshot.Files[n.ID].Get(); ok && configgen.Pinned(file.Content) == "" {
				l.found(n.Name(), "it already runs Kafka 3.9 with that protocol version, but its properties file does not set one", "Write "+protocolVersion+"=3.9 into its properties file. Otherwise, migrator would use the version from kafka.version.")
			}
		case release != "" && release != want:
			l.found(n.Name(), fmt.Sprintf("it serves the API versions of Kafka %s, but kafka.version is %s", release, l.s.Migration.Kafka.Version), fix)
		case release == "" && own.Source == "default" && byDefault != want:
			l.found(n.Name(), fmt.Sprintf("its default %s is %s, but kafka.version is %s", protocolVersion, own.Value, l.s.Migration.Kafka.Version), fix)
		case release == "" && !described:
			l.unsure(n.Name()+": its API versions match no known release, and it does not return its configs", describable)
		}
	}
}

// releaseOf cuts a version such as 3.9.1-amzn down to 3.9.
func releaseOf(version string) (release string, ok bool) {
	v, ok := cluster.ParseVersion(version)
	return v.Release(), ok
}

var faultyRelease = row{Row{Code: "MIG276", Severity: Block, Kind: gates.Safety, UntilFinalized: true, Title: "This Kafka version has known migration bugs.",
	Why:       "The migration can hang or lose changes, and there is no workaround.",
	Reference: "KAFKA-16667, KAFKA-17506, KAFKA-17457, KAFKA-16468"}, checkFaultyRelease}

// checkFaultyRelease: the migration of older releases has faults that lose changes.
func checkFaultyRelease(l *look) {
	version := l.s.Migration.Bridge()
	release, ok := releaseOf(version)
	switch {
	case !ok || !strings.HasPrefix(release, "3."):
		l.found("kafka.version in migrations.yaml", version+" is not an Apache Kafka 3.x version", "Specify the Apache Kafka version that the vendor's build is based on, such as 3.9.2.")
	case release != "3.9":
		l.found("kafka.version in migrations.yaml", version+": "+faultsBefore39, upgradeRemedy(l.s.Migration))
	}
}

const faultsBefore39 = "dual write stops after a controller failover (KAFKA-16667), the migration driver stays inactive after a startup race (KAFKA-17506), a migration can run without metadata transactions (KAFKA-17457), and a missing inter-broker listener is detected too late (KAFKA-16468)"

func upgradeRemedy(m config.Migration) string {
	if m.AcceptsSoftware() {
		return upgradeSteps
	}
	return "Upgrade to the latest 3.9 with your chart or manifests, in ZooKeeper mode: pin the current inter.broker.protocol.version, change the image, and restart one pod at a time, waiting for the ISR to recover; " +
		"after a few stable days, set inter.broker.protocol.version=3.9 and restart each pod again. Then update kafka.version in migrations.yaml."
}

// upgradeSteps are Kafka's own for a rolling upgrade (manual of 3.9, upgrading to 3.9 from 0.8 through 3.8).
const upgradeSteps = "Add `software` to the nodes in migrations.yaml, and migrator upgrades them. Alternatively, upgrade to the latest 3.9 manually, in ZooKeeper mode: pin the current inter.broker.protocol.version in every broker's file; for one broker at a time, stop it, install 3.9, start it, and wait for the ISR to recover; " +
	"after a few stable days, set inter.broker.protocol.version=3.9 and restart each broker again. Then update kafka.version in migrations.yaml."

var olderPatch = row{Row{Code: "MIG277", Severity: Warn, UntilFinalized: true, Title: "A newer 3.9 release fixes migration bugs.",
	Why:       "These bugs have workarounds.",
	Reference: "KAFKA-19480, KIP-1252"}, checkOlderPatch}

func checkOlderPatch(l *look) {
	version := l.s.Migration.Bridge()
	if cluster.Series(version) != cluster.Bridge || !release.Known(version) {
		return
	}
	for _, f := range new(release.Exposure).Faults(version) {
		l.found("kafka.version in migrations.yaml", f.Text, "Upgrade to "+f.Use+" first, or make sure that this issue does not affect you.")
	}
}
