package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"os/signal"
	"os/user"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"migrator/internal/base/homedir"
	"migrator/internal/config"
	"migrator/internal/config/secrets"
	"migrator/internal/preflight/findings"
	"migrator/internal/server/client"
	"migrator/internal/server/service"
)

// usualServer is where a service listens that nobody told otherwise.
const usualServer = "http://127.0.0.1:8420"

// serverFlag is for commands that talk to the service.
func serverFlag(cmd *cobra.Command) {
	cmd.Flags().String("server", usualServer, "URL of the service (MIGRATOR_SERVER); the token is read from MIGRATOR_TOKEN")
}

func jsonFlag(cmd *cobra.Command, asJSON *bool) {
	cmd.Flags().BoolVar(asJSON, "json", false, "print the output as one JSON document")
}

func configFlag(cmd *cobra.Command, path *string) {
	pathVar(cmd.Flags(), path, "config", "", "path of migrations.yaml, or a directory with one file per cluster (default ./migrations.yaml, then /etc/migrator/migrations.yaml)")
}

func process(cmd *cobra.Command) (config.Process, error) {
	p, err := config.LoadProcess(cmd.Flags())
	if err == nil {
		p.DataDir, err = homedir.Path(p.DataDir) // MIGRATOR_DATA
	}
	if err != nil {
		return p, &usageError{err.Error()}
	}
	return p, nil
}

type clientKey struct{}

// newClient returns the same client for every request of a command, so that it warns only once.
func newClient(cmd *cobra.Command) (*client.Client, error) {
	if c, ok := cmd.Context().Value(clientKey{}).(*client.Client); ok {
		return c, nil
	}
	p, err := process(cmd)
	if err != nil {
		return nil, err
	}
	c := client.New(p.Server, p.Token)
	c.WarnTo(cmd.ErrOrStderr())
	c.Waiting = func() func() { return startActivityAfter(cmd.ErrOrStderr(), "Waiting for the service", quietFor).stop }
	cmd.SetContext(context.WithValue(cmd.Context(), clientKey{}, c))
	return c, nil
}

func newLog(cmd *cobra.Command, level slog.Level) *slog.Logger {
	return service.NewLogger(cmd.ErrOrStderr(), level)
}

// newQuietLog is for a command whose own output explains each failed read.
func newQuietLog(cmd *cobra.Command, level slog.Level) *slog.Logger {
	if !cmd.Flags().Changed("log-level") && level == slog.LevelInfo {
		level = slog.LevelError
	}
	return newLog(cmd, level)
}

// loadFile reads migrations.yaml; that it is absent is a fault of the command line.
func loadFile(path string) (config.File, error) {
	f, err := config.Load(path)
	if errors.Is(err, fs.ErrNotExist) {
		return f, usagef("%v", err)
	}
	if err != nil {
		return f, err
	}
	if problems := findings.CheckWaivers(f); len(problems) > 0 {
		return f, &config.Problems{Path: path, List: problems}
	}
	return f, nil
}

// loadUsers reads the people that the service knows by name, if any, and tells the
// migrations who may approve.
func loadUsers(f config.File) (config.File, []config.User, error) {
	if f.Service.Users == "" {
		return f, nil, nil
	}
	users, err := config.LoadUsers(f.Service.Users)
	if errors.Is(err, fs.ErrNotExist) {
		return f, nil, &absentUsers{usageError{fmt.Sprintf("service.users of %s: %v", f.Path, err)}}
	}
	if err != nil {
		return f, nil, err
	}
	if f, err = f.ByWhom(users); err != nil {
		return f, nil, usagef("%v", err)
	}
	return f, users, nil
}

// absentUsers is no fault where a file is only judged: the service's machine has them.
type absentUsers struct{ usageError }

func (e *absentUsers) Unwrap() error { return &e.usageError }

// loadToRender is loadMigration with the secrets of its settings. One that
// cannot be read is told where a file is rendered that needs it.
func loadToRender(cmd *cobra.Command, path string, args []string) (config.Migration, error) {
	m, err := loadMigration(cmd, path, args)
	if err == nil {
		_ = secrets.Fill(cmd.Context(), m)
	}
	return m, err
}

func printJSON(w io.Writer, v any) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		return fmt.Errorf("print JSON: %w", err)
	}
	return nil
}

// whoAmI is the actor that the journal names.
func whoAmI() string {
	name := "unknown user"
	if u, err := user.Current(); err == nil {
		name = u.Username
	}
	if host, err := os.Hostname(); err == nil {
		name += "@" + host
	}
	return name
}

func isTerminal(stream any) bool {
	f, ok := stream.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// sameInterrupt is how long further signals belong to the first: a cancelled CI
// job signals its whole process group, and a shell in it hands the signal on.
const sameInterrupt = 2 * time.Second

// untilInterrupted ends work in order at Ctrl-C or SIGTERM; one more, given on
// purpose, ends the process.
func untilInterrupted(cmd *cobra.Command) (context.Context, context.CancelFunc) {
	signals := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // a lost terminal interrupts too, except under nohup
		signals = append(signals, syscall.SIGHUP)
	}
	signaled, stop := signal.NotifyContext(cmd.Context(), signals...)
	ctx, cancel := context.WithCancelCause(cmd.Context())
	context.AfterFunc(signaled, func() {
		surviveLostOutput() // before the command reports that it is stopping
		cancel(context.Cause(signaled))
		time.AfterFunc(sameInterrupt, stop)
	})
	return ctx, stop
}

// surviveLostOutput keeps a closed pipe or terminal from killing the process while it has nodes to
// start: Ctrl-C also ends the tee in `migrator ... 2>&1 | tee`. Unlike signal.Ignore, this does not
// affect child processes.
func surviveLostOutput() { signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE, syscall.SIGHUP) }
