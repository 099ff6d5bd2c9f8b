package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"migrator/internal/config"
	"migrator/internal/engine/dryrun"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/runbook"
	"migrator/internal/remote"
)

// book is what `plan` is asked for beside the next plan.
type book struct {
	runbook bool
	revert  string
	out     string
}

func (b *book) flags(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&b.runbook, "runbook", false, "print the plan as a manual procedure")
	cmd.Flags().StringVar(&b.revert, "revert", "", "show the revert plan instead: load, initial or software")
	pathVar(cmd.Flags(), &b.out, "out", "", "with --runbook: a new or empty directory for the complete properties files")
}

func (b *book) check(phase string, asJSON bool) error {
	switch {
	case b.revert != "" && !isRevertTarget(b.revert):
		return usagef("--revert must be load, initial or (during an upgrade) software, not %q", b.revert)
	case b.revert != "" && phase != "":
		return usagef("--phase applies only to forward plans: specify either --phase or --revert")
	case b.runbook && asJSON:
		return usagef("a runbook has no JSON form: specify either --runbook or --json")
	case b.out != "" && !b.runbook:
		return usagef("--out requires --runbook")
	default:
		return nil
	}
}

// kept are the brokers whose earlier files a way back needs.
func (b *book) kept(m config.Migration) []int32 {
	if b.revert == "" {
		return nil
	}
	return cluster.IDs(m.Inventory().Brokers)
}

func (b *book) build(s dryrun.Seen, m config.Migration) (planner.Built, error) {
	if b.revert != "" {
		return s.BuildBack(m, cluster.Phase(b.revert))
	}
	return s.Build(m)
}

// print prints the runbook, its files written first: what it names is there.
func (b *book) print(w io.Writer, built planner.Built, s dryrun.Seen, m config.Migration) error {
	in := runbook.Input{Plan: built.Plan, Migration: m, Snapshot: s.Snapshot, Made: time.Now(), Backup: remote.BackupPath}
	if b.out != "" {
		folder, err := filepath.Abs(b.out)
		if err != nil {
			return fmt.Errorf("--out %s: %w", b.out, err)
		}
		if err := writeFiles(folder, built); err != nil {
			return fmt.Errorf("write the files of the runbook: %w", err)
		}
		in.Folder = folder
	}
	return printText(w, runbook.Render(in))
}

// writeFiles writes whole files, which may hold secrets, for their owner only,
// and over nothing that is there.
func writeFiles(folder string, built planner.Built) error {
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return err
	}
	present, err := os.ReadDir(folder)
	if err != nil {
		return err
	}
	if len(present) > 0 {
		return fmt.Errorf("%s is not empty: use a new directory, so that files of different plans are not mixed", folder)
	}
	for _, f := range runbook.Files(built.Plan) {
		data, ok := built.Contents[f.SHA]
		if !ok {
			return fmt.Errorf("the content %s of %s is unknown", f.SHA, f.Name)
		}
		if err := writeNew(filepath.Join(folder, f.Name), data); err != nil {
			return err
		}
	}
	return nil
}

func writeNew(path string, data []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	return errors.Join(err, f.Close())
}
