# The long test suites. `make suites` shows their state, and docs/development/testing.md
# explains them. Keep each suite under 40 minutes on two cores.
#
# A suite has either `package` and `tests`, all of which must pass, or a shell command in `run`.
# `background` is for a command in virtual time, which runs beside the others at the lowest priority.
# `covers` lists areas and paths. A directory includes its testdata, and with /... its subdirectories.

areas:
  engine:
    - internal/phases/...
    - internal/engine/drill
    - internal/engine/execute
    - internal/engine/observe
    - internal/engine/orchestrate
    - internal/engine/permit
    - internal/kafka/cluster
    - internal/kafka/facts
    - internal/kafka/zksync
  remote: [internal/remote, internal/remote/noderead, internal/remote/sshlink, internal/remote/sshtest]
  kubernetes: [internal/remote, internal/remote/kube, internal/remote/deliver, internal/engine/execute, internal/phases/handover, deploy/kubernetes, docs/examples]
  quorum: [internal/quorum/..., internal/engine/recoveryrun, internal/kafka/kraftlog/...]

suites:
  - name: hosts
    covers: [remote, internal/engine/execute, internal/preflight/draft, internal/preflight/survey]
    prepare: sh test/hosts/install.sh
    package: test/hosts
    tests:
      - TestHosts_MigrateAndRevert
      - TestHosts_SurviveFaults
      - TestInit_DiscoversHostConfig

  - name: containers
    covers: [remote, quorum, docs/examples]
    prepare: sh test/hosts/install.sh
    package: test/hosts
    tests:
      - TestContainers_MigrateRevert
      - TestControllers_Colocated
      - TestHosts_RecoverLostQuorum

  - name: compose
    covers: [internal/remote/deliver, internal/configgen, internal/engine/execute, docs/examples/compose]
    prepare: sh test/hosts/install.sh
    package: test/hosts
    tests:
      - TestCompose_ForwardRevertAndFinalize
      - TestCompose_BitnamiWithAliasesAndSASL

  - name: kubernetes
    covers: [kubernetes]
    prepare: sh test/hosts/install.sh
    package: test/hosts
    tests:
      - TestKubernetes_OlderChartPassesItsTrials
      - TestKubernetes_FileChartWithEvictions

  - name: kubernetes-variables
    covers: [kubernetes]
    prepare: sh test/hosts/install.sh
    package: test/hosts
    tests:
      - TestKubernetes_VariablesChartWithEvictions

  - name: packages
    covers: [deploy/package, Containerfile, internal/base/buildinfo, internal/server/serving]
    prepare: sh test/hosts/install.sh
    package: test/hosts
    tests:
      - TestDeb_Lifecycle
      - TestDeb_MigratesLocalNodes
      - TestUnit_RestartsAfterCrash
      - TestRPM_Lifecycle
      - TestImage_Serves

  - name: package-upgrade
    covers: [engine, deploy/package, internal/base/buildinfo, internal/datadir/journal, internal/server/service, cmd/migrator/unfilled.yaml, test/testcmd]
    prepare: sh test/hosts/install.sh
    package: test/hosts
    tests:
      - TestDeb_UpgradesAServiceInTheMiddleOfASoak

  - name: platforms
    covers: [deploy/package, Makefile, cmd/migrator, internal/remote, internal/datadir/..., internal/rehearse/lab, test/testcmd]
    prepare: sh test/nightly/tools.sh qemu-aarch64:qemu-user
    package: test/lab
    tests:
      - TestPlatform_Arm64PackageMigratesUnderEmulation
      - TestPlatform_MacOSBinariesBuild

  - name: upgrades
    covers: [internal/phases/upgrade, internal/phases/planner, internal/kafka/release, internal/kafka/configdef, internal/kafka/kafkaadmin, internal/engine/execute, test/testcmd]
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

  - name: releases
    covers: [internal/phases/upgrade, internal/kafka/release, internal/kafka/configdef, internal/remote/startcheck]
    package: test/lab
    tests:
      - TestOldRelease_24OnJava8ReachesTheNewest
      - TestOldRelease_28OverSSHWithOldMessageFormats
      - TestOldRelease_34ReachesTheNewest
      - TestOldRelease_EachPassesPreflight
      - TestStartCheck_NamesEachFaultBeforeANodeIsStopped
      - TestUpgradeHolds_EachHasAWayOn

  - name: old-clusters
    covers: [engine, internal/configgen, internal/kafka/configdef, internal/preflight/findings, docs/zookeeper-upgrade.md, test/testcmd]
    package: test/lab
    tests:
      - TestOldCluster_TheTableOfChangesMatchesTheJARs
      - TestOldCluster_28KeepsItsAddressesAndTopicIDs
      - TestOldCluster_APlanOfAnEarlierReleaseContinues
      - TestRestart_ANewAddressHoldsTheRollAfterOneBroker
      - TestZooKeeperUpgrade_From34AsTheManualDescribes

  - name: remedies
    covers: [internal/preflight/findings]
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

  - name: container-remedies
    covers: [internal/preflight/findings, internal/remote/deliver]
    prepare: sh test/hosts/install.sh
    package: test/hosts
    tests:
      - TestRemedies_ForDataInAContainerDoNoHarm

  - name: quorum
    covers: [quorum, internal/kafka/kafkaread, internal/kafka/kafkaadmin]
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
    covers: [quorum]
    package: test/lab
    tests:
      - TestQuorum_Matrix

  - name: revert
    covers: [engine, internal/revert, internal/zkread, internal/kafka/kraftlog]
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
    covers: [engine, internal/revert, internal/kafka/canary, internal/kafka/churn]
    package: test/lab
    tests:
      - TestEarlyRevert_KeepsTopicsCreatedAfterALateMetadataMigration
      - TestInterruptedStop_LeavesTheClusterAvailable
      - TestMissedDeletion_LeavesNoPartitionForTheGates
      - TestScramLoaded_StopsTheRollAtABrokerThatLostItsCredentials
      - TestSeededFaults_MigrationAndRevertLoseNothing

  - name: security
    covers: [internal/remote/connect/..., internal/zkread/zkconnect, internal/zkread/zkwire, internal/configgen, internal/config/secrets]
    package: test/lab
    tests:
      - TestSecuredClustersThereAndBack
      - TestTLSBetweenAllWithDeniedClients

  - name: logins
    covers: [internal/remote/connect/..., internal/config/..., internal/configgen, internal/kafka/jaas, internal/remote/startcheck]
    package: test/lab
    tests:
      - TestHostPrincipals_ControllersProveTheirOwnLoginsBeforeLoad
      - TestClientCorpus_ConnectsWhereverJavaDoes
      - TestCustomAuthorizer_ChangesItsClassWithTheMode

  - name: sasl
    covers: [internal/remote/connect/..., internal/zkread/zkconnect, internal/config/secrets, internal/remote/startcheck]
    package: test/lab
    tests:
      - TestKerberos_ForwardRevertAndFinalizeThroughAKDCOutage
      - TestOAuth_ForwardRevertAndFinalize

  - name: handover
    covers: [internal/phases/handover, internal/engine/dryrun, internal/remote/deliver, docs/examples]
    prepare: sh test/nightly/tools.sh ansible-playbook:ansible-core hiera:hiera
    package: test/lab
    tests:
      - TestHandOver_TheLastThawWaitsForCurrentTemplates

  - name: access
    covers: [remote, internal/preflight/survey]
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
    covers: [engine, internal/revert, internal/engine/status/..., internal/datadir/..., internal/server/..., deploy/prometheus, test/testcmd]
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
    covers: [engine, internal/revert, internal/configgen, internal/kafka/kafkaadmin, internal/server/service]
    package: test/lab
    tests:
      - TestMembers_AddReplaceAndRemoveInEveryPhase

  - name: disks
    covers: [engine, internal/revert, internal/remote/noderead]
    package: test/lab
    tests:
      - TestDisks_ARevertWaitsForTheDataOfTheLastInSyncReplica
      - TestDisks_SlowLogLoadingOutlastsTheStepTimeout

  - name: large-metadata
    covers: [engine, internal/revert, internal/zkread]
    package: test/lab
    tests:
      - TestLargeMetadata_MigratesDrillsComparesAndReverts

  - name: load-budget
    covers: [internal/engine/observe, internal/engine/orchestrate, internal/kafka/canary, internal/kafka/kafkaread, internal/zkread]
    package: test/lab
    tests:
      - TestLoadBudget_HoldsDuringARestartAt200000Partitions

  - name: adaptive
    covers: [engine, internal/revert, internal/kafka/canary, internal/kafka/kafkaadmin]
    package: test/lab
    tests:
      - TestAdaptive_TwelveBrokersAgainstOneAtATime

  - name: full-sync
    covers: [engine, internal/engine/status, internal/kafka/kraftlog]
    package: test/lab
    tests:
      - TestFullSync_MeetsAServiceRestartAndANewTopic
      - TestMissingState_AfterAControllerCrashNoLongerFailsEveryFullSync

  - name: reload
    covers: [internal/config/..., internal/remote/connect/..., internal/server/service, internal/zkread/zkconnect]
    package: test/lab
    tests:
      - TestReload_OtherZooKeeperServers
      - TestReload_RotatedCertificateAuthority
      - TestReload_RotatedKeytab
      - TestReload_RotatedPassword

  - name: standby
    covers: [internal/datadir/..., internal/server/service, internal/server/notify, internal/engine/orchestrate, internal/remote/noderead]
    package: test/lab
    tests:
      - TestStandby_ReplacesAServiceThatCannotAct

  - name: configs
    covers: [internal/config/..., internal/configgen, internal/preflight/..., internal/zkread/...]
    package: test/lab
    tests:
      - TestOriginalFilesInEveryMode
      - TestKafkaTakesEveryRenderedFile
      - TestRender_KafkaAcceptsEveryMode
      - TestRetention_OldRecordsSurviveMigration
      - TestClientMetrics_SubscriptionBlocksUntilDeleted
      - TestPreflight_BlocksFatalDynamicConfigs
      - TestControllerFault_UnparsableConfigValue
      - TestADoubleOfABackupIsMigrated
      - TestTheSimulatorGivesTheVerdictsOfARealCluster

  - name: migration
    covers: [engine, cmd/migrator, internal/rehearse, internal/rehearse/lab, internal/history/..., internal/kafka/canary, internal/kafka/kafkaread, docs/ci]
    package: test/lab
    tests:
      - TestForwardByRacks
      - TestAPersonLoadsByHand
      - TestAPersonMigratesByHand
      - TestAPersonMigratesByHandToTheEnd
      - TestIdleMigration_LimitsRequestRate
      - TestLoad_ALostISRChangeAsksForTheLeadersRestart
      - TestTheJobsScriptRehearses
      - TestTheJobsScriptRehearsesTheWholeProcedure

  - name: churn
    covers: [internal/kafka/churn, internal/kafka/kraftlog, internal/phases/gates, internal/engine/observe, internal/zkread]
    package: test/lab
    tests:
      - TestCatchUp_ABrokerThatIsGainingIsNotTimedOut
      - TestChurn_ARehearsalOnStagingVerifiesAndCleansUp
      - TestChurn_ForwardRevertForwardAndFinalize
      - TestMissingState_OfATopicCreatedDuringTheTakeoverIsCreated
      - TestSoak_FinishesUnderChurnAndRestartsAndFindsAnEditedZnode
      - TestTokens_AreComparedAndDeniedProbesDoNotBlock

  - name: components
    covers:
      - internal/engine/observe
      - internal/kafka/canary
      - internal/kafka/configdef
      - internal/kafka/kafkaread
      - internal/kafka/kraftlog
      - internal/preflight/...
      - internal/rehearse/lab
      - internal/zkread/...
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
      - TestZooKeeperReads
      - TestConfigTables_MatchKafka

  - name: secrets
    covers: [cmd/..., internal/..., web/...]
    package: test/lab
    tests:
      - TestNoneOfTwentySecretsIsEverShown

  - name: browser
    covers: [web/..., internal/engine/status/..., internal/server/..., internal/rehearse/demo]
    package: test/browser
    tests:
      - TestDashboard_MigratesRevertsAndFinalizes
      - TestPages_AreAccessibleInBothThemes
      - TestTenWindowsStayLive
      - TestFleet_ReachesDualWriteInWavesAndPausesWithOneClick
      - TestDemo_EachSuggestionOfTheTourWorks

  - name: fleet
    covers: [internal/engine/orchestrate, internal/engine/status/..., internal/preflight, internal/preflight/readiness, internal/server/httpapi]
    package: test/lab
    tests:
      - TestFleet_ReportsAStoppedBrokerOnceAndPausesARoll

  - name: install
    covers: [deploy/package, Makefile, internal/base/buildinfo, test/testcmd]
    package: test/install
    tests:
      - TestPackages
      - TestRevision_IncreasesWithEachCommit
      - TestInstall_IsSelfContained

  - name: simulation
    covers: [engine, internal/engine/fleet, internal/engine/status/..., internal/revert, internal/rehearse/simcluster]
    background: true
    run: GOGC=400 SIM_SWEEP=1 SIM_N=3000 "$GO" test -vet=off -count=1 -timeout 6h -skip TestSearch ./internal/engine/orchestrate

  - name: search
    covers: [engine, internal/engine/status/..., internal/revert, internal/rehearse/simcluster]
    background: true
    run: GOGC=400 "$GO" test -vet=off -count=1 -timeout 6h -run TestSearch ./internal/engine/orchestrate

  - name: resilience
    covers: [engine, internal/engine/status/..., web, test/resilience]
    background: true
    run: '"$GO" test -vet=off -count=1 -timeout 6h -run FactsUnknown ./test/resilience'

  - name: wide
    covers: [engine, internal/revert, internal/rehearse/simcluster, test/wide, test/simnodes, test/simwire]
    run: '"$GO" test -vet=off -count=1 -timeout 80m ./test/wide'

  - name: race
    covers: [cmd/..., internal/..., web/..., test/...]
    prepare: sh test/nightly/tools.sh "gcc:gcc libc6-dev"
    run: GOGC=400 MIGRATOR_NIGHTLY= CGO_ENABLED=1 "$GO" test -vet=off -count=1 -short -race -timeout 80m $("$GO" list ./... | grep -v /test/lab)

  - name: fuzz
    covers:
      - internal/base/sanitize
      - internal/config
      - internal/configgen
      - internal/kafka/canary
      - internal/kafka/kraftlog
      - internal/preflight/findings
      - internal/remote/noderead
      - internal/zkread/zkconnect
      - internal/zkread/zkwire
      - internal/zkread/znodebackup
      - test/nightly/fuzz.sh
    run: sh test/nightly/fuzz.sh

  - name: examples
    covers: [.github/workflows, docs/ci, test/ci]
    prepare: sh test/nightly/tools.sh pip3:python3-pip
    run: sh test/ci/lint.sh
