package gates

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/configdef"
	"migrator/internal/kafka/kraftlog"
)

// VersionReached holds a step that installs software.
const VersionReached = "version-reached"

var versionReachedGate = safety(VersionReached, "MIG126", "The batch runs the version of Kafka that was installed.",
	"A restarted node runs the wrong version of Kafka.", judgeVersionReached, Running)

// judgeVersionReached takes the series from the requests that a node serves, and the
// rest from its log. A vendor's build logs a number of its own, which says nothing.
func judgeVersionReached(l *look) {
	l.todo = "The command of software ended well, but the node is started from another place. Put the version there and restart the node, or go back (`migrator revert`) and correct the command."
	if !l.needStep() {
		return
	}
	for _, n := range l.batch() {
		want := l.v.Step.Installs[n.ID]
		if want == "" {
			continue
		}
		l.runsSeries(n, cluster.Series(want))
		lines, _ := peek(l, l.v.Snapshot.Lines[n.ID])
		numbers, _, _ := strings.Cut(want, "-")
		if lines.Started && cluster.Series(lines.Version) == cluster.Series(want) && !strings.HasPrefix(numbers+".", lines.Version+".") {
			l.bad("", "%s logged Kafka %s, wanted is %s", n.Name(), sanitize.Line(lines.Version), want)
		}
		l.pass("%s Kafka %s", running(l.v.Step.Batch), want)
	}
}

func (l *look) runsSeries(n cluster.Node, want string) {
	if api, ok := use(l, n.Name()+"'s ApiVersions", l.v.Snapshot.API[n.ID]); ok && api.Series != want {
		l.bad("", "%s serves the requests of Kafka %s, wanted is %s", n.Name(), cmp.Or(api.Series, "before 3.5"), want)
	}
}

// OnBridge is about every broker before a plan, and about its batch within one.
const OnBridge = "runs-kafka-3-9"

var onBridgeGate = safety(OnBridge, "MIG127", "The nodes run Kafka 3.9.",
	"A node does not run Kafka 3.9.", judgeOnBridge, Running)

func judgeOnBridge(l *look) {
	l.todo = "Put Kafka 3.9 on the named nodes and restart them. Older brokers do not speak its protocol, and older controllers lose changes during the migration. An entry in controller_defaults.software does it for controllers."
	nodes := l.batch()
	if len(nodes) == 0 {
		nodes = l.brokers()
	}
	for _, n := range nodes {
		l.runsSeries(n, cluster.Bridge)
	}
	l.pass("%s Kafka 3.9", running(cluster.IDs(nodes)))
}

// besideSoftware leaves out what other software changes by itself: defaults, and keys
// that come and go. The plan has named those.
func (l *look) besideSoftware(n cluster.Node, all []changed) []changed {
	file, _ := on(l, n, n.Name()+"'s file", l.v.Snapshot.Files)
	doc, err := configgen.Parse(file.Content)
	if err != nil {
		return all
	}
	set := map[string]bool{}
	for _, key := range doc.Keys() {
		set[configgen.Counted(key)] = true
	}
	return slices.DeleteFunc(all, func(c changed) bool {
		_, was := configdef.Find(configdef.Broker, c.key)
		_, is := configdef.Find4(configdef.Broker, c.key)
		return !was || !is || !c.dynamic && !set[c.key]
	})
}

// TakenBy4 is about settings in the metadata log; the plan itself judges files.
const TakenBy4 = "settings-fit-kafka-4"

var takenBy4Gate = safety(TakenBy4, "MIG128", "Kafka 4.x takes every setting of topics and every dynamic one.",
	"Kafka 4 would refuse a setting.", judgeTakenBy4)

func judgeTakenBy4(l *look) {
	l.todo = "Change or delete each named setting with kafka-configs.sh. A broker of 4.x cannot open such a topic, and drops all its dynamic settings for one that it refuses."
	lg, ok := use(l, "metadata log", l.v.Snapshot.Log)
	if !ok {
		return
	}
	for _, d := range DifferentOn4(lg.Image) {
		if d.Refused {
			l.bad("", "%s of %s %s", sanitize.Line(d.Key), sanitize.Line(d.Of), d.What)
		}
	}
	l.pass("none is refused, of brokers and of %s", humanize.Count(len(lg.Image.Topics), "topic", "topics"))
}

// Different is a setting in the metadata log that Kafka 4.x does not read as 3.9 does.
type Different struct {
	configdef.Difference
	Key, Of string
}

// DifferentOn4 lists them.
func DifferentOn4(image kraftlog.Image) []Different {
	var out []Different
	judge := func(scope configdef.Scope, of string, settings map[string]string) {
		for key, value := range settings {
			if d, ok := configdef.On4(scope, key, value); ok {
				out = append(out, Different{d, key, of})
			}
		}
	}
	for name, settings := range image.TopicConfigs {
		judge(configdef.Topic, "topic "+name, settings)
	}
	for id, settings := range image.BrokerConfigs {
		judge(configdef.Broker, fmt.Sprintf("the dynamic settings of broker %d", id), settings)
	}
	judge(configdef.Broker, "the dynamic settings of all brokers", image.BrokerDefaults)
	slices.SortFunc(out, func(a, b Different) int { return cmp.Or(cmp.Compare(a.Of, b.Of), cmp.Compare(a.Key, b.Key)) })
	return out
}

// FeaturesRaised holds a step that raises features.
const FeaturesRaised = "features-raised"

var featuresRaisedGate = safety(FeaturesRaised, "MIG129", "Every node runs with the raised features.",
	"A node does not know the raised features yet.", judgeFeaturesRaised)

func judgeFeaturesRaised(l *look) {
	l.todo = "The active controller took the change, and each node learns it from the metadata log. Wait; if a node stays behind, read its log."
	if l.v.Step == nil || len(l.v.Step.Raises) == 0 {
		l.unsure("which features are raised")
		return
	}
	for _, n := range slices.Concat(l.controllers(), l.brokers()) {
		api, ok := use(l, n.Name()+"'s ApiVersions", l.v.Snapshot.API[n.ID])
		for _, feature := range keys(l.v.Step.Raises) {
			votersOnly := feature == cluster.KRaftVersion && n.Role == cluster.Broker
			if want := l.v.Step.Raises[feature]; ok && !votersOnly && api.Finalized[feature] < want {
				l.bad("", "%s has %s at level %d, wanted is %d", n.Name(), feature, api.Finalized[feature], want)
			}
		}
	}
	l.pass("the nodes report the new level of %s", strings.Join(keys(l.v.Step.Raises), ", "))
}
