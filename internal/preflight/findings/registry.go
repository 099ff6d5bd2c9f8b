package findings

import (
	"cmp"
	"slices"
)

// row is a line of the registry with its check.
type row struct {
	Row
	check func(*look)
}

// All is the registry, by code.
func All() []Row {
	rows := table()
	out := make([]Row, 0, len(rows))
	for _, r := range rows {
		out = append(out, r.Row)
	}
	return out
}

// table is every finding; each stands beside its check. MIG2xx are seen in ZooKeeper
// and over Kafka's protocol, MIG3xx in files and on machines, MIG4xx in connections
// and tools. MIG001 to MIG199 are gates.
func table() []row {
	rows := slices.Concat(
		about("Cluster and brokers",
			unreadableTree, migrationNull, migrationLeftOver, clusterIDBroken, otherCluster, unqueriedBrokers, noController, kraftHolder, noEpoch, brokenProducerIDs,
			brokenFeatures, refusedWrites,
			differingVersions, oldVersions, foldersAtOldVersion, offlineFolders, otherRelease, faultyRelease, olderPatch, otherThanFile, staleFile,
			unavailableInRoll,
			uncorrectedConfigs, anonymousSuperUsers, singleController, newSingleController,
		),
		about("Topics and partitions",
			brokenTopics, topicsWithoutID, sharedTopicIDs, brokenAssignments, missingStates, offlinePartitions, shortISR, illegalNames, namesWithSpaces, collidingNames,
			ghosts, movesInFlight, oldMove, oldElection, pendingDeletions, strayMarks, leftoverThrottles, slowTopicConfigs, loweredBrokerConfigs,
		),
		about("Dynamic configs, quotas and users",
			sharedIDs, oddBrokerConfigs, strangersConfigs, dynamicOverrides, dynamicSecrets, passwordsWithoutSecret, clearPasswords, dynamicPlaceholders,
			dynamicObstacles,
			unreadConfigs, wrongConfigs, orphanedConfigs, unreadableValues, oversizedValues, piledUp, longMigration, slowLeaderChanges,
			brokenQuotas, undecodableNames, oddNames, brokenCredentials, scramUsers, strangeChildren,
		),
		about("ACLs, logins and certificates",
			brokenRules, ignoredRules, rulesWithoutAuthorizer, authorizerWithoutStore, delegationTokens, tokensWithoutKey,
			authorizersThatCannot, foreignAuthorizers, authorizersDisagree, aclsElsewhere, noSuperUsers, oddSuperUsers, encoderSecretsDisagree, tokenKeysDisagree,
			principalBuilders, policies, scramControllers, outsideLogins, otherZooKeeperLogin, keylessControllers, missingControllerFiles, noLogin, noSuperUserOfControllers,
			missingRights, untoldPrincipal, tlsLimits, failingLogins, missingCredentials, weakControllerListener,
			endedCertificates, endingCertificates, failedHandshakes, otherNames, untrustedCertificates, untoldCertificates,
		),
		about("Properties files and listeners",
			unreachedMachines, unreadableFiles, idsDiffer, generatedIDs, foldersWithoutMeta, formattedFolders, foreignFolders, sharedDirectoryIDs, byteOrderMarks,
			contradictions, misspeltKeys, flaglessControllers, otherControllers, earlyKRaft, otherTrees, otherServerNames, placeholders, providers,
			trailingBlanks, windowsLines, othersDisagree,
			contradictoryListeners, interBrokerDisagrees, takenListenerNames, takenPorts, advertisedLocalhost, controlPlanes, boundToLoopback, refusedValues,
			shorterSessions,
			refusedFiles, refusedRenderings, unreadFiles, unwritableFiles,
		),
		about("Storage and layout",
			twoWaysToSayFolders, foldersTwice, severalFolders, sharedFolders, oldMetadataLogs, leftMetadataLogs, strayFolders, startupHazards, partitionsWithoutID,
			controlledShutdownOff, unseenFolders, shortStops, overridden, fromEnvironment, missingLogs, smallHeaps, madeBySomethingElse, otherClocks, openFiles,
			crowdedHost, crowdedRack, otherRacks, unevenRacks, temporaryMetadata, sharedMetadata,
		),
		about("Hosts and deployment",
			commandsThatFail, unverifiedPermissions, wrongRunningCommand, stopBypassesManager, vanishingControllers, brokersNotEnabled, controllersNotEnabled, unmanagedControllers, stopKillsNeighbors,
			stopRestartsNeighbors, stopMissesNode, deniedReads, deniedWrites, untriedUses, failingUnits, untriedUnits, harmfulDependencies, latentDependencies, rejectedPods, unretainedVolumes,
			otherProcessFile, failingDelivery, deniedInKubernetes, unsuitableSets, automaticOwners, otherOwners, failingEntrypoints, lostStorage,
		),
		about("ZooKeeper and monitoring",
			brokenWays, untriedWays, foreignClients, foreignZnodes, offsetsInZooKeeper, earlierOffsetsInZooKeeper, oldEnsemble, evenEnsemble, severalEnsembles, sickMembers, changedSemantics, losesEffect,
			unmonitoredControllers, movingMetrics,
		),
		about("Kafka upgrades",
			missingSoftware, unprovenSoftware, sharedSoftware, oldFormats, differentOn4, ensembleTooOld, dataInSoftware, unusableRetireCommand,
			failingStarts, laterJava, uncheckedStarts, insecureRelease, defectiveRelease, unknownRelease, changesOf4, droppedByBridge, changedByBridge,
		),
	)
	slices.SortFunc(rows, func(a, b row) int { return cmp.Compare(a.Code, b.Code) })
	return rows
}

func about(subject string, rows ...row) []row {
	for i := range rows {
		rows[i].Subject = subject
	}
	return rows
}
