package status

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

func findOfflinePartitions(in *Input) reading {
	return findPartitions(in, func(p *facts.Partition) bool { return !p.HasLeader })
}

func findUnderMinISR(in *Input) reading {
	minISR, offline := in.Monitor.minISR, findOfflinePartitions(in)
	r := findPartitions(in, func(p *facts.Partition) bool {
		// A topic with fewer replicas than min.insync.replicas is misconfigured, not down.
		return p.HasLeader && len(p.ISR) < len(p.Replicas) && len(p.ISR) < minISR[p.Topic]
	})
	// A partition that goes offline has not recovered.
	r.unknown, r.planned = r.unknown || minISR == nil, slices.Concat(r.planned, offline.affected, offline.accepted, offline.planned)
	return r
}

// findPartitions tells an outage from what the approved plan has announced, and from what an operator
// has accepted. An override lets a step continue, but clients still have the outage.
func findPartitions(in *Input, affected func(*facts.Partition) bool) reading {
	partitions, known := in.Snapshot.Partitions().Get()
	r := reading{unknown: !known}
	planned, deleting := plannedPartitions(in), orZero(in.Snapshot.Deleting)
	down, lost := unreachable(in, in.Inventory.Brokers), cluster.IDs(in.Inventory.Lost)
	for i := range partitions {
		p, list := &partitions[i], &r.affected
		if !affected(p) {
			continue
		}
		s := subject{p.Topic, p.Partition}
		before, wasShort := in.State.Short[s.partition()]
		noWorse := before == 0 || p.HasLeader && len(p.ISR) >= before
		onlyLost := len(lost) > 0 && len(lists.Without(missingReplicas(p), lost)) == 0
		switch {
		case slices.Contains(deleting, p.Topic):
			list = &r.planned
		case len(lists.Without(p.Replicas, down)) < len(p.Replicas):
			// No plan announces the failure of another broker, and approving a revert in the middle of an
			// outage must not make the outage look resolved.
		case planned[s.partition()]:
			list = &r.planned
		case onlyLost, wasShort && noWorse:
			list = &r.accepted
		}
		*list = append(*list, s)
	}
	return r
}

// missingReplicas are the brokers that do not serve the partition.
func missingReplicas(p *facts.Partition) []int32 {
	return slices.DeleteFunc(slices.Clone(p.Replicas), func(id int32) bool { return p.HasLeader && slices.Contains(p.ISR, id) })
}

// partitionFault is the wording for one state of partitions.
type partitionFault struct{ state, brokers, effect, action string }

var (
	withoutLeader = partitionFault{"offline", "not served by", "clients can neither read nor write",
		"Read %s now, and fix any error. If it shows a start or log recovery in progress, wait: a restart would repeat that."}
	belowMinISR = partitionFault{"below min ISR", "missing from the ISR:", "producers with acks=all cannot write to", awaitReplicas}
)

// withoutCanary omits the canary's partitions, which affect no application, unless they are the only ones.
func withoutCanary(subjects []subject, topic string) []subject {
	others := slices.DeleteFunc(slices.Clone(subjects), func(s subject) bool { return s.name == topic })
	if len(others) == 0 {
		return subjects
	}
	return others
}

const awaitReplicas = "Look for replica fetcher, disk or network errors now: %s. Do not restart any broker until the replicas have caught up and writes resume."

// restoringWrites replaces the action if the reason why clients cannot write is known.
func (p Problem) restoringWrites(in *Input) Problem {
	if down := unreachable(in, in.Inventory.Brokers); len(down) > 0 {
		nodes := describeNodes(in, down)
		p.Cause += "; " + strings.TrimSuffix(uncapitalize(nodes.Headline), ".")
		p.Transient = nodes.Transient
		if p = p.remediedLike(nodes); len(in.Inventory.Brokers) > len(down) {
			p.Action += " Do not restart running brokers."
		}
	} else if remedy, ok := p.withFrozenISRRemedy(in); ok {
		p = remedy
		p.Cause += "; a Kafka bug keeps partition leaders from changing any ISR until a restart"
	} else if len(p.Nodes) > 0 {
		return p
	} else if behind := in.underReplicated().behind; len(behind) > 0 {
		backlog, _ := describeCatchUp(*in)
		p.Nodes, p.Cause = behind, p.Cause+"; "+uncapitalize(nodesAre(in, behind))+" running but out of the ISR"+backlog
		return p.running(awaitReplicas, logsAct(in, behind[0])).suspectingUnreadLeaders(in)
	}
	return p
}

func findCanaryStall(in *Input) reading {
	if announced := canaryDownAsPlanned(in); !in.CanaryRunning || announced {
		return reading{untracked: true, unknown: !announced && in.State.CanaryTopic} // a canary that has stopped proves nothing
	}
	stalled := unplannedStall(in) > gates.WriteLimit(in.Config.Drill.MaxUnavailable)
	return reading{affected: clusterIf(stalled), unknown: !in.Snapshot.CanaryStats.Known()}
}

// clientsWait is how long producers may stall before the banner reports it.
const clientsWait = 10 * time.Second

// canaryWrites describes whether a problem already affects producers.
func canaryWrites(in *Input) string {
	c := orZero(in.Snapshot.CanaryStats)
	recent := c.Stall+in.Snapshot.Begun.Sub(in.Snapshot.CanaryStats.Begun()) < clientsWait/2
	return textIf(in.CanaryRunning && !c.LastAck.IsZero() && recent, "The canary can write at the moment.")
}

func waitingProducers(in *Input) []subject {
	return clusterIf(unplannedStall(in) >= clientsWait && !orZero(in.Snapshot.CanaryStats).LastAck.IsZero())
}

func describeCanaryStall(in *Input, _ []subject) Problem {
	stats, _ := in.Snapshot.CanaryStats.Get()
	p := Problem{causeID: "clients", rank: urgent, Nodes: unreachable(in, in.Inventory.Brokers), Since: in.Snapshot.CanaryStats.Begun().Add(-stats.Stall),
		Headline: "Producers have been unable to write for " + formatDuration(stats.Stall) + ".", Cause: "the canary's produce requests are not acknowledged"}
	action := humanize.Plural(len(in.Inventory.Brokers), "Look for errors in the server log: %s.", "Check the brokers' server logs, beginning with %s.")
	if stats.Denied {
		p.Cause = "Kafka rejects the canary's produce requests with an authorization error"
		action = "Check that the ACLs allow migrator's user to write to the topic " + in.Config.Canary.Topic + ". " + action
	}
	return p.running(action, logsAct(in, latestRestart(in))).restoringWrites(in).behindDualWrite(in)
}

// latestRestart is the broker that migrator has restarted last, or else the first one.
func latestRestart(in *Input) int32 {
	restarted := func(n cluster.Node) time.Time { return in.State.Nodes[n.ID].Restarted }
	brokers := append(slices.Clip(in.Inventory.Brokers), cluster.Node{}) // all may be lost
	return slices.MaxFunc(brokers, func(a, b cluster.Node) int { return restarted(a).Compare(restarted(b)) }).ID
}

// findCanaryStartFailure covers a service that starts in the middle of an outage.
func findCanaryStartFailure(in *Input) reading {
	return when(in.CanaryError != "").while(!canaryDownAsPlanned(in))
}

func describeCanaryStartFailure(in *Input, _ []subject) Problem {
	return Problem{Headline: "The canary cannot start.", Cause: truncateReason(sanitize.Line(in.CanaryError)),
		Action: "Check that the brokers are reachable and that the topic " + in.Config.Canary.Topic + " is available."}
}

func (s subject) partition() string { return fmt.Sprintf("%s-%d", s.name, s.id) }

func plannedPartitions(in *Input) map[string]bool { return lists.Set(plannedDowntime(in)) }

func (fault partitionFault) describe(in *Input, subjects []subject) Problem {
	wanted := lists.Set(subjects)
	missing, awaited := map[int32]bool{}, map[int32]bool{}
	affected := func(p facts.Partition) bool { return wanted[subject{p.Topic, p.Partition}] }
	for _, p := range lists.Filter(orZero(in.Snapshot.Partitions()), affected) {
		for _, id := range missingReplicas(&p) {
			missing[id] = true
			if p.HasLeader || len(p.ISR) == 0 || slices.Contains(p.ISR, id) { // only these can lead an offline partition
				awaited[id] = true
			}
		}
	}
	counted := withoutCanary(subjects, in.Config.Canary.Topic)
	count := humanize.Count(len(counted), "partition is", "partitions are")
	names := lists.Map(lists.First(counted, namedAtOnce), func(s subject) string { return sanitize.Line(s.partition()) })
	c := Problem{Nodes: slices.Sorted(maps.Keys(missing)), Headline: count + " " + fault.state + ".",
		Cause: fault.effect + " " + humanize.Sample(names, len(counted)), Action: "Check the replicas with `kafka-topics.sh --describe`. Do not restart brokers."}
	if omitted := len(subjects) - len(counted); omitted > 0 {
		c.Cause += ", or " + humanize.Count(omitted, "partition", "partitions") + " of the canary"
	}
	listed := lists.Set(lists.Map(subjects, subject.partition))
	if planned := lists.Count(plannedDowntime(in), func(name string) bool { return !listed[name] }); planned > 0 {
		c.Cause += " (not counting " + humanize.Count(planned, "partition", "partitions") + " that the approved plan expects to be unavailable)"
	}
	if ids := slices.Sorted(maps.Keys(awaited)); len(ids) > 0 {
		c.Headline = fmt.Sprintf("%s %s; %s %s.", count, fault.state, fault.brokers, nodeList(*in, ids))
		c = c.running(fault.action, logsAct(in, ids[0]))
	}
	return c.restoringWrites(in)
}
