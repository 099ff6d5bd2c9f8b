package main

import "github.com/spf13/cobra"

// addCommands lays out the command line in the order of its help.
func addCommands(root *cobra.Command) {
	section := func(id, title string, commands ...*cobra.Command) {
		root.AddGroup(&cobra.Group{ID: id, Title: title})
		for _, c := range commands {
			c.GroupID = id
			root.AddCommand(c)
		}
	}
	section("migrate", "Migrate a cluster:", newInitCommand(), newGrantCommand(), newPreflightCommand(), newPlanCommand(),
		newServeCommand(), newStatusCommand(), newAdvanceCommand())
	section("trouble", "When something goes wrong:", newPauseCommand(), newResumeCommand(), newRetryCommand(), newRevertCommand())
	section("try", "Try and rehearse:", newDemoCommand(), newRehearseCommand())
	section("subjects", "More commands, by subject:",
		newSubject("migration", "follow, verify and document one migration",
			newWatchCommand(), newWaitCommand(), newJournalCommand(), newAuditCommand(), newDrillCommand(), newEvidenceCommand(),
			newExportCommand(), newApplicationsCommand(), newSkipCommand(), newWithdrawCommand(), newAbandonCommand(),
			newRepairCommand(), newRetireCommand(), newRehearsalCommand(), newPhasesCommand()),
		newSubject("fleet", "review, approve and pause many clusters together",
			newFleetStatusCommand(), newFleetReadinessCommand(), newFleetCalendarCommand(), newFleetReviewCommand(), newFleetApproveCommand(), newFleetPauseCommand(), newFleetResumeCommand(), newFleetWithdrawCommand()),
		newSubject("node", "install the controllers; read a node's logs; add, replace or remove a broker",
			append(newMemberCommands(), newInstallCommand(), newDeclareLostCommand(),
				newLogCommand(), newFileCommand(), newDeliverCommand(), newPodCommand(), newRemoveLimitCommand())...),
		newSubject("gate", "list the gates, or override one", newGateListCommand(), newOverrideCommand()),
		newQuorumCommand(),
		newSubject("service", "set up the service; manage its users, notifications, snapshots and standby",
			newServiceInstallCommand(), newTokenCommand(), newNotifyCommand(), newSnapshotCommand(), newTakeOverCommand()),
		newBackupCommand())
	section("reference", "Look up and check:", newFindingsCommand(), newValidateCommand())
	root.AddCommand(newLabCommand(), newManCommand(), newVersionCommand())
	// Plans and runbooks run these two node commands without their subject.
	for _, c := range []*cobra.Command{newPodCommand(), newDeliverCommand()} {
		c.Hidden = true
		root.AddCommand(c)
	}
}

func newSubject(name, short string, commands ...*cobra.Command) *cobra.Command {
	cmd := &cobra.Command{Use: name, Short: short, Args: cobra.NoArgs, RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() }}
	cmd.AddCommand(commands...)
	return cmd
}
