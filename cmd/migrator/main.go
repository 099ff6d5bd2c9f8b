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
	cmd, err := newRootCommand().ExecuteContextC(context.Background())
	if err == nil {
		err = unknownSubcommand(cmd) // with --help, cobra skips the check of the arguments
	}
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

// The setting is global, so it is written once and not for each root command.
func init() {
	cobra.EnableCommandSorting = false // --help lists commands in the order of work
}

func newRootCommand() *cobra.Command {
	root := &cobra.Command{
		Use:   "migrator",
		Short: "migrate Apache Kafka clusters from ZooKeeper to KRaft",
		Long: `migrator migrates Apache Kafka 2.4 to 3.9 clusters from ZooKeeper to KRaft with gated
rolling restarts, and can roll back until you finalize. It also upgrades Kafka to 4.x and
recovers lost controller quorums. It restarts nodes only in a plan that you have approved.

The first group of commands migrates a cluster, in that order. If there is only one
migration, you can omit its name. To try migrator without Kafka, run "migrator demo".

Exit codes: 0 done; 1 failed; 2 usage or configuration error; 3 refused by a gate;
4 waiting for an operator; 5 service not reachable.`,
		SilenceErrors: true, SilenceUsage: true, DisableFlagsInUseLine: true,
		Version: buildinfo.Current().String(),
		Args:    cobra.NoArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	root.SetVersionTemplate("migrator {{.Version}}\n")
	root.SetFlagErrorFunc(flagError)
	root.PersistentFlags().String("log-level", "info", "debug, info, warn or error; logs go to stderr (MIGRATOR_LOG_LEVEL)")
	addCommands(root)
	configureHelp(root)
	addAliases(root)
	eachCommand(root, installArgChecks)
	eachCommand(root, markRan)
	return root
}
