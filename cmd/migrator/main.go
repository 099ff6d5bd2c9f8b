// Command migrator takes Kafka clusters from ZooKeeper to KRaft.
package main

import (
	"context"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"migrator/internal/base/buildinfo"
	"migrator/internal/base/sanitize"
)

func main() { os.Exit(run()) }

// run is the program without its exit, so that tests can be it.
func run() int {
	root := newRootCommand()
	err := root.ExecuteContext(context.Background())
	if err == nil {
		return 0
	}
	if text := err.Error(); text != "" {
		fmt.Fprintln(os.Stderr, sanitize.Lines("migrator: "+text))
	}
	code := exitCode(err)
	if code == exitUsage {
		return usageExitCode(os.Getenv(usageExitEnv), os.Stderr)
	}
	return code
}

func newRootCommand() *cobra.Command {
	cobra.EnableCommandSorting = false // --help lists commands in the order of work
	root := &cobra.Command{
		Use:   "migrator",
		Short: "take Kafka clusters from ZooKeeper to KRaft, one proven step at a time",
		Long: `migrator takes Apache Kafka 3.9 clusters from ZooKeeper to KRaft: it observes the
cluster, judges gates, shows a plan, and does nothing that was not approved.

Commands are listed in the order of work. Where there is one migration, its name may
be left out. New here? "migrator demo" goes the whole way on a simulated cluster.

Exit codes: 0 done; 1 failed; 2 usage or configuration; 3 refused by a gate;
4 waiting for a person; 5 service not reachable.`,
		SilenceErrors: true, SilenceUsage: true, DisableFlagsInUseLine: true,
		Version: buildinfo.Current().String(),
		Args:    cobra.NoArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	root.SetVersionTemplate("migrator {{.Version}}\n")
	root.SetFlagErrorFunc(flagError)
	root.PersistentFlags().String("log-level", "info", "debug, info, warn or error; logs go to stderr (MIGRATOR_LOG_LEVEL)")
	add := func(id, title string, commands ...*cobra.Command) {
		root.AddGroup(&cobra.Group{ID: id, Title: title})
		for _, c := range commands {
			c.GroupID = id
			root.AddCommand(c)
		}
	}
	add("first", "First, in this order; the cluster is only read:", newInitCommand(), newValidateCommand(), newPreflightCommand(), newPlanCommand())
	add("then", "Then, with the service:", newServeCommand(), newStatusCommand(), newAdvanceCommand(), newRevertCommand())
	add("while", "While a migration goes on:", newWatchCommand(), newWaitCommand(), newPauseCommand(), newResumeCommand(), newRetryCommand(), newWithdrawCommand(),
		newFileCommand(), newLogCommand(), newJournalCommand(), newAuditCommand(), newDrillCommand(), newEvidenceCommand())
	add("kraft", "For any cluster on KRaft:", newQuorumCommand())
	add("try", "To try it before:", newDemoCommand(), newRehearseCommand(), newRehearsalCommand())
	add("besides", "Besides:", newFindingsCommand(), newPhasesCommand(), newBackupCommand(), newTokenCommand(), newNotifyCommand())
	root.AddCommand(newLabCommand(), newManCommand(), newVersionCommand())
	configureHelp(root)
	addAliases(root)
	installArgChecks(root)
	markRan(root)
	return root
}
