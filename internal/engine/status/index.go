package status

import "migrator/internal/phases/gates"

// IndexEntry is a kind of problem, as the manual's index of headlines lists it.
type IndexEntry struct {
	ID        ConditionID
	Severity  Severity
	Manual    string
	Headlines []string
}

// Index lists the kinds of problem in the order of their table.
func Index() (index []IndexEntry) {
	for i, k := range kinds {
		if patterns := headlinesOf[k.id]; len(patterns) > 0 && kindOf(k.id) == &kinds[i] {
			index = append(index, IndexEntry{k.id, k.id.Severity(), k.section(k.id), patterns})
		}
	}
	return index
}

// headlinesOf has … for each part that varies. Tests compare it with the source, and with the
// statuses of the fault sweep. The gates list their own headlines.
var headlinesOf = map[ConditionID][]string{
	MigrationBroken: {"migrator cannot write its journal and has stopped this migration",
		"migrator cannot read the journal of this migration", "An internal error has stopped this migration"},
	gates.OneDriver:  {"The data directory is out of date"},
	ClusterUnmanaged: {"No service is managing this cluster", "A service is managing this cluster again"},
	SafetyAlarm: {"Broker … is running in KRaft mode without controllers", "Acknowledged records were lost",
		"A guarantee of … was violated", "The cluster is in a state that migrator cannot handle",
		"The properties file of … was modified outside migrator", "A node's properties file is missing",
		"A broker is not registered in ZooKeeper"},
	"half-reverted":    {"A manual rollback is incomplete"},
	SectionInterrupted: {"The revert is delayed while the cluster has no controller"},
	QuorumUnavailable: {"The controller quorum has no majority: … unreachable", "The controller quorum has no leader",
		"The controller quorum is not making progress", "No controller reports the state of the quorum",
		"Two controllers claim to be the active controller"},
	ZooKeeperUnavailable: {"ZooKeeper is unreachable"},
	StatefulSetChanged:   {"The StatefulSet … restarts the brokers without gates", "The StatefulSet … starts the brokers in ZooKeeper mode"},
	BrokersUnavailable: {"All brokers are unavailable", "The only broker is unavailable", "Most brokers are unavailable: …",
		"migrator cannot reach …"},
	ConnectionLimited: {"… unable to serve clients because of migrator's connection limit"},
	BrokerCutOff:      {"… running, but cut off from the active controller", "… running in ZooKeeper mode under a KRaft controller"},
	BrokerMetadataStale: {"… missing metadata changes that the controller has acknowledged",
		"… enforcing other ACLs than the controller has acknowledged"},
	BrokerLoginsMissing: {"… rejecting valid SCRAM logins"},
	PartitionsOffline:   {"… is offline", "…; not served by …"},
	UnderMinISR:         {"… is below min ISR", "…; missing from the ISR: …"},
	CanaryCannotWrite:   {"Producers have been unable to write for …", "The canary cannot start"},
	DualWriteStopped:    {"Dual write has stopped on controller …"},
	MetadataDiverged:    {"ZooKeeper and the KRaft metadata log have diverged"},
	"voters-missing":    {"Not every controller is a voter"},
	NodeDown:            {"… is down", "… is unreachable"},
	RepairOffered:       {"A repair needs your approval"},
	ApplicationStopped:  {"has not committed", "has received no records", "jumped back after"},
	FileEdited:          {"The properties file of … was modified outside migrator"},
	ChangeDiscarded:     {"A controller failover has discarded a change that only ZooKeeper had"},
	"tokens-stale":      {"ZooKeeper-mode brokers have outdated delegation tokens"},
	MetadataMigration:   {"Controller … is migrating the metadata from ZooKeeper"},
	MetadataSync:        {"Controller … is syncing all metadata to ZooKeeper", "Dual write to ZooKeeper is catching up"},
	"quota-stale":       {"Kafka has not removed a quota from ZooKeeper"},
	SoakStalled:         {"The soak clock has been paused since …"},
	soakReset:           {"The soak was reset at …", "ZooKeeper and KRaft differ, so the soak was reset"},
	"preflight":         {"Not ready to migrate: …", "Not ready to adopt the migration: …"},
	lagging: {"Waiting for … to rejoin the ISR", "… has not rejoined the ISR", "… has not rejoined the ISR…",
		"… is out of the ISR"},
	Unobserved: {"The migration is waiting for data that migrator cannot read"},
	StepSlow: {"… is taking longer than usual to restart: … instead of …", "… has not stopped after …",
		"The step … is taking longer than usual"},
	ZooKeeperDown: {"ZooKeeper is down before the plan retire"},
	MirrorBehind:  {"The mirror of the data directory is behind"},
	notConfirmed:  {"There are first signs of …", "No controller is active"},
	diskEmpty:     {"Broker … may have an empty disk"},
	StepBlocked: {"… did not stop", "… did not start", "… exited after it was started", "The service manager of … rejected a command",
		"… again, but the step is still to be done", "… failed after the change, and was restored",
		"… failed after the change, and were restored", "The restoration of … was ended early",
		"… did not shut down cleanly. It is running again", "The properties file of … could not be written",
		"The log directories of … could not be formatted", "The log directories of … could not be archived",
		"The server logs of the next nodes cannot be read", "… was not restarted with the planned file",
		"Stop broker … now: it is about to delete records", "… was stopped before it could delete records",
		"A node would not start with Kafka …", "Kafka … could not be installed on …", "Kafka did not raise …",
		"Kafka would reject the new feature levels", "A broker gives out no producer IDs",
		"The level of kafka.request.logger could not be changed", "A ZooKeeper server did not stop", "The failover drill failed",
		"No controller accepts metadata changes yet", "Preferred leaders could not be elected",
		"Some canary records could not be read back", "The canary topic could not be changed", "The backup before this step failed",
		"The controller role could not be returned to the brokers", "A missing partition state could not be created in ZooKeeper",
		"The metadata migration could not be put on hold", "The metadata migration could not be started",
		"The hook … failed", "The dry run of configuration management did not pass", "Nodes were changed outside this migration",
		"The approved plan no longer matches the configuration", "Broker … has not been added to the migration",
		"The broker could not be unregistered", "Broker … is missing from the revert", "The step has timed out",
		"The step is stalled because the cluster state cannot be observed", "A step was blocked",
		"The step timed out, but its gates pass now"},
}
