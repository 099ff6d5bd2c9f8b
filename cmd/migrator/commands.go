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
	// A command that was released at the top level also stays there, hidden.
	moved := func(build func() *cobra.Command) *cobra.Command {
		alias := build()
		alias.Hidden = true
		root.AddCommand(alias)
		return build()
	}
	section("migrate", "Migrate a cluster:", newInitCommand(), newPreflightCommand(), newPlanCommand(), newServeCommand(), newStatusCommand(), newAdvanceCommand())
	section("trouble", "When something goes wrong:", newPauseCommand(), newResumeCommand(), newRetryCommand(), newRevertCommand())
	section("try", "Try and rehearse:", newDemoCommand(), newRehearseCommand())
	section("subjects", "More commands, by subject:",
		newSubject("migration", "follow, verify and document one migration",
			moved(newWatchCommand), moved(newWaitCommand), moved(newJournalCommand), moved(newAuditCommand), moved(newDrillCommand), moved(newEvidenceCommand), moved(newExportCommand),
			newApplicationsCommand(), newSkipCommand(), moved(newWithdrawCommand), moved(newAbandonCommand), moved(newRepairCommand), moved(newRehearsalCommand), moved(newPhasesCommand)),
		newSubject("fleet", "review, approve and pause many clusters together",
			newFleetStatusCommand(), newFleetReadinessCommand(), newFleetCalendarCommand(), newFleetReviewCommand(), newFleetApproveCommand(), newFleetPauseCommand(), newFleetResumeCommand(), newFleetWithdrawCommand()),
		newSubject("node", "install the controllers; read a node's logs; add, replace or remove a broker",
			append(newMemberCommands(), newInstallCommand(), newDeclareLostCommand(), moved(newLogCommand), moved(newFileCommand), moved(newDeliverCommand), moved(newPodCommand))...),
		newSubject("gate", "list the gates, or override one", newGateListCommand(), newOverrideCommand()),
		newQuorumCommand(),
		newSubject("service", "manage the service's users, notifications, snapshots and standby",
			moved(newTokenCommand), moved(newNotifyCommand), moved(newSnapshotCommand), moved(newTakeOverCommand)),
		newBackupCommand())
	section("reference", "Look up and check:", newFindingsCommand(), newValidateCommand())
	root.AddCommand(newLabCommand(), newManCommand(), newVersionCommand())
}

func newSubject(name, short string, commands ...*cobra.Command) *cobra.Command {
	cmd := &cobra.Command{Use: name, Short: short, Args: cobra.NoArgs, RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() }}
	cmd.AddCommand(commands...)
	return cmd
}
