// Package setup prepares the packaged service for a cluster. It runs as the operator, whose SSH access
// authorizes the service's key, and uses sudo on this host. Every step is safe to repeat.
package setup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/user"
	"slices"

	"migrator/internal/base/childenv"
	"migrator/internal/config"
	"migrator/internal/server/auth"
)

// What the package creates.
const (
	ConfigFile = configDir + "/migrations.yaml"

	account   = "migrator"
	unit      = "migrator"
	program   = "/usr/bin/migrator"
	configDir = "/etc/migrator"
	homeDir   = "/var/lib/migrator"
)

// Step is one change.
type Step struct {
	Text  string
	Apply func(context.Context) error
}

// Plan returns the steps for a configuration.
func Plan(ctx context.Context, file config.File) ([]Step, error) {
	operator, err := user.Current()
	if _, missing := user.Lookup(account); errors.Join(err, missing) != nil {
		return nil, fmt.Errorf("%w: install the deb or the rpm first", errors.Join(err, missing))
	}
	if _, err := asRoot(ctx, nil, "true"); err != nil {
		return nil, fmt.Errorf("this command needs sudo or root: %w", err)
	}
	hops, err := sshHops(file)
	if err != nil {
		return nil, err
	}
	if err := runOnHops(ctx, hops, "true"); err != nil {
		return nil, fmt.Errorf("this command needs your own SSH access to every host, so run it without sudo, and check that ssh works: %w", err)
	}
	install, cleanup, err := configSteps(ctx, file, hops)
	if err != nil {
		return nil, err
	}
	steps := slices.Concat(sshSteps(hops), install)
	if operator.Uid != "0" {
		text := fmt.Sprintf("add %s to the group %s, which may use the service", operator.Username, auth.OperatorGroup)
		steps = append(steps, rootStep(text, nil, "usermod", "-aG", auth.OperatorGroup, "--", operator.Username))
	}
	steps = append(steps, rootStep("start the service at boot", nil, "systemctl", "enable", "--quiet", unit),
		rootStep("start the service, or reload it", nil, "systemctl", "reload-or-restart", unit))
	return append(steps, cleanup...), nil
}

// Validate checks a configuration with the service's user and environment.
func Validate(ctx context.Context, path string) error {
	_, err := asRoot(ctx, nil, asService(program, "validate", "--config", path)...)
	return err
}

// Preflight runs it with the service's user and environment, and returns its exit code.
func Preflight(ctx context.Context, name string, stdout, stderr io.Writer) (int, error) {
	cmd := command(ctx, asService(program, "preflight", name, "--config", ConfigFile))
	cmd.Stdout, cmd.Stderr = stdout, stderr
	err := cmd.Run()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return exit.ExitCode(), nil
	}
	return 0, err
}

// asService is for a command that needs the secrets in the unit's environment.
func asService(argv ...string) []string {
	return append([]string{"systemd-run", "--quiet", "--pipe", "--wait", "--collect", "--uid=" + account,
		"--property=EnvironmentFile=-" + configDir + "/environment", "--property=WorkingDirectory=" + homeDir, "--"}, argv...)
}

func asAccount(argv ...string) []string {
	return append([]string{"runuser", "-u", account, "--"}, argv...)
}

func rootStep(text string, stdin []byte, argv ...string) Step {
	return Step{text, func(ctx context.Context) error { _, err := asRoot(ctx, stdin, argv...); return err }}
}

func asRoot(ctx context.Context, stdin []byte, argv ...string) ([]byte, error) {
	var complaint bytes.Buffer
	cmd := command(ctx, argv)
	cmd.Stdin, cmd.Stderr = bytes.NewReader(stdin), &complaint
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("%w: %s", err, bytes.TrimSpace(complaint.Bytes()))
	}
	return out, err
}

// command keeps the terminal, at which sudo may ask for a password.
func command(ctx context.Context, argv []string) *exec.Cmd {
	if os.Geteuid() != 0 {
		argv = append([]string{"sudo", "--"}, argv...)
	}
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	cmd.Dir, cmd.Env = "/", childenv.Environ() // the service's user may not enter the operator's directory
	return cmd
}
