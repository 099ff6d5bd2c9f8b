package main

import (
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"

	"github.com/spf13/cobra"

	"migrator/internal/datadir/mirror"
	"migrator/internal/server/service"
)

func mirrorFlag(cmd *cobra.Command, dir *string) {
	pathVar(cmd.Flags(), dir, "mirror", "", "`directory` on another volume with a copy of the data directory")
}

// checkDirectories rejects a mirror as the data directory, and either one inside the other.
func checkDirectories(data, mirrorDir string) error {
	if err := checkRootInServiceDirectory(data); err != nil {
		return err
	}
	if mirror.Is(data) {
		return usagef("--data %s is a mirror: specify it with --mirror, and an empty directory with --data", data)
	}
	if mirrorDir == "" {
		return nil
	}
	a, errA := filepath.Abs(data)
	b, errB := filepath.Abs(mirrorDir)
	down, errDown := filepath.Rel(a, b)
	up, errUp := filepath.Rel(b, a)
	if err := errors.Join(errA, errB, errDown, errUp); err != nil {
		return err
	}
	if filepath.IsLocal(down) || filepath.IsLocal(up) {
		return usagef("--mirror %s overlaps the data directory: specify a directory on another volume", mirrorDir)
	}
	return nil
}

// standBy waits for a takeover. proceed is false after an error, or a signal to stop.
func standBy(cmd *cobra.Command, o service.Options) (proceed bool, err error) {
	ctx, stop := signal.NotifyContext(cmd.Context(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err = service.Standby(ctx, o); ctx.Err() != nil {
		return false, nil
	}
	if errors.Is(err, os.ErrNotExist) {
		err = fmt.Errorf("%w: mount its volume, and create the directory", err)
	}
	return err == nil, err
}

func newTakeOverCommand() *cobra.Command {
	var path, mirrorDir string
	cmd := &cobra.Command{
		Use:   "take-over --data DIR --mirror DIR [--config FILE]",
		Short: "restore a data directory from its mirror, when a standby cannot be promoted",
		Long: `take-over restores the mirror into the data directory, and makes that directory the mirror's
owner. A standby that is waiting on it then starts. Use it when a standby cannot promote
itself, such as after ZooKeeper was retired.

Make sure first that the previous service cannot come back. take-over watches the mirror for
10 seconds, and exits 3 if that service still writes to it, or if ZooKeeper shows a lock holder
for a cluster of migrations.yaml. An existing journal in the data directory is renamed, not deleted.`,
		Example: "  migrator service take-over --data /var/lib/migrator --mirror /mnt/shared/migrator",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			p, err := process(cmd)
			if err != nil {
				return err
			}
			if p.DataDir == "" || mirrorDir == "" {
				return usagef("take-over needs --data DIR and --mirror DIR, as for the standby's serve")
			}
			if err := checkDirectories(p.DataDir, mirrorDir); err != nil {
				return err
			}
			if !mirror.Is(mirrorDir) {
				return usagef("--mirror %s is not a mirror: check that its volume is mounted", mirrorDir)
			}
			file, err := loadSelectedConfig(cmd, path)
			if err != nil && path != "" {
				return err
			} else if err != nil {
				fmt.Fprintln(cmd.ErrOrStderr(), "warning: the locks in ZooKeeper are not checked, because no valid migrations.yaml was found. Press Ctrl-C and specify it with --config.")
				file.Migrations = nil
			}
			done := startActivity(cmd.ErrOrStderr(), "Watching the mirror").stop
			restored, err := service.TakeOver(cmd.Context(), mirrorDir, p.DataDir, file.Migrations)
			done()
			switch {
			case errors.Is(err, service.ErrStillActive):
				return &answered{code: exitRefused, text: err.Error()}
			case err != nil:
				return err
			case !restored:
				return printText(cmd.OutOrStdout(), p.DataDir+" already owns the mirror. Nothing was changed.\n")
			}
			return printText(cmd.OutOrStdout(), p.DataDir+" was restored and owns the mirror. A waiting standby starts now; otherwise, start the service.\n")
		},
	}
	pathVar(cmd.Flags(), new(string), "data", "", "data directory to restore into (MIGRATOR_DATA)")
	mirrorFlag(cmd, &mirrorDir)
	configFlag(cmd, &path)
	return cmd
}
