package status

import (
	"cmp"
	"fmt"
	"slices"

	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
)

// ZooKeeperServer is a member of the ensemble.
type ZooKeeperServer struct {
	Address string `json:"address"`
	Serving *bool  `json:"serving"` // null if not reported
	Mode    string `json:"mode"`    // such as leader or follower; empty if not reported
}

func zooKeeperOf(in Input) []ZooKeeperServer {
	if !zooKeeperRequired(&in) {
		return nil
	}
	return lists.Map(orZero(in.Snapshot.Ensemble), func(m facts.ZKMember) ZooKeeperServer {
		return ZooKeeperServer{Address: m.Address, Serving: cmp.Or(pointerIf(false, m.Down), m.Serving), Mode: sanitize.Line(m.Mode)}
	})
}

// findStoppedZooKeeper applies after finalize and before the plan retire.
func findStoppedZooKeeper(in *Input) reading {
	retiring := in.State.Did(catalog.Retire) || in.State.Run != nil && in.State.Run.Plan.Called() == catalog.Retire
	return when(len(stoppedServers(in)) > 0).while(in.State.Onward && !in.State.Finished && !retiring)
}

func describeStoppedZooKeeper(in *Input, _ []subject) Problem {
	return Problem{rank: background, Headline: "ZooKeeper is down before the plan retire.",
		Cause:  "no connection is accepted at " + humanize.List(stoppedServers(in), 5) + "; Kafka no longer needs ZooKeeper",
		Action: "If other systems use the ensemble, or you want a final backup, start it again from a Kafka 3.x or ZooKeeper installation. Otherwise, continue."}
}

func degradedZooKeeper(in *Input, _ []Problem) []Problem {
	down := lists.Filter(zooKeeperOf(*in), func(z ZooKeeperServer) bool { return z.Serving != nil && !*z.Serving })
	return lists.Map(lists.First(down, 1), func(z ZooKeeperServer) Problem {
		address := sanitize.Line(z.Address)
		return Problem{rank: background, Gates: gates.DegradedEnsemble.Gates(), Headline: faultOf(gates.EnsembleWhole),
			Cause: address + " is not serving requests", Action: "Bring " + address + " back, because another failure could stop the ensemble."}
	})
}

// zooKeeperRequired is true until the finalize plan has ended: its steps hold the lock there.
func zooKeeperRequired(in *Input) bool {
	return !in.State.Finished && !in.State.Onward && (in.State.Phase != cluster.Finalize || in.State.Run != nil)
}

func findZooKeeperOutage(in *Input) reading {
	s := &in.Snapshot
	return when(!s.Holder.Known() && !s.Migration.Known() && !s.Registered.Known()).while(zooKeeperRequired(in))
}

func silentZooKeeper(in *Input) []subject {
	s := &in.Snapshot
	return clusterIf(!in.State.Finished && !in.State.Onward && !s.ClusterID.Known() && !s.Holder.Known() && !s.ClusterID.Begun().IsZero())
}

func describeZooKeeperOutage(in *Input, _ []subject) Problem {
	cause, action := "migrator's reads fail ("+truncateReason(in.Snapshot.Holder.Cause())+")", "Check the ZooKeeper ensemble and migrator's connection to it, and restore whichever is down."
	if members := orZero(in.Snapshot.Ensemble); len(members) > 0 {
		serving := slices.DeleteFunc(slices.Clone(members), func(m facts.ZKMember) bool { return m.Serving == nil || !*m.Serving })
		if count := fmt.Sprintf("%d of %d ZooKeeper servers are serving requests", len(serving), len(members)); 2*len(serving) > len(members) {
			cause, action = count+", but "+cause, "Check migrator's connection and login to ZooKeeper."
		} else {
			cause, action = count, "Restore the ZooKeeper ensemble."
		}
		if slices.ContainsFunc(members, func(m facts.ZKMember) bool { return m.Behind }) {
			cause = "ZooKeeper has lost transactions, as after a restore from an older copy, so it rejects every client that has seen them"
			action = "Stop ZooKeeper, and restore its newest data directory. A client that restarts, including migrator, would connect and use the outdated metadata."
		}
	}
	p := Problem{causeID: "zookeeper", rank: urgent, Headline: "ZooKeeper is unreachable.", Cause: humanize.Sentences(cause, canaryWrites(in)),
		Action: action + " Do not restart running brokers or controllers until it is back."}
	// A KRaft controller also informs ZooKeeper-mode brokers only after its write.
	if slices.ContainsFunc(in.Inventory.Brokers, func(n cluster.Node) bool { return fileMode(in, n.ID) != cluster.KRaft }) {
		p.harm = gates.NoController
	}
	return p
}

// stoppedServers may have been stopped on purpose, but then the ensemble gets no final backup.
func stoppedServers(in *Input) []string {
	down := lists.Filter(orZero(in.Snapshot.Ensemble), func(m facts.ZKMember) bool { return m.Down })
	return lists.Map(down, func(m facts.ZKMember) string { return sanitize.Line(m.Address) })
}
