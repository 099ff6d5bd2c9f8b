package status

import (
	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/phases/catalog"
)

// ZooKeeperServer is a member of the ensemble.
type ZooKeeperServer struct {
	Address string `json:"address"`
	Serving *bool  `json:"serving"` // null: it does not say
	Mode    string `json:"mode"`    // such as leader or follower; empty if it does not say
}

func zooKeeperOf(in Input) []ZooKeeperServer {
	members, ok := in.Snapshot.Ensemble.Get()
	if !ok || !zooKeeperRequired(&in) {
		return nil
	}
	var out []ZooKeeperServer
	for _, m := range members {
		server := ZooKeeperServer{Address: m.Address, Serving: m.Serving, Mode: sanitize.Line(m.Mode)}
		if m.Down {
			server.Serving = new(false)
		}
		out = append(out, server)
	}
	return out
}

// stoppedEarly are the servers that are down after finalize and before the plan retire. An
// ensemble that is down as a whole may have been stopped on purpose, but still gets no final backup.
func stoppedEarly(in *Input) []string {
	if run := in.State.Run; !in.State.Onward || in.State.Finished || in.State.Did(catalog.Retire) || run != nil && run.Plan.Called() == catalog.Retire {
		return nil
	}
	members, _ := in.Snapshot.Ensemble.Get()
	var down []string
	for _, m := range members {
		if m.Down {
			down = append(down, sanitize.Line(m.Address))
		}
	}
	return down
}

func findStoppedZooKeeper(in *Input) ([]subject, bool) { return when(len(stoppedEarly(in)) > 0) }

func describeStoppedZooKeeper(in *Input, _ []subject) Condition {
	return Condition{Headline: "ZooKeeper is down before the plan retire.", Cause: "no connection is accepted at " + humanize.List(stoppedEarly(in), 5) + "; Kafka no longer needs ZooKeeper",
		Action: "If other systems use the ensemble, or you want a final backup, start it again from a Kafka 3.x or ZooKeeper installation. Otherwise, continue."}
}
