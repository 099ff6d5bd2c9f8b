package status

import (
	"cmp"

	"migrator/internal/phases/gates"
)

const (
	outagesSection  = "troubleshooting.md#outages-and-warnings"
	blocksSection   = "troubleshooting.md#blocked-steps"
	alarmsSection   = "troubleshooting.md#safety-alarms"
	isrSection      = "troubleshooting.md#under-replicated-partitions-a-broker-does-not-rejoin-the-isr"
	impairedSection = "troubleshooting.md#a-running-broker-lacks-metadata-logins-or-a-controller"
	downSection     = "troubleshooting.md#a-node-is-down"
)

// sections has the remedies in the manual. The other problems link to their gate.
var sections = map[ConditionID]string{
	MigrationBroken:      "status.md#the-migration-is-broken",
	ClusterUnmanaged:     "standby.md#when-no-service-can-act",
	SectionInterrupted:   "revert.md",
	QuorumUnavailable:    "quorum.md#check-the-quorum",
	ZooKeeperUnavailable: outagesSection,
	BrokersUnavailable:   downSection,
	PartitionsOffline:    downSection,
	NodeDown:             downSection,
	UnderMinISR:          isrSection,
	lagging:              isrSection,
	CanaryCannotWrite:    "troubleshooting.md#producers-cannot-write",
	DualWriteStopped:     outagesSection,
	MetadataDiverged:     "troubleshooting.md#zookeeper-and-the-kraft-metadata-log-differ",
	SafetyAlarm:          alarmsSection,
	ApplicationStopped:   "applications.md#respond-to-a-warning",
	FileEdited:           "brokers.md#change-a-config",
	StepSlow:             "troubleshooting.md#broker-2-has-not-registered-yet",
	SoakStalled:          "migration.md#soak-and-drills",
	soakReset:            "migration.md#soak-and-drills",
	RepairOffered:        "migration.md#choose-a-procedure",
	StatefulSetChanged:   "kubernetes.md#repair-a-helm-upgrade-or-rollback",
	MirrorBehind:         "standby.md",
	MetadataMigration:    "troubleshooting.md#the-metadata-migration-is-not-complete",
	MetadataSync:         "troubleshooting.md#controller-3001-is-syncing-all-metadata-to-zookeeper",
	quotaStale:           "troubleshooting.md#kafka-has-not-removed-a-quota-from-zookeeper",
	tokensStale:          "troubleshooting.md#delegation-tokens-during-dual-write",
	diskEmpty:            "brokers.md#replace-a-disk",
	"preflight":          "preflight.md",
	"voters-missing":     "quorum-recover.md",
	ConnectionLimited:    "troubleshooting.md#a-broker-still-has-the-connection-limit",
	BrokerCutOff:         impairedSection,
	BrokerMetadataStale:  impairedSection,
	BrokerLoginsMissing:  impairedSection,
	ChangeDiscarded:      "troubleshooting.md#zookeeper-and-the-kraft-metadata-log-differ",
	Unobserved:           "troubleshooting.md#the-migration-is-waiting-for-data-that-migrator-cannot-read",
}

func sectionOf(in *Input, p Problem) string {
	id, fallback := p.ID, outagesSection
	if id == StepBlocked {
		id, fallback = ConditionID(cmp.Or(in.State.Blocked.Gate, in.State.Blocked.Awaited.Gate)), blocksSection
		if len(p.Explains) > 0 { // it restates that problem
			id = p.Explains[0]
		}
	}
	if _, isGate := gates.Describe(string(id)); isGate {
		fallback = "reference/gates.md#" + string(id)
	}
	return cmp.Or(sections[id], fallback)
}
