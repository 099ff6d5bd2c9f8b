package status

import (
	"maps"
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/lists"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

// findChangedSets returns the first broker of each StatefulSet that restarts its pods without
// gates, or in the wrong mode.
func findChangedSets(in *Input) reading {
	ids := slices.Sorted(maps.Keys(in.Snapshot.Sets))
	changed := lists.Filter(ids, func(id int32) bool {
		set := orZero(in.Snapshot.Sets[id])
		return startsInWrongMode(in, set) || set.Applies && !set.OnDelete
	})
	unread := slices.ContainsFunc(ids, func(id int32) bool { return !in.Snapshot.Sets[id].Known() })
	return reading{affected: nodeSubjects(changed), unknown: unread && len(changed) == 0}
}

func startsInWrongMode(in *Input, set facts.SetControl) bool {
	return set.ZooKeeperMode && (set.Changed || in.State.Finished)
}

func describeChangedSets(in *Input, subjects []subject) Problem {
	n, _ := in.Config.Node(subjects[0].id)
	set, _ := in.Snapshot.Sets[n.ID].Get()
	name := "The StatefulSet " + n.Access.Pod.StatefulSet()
	prepare := &Act{Verb: "prepare", Label: "Restore the StatefulSet", CLI: n.Access.Typed([]string{config.PodPrepare}, cmdline.Join)}
	if !startsInWrongMode(in, set) {
		return Problem{Headline: name + " restarts the brokers without gates.",
			Cause: "its update strategy is no longer OnDelete, as after a helm upgrade, so Kubernetes replaces the pods without waiting for a full ISR"}.
			running("Run %s now. It restores OnDelete, which ends the restarts. Then stop the tool that applied the chart.", prepare)
	}
	p := Problem{Headline: name + " starts the brokers in ZooKeeper mode.", Nodes: misstartedBrokers(in, n.Access.Pod.Set()),
		Cause: "its pod template has ZooKeeper's configs without migrator's changes, as after a helm upgrade or rollback"}
	if len(p.Nodes) > 0 { // no start helps before the repair
		p.harm = gates.ReadsFail
	}
	if set.Saved {
		return p.running("Run %s now, and stop the tool that applied the chart. Then delete each broker's pod that was created since the change.", prepare)
	}
	p.Action = "Run `helm rollback` to the newest revision with the KRaft values, or apply those values again. " +
		"Then delete each broker's pod that was created in ZooKeeper mode, because Kubernetes may not replace it. Do not delete a volume or change ZooKeeper."
	return p
}

// misstartedBrokers are those of a set that are down, or run in ZooKeeper mode although they have left it.
func misstartedBrokers(in *Input, set config.Pod) []int32 {
	return lists.Map(lists.Filter(in.Config.Nodes, func(n config.Node) bool {
		mode, responds := in.Snapshot.Mode(n.Node).Get()
		wentBack := mode == cluster.ZK && in.State.Nodes[n.ID].Wrote
		return n.Access.Pod.Set() == set && (!responds || wentBack)
	}), func(n config.Node) int32 { return n.ID })
}

// awaitsHandBack reports that a StatefulSet may still have migrator's additions.
func awaitsHandBack(in Input) bool {
	for _, f := range in.Snapshot.Sets {
		if set, read := f.Get(); !read || set.Prepared {
			return true
		}
	}
	return false
}
