package gates

// Info describes a gate, for people. Codes are stable: they are never given
// to another gate.
type Info struct {
	Name  string
	Code  string
	Kind  Kind
	Title string // a sentence that is true when the gate passes
	Fault string // a short one that is true when it fails
	// BatchFault is Fault without its subject, if the gate checks the nodes of a step.
	BatchFault string
	// DependsOn names gates whose failure explains this one's: it then reads unknown and names them.
	DependsOn []string
	Profile   Profile
}

type gate struct {
	Info
	judge func(*look)
}

// All describes every gate, by code.
func All() []Info {
	out := make([]Info, 0, len(table))
	for _, g := range table {
		out = append(out, g.Info)
	}
	return out
}

// Describe finds a gate; ok is false for a name that is none.
func Describe(name string) (Info, bool) {
	g, ok := find(name)
	return g.Info, ok
}

// Remedy is what a gate advises where it fails. A verdict's own advice knows the
// cluster and can say more.
func Remedy(name string) string {
	g, ok := find(name)
	if !ok {
		return ""
	}
	l := &look{v: &View{}, round: &round{}} // nothing is known: only the advice is there
	g.judge(l)
	return l.todo.String()
}

func find(name string) (gate, bool) {
	g, ok := byName[name]
	return g, ok
}

func safety(name, code, title, fault string, judge func(*look), dependsOn ...string) gate {
	return gate{Info{Name: name, Code: code, Kind: Safety, Title: title, Fault: fault, DependsOn: dependsOn}, judge}
}

func availability(name, code, title, fault string, judge func(*look), dependsOn ...string) gate {
	return gate{Info{Name: name, Code: code, Kind: Availability, Title: title, Fault: fault, DependsOn: dependsOn}, judge}
}

// aboutBatch takes a gate whose fault has no subject, so that the status can name the nodes.
func aboutBatch(role string, g gate) gate {
	g.BatchFault, g.Fault = g.Fault, "A restarted "+role+" "+g.Fault
	return g
}

// ChecksRestartedNodes reports that the gate judges the nodes of a batch after their restart.
func ChecksRestartedNodes(name string) bool { return byName[name].BatchFault != "" }

// byName finds a row of the table: every gate is looked up in every round.
var byName = func() map[string]gate {
	out := make(map[string]gate, len(table))
	for _, g := range table {
		out[g.Name] = g
	}
	return out
}()

// table is every gate; each stands beside its judgement.
var table = []gate{
	clusterIDGate, oneDriverGate, inventoryGate, filesOursGate, flagGuardGate, notInISRGate, noReplicasGate, brokerGoneGate, unregisteredGate,

	brokersZKGate, holderBrokerGate, noMigrationGate, sameIBPGate, foldersFreeGate, controllersOffGate, preflightGate, preflightUseGate,
	nothingDeletingGate, noRevivedTopicGate,

	quorumFormedGate, controllersRegGate, metadataVersionGate, preMigrationGate, migrationFreshGate, controllerLoginsGate, topicIDsStoredGate, metadataFitsGate,

	brokersRegisteredGate, othersReadyGate, stateMigrationGate, holderKRaftGate, dualWriteGate, metadataWriteGate, parityGate,
	failoverSafeGate,

	noOtherDownGate, quorumHeadroomGate, isrWithoutGate, isrFullGate, noReassignGate, batchFileGate, settingsKnownGate, ownCommandGate, clientsServedGate, scramReplayGate, brokersHealthyGate, editsSafeGate,

	remoteLogsLoadedGate,
	runningGate, restartedGate, modeReachedGate, caughtUpGate, isrAsBeforeGate, electionsGate, noFatalGate, noControllerFaultGate, scramLoadedGate, settingsPlannedGate,
	settingsInForceGate, sameIdentityGate, preferredLedGate,

	allKRaftGate, idsEmptyGate, flagOnGate, ensembleGate, ensembleWholeGate, noOfflineGate, canaryHealthyGate, sameLeaderGate, brokersSteadyGate,
	isrWholeGate,

	drainedGate, zooKeeperConfigsGate, noKRaftBrokerGate, controllersDownGate, storesAgreeGate, followsGate,

	controllerFreeGate, someoneActsGate, migrationOursGate, oldKindsGate,

	applicationsGate, criticalApplicationsGate, noZKCommitsGate,

	rehearsedGate, soakWholeGate, drillPassedGate, wayBackGate, postMigrationGate, migrationStillGate, lostUnregisteredGate, flagOffGate,

	versionReachedGate, onBridgeGate, takenBy4Gate, featuresRaisedGate, zooKeeperUnusedGate, zooKeeperOffGate, releaseSecureGate, releaseSoundGate, noOldClientsGate,
}
