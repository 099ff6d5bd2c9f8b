package status

import (
	"fmt"
	"maps"
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// impairment completes a kind for the brokers that respond, but lack one of the outcomes.
func impairment(k kind, lack facts.LackKind, describe func(*Input, Problem, gates.Impairment) Problem) kind {
	brokers := func(found []gates.Impairment) []int32 {
		return lists.Map(found, func(i gates.Impairment) int32 { return i.Broker })
	}
	k.severity, k.delay, k.manual, k.traits = SeverityCritical, raiseAfter, impairedSection, k.traits|quotesLog
	k.find = func(in *Input) reading {
		found := impaired(in, lack)
		if len(found) == 0 {
			return reading{unknown: !allProbed(in)}
		}
		return reading{affected: nodeSubjects(brokers(found)), unknown: lack != facts.LacksLogin && controllerUnavailable(in)}
	}
	k.describe = func(in *Input, subjects []subject) Problem {
		found := lists.Filter(impaired(in, lack), func(i gates.Impairment) bool { return slices.Contains(subjects, subject{id: i.Broker}) })
		return describe(in, Problem{causeID: string(k.id), rank: urgent, needsOperator: true, Nodes: brokers(found), Cause: found[0].Text,
			Gates: gates.ImpairedBroker.Gates()}, found[0])
	}
	return k
}

func impaired(in *Input, kind facts.LackKind) []gates.Impairment {
	return slices.DeleteFunc(slices.Clone(in.impairments), func(i gates.Impairment) bool {
		return i.Kind != kind || i.Brief || slices.Contains(in.stopped, i.Broker)
	})
}

func allProbed(in *Input) bool {
	probes := slices.Collect(maps.Values(in.Snapshot.Probes))
	return len(probes) > 0 && lists.Count(probes, facts.Fact[facts.Probe].Known) == len(probes)
}

// controllerUnavailable reports an expected wait for the controller, or an outage that has its own condition.
func controllerUnavailable(in *Input) bool {
	_, backlog := catchingUp(in)
	busy := in.Judgement.Sync.Running() || backlog || in.State.Section() == plan.HandoverSection
	return busy || in.Monitor.lasting(in.Snapshot.Begun, ofKinds(QuorumUnavailable, ZooKeeperUnavailable, DualWriteStopped))
}

func describeCutOff(in *Input, p Problem, first gates.Impairment) Problem {
	if i := slices.IndexFunc(p.Nodes, in.Snapshot.MissedTakeover); i >= 0 {
		return describeMissedTakeover(in, p, p.Nodes[i])
	}
	p.Headline = nodesAre(in, p.Nodes) + " running, but cut off from the active controller."
	p.Cause = humanize.Sentences(p.Cause, "Such a broker gets no metadata changes and cannot change an ISR.")
	p.Gates = gates.CutOffBroker.Gates()
	return p.running("Find the cause with %s. Check the network, the certificates and the credentials between the broker and the controller. Do not restart healthy brokers.", logsAct(in, first.Broker))
}

func describeMissedTakeover(in *Input, p Problem, id int32) Problem {
	p.Nodes, p.Gates = []int32{id}, gates.CutOffBroker.Gates()
	p.Headline = nodesAre(in, p.Nodes) + " running in ZooKeeper mode under a KRaft controller."
	p.Cause = "it ignores that controller, so its partitions can have two leaders, and the records that it accepts with acks=1 can be lost"
	if len(phases.Strays(in.State, in.Snapshot, in.Inventory)) > 0 {
		return p.askingForPlan(in)
	}
	if in.fileChanged(id) {
		p.Action = "Restore its properties file, which " + cmdline.For(in.Name, "migrator node file --node %v", id).Code() + " prints. The status then offers its restart."
		return p
	}
	p.Action = fmt.Sprintf("Restart broker %d in migration mode now.", id)
	return p.offeringRestart(in, id)
}

func describeMissingLogins(in *Input, p Problem, first gates.Impairment) Problem {
	p.Headline = nodesAre(in, p.Nodes) + " rejecting valid SCRAM logins."
	p.Gates = gates.MissingLogins.Gates()
	var restart bool
	if p.Action, restart = gates.LoginsRemedy(&in.Snapshot, first); restart {
		return p.offeringRestart(in, first.Broker)
	}
	return p
}

func describeStaleMetadata(in *Input, p Problem, first gates.Impairment) Problem {
	p.Headline = nodesAre(in, p.Nodes) + " missing metadata changes that the controller has acknowledged."
	p.Cause = humanize.Sentences(p.Cause, "Clients may be unable to use these topics.")
	leader, _ := in.leader.Get()
	holder, _ := in.Snapshot.Holder.Get()
	mode, _ := in.Snapshot.Mode(cluster.Node{ID: first.Broker, Role: cluster.Broker}).Get()
	switch {
	case mode == cluster.KRaft, !holder.KRaft() && len(p.Nodes) < len(in.Inventory.Brokers):
		p.Action = fmt.Sprintf("Restart broker %d, so that it gets all metadata again.", first.Broker)
		return p.offeringRestart(in, first.Broker)
	case !holder.KRaft():
		p.Action = "No broker has these changes, so a znode is invalid or the controller is stuck. Run preflight, and follow its findings before you restart any node."
		p.Command = preflightAct(in)
		return p
	case mayFailOver(in):
		p.Action = fmt.Sprintf("Restart controller %d: the next active controller sends all metadata to the brokers.", leader.ID)
		return p.offeringRestart(in, leader.ID)
	default:
		return p.running("A controller failover repairs this, but is not safe now. Check the quorum with %s.", quorumAct(in))
	}
}

func describeStaleACLs(in *Input, p Problem, first gates.Impairment) Problem {
	p.Headline = nodesAre(in, p.Nodes) + " enforcing other ACLs than the controller has acknowledged."
	if failing(in, gates.Parity) { // a ZooKeeper-mode broker would only load the difference again
		return p.running("First resolve the differences that %s lists.", compareAct(in))
	}
	p.Action = fmt.Sprintf("Restart broker %d, so that it loads all ACLs again.", first.Broker)
	if mode, _ := in.Snapshot.Mode(cluster.Node{ID: first.Broker, Role: cluster.Broker}).Get(); mode != cluster.KRaft {
		p.Action = "Check that the controllers may create znodes under /kafka-acl-changes and /kafka-acl-extended-changes. " + p.Action
	}
	return p.offeringRestart(in, first.Broker)
}
