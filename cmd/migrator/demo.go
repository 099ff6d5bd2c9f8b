package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/engine/execute"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/rehearse/simcluster"
	"migrator/internal/server/service"
	"migrator/internal/server/serving"
)

// demoName is what the page shows as the migration's name.
const demoName = "demo-simulated"

func newDemoCommand() *cobra.Command {
	var speed float64
	cmd := &cobra.Command{
		Use:   "demo [--listen HOST:PORT] [--speed N]",
		Short: "run the service and the dashboard on a simulated cluster",
		Long: `demo runs the real service and dashboard on an in-memory cluster with three brokers, three
controllers and a few topics. Restarts take as long as on a small real cluster. It needs
neither Java nor Kafka. The journal is written to a temporary directory that is removed on
exit.

The demo shows how to operate a migration, but it does not test Kafka. For that, use
"migrator rehearse".`,
		Example: `  migrator demo
  migrator advance      # in a second terminal
  migrator demo --speed 5`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			p, err := process(cmd)
			if err != nil {
				return err
			}
			if speed < 0.1 || speed > 100 {
				return usagef("--speed %g: must be between 0.1 and 100", speed)
			}
			return demo(cmd, p, speed)
		},
	}
	cmd.Flags().String("listen", "127.0.0.1:8420", "address of the API and the dashboard; a non-loopback address requires MIGRATOR_TOKEN (MIGRATOR_LISTEN)")
	cmd.Flags().Float64Var(&speed, "speed", 1, "speed factor of the simulated nodes")
	return cmd
}

func demo(cmd *cobra.Command, p config.Process, speed float64) (err error) {
	folder, err := os.MkdirTemp("", "migrator-demo-")
	if err != nil {
		return fmt.Errorf("create a directory for the demo's journal: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(folder)) }()
	log := newLog(cmd, p.LogLevel)
	sim := simcluster.New(simcluster.Options{Name: demoName, Soak: 30 * time.Second, Seed: uint64(time.Now().UnixNano()), Speed: speed})
	svc, err := service.OpenWith(service.Options{File: config.File{Migrations: []config.Migration{sim.Migration()}}, DataDir: folder, Log: log},
		func(_ config.Migration, record func() ([]journal.Entry, error), blobs execute.Blobs) orchestrate.Deps {
			life := sim.Live(simcluster.RecordFunc(record), blobs)
			return orchestrate.Deps{Observer: life, Executor: life, Canary: life}
		})
	if err != nil {
		return err
	}
	return runService(cmd, svc, serving.Options{Listen: p.Listen, Token: p.Token, Log: log,
		Listening: func(url string) { welcome(cmd.OutOrStdout(), url) }})
}

// welcome says that nothing of what follows is real.
func welcome(w io.Writer, url string) {
	fmt.Fprintf(w, `SIMULATED: no Kafka or ZooKeeper is running. The cluster exists only in memory.

  dashboard       %s
  show status     migrator status%s      (in a second terminal)
  approve a plan  migrator advance%s
  stop            Ctrl-C; no files are left behind

The service, gates, plans, journal and dashboard are the real ones. Each plan needs your
approval. The last one, finalize, asks for the name %s.
For your own cluster, start with: migrator init. For a temporary real cluster on this
host (requires Java), run: migrator rehearse.

`, url, serverArgument(url), serverArgument(url), demoName)
}
