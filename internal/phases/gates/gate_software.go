package gates

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/configdef"
	"migrator/internal/kafka/kraftlog"
)

// VersionReached verifies a step that installs a Kafka version.
const VersionReached = "version-reached"

var versionReachedGate = aboutBatch("node", safety(VersionReached, "MIG126", "The batch is running the Kafka version that was installed.",
	"is running the wrong Kafka version.", judgeVersionReached, Running))

// judgeVersionReached derives the release series from a node's API versions, and the exact version
// from its server log. It ignores the unrelated version number that a vendor's build logs.
func judgeVersionReached(l *look) {
	l.todo = advice{"The install command succeeded, but the node starts from a different location.",
		"Install the version there and restart the node, or revert (" + cmdline.For(l.migration(), "migrator revert").Code() + ") and correct the command."}
	if !l.needStep() {
		return
	}
	for _, n := range l.batch() {
		want := l.v.Step.Installs[n.ID]
		if want == "" {
			continue
		}
		l.checkSeries(n, cluster.Series(want))
		lines, _ := peek(l, l.v.Snapshot.Lines[n.ID])
		numbers, _, _ := strings.Cut(want, "-")
		if lines.Started && cluster.Series(lines.Version) == cluster.Series(want) && !strings.HasPrefix(numbers+".", lines.Version+".") {
			l.bad("", "%s logged Kafka %s, expected %s", n.Name(), sanitize.Line(lines.Version), want)
		}
		l.pass("%s Kafka %s", running(l.v.Step.Batch), want)
	}
}

func (l *look) checkSeries(n cluster.Node, want string) {
	if api, ok := use(l, n.Name()+"'s ApiVersions", l.v.Snapshot.API[n.ID]); ok && api.Series != want {
		l.bad("", "%s serves the API versions of Kafka %s, expected %s", n.Name(), cmp.Or(api.Series, "before 2.4"), want)
	}
}

// OnBridge checks for Kafka 3.9: on the controllers that a step provisions, and otherwise on every broker.
const OnBridge = "runs-kafka-3-9"

var onBridgeGate = safety(OnBridge, "MIG127", "The nodes are running Kafka 3.9.",
	"A node is not running Kafka 3.9.", judgeOnBridge, Running)

func judgeOnBridge(l *look) {
	l.todo = advice{action: "Install Kafka 3.9 on the named nodes and restart them. Older brokers do not support its protocol version, and older controllers lose changes during the migration. For controllers, an entry in controller_defaults.software automates this."}
	nodes := l.batch()
	if len(nodes) == 0 || l.v.Step.Mode == cluster.ZK {
		nodes = l.brokers()
	}
	for _, n := range nodes {
		l.checkSeries(n, cluster.Bridge)
	}
	l.pass("%s Kafka 3.9", running(cluster.IDs(nodes)))
}

// ignoreVersionChanges filters out the changes that come with a new Kafka version: new defaults,
// and added or removed keys. The plan has already listed them.
func (l *look) ignoreVersionChanges(n cluster.Node, all []configChange) []configChange {
	file, _ := on(l, n, n.Name()+"'s properties file", l.v.Snapshot.Files)
	doc, err := configgen.Parse(file.Content)
	if err != nil {
		return all
	}
	set := map[string]bool{}
	for _, key := range doc.Keys() {
		set[configgen.Counted(key)] = true
	}
	return slices.DeleteFunc(all, func(c configChange) bool {
		_, was := configdef.Find(configdef.Broker, c.key)
		_, is := configdef.Find4(configdef.Broker, c.key)
		return !was || !is || !c.dynamic && !c.static && !set[c.key]
	})
}

// TakenBy4 checks that Kafka 4.x accepts the configs in the metadata log. The planner validates the
// properties files.
const TakenBy4 = "settings-fit-kafka-4"

var takenBy4Gate = safety(TakenBy4, "MIG128", "Kafka 4.x accepts all topic configs and dynamic broker configs.",
	"Kafka 4.x would reject a config.", judgeTakenBy4)

func judgeTakenBy4(l *look) {
	l.todo = advice{action: "Change or delete each named config with kafka-configs.sh. A 4.x broker cannot open a topic with an invalid config, and it discards all its dynamic configs if it rejects one of them."}
	lg, ok := use(l, "metadata log", l.v.Snapshot.Log)
	if !ok {
		return
	}
	for _, d := range DifferentOn4(l.v.Settings.Kafka4, lg.Image) {
		if d.Refused {
			l.bad("", "%s of %s %s", sanitize.Line(d.Key), sanitize.Line(d.Of), d.What)
		}
	}
	l.pass("all dynamic broker configs and the configs of %s are accepted", humanize.Count(len(lg.Image.Topics), "topic", "topics"))
}

// Different is a config in the metadata log that Kafka 4.x interprets differently from 3.9.
type Different struct {
	configdef.Difference
	Key, Of string
}

// DifferentOn4 returns the configs in the image that the given 4.x version interprets differently.
func DifferentOn4(version string, image kraftlog.Image) []Different {
	var out []Different
	collect := func(scope configdef.Scope, owner string, settings map[string]string) {
		for key, value := range settings {
			if d, ok := configdef.On4(version, scope, key, value); ok {
				out = append(out, Different{d, key, owner})
			}
		}
	}
	for name, settings := range image.TopicConfigs {
		collect(configdef.Topic, "topic "+name, settings)
	}
	for id, settings := range image.BrokerConfigs {
		collect(configdef.Broker, fmt.Sprintf("the dynamic configs of broker %d", id), settings)
	}
	collect(configdef.Broker, "the cluster-wide dynamic broker configs", image.BrokerDefaults)
	slices.SortFunc(out, func(a, b Different) int { return cmp.Or(cmp.Compare(a.Of, b.Of), cmp.Compare(a.Key, b.Key)) })
	return out
}

// FeaturesRaised verifies a step that raises feature levels.
const FeaturesRaised = "features-raised"

var featuresRaisedGate = safety(FeaturesRaised, "MIG129", "Every node has applied the new feature levels.",
	"A node has not applied the new feature levels yet.", judgeFeaturesRaised)

func judgeFeaturesRaised(l *look) {
	l.todo = advice{"The active controller accepted the change, and each node learns it from the metadata log.",
		"Wait. If a node stays behind, check its server log."}
	if l.v.Step == nil || len(l.v.Step.Raises) == 0 {
		l.unsure("which features are being raised")
		return
	}
	for _, n := range slices.Concat(l.controllers(), l.brokers()) {
		api, ok := use(l, n.Name()+"'s ApiVersions", l.v.Snapshot.API[n.ID])
		for _, feature := range keys(l.v.Step.Raises) {
			votersOnly := feature == cluster.KRaftVersion && n.Role == cluster.Broker
			if want := l.v.Step.Raises[feature]; ok && !votersOnly && api.Finalized[feature] < want {
				l.bad("", "%s has %s at level %d, expected %d", n.Name(), feature, api.Finalized[feature], want)
			}
		}
	}
	l.pass("the nodes report the new level of %s", strings.Join(keys(l.v.Step.Raises), ", "))
}
