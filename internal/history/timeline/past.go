package timeline

import (
	"cmp"
	"slices"
	"strings"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// completed describes a step by its kind. The sentences in a plan are imperative.
var completed = map[plan.StepKind]string{
	plan.Adopt:           "adopted the migration",
	plan.CanaryTopic:     "created the canary topic",
	plan.Backup:          "backed up the znodes",
	plan.Provision:       "formatted and started the controllers",
	plan.Roll:            "{restarted} {nodes}{change}",
	plan.Hold:            "put the metadata migration on hold",
	plan.Copy:            "Kafka migrated the metadata, and dual write started",
	plan.Elect:           "elected the preferred leaders",
	plan.CanaryRemove:    "read the canary's records back, and deleted its topic",
	plan.FlagBack:        "enabled migration again on {nodes}",
	plan.Drain:           "dual write caught up",
	plan.StopControllers: "stopped the controllers, and archived their log directories",
	plan.Compare:         "compared ZooKeeper with the KRaft metadata log",
	plan.Znodes:          "released the controller role in ZooKeeper",
	plan.Follow:          "a broker became the controller",
	plan.Freeze:          "ran the hook {id}",
	plan.Thaw:            "ran the hook {id}",
	plan.Check:           "passed the check {id}",
	plan.Watch:           "found no client that Kafka 4.x would reject",
	plan.Edit:            "updated properties files without a restart",
	plan.Raise:           "raised the feature levels",
	plan.Retire:          "ZooKeeper was stopped",
}

// completedByID has the steps that their kind does not describe.
var completedByID = map[string]string{
	catalog.RestoreLogger: "restored the level of kafka.request.logger",
	"leave":               "stopped the broker permanently",
	"unregister":          "unregistered the broker",
	"convert":             "made the broker revertible",
}

// restartVerbs are for the node plans whose restart has another purpose.
var restartVerbs = map[string]string{plan.NodeRestore: "restored", plan.NodeAdd: "started", plan.NodeReplace: "started"}

func pastTense(s plan.Step, planName string) string {
	text := cmp.Or(completedByID[s.ID], completed[s.Kind], "completed the step {id}")
	return strings.NewReplacer("{restarted}", cmp.Or(restartVerbs[planName], "restarted"), "{nodes}", roleOf(s).NameNodes(s.Batch), "{change}", s.Change(), "{id}", s.ID).Replace(text)
}

// roleOf relies on the gates, because the journal has no inventory.
func roleOf(s plan.Step) cluster.Role {
	if slices.Contains(s.Done, gates.ISRAsBefore) {
		return cluster.Broker
	}
	return cluster.Controller
}
