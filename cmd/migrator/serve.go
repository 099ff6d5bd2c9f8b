package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"

	"github.com/spf13/cobra"

	"migrator/internal/base/cmdline"
	"migrator/internal/config"
	"migrator/internal/server/service"
	"migrator/internal/server/serving"
)

func newServeCommand() *cobra.Command {
	var path, mirrorDir string
	cmd := &cobra.Command{
		Use:   "serve [--config FILE] --data DIR [--mirror DIR] [--listen HOST:PORT]",
		Short: "run the service: the API, the dashboard and the migrations",
		Long: `serve observes every cluster of migrations.yaml and executes approved plans.

On SIGTERM or Ctrl-C, serve brings the nodes of the current batch back and then exits. A
second signal exits immediately. After a crash, it resumes where it stopped when you start
it with the same data directory.

On SIGHUP, serve reloads the configuration without interrupting a plan. If the file
is invalid, it logs the errors and continues with the previous one, but still revokes
the tokens and roles that are no longer listed.

With --mirror, serve keeps a copy of the data directory on another volume. If another
service already writes that mirror, it waits as a standby and is promoted when that one is gone.

A configuration error exits 2, and so does a crash of the Go runtime. To let a
supervisor tell them apart, set MIGRATOR_USAGE_EXIT_CODE to the exit code for
configuration errors. The systemd unit sets it to 78.`,
		Example: `  migrator serve --config migrations.yaml --data /var/lib/migrator
  MIGRATOR_TOKEN=... migrator serve --config migrations.yaml --data ./data --listen 0.0.0.0:8420`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			p, err := process(cmd)
			if err != nil {
				return err
			}
			if p.DataDir == "" {
				return usagef("serve needs --data DIR (or MIGRATOR_DATA): the directory for its journal, such as --data ./data. Use the same directory at every start")
			}
			if err := checkDirectories(p.DataDir, mirrorDir); err != nil {
				return err
			}
			hangups := make(chan os.Signal, 1)
			signal.Notify(hangups, syscall.SIGHUP)
			defer signal.Stop(hangups)
			surviveLostOutput()
			file, users, err := loadToServe(cmd, path)
			if err != nil {
				return err
			}
			log := newLog(cmd, p.LogLevel)
			load := func() (config.File, []config.User, error) { return loadToServe(cmd, file.Path) }
			current := &serving.Configuration{Token: p.Token, Load: load, Log: log}
			current.Accept(file, users)
			service.SaveMemory()
			options := service.Options{File: file, DataDir: p.DataDir, Mirror: mirrorDir, Log: log, Grants: current.Grants, Reread: current.Reread, Hangups: hangups}
			if mirrorDir != "" {
				if proceed, err := standBy(cmd, options); !proceed {
					return err
				}
			}
			options.File, options.Rejected = current.File, current.Rejected
			svc, err := service.Open(options)
			if err != nil {
				return err
			}
			return runService(cmd, svc, serving.Options{Listen: p.Listen, Token: p.Token, Configuration: current, Log: log, Hangups: hangups, Listening: func(url string) {
				log.Info("serving", "url", url, "data", p.DataDir, "migrations", len(svc.Names()))
				if isTerminal(cmd.OutOrStdout()) {
					greet(cmd.OutOrStdout(), url)
				}
			}})
		},
	}
	configFlag(cmd, &path)
	pathVar(cmd.Flags(), new(string), "data", "", "data directory for the journal and properties files (MIGRATOR_DATA)")
	mirrorFlag(cmd, &mirrorDir)
	cmd.Flags().String("listen", "127.0.0.1:8420", "address of the API and the dashboard; a non-loopback address requires MIGRATOR_TOKEN or service.users (MIGRATOR_LISTEN)")
	return cmd
}

func loadToServe(cmd *cobra.Command, path string) (config.File, []config.User, error) {
	file, err := loadSelectedConfig(cmd, path)
	if err != nil {
		return file, nil, err
	}
	file, users, err := loadUsers(file)
	if err != nil {
		return file, nil, err
	}
	source, err := filepath.Abs(file.Path)
	for i := range file.Migrations {
		file.Migrations[i].Source = source
	}
	for i := range file.Quorums {
		file.Quorums[i].Source = source
	}
	return file, users, err
}

// runService serves until it is told to end.
func runService(cmd *cobra.Command, svc *service.Service, o serving.Options) error {
	err := serving.Run(cmd.Context(), svc, o)
	if errors.Is(err, syscall.EADDRINUSE) {
		return fmt.Errorf("%w: the port is in use, possibly by another migrator. Stop that program, or choose another port, such as --listen 127.0.0.1:8421", err)
	}
	return err
}

// greet tells who started the service by hand where to go on.
func greet(w io.Writer, url string) {
	fmt.Fprintf(w, `
  Dashboard:  %s
  Status:     migrator status%s
  To stop:    press Ctrl-C. Kafka keeps running, and the service resumes at its next start.

No node is changed until you approve a plan.
`, url, serverArgument(url))
}

// serverArgument is what a command needs to find the service, if anything.
func serverArgument(url string) string {
	if url == usualServer {
		return ""
	}
	return " " + cmdline.New("--server %v", url).String()
}
