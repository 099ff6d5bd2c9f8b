package main

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"syscall"

	"github.com/spf13/cobra"

	"migrator/internal/config"
	"migrator/internal/rehearse/demo"
	"migrator/internal/server/serving"
)

// The demo's size is limited to what a laptop simulates without falling behind.
const (
	maxDemoBrokers  = 1000
	maxDemoClusters = 100
	maxDemoTotal    = 3000
)

func newDemoCommand() *cobra.Command {
	var o demo.Options
	cmd := &cobra.Command{
		Use:   "demo [--scenario NAME] [--brokers N] [--clusters N] [--listen HOST:PORT] [--speed N]",
		Short: "run the service and the dashboard on simulated clusters",
		Long: `demo runs the real service and dashboard on in-memory clusters. It needs neither Java nor
Kafka. The journal is written to a temporary directory that is removed on exit.

The dashboard opens on demo-payments in the middle of a rolling restart, and suggests what
to try. The clusters are in three waves, and include a change window and a finished
migration. demo-simulated waits for your approvals, and commands without a name apply to
it. preflight, plan and quorum status also accept the name of a simulated cluster.

--scenario starts with one of these situations instead:

  blocked-preflight  preflight has two blocking findings
  broker-failure     a broker does not start again during the first roll
  lost-quorum        two of three controllers crash after the metadata migration
  upgrade            the migration is finalized, and the nodes are upgraded to Kafka 4.x
  waves              all clusters wait for your approvals, in three waves

The demo shows how to operate a migration, but it does not test Kafka. For that, use
"migrator rehearse".`,
		Example: `  migrator demo
  migrator advance      # in a second terminal
  migrator demo --scenario lost-quorum --brokers 60`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			p, err := process(cmd)
			if err != nil {
				return err
			}
			if !cmd.Flags().Changed("clusters") {
				if o.Clusters = 1; o.Scenario == demo.Waves || o.Scenario == "" && o.Brokers == 0 {
					o.Clusters = demo.DefaultClusters
				}
			}
			if err := validateDemo(cmd, o); err != nil {
				return err
			}
			return runDemo(cmd, p, o)
		},
	}
	cmd.Flags().String("listen", "127.0.0.1:8420", "address of the API and the dashboard; a non-loopback address requires MIGRATOR_TOKEN (MIGRATOR_LISTEN)")
	cmd.Flags().Float64Var(&o.Speed, "speed", 1, "speed factor of the simulated nodes")
	cmd.Flags().IntVar(&o.Brokers, "brokers", 0, "number of brokers in each cluster, from 3 to 1000 (default 3 in demo-simulated, and up to 60 in the others)")
	cmd.Flags().IntVar(&o.Clusters, "clusters", 0, fmt.Sprintf("number of clusters (default %d, or 1 with --brokers or a scenario other than waves)", demo.DefaultClusters))
	cmd.Flags().StringVar(&o.Scenario, "scenario", "", "the situation to start with: "+strings.Join(demo.Scenarios(), ", "))
	cmd.AddCommand(newDemoStartCommand())
	return cmd
}

func validateDemo(cmd *cobra.Command, o demo.Options) error {
	switch {
	case !(o.Speed >= 0.1 && o.Speed <= 100): // also rejects NaN
		return usagef("--speed %g: must be between 0.1 and 100", o.Speed)
	case cmd.Flags().Changed("brokers") && (o.Brokers < 3 || o.Brokers > maxDemoBrokers):
		return usagef("--brokers %d: must be between 3 and %d", o.Brokers, maxDemoBrokers)
	case o.Clusters < 1 || o.Clusters > maxDemoClusters:
		return usagef("--clusters %d: must be between 1 and %d", o.Clusters, maxDemoClusters)
	case o.Clusters*o.Brokers > maxDemoTotal:
		return usagef("--clusters %d with --brokers %d: the demo simulates at most %d brokers in total; reduce one of them", o.Clusters, o.Brokers, maxDemoTotal)
	case o.Scenario != "" && !slices.Contains(demo.Scenarios(), o.Scenario):
		return usagef("--scenario %q: must be one of %s", o.Scenario, strings.Join(demo.Scenarios(), ", "))
	default:
		return nil
	}
}

func runDemo(cmd *cobra.Command, p config.Process, o demo.Options) (err error) {
	if o.DataDir, err = os.MkdirTemp("", "migrator-demo-"); err != nil {
		return fmt.Errorf("create a directory for the demo's journal: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(o.DataDir)) }()
	if !cmd.Flags().Changed("log-level") && p.LogLevel == slog.LevelInfo {
		p.LogLevel = slog.LevelWarn // or the suggestions scroll out of the terminal
	}
	o.Log = newLog(cmd, p.LogLevel)
	d, err := demo.Open(o)
	if err != nil {
		return err
	}
	// A simulated node that is down need not be brought back first, and may never come back.
	ctx, stop := signal.NotifyContext(cmd.Context(), syscall.SIGINT, syscall.SIGTERM)
	var scripts sync.WaitGroup
	defer scripts.Wait()
	defer stop()
	cmd.SetContext(ctx)
	return runService(cmd, d.Service, serving.Options{Listen: p.Listen, Token: p.Token, Log: o.Log, Simulator: d, Listening: func(url string) {
		fmt.Fprintln(cmd.OutOrStdout(), "SIMULATED: no Kafka or ZooKeeper is running. The clusters exist only in memory.")
		scripts.Go(func() { d.Play(ctx) })
		scripts.Go(func() { welcome(cmd, d, url) })
	}})
}
