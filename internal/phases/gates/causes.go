package gates

import "slices"

// Cause is a fault of the cluster that several gates can fail for. The status reports the cause
// once, in place of its gates.
type Cause int

// The causes.
const (
	NodeFailure Cause = iota + 1
	UnplannedBroker
	OrphanedBroker
	ImpairedBroker
	CutOffBroker
	MissingLogins
	EditedFile
	MissingVoters
	LostMajority
	NoLeader
	DegradedQuorum
	RepeatedElections
	OutdatedClaim
	DualWriteLag
	FullSync
	Divergence
	DivergedSoak
	StaleQuota
	DegradedEnsemble
	LostLock
	BlockingFinding
	StalledMigration
)

// symptoms lists the gates of each cause, in the order of the status JSON.
var symptoms = map[Cause][]string{
	NodeFailure:       {NoOtherDown, Inventory},
	UnplannedBroker:   {NoOtherDown, Inventory, BrokersZK},
	OrphanedBroker:    {NoKRaftBroker},
	ImpairedBroker:    {BrokersHealthy},
	CutOffBroker:      {BrokersHealthy, NoOtherDown},
	MissingLogins:     {BrokersHealthy, ScramLoaded},
	EditedFile:        {FilesOurs, BatchFile},
	MissingVoters:     {Inventory, NoOtherDown, QuorumFormed, FilesOurs},
	LostMajority:      {Inventory, NoOtherDown, QuorumFormed},
	NoLeader:          {QuorumFormed},
	DegradedQuorum:    {QuorumFormed, QuorumHeadroom},
	RepeatedElections: {SameLeader, DualWrite, HolderKRaft},
	OutdatedClaim:     {HolderKRaft, DualWrite},
	DualWriteLag:      {DualWrite, MetadataWrite},
	FullSync:          {SomeoneActs, DualWrite, MetadataWrite, Parity},
	Divergence:        {Parity, MetadataWrite, FailoverSafe},
	DivergedSoak:      {Parity},
	StaleQuota:        {Parity, NoControllerFault},
	DegradedEnsemble:  {EnsembleWhole, Ensemble},
	LostLock:          {OneDriver},
	BlockingFinding:   {Preflight, PreflightUse},
	StalledMigration:  {ControllersReg, MigrationFresh, BrokersRegistered, StateMigration, HolderKRaft, DualWrite}, // the most specific first
}

// Gates lists the gates that the cause explains.
func (c Cause) Gates() []string { return slices.Clone(symptoms[c]) }
