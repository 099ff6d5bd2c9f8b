package steps

import (
	"context"
	"fmt"
	"path"

	"migrator/internal/kafka/kraftlog"
	"migrator/internal/quorum/metadir"
	"migrator/internal/recovery"
	"migrator/internal/remote"
)

// restore moves the stopped seed's log aside, and puts a copy of its backup in its place.
// meta.properties stays hidden until a later step, so the seed cannot start half restored.
func (q *Runner) restore(ctx context.Context, m member, backup string) (string, error) {
	checks := func(bool) []check { return []check{q.checkSeedUnused(m.ID)} }
	if err := q.stop(ctx, m, checks); err != nil {
		return "", err
	}
	if err := q.checkUncommitted(ctx, m); err != nil {
		return "", err
	}
	var staged string
	if backup != "" {
		var err error
		if staged, err = q.stageBackup(ctx, m, backup); err != nil {
			return "", err
		}
	}
	if err := m.move(ctx, path.Join(m.dir(), metadir.Meta), path.Join(m.dir(), metadir.HeldMeta)); err != nil {
		return "", err
	}
	aside, err := q.createBackupDir(ctx, m, "aborted")
	if err != nil {
		return "", err
	}
	log := path.Join(m.dir(), kraftlog.Folder)
	if err := m.move(ctx, log, path.Join(aside, kraftlog.Folder)); err != nil || staged == "" {
		return aside, err
	}
	return aside, m.move(ctx, staged, log)
}

// stageBackup copies the log of a backup, which stays as it is, and verifies the copy.
func (q *Runner) stageBackup(ctx context.Context, m member, backup string) (string, error) {
	original, err := m.readLogDir(ctx, backup)
	if err != nil {
		return "", err
	}
	dir, err := q.createBackupDir(ctx, m, "restore")
	if err != nil {
		return "", err
	}
	if err := m.run(ctx, "copy the backup of", "cp", "-R", "-p", "--", path.Join(backup, kraftlog.Folder), dir); err != nil {
		return "", err
	}
	copied, err := m.readLogDir(ctx, dir)
	if err == nil && copied.Position() != original.Position() {
		err = fmt.Errorf("the copy in %s has %s, but the backup has %s: check the disk", dir, copied.Position(), original.Position())
	}
	return path.Join(dir, kraftlog.Folder), err
}

// checkUncommitted repeats the check of the plan: the seed may have run since then.
func (q *Runner) checkUncommitted(ctx context.Context, seed member) error {
	for id := range q.Plan.Places {
		m, err := q.member(id)
		if err != nil {
			return err
		}
		f, err := metadir.Identity(ctx, m.disk, m.dir())
		if err == nil && (id == seed.ID || f.Heard >= q.Plan.Epoch) { // a broker learns the epoch before it fetches
			f, err = metadir.Folder(ctx, m.disk, m.dir())
		}
		if err != nil {
			return err
		}
		if recovery.HoldsCommitted(f.Log, q.Plan.Epoch, id == seed.ID) {
			return recovery.Refuse("the forced quorum has committed since the abort was planned: %s has %s. Nothing was restored. Start %s, then run %s", m.Name(), f.Position(), seed.Name(), q.replanCommand())
		}
	}
	return nil
}

// restoreFile puts back a properties file from the copy that was kept next to it.
func (q *Runner) restoreFile(ctx context.Context, m member, step recovery.Step) error {
	if done, err := m.hasPlannedFile(ctx, step); err != nil || done {
		return err
	}
	kept := remote.BackupPath(m.Properties, step.After)
	text, err := m.disk.ReadFile(ctx, kept)
	if err != nil || remote.Sum(text) != step.After {
		if text, err = q.Blob(step.After); err != nil {
			return fmt.Errorf("%s of %s is missing or was changed. Put the original content back into %s: %w", kept, m.Name(), m.Properties, err)
		}
	}
	if err := q.deliver(ctx, m, text); err != nil {
		return err
	}
	return m.disk.WriteFile(ctx, m.Properties, text, remote.WriteOptions{Expect: remote.Expect{SHA256: step.Before}})
}
