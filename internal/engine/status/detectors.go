package status

import (
	"time"

	"migrator/internal/kafka/facts"
)

// The problems that never become conditions. A failing gate has its own name as the ID.
const (
	StepBlocked       ConditionID = "blocked"
	diskEmpty         ConditionID = "disk-empty"
	lagging           ConditionID = "lagging"
	notConfirmed      ConditionID = "unconfirmed"
	quotaStale        ConditionID = "quota-stale"
	soakReset         ConditionID = "soak-reset"
	tokensStale       ConditionID = "tokens-stale"
	zooKeeperDegraded ConditionID = "zookeeper-degraded"
)

// subject identifies the object of a condition: a node (id), a partition (name and id) or a gate (name).
type subject struct {
	name string
	id   int32
}

// detector finds one kind of problem. It has either check, or the fields of a condition.
type detector struct {
	// check reads the current facts, and what the detectors before it have found.
	check func(in *Input, found []Problem) []Problem

	id ConditionID
	// title completes "Recovering from".
	title string
	// delay is how long one and the same subject must be affected. On a busy cluster some
	// partition is always being created, and that adds up to no outage.
	delay time.Duration
	// quotes is set if an error in a server log can be the cause.
	quotes bool
	// find returns the affected subjects. known is false when the facts are inconclusive.
	find func(in *Input) (subjects []subject, known bool)
	// early returns the subjects that are certain enough to be shown before an alert is sent.
	early    func(in *Input) []subject
	describe func(in *Input, subjects []subject) Problem
}

const quorumOutage = "a controller quorum outage"

// detectors lists a cause before its effects.
func detectors() []detector {
	return []detector{
		{check: brokenJournal},
		{check: withoutLock},
		{id: ClusterUnmanaged, title: "a time without a service", delay: unmanagedAfter, find: findUnmanaged, describe: describeUnmanaged},
		{id: SafetyAlarm, title: "a broker without controllers", find: findOrphanedBrokers, describe: describeOrphanedBrokers},
		{check: halfReverted},
		{id: SectionInterrupted, quotes: true, title: "a delayed controller handover", find: findInterruptedHandover, describe: describeInterruptedHandover},
		{id: QuorumUnavailable, quotes: true, title: quorumOutage, delay: raiseAfter, find: findQuorumOutage, early: lostMajority, describe: describeQuorumOutage},
		{id: ZooKeeperUnavailable, title: "a ZooKeeper outage", delay: raiseAfter, find: findZooKeeperOutage, early: silentZooKeeper, describe: describeZooKeeperOutage},
		{id: StatefulSetChanged, title: "a changed StatefulSet", find: findChangedSets, describe: describeChangedSets},
		{id: BrokersUnavailable, quotes: true, title: "a broker outage", delay: raiseAfter, find: findBrokerOutage, early: mostBrokersExited, describe: describeBrokerOutage},
		{id: ConnectionLimited, title: "a connection limit", delay: raiseAfter, find: findConnectionLimits, describe: describeConnectionLimits},
		outcomeDetector(BrokerCutOff, "a broker without a controller", facts.LacksController, describeCutOff),
		outcomeDetector(BrokerMetadataStale, "outdated metadata on a broker", facts.LacksMetadata, describeStaleMetadata),
		outcomeDetector(BrokerLoginsMissing, "missing logins on a broker", facts.LacksLogin, describeMissingLogins),
		{id: PartitionsOffline, quotes: true, title: "offline partitions", delay: raiseAfter, find: findOfflinePartitions, describe: describeOfflinePartitions},
		{id: UnderMinISR, quotes: true, title: "partitions below min ISR", delay: raiseAfter, find: findUnderMinISR, describe: describeUnderMinISR},
		{id: CanaryCannotWrite, quotes: true, title: "a write outage", find: findCanaryStall, early: waitingProducers, describe: describeCanaryStall},
		{id: CanaryCannotWrite, quotes: true, title: "a canary failure", delay: raiseAfter, find: findCanaryStartFailure, describe: describeCanaryStartFailure},
		{id: DualWriteStopped, quotes: true, title: "a stop of dual write", delay: raiseAfter, find: findDualWriteStall, describe: describeDualWriteStall},
		{id: MetadataDiverged, title: "diverged metadata", find: findDivergence, early: directChanges, describe: describeDivergence},
		outcomeDetector(BrokerMetadataStale, "outdated ACLs on a broker", facts.LacksACL, describeStaleACLs),
		{id: SafetyAlarm, title: "a safety alarm", find: findSafetyAlarms, describe: describeSafetyAlarms},
		{check: furtherAlarms},
		{check: missingVoters},
		{id: NodeDown, quotes: true, title: "a node failure", delay: raiseAfter, find: findDownNodes, early: failedNodes, describe: describeDownNodes},
		{id: RepairOffered, title: "a fault that needed a repair", delay: raiseAfter, find: findRepairOffers, early: repairOffers, describe: describeRepairOffers},
		{id: ApplicationStopped, title: "a stopped application", find: findStoppedApplications, describe: describeStoppedApplications},
		{id: FileEdited, title: "an edited file", delay: raiseAfter, find: findHarmlessEdits, early: harmlessEdits, describe: describeHarmlessEdits},
		{id: ChangeDiscarded, title: "a discarded change", find: findDiscarded, describe: describeDiscarded},
		{check: staleTokens},
		{check: longSync},
		{check: staleQuotas},
		{id: SoakStalled, title: "a stalled soak", delay: 2 * time.Minute, find: findStalledSoak, early: pausedSoak, describe: describeStalledSoak},
		{check: recentSoakReset},
		{check: notReady},
		{check: laggingBrokers},
		{check: failingGates},
		{id: Unobserved, quotes: true, title: "a time without data", find: findUnobserved, early: overdueUnknowns, describe: describeUnobserved},
		{id: StepSlow, quotes: true, title: "a slow step", find: findSlowStep, early: slowRestart, describe: describeSlowStep},
		{id: ZooKeeperDown, title: "stopped ZooKeeper servers", delay: raiseAfter, find: findStoppedZooKeeper, describe: describeStoppedZooKeeper},
		{id: MirrorBehind, title: "a lagging mirror", find: findMirrorBehind, describe: describeMirrorBehind},
		{check: degradedZooKeeper},
		{check: unconfirmed},
		{check: emptiedBroker},
		{check: blockedStep}, // last, because any of the others may be its cause
	}
}

// when is the answer of a detector whose only subject is the cluster.
func when(affected bool) ([]subject, bool) { return clusterIf(affected), true }

func clusterIf(affected bool) []subject {
	if affected {
		return []subject{{}}
	}
	return nil
}
