package status

import (
	"cmp"
	"slices"
	"time"

	"migrator/internal/base/lists"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

// ConditionID names a kind of problem. Alerts and scripts match on it, so it never changes.
type ConditionID string

// The kinds that become conditions.
const (
	MigrationBroken      ConditionID = "migration-broken"
	ClusterUnmanaged     ConditionID = "cluster-unmanaged"
	SectionInterrupted   ConditionID = "section-interrupted"
	QuorumUnavailable    ConditionID = "quorum-unavailable"
	ZooKeeperUnavailable ConditionID = "zookeeper-unavailable"
	PartitionsOffline    ConditionID = "partitions-offline"
	UnderMinISR          ConditionID = "under-min-isr"
	CanaryCannotWrite    ConditionID = "canary-cannot-write"
	BrokersUnavailable   ConditionID = "brokers-unavailable"
	DualWriteStopped     ConditionID = "dual-write-stopped"
	MetadataDiverged     ConditionID = "metadata-diverged"
	SafetyAlarm          ConditionID = "safety-alarm"
	NodeDown             ConditionID = "node-down"
	FileEdited           ConditionID = "file-edited"
	ZooKeeperDown        ConditionID = "zookeeper-down"
	StepSlow             ConditionID = "step-slow"
	SoakStalled          ConditionID = "soak-stalled"
	MirrorBehind         ConditionID = "mirror-behind"
	ApplicationStopped   ConditionID = "application-stopped"
	ServiceDown          ConditionID = "service-down"
	BrokerCutOff         ConditionID = "broker-cut-off"
	BrokerMetadataStale  ConditionID = "broker-metadata-stale"
	BrokerLoginsMissing  ConditionID = "broker-logins-missing"
	ChangeDiscarded      ConditionID = "change-discarded"
	Unobserved           ConditionID = "unobserved"
	RepairOffered        ConditionID = "repair-offered"
	StatefulSetChanged   ConditionID = "statefulset-changed"
	ConnectionLimited    ConditionID = "connection-limited"
)

// The kinds that never alert. A failing gate has its own name as the ID.
const (
	StepBlocked       ConditionID = "blocked"
	MetadataMigration ConditionID = "metadata-migration"
	MetadataSync      ConditionID = "metadata-sync"
	ConfigUnapplied   ConditionID = "config-unapplied"
	diskEmpty         ConditionID = "disk-empty"
	lagging           ConditionID = "lagging"
	notConfirmed      ConditionID = "unconfirmed"
	soakReset         ConditionID = "soak-reset"
	zooKeeperDegraded ConditionID = "zookeeper-degraded"
)

const (
	generalSection   = "status.md#problems"
	zooKeeperSection = "troubleshooting.md#zookeeper-is-unreachable"
	brokenSection    = "status.md#the-migration-is-broken"
	blocksSection    = "troubleshooting.md#a-step-is-blocked"
	exitedSection    = "troubleshooting.md#broker-2-exited-after-it-was-started"
	alarmsSection    = "troubleshooting.md#safety-alarms"
	isrSection       = "troubleshooting.md#under-replicated-partitions-a-broker-does-not-rejoin-the-isr"
	impairedSection  = "troubleshooting.md#a-running-broker-lacks-metadata-logins-or-a-controller"
	downSection      = "troubleshooting.md#a-node-is-down"
	differSection    = "troubleshooting.md#zookeeper-and-the-kraft-metadata-log-differ"
	canarySection    = "troubleshooting.md#producers-cannot-write"
	soakSection      = "reference/procedure.md#soak-and-drills"
	standbySection   = "standby.md#when-no-service-can-act"

	quorumOutage = "a controller quorum outage"
)

var (
	cannotAct      = obstacle{availability: RevertOnHold, note: "this service cannot change the cluster"}
	missingChanges = obstacle{availability: RevertUnsafe, note: "ZooKeeper is missing metadata changes"}
	ofPartitions   = []relation{sameNodes, from(BrokersUnavailable), withoutController}
)

// kinds lists a cause before its effects.
var kinds = []kind{
	{id: MigrationBroken, severity: SeverityCritical, manual: brokenSection, revert: cannotAct, check: brokenJournal},
	{id: gates.OneDriver, revert: cannotAct, check: withoutLock},
	{id: ClusterUnmanaged, severity: SeverityCritical, title: "a time without a service", manual: standbySection,
		find: findUnmanaged, delay: unmanagedAfter, describe: describeUnmanaged},
	{id: SafetyAlarm, severity: SeverityCritical, title: "a broker without controllers", manual: alarmsSection, harm: gates.DataLoss,
		find: findOrphanedBrokers, describe: describeOrphanedBrokers},
	{id: "half-reverted", manual: "adopt.md#revert-instead", check: halfReverted},
	{id: SectionInterrupted, severity: SeverityCritical, title: "a delayed controller handover", manual: "revert.md",
		harm: gates.NoController, traits: quotesLog, find: findInterruptedHandover, describe: describeInterruptedHandover},
	{id: QuorumUnavailable, severity: SeverityCritical, title: quorumOutage, manual: "quorum.md#check-the-quorum",
		traits: quotesLog | forbidsStops, revert: obstacle{RevertOnHold, "restore the controller quorum first", true},
		find: findQuorumOutage, delay: raiseAfter, early: lostMajority, describe: describeQuorumOutage},
	{id: ZooKeeperUnavailable, severity: SeverityCritical, title: "a ZooKeeper outage", manual: zooKeeperSection,
		traits: forbidsStops | outlivesStep, revert: obstacle{availability: RevertOnHold, note: "restore ZooKeeper first"},
		find: findZooKeeperOutage, delay: raiseAfter, early: silentZooKeeper, describe: describeZooKeeperOutage},
	{id: StatefulSetChanged, severity: SeverityCritical, title: "a changed StatefulSet",
		manual: "kubernetes.md#repair-a-helm-upgrade-or-rollback", find: findChangedSets, describe: describeChangedSets},
	{id: BrokersUnavailable, severity: SeverityCritical, title: "a broker outage", manual: downSection, traits: quotesLog | forbidsStops,
		find: findBrokerOutage, delay: raiseAfter, early: mostBrokersExited, describe: describeBrokerOutage},
	{id: ConnectionLimited, severity: SeverityCritical, title: "a connection limit", harm: gates.ReadsFail,
		manual: "troubleshooting.md#a-broker-still-has-the-connection-limit",
		find:   findConnectionLimits, delay: raiseAfter, describe: describeConnectionLimits},
	impairment(kind{id: BrokerCutOff, title: "a broker without a controller", harm: gates.NoController, traits: forbidsStops},
		facts.LacksController, describeCutOff),
	impairment(kind{id: BrokerMetadataStale, title: "outdated metadata on a broker", harm: gates.WritesFail},
		facts.LacksMetadata, describeStaleMetadata),
	impairment(kind{id: BrokerLoginsMissing, title: "missing logins on a broker", harm: gates.ReadsFail},
		facts.LacksLogin, describeMissingLogins),
	{id: PartitionsOffline, severity: SeverityCritical, title: "offline partitions", manual: downSection, harm: gates.ReadsFail,
		traits: quotesLog | forbidsStops, follows: ofPartitions,
		find: findOfflinePartitions, delay: raiseAfter, describe: withoutLeader.describe},
	{id: UnderMinISR, severity: SeverityCritical, title: "partitions below min ISR", manual: isrSection, harm: gates.WritesFail,
		traits: quotesLog | forbidsStops, follows: ofPartitions, find: findUnderMinISR, delay: raiseAfter, describe: belowMinISR.describe},
	{id: CanaryCannotWrite, severity: SeverityCritical, title: "a write outage", manual: canarySection, harm: gates.WritesStall,
		traits: quotesLog | forbidsStops, follows: []relation{clientHarm, from(BrokersUnavailable)},
		find: findCanaryStall, early: waitingProducers, describe: describeCanaryStall},
	{id: CanaryCannotWrite, severity: SeverityCritical, title: "a canary failure", manual: canarySection, harm: gates.WritesStall,
		traits: quotesLog | forbidsStops, follows: []relation{clientHarm, from(BrokersUnavailable)},
		find: findCanaryStartFailure, delay: raiseAfter, describe: describeCanaryStartFailure},
	{id: DualWriteStopped, severity: SeverityCritical, title: "a stop of dual write", traits: quotesLog | outlivesStep,
		manual:  "troubleshooting.md#dual-write-has-stopped",
		follows: []relation{from(QuorumUnavailable, ZooKeeperUnavailable)}, revert: missingChanges,
		find: findDualWriteStall, delay: raiseAfter, describe: describeDualWriteStall},
	{id: MetadataDiverged, severity: SeverityCritical, title: "diverged metadata", manual: differSection, traits: outlivesStep,
		revert: missingChanges, find: findDivergence, early: directChanges, describe: describeDivergence},
	impairment(kind{id: BrokerMetadataStale, title: "outdated ACLs on a broker", harm: gates.WritesFail}, facts.LacksACL, describeStaleACLs),
	{id: SafetyAlarm, severity: SeverityCritical, title: "a safety alarm", manual: alarmsSection,
		find: findSafetyAlarms, describe: describeSafetyAlarms},
	{check: furtherAlarms},
	{id: "voters-missing", manual: "quorum-recover.md", check: missingVoters},
	{id: NodeDown, severity: SeverityWarning, title: "a node failure", manual: downSection, traits: quotesLog | forbidsStops,
		follows: []relation{sameNodes}, find: findDownNodes, delay: raiseAfter, early: failedNodes, describe: describeDownNodes},
	{id: RepairOffered, severity: SeverityWarning, title: "a fault that needed a repair", manual: "reference/procedure.md#tuned-or-documented",
		find: findRepairOffers, delay: raiseAfter, early: repairOffers, describe: describeRepairOffers},
	{id: ApplicationStopped, severity: SeverityWarning, title: "a stopped application", manual: "applications.md#respond-to-a-warning",
		traits: allowsRevert, find: findStoppedApplications, describe: describeStoppedApplications},
	{id: FileEdited, severity: SeverityWarning, title: "an edited file", manual: "brokers.md#change-a-config",
		find: findHarmlessEdits, delay: raiseAfter, early: harmlessEdits, describe: describeHarmlessEdits},
	{id: ChangeDiscarded, severity: SeverityWarning, title: "a discarded change", manual: differSection, traits: allowsRevert,
		find: findDiscarded, describe: describeDiscarded},
	{id: "tokens-stale", manual: "troubleshooting.md#delegation-tokens-during-dual-write", check: staleTokens},
	{id: MetadataMigration, manual: "troubleshooting.md#the-metadata-migration-is-not-complete", traits: forbidsStops,
		check: only(MetadataMigration, longSync)},
	{id: MetadataSync, manual: "troubleshooting.md#controller-3001-is-syncing-all-metadata-to-zookeeper", traits: forbidsStops,
		check: only(MetadataSync, longSync)},
	{id: "quota-stale", manual: "troubleshooting.md#kafka-has-not-removed-a-quota-from-zookeeper",
		traits: allowsRevert | repairedByRevert, check: staleQuotas},
	{id: SoakStalled, severity: SeverityWarning, title: "a stalled soak", manual: soakSection, follows: []relation{anyProblem},
		find: findStalledSoak, delay: 2 * time.Minute, early: pausedSoak, describe: describeStalledSoak},
	{id: soakReset, manual: soakSection, traits: allowsRevert, follows: []relation{anyProblem}, check: recentSoakReset},
	{id: "preflight", manual: "preflight.md", check: notReady},
	{id: lagging, manual: isrSection, follows: []relation{sameNodes, from(BrokersUnavailable), sameGate},
		find: findLagging, early: unexpectedLag, describe: describeLag},
	{check: failingGates},
	{id: Unobserved, severity: SeverityWarning, title: "a time without data", traits: quotesLog, follows: []relation{hidesFacts, whileWaiting},
		manual: "troubleshooting.md#the-migration-is-waiting-for-data-that-migrator-cannot-read",
		find:   findUnobserved, early: overdueUnknowns, describe: describeUnobserved},
	{id: StepSlow, severity: SeverityWarning, title: "a slow step", manual: "troubleshooting.md#broker-2-has-not-registered-yet",
		traits: quotesLog, follows: []relation{anyProblem}, find: findSlowStep, early: slowRestart, describe: describeSlowStep},
	{id: ZooKeeperDown, severity: SeverityWarning, title: "stopped ZooKeeper servers", manual: "decommission.md",
		find: findStoppedZooKeeper, delay: raiseAfter, describe: describeStoppedZooKeeper},
	{id: MirrorBehind, severity: SeverityWarning, title: "a lagging mirror", manual: "standby.md",
		find: findMirrorBehind, describe: describeMirrorBehind},
	{id: ServiceDown, severity: SeverityWarning, manual: standbySection, check: none}, // only a process without facts reports it
	{id: zooKeeperDegraded, manual: zooKeeperSection, follows: []relation{from(ZooKeeperUnavailable), sameGate}, check: degradedZooKeeper},
	{id: notConfirmed, follows: []relation{sameNodes, whileWaiting}, check: unconfirmed},
	{id: diskEmpty, manual: "brokers.md#replace-a-disk", traits: forbidsStops, check: emptiedBroker},
	{id: StepBlocked, manual: blocksSection, follows: []relation{failedNode}, check: blockedStep}, // any of the others may be its cause
	{check: overriddenGates},
	reminder(ConfigUnapplied, func(in *Input) []string { return in.Unapplied }),
	reminder("restart-pending", pendingRestarts),
	reminder("broker-absent", absentBrokers),
	reminder("leftover", leftovers),
	reminder("boot-disabled", afterAReboot),
}

func none(*Input, []Problem) []Problem { return nil }

// only selects one of the kinds that a check tells apart.
func only(id ConditionID, check func(*Input) []Problem) func(*Input, []Problem) []Problem {
	return func(in *Input, _ []Problem) []Problem {
		return slices.DeleteFunc(check(in), func(p Problem) bool { return p.ID != id })
	}
}

// reminder is a kind that needs an operator, but is not urgent. Each text includes its remedy.
func reminder(id ConditionID, texts func(*Input) []string) kind {
	return kind{id: id, check: func(in *Input, _ []Problem) []Problem {
		return lists.Map(texts(in), func(text string) Problem { return Problem{Headline: text, Reminder: true, rank: background} })
	}}
}

// kindOf returns the last row with an ID, or an empty one.
func kindOf(id ConditionID) *kind {
	for i := range slices.Backward(kinds) {
		if kinds[i].id == id {
			return &kinds[i]
		}
	}
	return &kind{}
}

// ConditionIDs lists the kinds that alert: critical before warning, and a cause before its effects.
func ConditionIDs() []ConditionID { return slices.Clone(conditionIDs) }

var conditionIDs = func() (ids []ConditionID) {
	for i, k := range kinds {
		if k.severity != "" && kindOf(k.id) == &kinds[i] {
			ids = append(ids, k.id)
		}
	}
	return ids
}()

// Severity is fixed for each kind of condition.
func (id ConditionID) Severity() Severity { return cmp.Or(kindOf(id).severity, SeverityNone) }
