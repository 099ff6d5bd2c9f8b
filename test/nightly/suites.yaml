# The long test suites. `make suites` shows their state, and docs/development/testing.md
# explains them. Keep each suite under 40 minutes on two cores.
#
# Each suite is in one group. `covers` lists the areas and paths that the group is meant to prove:
# a directory, one with its subdirectories (/...), or a file pattern. A leading ! excludes a path.
#
# A suite has either `package` and `tests`, all of which must pass, or a shell command in `run`.
# A command that passes "$@" to go test lets the runner repeat single tests.
# `background` is for a command in virtual time, which runs beside the others at the lowest priority.

# A release needs one pass of every suite on a commit that includes this one.
candidate: 4e6b9062

areas:
  decisions:
    - internal/phases/...
    - internal/revert
    - internal/engine/commands
    - internal/engine/drill
    - internal/engine/orchestrate
    - internal/engine/permit
    - internal/kafka/cluster
    - internal/kafka/facts
    - internal/kafka/zksync
    - "!internal/phases/handover"
  effects:
    - internal/engine/driverlock
    - internal/engine/execute
    - internal/engine/nodectl
    - internal/engine/observe
    - "!internal/engine/execute/deliver.go"
  software:
    - internal/phases/upgrade
    - internal/phases/gates/gate_oldclients.go
    - internal/phases/gates/gate_release.go
    - internal/phases/gates/gate_software.go
    - internal/phases/planner/software.go
    - internal/*/*/upgrade.go
    - internal/engine/execute/install.go
    - internal/engine/observe/oldclients.go
    - internal/engine/observe/request_logger.go
    - internal/engine/*/requestlog.go

groups:
  - name: simulation
    tier: engine
    suites: [search, simulation, resilience]
    covers: [decisions, effects, internal/engine/fleet, internal/engine/status/..., internal/rehearse/simcluster/..., internal/engine/orchestrate/search*_test.go, test/resilience/*_test.go]

  - name: faults
    tier: engine
    suites: [revert, faults, harm, outages, acks-one]
    covers: [decisions, effects, "!software", internal/datadir/journal, internal/engine/status/detect*, internal/kafka/canary, internal/kafka/kraftlog, internal/server/notify, internal/zkread, deploy/prometheus]

  - name: service
    tier: engine
    suites: [race, secrets, browser]
    covers: [decisions, effects, "!software", internal/base/sanitize, internal/config/secrets, internal/engine/status/..., internal/history/..., internal/rehearse/demo, internal/server/..., web/...]

  - name: operations
    tier: area
    suites: [migration, small-clusters, members, applications, ecosystem, disks, adaptive, full-sync, churn, reload, standby, fleet, handover]
    covers:
      - cmd/migrator
      - "!cmd/migrator/quorum*"
      - docs/ci
      - internal/config
      - internal/datadir/...
      - internal/engine/dryrun
      - internal/engine/nodectl/start_guard.go
      - internal/engine/execute/znode_states.go
      - internal/engine/fleet
      - internal/engine/orchestrate/reload.go
      - internal/kafka/churn
      - internal/kafka/kafkaadmin
      - internal/kafka/traffic
      - internal/kafka/zksync
      - internal/phases/emptied.go
      - internal/phases/gates/emptied.go
      - internal/phases/gates/sync.go
      - internal/phases/handover
      - internal/phases/planner/adaptive.go
      - internal/phases/restartorder
      - internal/phases/soak*
      - internal/rehearse
      - internal/server/service
      - internal/*/member.go
      - internal/*/*/*member*
      - internal/*/person.go
      - internal/*/*/person.go

  - name: preflight
    tier: area
    suites: [configs, remedies, adoption, components]
    covers: [internal/*/adopt*, internal/*/*/adopt*, internal/phases/planner/corrections.go, internal/preflight/..., internal/config/..., internal/configgen, internal/kafka/configdef, internal/kafka/kafkaread, internal/phases/gates/gate_preflight.go, internal/rehearse/lab/..., internal/zkread/...]

  - name: quorum
    tier: area
    suites: [quorum, quorum-matrix]
    covers: [internal/quorum/..., internal/recovery/..., internal/engine/nodectl, internal/engine/observe/quorum.go, internal/kafka/kafkaadmin, internal/kafka/kraftlog/..., cmd/migrator/quorum*]

  - name: logins
    tier: area
    suites: [security, logins, sasl]
    covers: [internal/remote/connect/..., internal/remote/startcheck, internal/config/secrets, internal/configgen, internal/kafka/jaas, internal/phases/planner/interbroker.go, internal/zkread/zkconnect, internal/zkread/zkwire, internal/*/*/*logins.go, internal/*/*/*scram.go]

  - name: upgrades
    tier: area
    suites: [upgrades, releases, old-clusters]
    covers: [software, internal/engine/execute/startcheck.go, internal/kafka/configdef, internal/kafka/release, internal/phases/gates/gate_identity.go, internal/phases/planner/conflict.go, internal/remote/startcheck, internal/*/*/*topicids.go, docs/journey.md]

  - name: hosts
    tier: area
    suites: [hosts, layouts, access]
    covers: [internal/remote, "!internal/remote/pod.go", internal/remote/noderead, internal/remote/ssh*, internal/engine/execute/commanded.go, internal/engine/nodectl/command.go, internal/engine/nodectl/nodectl.go, internal/engine/execute/node.go, internal/engine/*/reboot*, internal/preflight/draft, internal/preflight/hostsetup, internal/preflight/privileges, internal/preflight/survey, internal/kafka/monitoring, internal/*/*/monitoring.go]

  - name: containers
    tier: area
    suites: [containers, compose, container-remedies, trials, kubernetes, kubernetes-variables]
    covers:
      - cmd/migrator/deliver.go
      - cmd/migrator/export_helm.go
      - cmd/migrator/pod.go
      - deploy/kubernetes
      - docs/examples/...
      - internal/engine/nodectl/start_guard.go
      - internal/phases/handover
      - internal/preflight/*/container*
      - internal/preflight/draft/pods.go
      - internal/preflight/findings/entrypoints.go
      - internal/remote/deliver
      - internal/remote/kube
      - internal/remote/pod.go
      - internal/remote/trial
      - internal/remote/wrapper.go
      - internal/*/*/deliver*.go

  - name: packages
    tier: release
    suites: [packages, package-upgrade, platforms, install, examples]
    covers: [deploy/package, Containerfile, Makefile, .github/workflows, docs/ci, internal/base/buildinfo, internal/server/serving, internal/*/*/*_darwin.go, test/ci, test/testcmd]

  - name: size
    tier: release
    suites: [large-metadata, client-impact, load-budget, wide]
    covers: [internal/engine/observe, internal/kafka/kafkaread, internal/phases/planner/estimate.go, internal/zkread, test/wide/*_test.go, test/simnodes, test/simwire]

  - name: fuzz
    tier: release
    suites: [fuzz]
    covers:
      - internal/base/sanitize
      - internal/config
      - internal/configgen
      - internal/kafka/canary
      - internal/kafka/kraftlog
      - internal/preflight/findings
      - internal/remote/connect
      - internal/remote/noderead
      - internal/zkread/zkconnect
      - internal/zkread/zkwire
      - internal/zkread/znodebackup
      - test/nightly/fuzz.sh

suites:
  - name: hosts
    prepare: sh test/hosts/install.sh
    package: test/hosts
    tests:
      - TestHosts_MigrateAndRevert
      - TestHosts_SurviveFaults
      - TestHosts_RestoreABrokerThatExits
      - TestInit_DiscoversHostConfig
      - TestSecured_SCRAMFromThePackageToTheEnd
      - TestSecured_MutualTLSFromThePackageToTheEnd

  - name: layouts
    prepare: sh test/hosts/install.sh && make promtool
    package: test/hosts
    tests:
      - TestInit_ControllersStartInPopularLayouts
      - TestUnitCheck_AgreesWithSystemd
      - TestSystemd_DependenciesAreNamedBeforeTheStop
      - TestSudo_PreflightAgreesWithSudo
      - TestSudo_TheRulesLiftTheStartLimit
      - TestPrivileges_TheDocumentedOnesSuffice
      - TestStartupHazards_KeepTheBrokerRunning
      - TestKafkaAlerts_FireInEveryPhase

  - name: containers
    prepare: sh test/hosts/install.sh
    package: test/hosts
    tests:
      - TestContainers_MigrateRevert
      - TestControllers_Colocated
      - TestHosts_RecoverLostQuorum

  - name: compose
    prepare: sh test/hosts/install.sh
    package: test/hosts
    tests:
      - TestCompose_ForwardRevertAndFinalize
      - TestCompose_BitnamiWithAliasesAndSASL

  - name: trials
    prepare: sh test/hosts/install.sh
    package: test/hosts
    tests:
      - TestTrialPods_InAGovernedNamespace
      - TestTrialContainers_OfAHardenedService

  - name: kubernetes
    prepare: sh test/hosts/install.sh
    package: test/hosts
    tests:
      - TestKubernetes_OlderChartPassesItsTrials
      - TestKubernetes_FileChartWithEvictions

  - name: kubernetes-variables
    prepare: sh test/hosts/install.sh
    package: test/hosts
    tests:
      - TestKubernetes_VariablesChartWithEvictions
      - TestKafkaAlerts_PodsInheritTheSidecar

  - name: packages
    prepare: sh test/hosts/install.sh
    package: test/hosts
    tests:
      - TestDeb_Lifecycle
      - TestDeb_MigratesLocalNodes
      - TestUnit_RestartsAfterCrash
      - TestRPM_Lifecycle
      - TestImage_Serves

  - name: package-upgrade
    prepare: sh test/hosts/install.sh
    package: test/hosts
    tests:
      - TestDeb_UpgradesAServiceInTheMiddleOfASoak
      - TestDeb_UpgradesAServiceInTheMiddleOfHybrid
      - TestDeb_UpgradesAServiceInTheMiddleOfLoad
      - TestDeb_UpgradesAServiceWhileTheTakeoverIsOnHold

  - name: platforms
    prepare: sh test/nightly/tools.sh qemu-aarch64:qemu-user
    package: test/lab
    tests:
      - TestPlatform_Arm64PackageMigratesUnderEmulation
      - TestPlatform_MacOSBinariesBuild

  - name: upgrades
    package: test/lab
    tests:
      - TestUpgrade_ExpressToKafka4
      - TestUpgrade_DocumentedRouteRevertsEachPlan
      - TestUpgrade_ExpressFrom36RevertsEachPlan
      - TestUpgrade_From38WithAnOldProtocol
      - TestUpgrade_SecuredCluster
      - TestUpgrade_AfterFinalizeWithZooKeeperOff
      - TestAnOlderReleaseIsRefusedAndMigratesOnceItRuns39
      - TestFirstRelease_RollingRestartsResume
      - TestOldClients_ABusyProducerCannotFillTheLogDisk

  - name: releases
    package: test/lab
    tests:
      - TestOldRelease_24OnJava8ReachesTheNewest
      - TestOldRelease_28OverSSHWithOldMessageFormats
      - TestOldRelease_34ReachesTheNewest
      - TestOldRelease_EachPassesPreflight
      - TestStartCheck_NamesEachFaultBeforeANodeIsStopped
      - TestUpgradeHolds_EachHasAWayOn

  - name: old-clusters
    package: test/lab
    tests:
      - TestOldCluster_TheTableOfChangesMatchesTheJARs
      - TestOldCluster_28KeepsItsAddressesAndTopicIDs
      - TestCanary_WritesWhereTheDefaultFormatRejectsIdempotence
      - TestOldCluster_APlanOfAnEarlierReleaseIsOfferedAgain
      - TestRestart_ANewAddressHoldsTheRollAfterOneBroker
      - TestZooKeeperUpgrade_From34AsTheManualDescribes

  - name: adoption
    package: test/lab
    tests:
      - TestAdopt_SingleControllerFinishes
      - TestAdopt_StalledLoadFinishes
      - TestAdopt_FailedBrokerReverts
      - TestAdopt_UnsecurableQuorumReverts
      - TestAdopt_HalfARollbackIsCompleted
      - TestInit_ListsTheNodesOfABegunMigration

  - name: small-clusters
    package: test/lab
    tests:
      - TestSmallCluster_RevertsAndFinalizesWithoutAnAlert
      - TestSmallCluster_RevertStartsTheOnlyBroker

  - name: remedies
    package: test/lab
    tests:
      - TestRemedies_ForPartitionStatesDoNoHarm
      - TestRemedies_ForTopicZnodesDoNoHarm
      - TestRemedies_ForControllerZnodesDoNoHarm
      - TestRemedies_ForLogDirectoriesDoNoHarm
      - TestRemedies_ForLostBrokersAndDisksDoNoHarm
      - TestRemedies_ForConfigZnodesDoNoHarm
      - TestRemedies_ForCredentialsAndACLsDoNoHarm
      - TestRemedies_ForAQuorumThatCannotMigrateDoNoHarm
      - TestRemedies_ForAFrozenISRWithoutServerLogs

  - name: container-remedies
    prepare: sh test/hosts/install.sh
    package: test/hosts
    tests:
      - TestRemedies_ForDataInAContainerDoNoHarm

  - name: quorum
    package: test/lab
    tests:
      - TestQuorum_RecoversFromABrokerDespiteKills
      - TestQuorum_ReportsLostMetadataRecords
      - TestQuorum_RecoversWithoutControllerDisks
      - TestQuorum_RecoversCombinedNodes
      - TestQuorum_RecoversInteractivelyWithSASL
      - TestQuorum_ReusesIDsOnNewHosts
      - TestQuorum_RecoversWithMutualTLS
      - TestQuorumStatus_NamesWhyAControllerDoesNotStart
      - TestQuorumStatus_SeesBrokersCutOffFromTheLeader
      - TestQuorumReturn_BrokersOfTheLostSiteLoseNothing
      - TestQuorum_NoRecoveryForTransientFailures
      - TestQuorumRestart_KillsAHungController
      - TestQuorumInspect_AgreesWithKafka
      - TestQuorum_RecoversLargeMetadata
      - TestQuorum_RecoversDuringMigration
      - TestQuorumReplace_StaticThenDynamic
      - TestQuorumReplace_InAMigration
      - TestQuorumAbort_AfterTheSeedDies
      - TestQuorum_LostSiteElectsASecondLeader
      - TestQuorum_RecoversTopicsAfterAWipe
      - TestQuorum_RecoversAfterAVoterListEdit
      - TestQuorumPage_FollowsAClusterWithoutZooKeeper

  - name: quorum-matrix
    package: test/lab
    tests:
      - TestQuorum_Matrix

  - name: revert
    package: test/lab
    tests:
      - TestRevertFromLoadAndFromDualWrite
      - TestServiceDiesAtEveryKindOfBoundary
      - TestRevertBeforeTheCopy
      - TestRevertFromACopyThatFailed
      - TestRevertBesideABrokerThatDiesAtItsStart
      - TestRevertFromHybridAfterElectionsWhileTheServiceIsKilled
      - TestRevertAfterAFlagWasTakenAwayAndAfterTheDataFolderIsLost
      - TestAWayBackWhereABrokerFreezesItsISR
      - TestRevert_TwoFrozenISRsNeedAnOverrideAndLoseNothing
      - TestRevert_AFrozenISRBesideALostBroker
      - TestPreflight_ReportsRevertBlockers
      - TestForwardAndBackWithABrokerLostForGood
      - TestRevert_IncludesAReturnedAndANewBroker
      - TestOverrides_EndBeforeARevertThatABrokerMisses
      - TestRevert_WithMountPointsAndKilledBrokers
      - TestTheEdgeOfTheEpochMargin
      - TestRevert_ABrokerRejoinsAlthoughStateVersionsAreAhead

  - name: faults
    package: test/lab
    tests:
      - TestEarlyRevert_KeepsTopicsCreatedAfterALateMetadataMigration
      - TestExitCodes_CommandsThatFailAfterTheirEffectBlockNothing
      - TestInterruptedStop_LeavesTheClusterAvailable
      - TestMissedDeletion_LeavesNoPartitionForTheGates
      - TestScramReplay_NoRemainingLoginFailsAfterADeletion
      - TestScramReplay_PredictsEveryLossOfKafkasDelta
      - TestSeededFaults_MigrationAndRevertLoseNothing

  - name: harm
    package: test/lab
    tests:
      - TestAccept_RejectsAPasswordThatLocksOutRunningNodes
      - TestCompare_KeepsAUserThatWasCreatedInZooKeeper
      - TestLongConfigValue_BlocksPreflightAndTheTakeover
      - TestLongConfigValue_StatusQuotesKafkasError
      - TestOutcomes_ABrokerWithoutLoginsIsCriticalAndGetsNoLeaders
      - TestOutcomes_ARevokedACLThatBrokersStillEnforceIsCritical
      - TestOutcomes_BrokersThatCannotLogInToTheControllerAreCritical
      - TestOutcomes_TopicsThatNoBrokerReceivedAreCriticalAndRepaired
      - TestTieredStorage_ABrokerWhoseManagerFailsGetsNoLeaders
      - TestLoad_RestartsARestoredControllerFirst
      - TestAdopt_KeepsConfigsThatOnlyZooKeeperHas
      - TestHybrid_KeepsRecordsOfARetentionThatOnlyZooKeeperHas
      - TestTokens_ChangesReachZooKeeperModeBrokers
      - TestQuote_AuthorizerThatIsNeverReady
      - TestQuote_NoAuthOfTheActiveController
      - TestQuote_TheFailedDiskOfABrokerThatExits
      - TestRestart_NamesThePartitionsThatAnAcceptedMinISRAffects
      - TestRetry_ContinuesARevertWhoseControllersStoppedLate
      - TestRevert_WaitsUntilAKRaftOnlyTopicConfigIsRemoved
      - TestRevert_WithoutAJournalKeepsAnAcceptedRetention
      - TestScramReplay_ABrokerFromZooKeeperModeKeepsItsLogins
      - TestSeededChanges_NoHarmIsCausedOrUnseen

  - name: security
    package: test/lab
    tests:
      - TestSecuredClustersThereAndBack
      - TestTLSBetweenAllWithDeniedClients

  - name: logins
    package: test/lab
    tests:
      - TestHostPrincipals_ControllersProveTheirOwnLoginsBeforeLoad
      - TestControllerIdentity_CertificatesAreReadBeforeTheFirstStart
      - TestControllerIdentity_UnreadKeystoreIsUnknownAndAStallIsExplained
      - TestControllerIdentity_ZooKeeperKeepsThePrincipalsHost
      - TestClientCorpus_ConnectsWhereverJavaDoes
      - TestCustomAuthorizer_ChangesItsClassWithTheMode
      - TestKerberos_PreflightPassesFromATrustedRealm
      - TestKerberos_PreflightPassesAndNamesAWrongPrincipal
      - TestMutualTLS_PreflightPassesOnlyWithAClientCertificate

  - name: sasl
    package: test/lab
    tests:
      - TestKerberos_ForwardRevertAndFinalizeThroughAKDCOutage
      - TestOAuth_ForwardRevertAndFinalize
      - TestInit_DerivedKerberosAndOAuthLoginsReachDualWrite

  - name: handover
    prepare: sh test/nightly/tools.sh ansible-playbook:ansible-core hiera:hiera
    package: test/lab
    tests:
      - TestHandOver_TheLastThawWaitsForCurrentTemplates

  - name: access
    package: test/lab
    tests:
      - TestARightLostUntilTheStepBlocks
      - TestPreflightSeesTheCertificatesOfBrokers
      - TestOverSSH
      - TestOverSSHWithLinksThatBreak
      - TestBehindAWrapper
      - TestEveryWayInOneCluster
      - TestLogsByCommand

  - name: outages
    package: test/lab
    tests:
      - TestOnCall_OutagesAreReportedAndResolved
      - TestAlarms
      - TestServiceKilledInTheMiddleOfRolls
      - TestDataDirectoryCopy_NeverDrivesBesideOrAfterTheOriginal
      - TestPreflightNamesEachFaultOfAFile
      - TestAMigrationBegunByHandAndStuckIsExplained
      - TestStandby_RestartsTheStoppedBrokerAndKeepsTheSoak

  - name: members
    package: test/lab
    tests:
      - TestAccept_EditsSurviveARestartAndARevert
      - TestRestart_RestoresABrokerWhoseEditNamesAMissingClass
      - TestMembers_AddReplaceAndRemoveInEveryPhase
      - TestTenants_ChangesAndDeletionsInEveryPhase

  - name: acks-one
    prepare: sh test/nightly/tools.sh kcat:kcat
    package: test/lab
    tests:
      - TestAcksOne_HybridLosesNoMoreThanLoad
      - TestProtectedStop_ServiceIsKilledAtEachStep

  - name: ecosystem
    package: test/lab
    tests:
      - TestEcosystem_ConnectMirrorMakerTieredTopicsAndTokensLoseNothing

  - name: applications
    prepare: sh test/nightly/tools.sh kcat:kcat
    package: test/lab
    tests:
      - TestApplications_KeepWorkingAndAHangIsNamed
      - TestApplications_AThousandGroupsAreReadFromADistantOldBroker
      - TestApplications_ADeniedGroupIsCounted

  - name: disks
    package: test/lab
    tests:
      - TestDisks_ARevertWaitsForTheDataOfTheLastInSyncReplica
      - TestDisks_SlowLogLoadingOutlastsTheStepTimeout

  - name: large-metadata
    package: test/lab
    tests:
      - TestLargeMetadata_MigratesDrillsComparesAndReverts

  - name: client-impact
    package: test/lab
    tests:
      - TestClientImpact_ComparedWithTheDocumentedProcedure

  - name: load-budget
    package: test/lab
    tests:
      - TestEstimate_OfASlowStartComesFromTheServerLog
      - TestLoadBudget_HoldsDuringARestartAt200000Partitions

  - name: adaptive
    package: test/lab
    tests:
      - TestAdaptive_TwelveBrokersAgainstOneAtATime

  - name: full-sync
    package: test/lab
    tests:
      - TestFullSync_MeetsAServiceRestartAndANewTopic
      - TestMissingState_AfterAControllerCrashNoLongerFailsEveryFullSync

  - name: reload
    package: test/lab
    tests:
      - TestReload_OtherZooKeeperServers
      - TestReload_RotatedCertificateAuthority
      - TestReload_RotatedKeytab
      - TestReload_RotatedPassword

  - name: standby
    package: test/lab
    tests:
      - TestStandby_ReplacesAServiceThatCannotAct

  - name: configs
    package: test/lab
    tests:
      - TestOriginalFilesInEveryMode
      - TestKafkaTakesEveryRenderedFile
      - TestRender_KafkaAcceptsEveryMode
      - TestRetention_OldRecordsSurviveMigration
      - TestCreateTopics_UsesTheBrokersTopicDefaults
      - TestClientMetrics_SubscriptionBlocksUntilDeleted
      - TestPreflight_BlocksFatalDynamicConfigs
      - TestControllerFault_UnparsableConfigValue
      - TestADoubleOfABackupIsMigrated
      - TestTheSimulatorGivesTheVerdictsOfARealCluster

  - name: migration
    package: test/lab
    tests:
      - TestForwardByRacks
      - TestAPersonLoadsByHand
      - TestAPersonMigratesByHand
      - TestAPersonMigratesByHandToTheEnd
      - TestIdleMigration_LimitsRequestRate
      - TestHold_LeavesAWorkingZooKeeperCluster
      - TestChanges_AreKafkasOwnOrInTheTable
      - TestRehearse_ApprovesTheRepairsOfTheProcedureDocumented
      - TestZooKeeperClients_APartialListIsAnError
      - TestZooKeeperRestore_FromAnOlderCopyIsNamed
      - TestLoad_ALostISRChangeAsksForTheLeadersRestart
      - TestTheJobsScriptRehearses
      - TestTheJobsScriptRehearsesTheWholeProcedure

  - name: churn
    package: test/lab
    tests:
      - TestCatchUp_ABrokerThatIsGainingIsNotTimedOut
      - TestChurn_ARehearsalOnStagingVerifiesAndCleansUp
      - TestChurn_ForwardRevertForwardAndFinalize
      - TestMissingState_OfATopicCreatedDuringTheTakeoverIsCreated
      - TestSoak_FinishesUnderChurnAndRestartsAndFindsAnEditedZnode
      - TestTokens_AreComparedAndDeniedProbesDoNotBlock

  - name: components
    package: test/lab
    tests:
      - TestBadDays
      - TestCanary
      - TestCluster
      - TestAKilledOwnerLeavesNothing
      - TestClosingAClusterLeavesNothing
      - TestInitAndPreflightOfAReadyCluster
      - TestMetadataLogFromOutside
      - TestACompleteRoundOfAClusterInInitial
      - TestPreflightNamesEachFault
      - TestImmutableFile_BlocksPreflightAndTheStop
      - TestZooKeeperReads
      - TestConfigTables_MatchKafka
      - TestLeaderSkew_MatchesKafkasPlacer

  - name: secrets
    package: test/lab
    tests:
      - TestNoneOfTwentySecretsIsEverShown

  - name: browser
    package: test/browser
    tests:
      - TestDashboard_MigratesRevertsAndFinalizes
      - TestPages_AreAccessibleInBothThemes
      - TestTenWindowsStayLive
      - TestFleet_ReachesDualWriteInWavesAndPausesWithOneClick
      - TestDemo_EachSuggestionOfTheTourWorks
      - TestForms_KeepTheirValuesAndMeanWhatTheyShowed
      - TestOverrideForm_IsRejectedAfterASecondFault
      - TestPause_InTheSoakOffersResume
      - TestBanner_LeadsToRestoreAndAbandonAsksForAReason
      - TestBanner_LeadsToTheOverrideOfAStoppedApplication
      - TestEdits_GetTheirOwnFilesAndCancelAScheduleVisibly

  - name: fleet
    package: test/lab
    tests:
      - TestFleet_ReportsAStoppedBrokerOnceAndPausesARoll

  - name: install
    package: test/install
    tests:
      - TestPackages
      - TestRevision_IncreasesWithEachCommit
      - TestInstall_IsSelfContained

  - name: simulation
    background: true
    run: GOGC=400 SIM_SWEEP=1 SIM_N=3000 "$GO" test -vet=off -count=1 -timeout 6h -skip TestSearch "$@" ./internal/engine/orchestrate

  - name: search
    background: true
    run: GOGC=400 "$GO" test -vet=off -count=1 -timeout 6h -run TestSearch "$@" ./internal/engine/orchestrate

  - name: resilience
    background: true
    run: '"$GO" test -vet=off -count=1 -timeout 6h -run FactsUnknown "$@" ./test/resilience'

  - name: wide
    run: '"$GO" test -vet=off -count=1 -timeout 80m "$@" ./test/wide'

  - name: race
    prepare: sh test/nightly/tools.sh "gcc:gcc libc6-dev"
    run: GOGC=400 MIGRATOR_NIGHTLY= CGO_ENABLED=1 "$GO" test -vet=off -count=1 -short -race -timeout 80m "$@" $("$GO" list ./... | grep -v /test/lab)

  - name: fuzz
    run: sh test/nightly/fuzz.sh

  - name: examples
    prepare: sh test/nightly/tools.sh pip3:python3-pip
    run: sh test/ci/lint.sh && "$GO" test -vet=off -count=1 -timeout 30m "$@" ./test/ci
