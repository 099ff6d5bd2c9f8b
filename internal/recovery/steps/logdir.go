package steps

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"migrator/internal/engine/nodectl"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/quorum"
	"migrator/internal/quorum/metadir"
	"migrator/internal/recovery"
)

// readLogDir reads a directory that must contain a metadata log.
func (m member) readLogDir(ctx context.Context, dir string) (quorum.Folder, error) {
	f, err := metadir.Folder(ctx, m.disk, dir)
	if err == nil && !f.HasLog() {
		err = fmt.Errorf("%s of %s: %s", dir, m.Name(), cmp.Or(f.Damage, "it contains no metadata log"))
	}
	return f, err
}

// readUnchangedLog reads a node's metadata log and fails if it has changed since the plan was
// built.
func (q *Runner) readUnchangedLog(ctx context.Context, id int32, want kraftlog.Position) (quorum.Folder, error) {
	m, err := q.member(id)
	if err != nil {
		return quorum.Folder{}, err
	}
	f, err := m.readLogDir(ctx, m.dir())
	if err == nil && f.Position() != want {
		err = recovery.Refuse("the metadata log of %s has %s, but the plan was built for %s: the quorum may have committed since then. Plan again with --replan", m.Name(), f.Position(), want)
	}
	return f, err
}

func (m member) exists(ctx context.Context, file string) (bool, error) {
	info, err := m.disk.Stat(ctx, file)
	return info.Exists, err
}

// move renames a path. A missing source counts as already moved.
func (m member) move(ctx context.Context, from, to string) error {
	if found, err := m.exists(ctx, from); err != nil || !found {
		return err
	}
	if err := m.run(ctx, "move a file of", "mv", "-f", "--", from, to); err != nil {
		return err
	}
	return m.flush(ctx, from, to)
}

// flush syncs the file systems of the paths, so that the journal never records a change that is not
// durable.
func (m member) flush(ctx context.Context, paths ...string) error {
	argv := []string{"sync", "-f"}
	for _, p := range paths {
		argv = append(argv, path.Dir(p))
	}
	if m.run(ctx, "sync", argv...) == nil {
		return nil
	}
	return m.run(ctx, "flush the disks of", "sync") // older versions of sync do not support -f
}

// createBackupDir creates a uniquely named directory, so that a retry never overwrites an earlier
// backup.
func (q *Runner) createBackupDir(ctx context.Context, m member, kind string) (string, error) {
	for try := 1; ; try++ {
		dir := path.Join(m.place.Keep, fmt.Sprintf("%s-%s-%d", q.Label, kind, try))
		if taken, err := m.exists(ctx, dir); err != nil {
			return "", err
		} else if !taken {
			return dir, m.run(ctx, "create a directory on", "mkdir", "-p", "-m", "700", "--", dir) // a metadata log contains secrets
		}
	}
}

// backUp copies the metadata log and its related files, and then verifies the copy.
func (q *Runner) backUp(ctx context.Context, m member) (string, error) {
	original, err := m.readLogDir(ctx, m.dir())
	if err != nil {
		return "", err
	}
	names, err := m.disk.List(ctx, m.dir())
	if err != nil {
		return "", err
	}
	to, err := q.createBackupDir(ctx, m, "backup")
	if err != nil {
		return "", err
	}
	argv := []string{"cp", "-R", "-p", "-L", "--"}
	for _, name := range []string{kraftlog.Folder, metadir.Meta, metadir.HeldMeta, "bootstrap.checkpoint"} {
		if slices.Contains(names, name) {
			argv = append(argv, path.Join(m.dir(), name))
		}
	}
	if err := m.run(ctx, "back up", append(argv, to)...); err != nil {
		return "", fmt.Errorf("%w; %s is an incomplete copy", err, to)
	}
	copied, err := m.readLogDir(ctx, to)
	if err != nil {
		return "", err
	}
	if relation, _ := copied.Log.CompareLogs(original.Log); relation != kraftlog.Equal {
		return "", fmt.Errorf("the copy in %s has %s, but the original metadata log has %s: check the disk", to, copied.Position(), original.Position())
	}
	return to, m.flush(ctx, to)
}

// setAside moves a node's metadata log to a backup directory. It moves meta.properties first: Kafka
// does not start without that file, so the node can never vote with an empty log.
func (q *Runner) setAside(ctx context.Context, m member) (string, error) {
	// After another failure, the quorum may need this stopped voter and its metadata log.
	checks := q.controllerChecks(m, recovery.SetAside)(false)
	if err := q.moveIfPermitted(ctx, m, checks, path.Join(m.dir(), metadir.Meta), path.Join(m.dir(), metadir.HeldMeta)); err != nil {
		return "", err
	}
	log := path.Join(m.dir(), kraftlog.Folder)
	if found, err := m.exists(ctx, log); err != nil || !found {
		return "", err
	}
	divergent, err := q.listDivergentChanges(ctx, m)
	if err != nil {
		return "", err
	}
	to, err := q.createBackupDir(ctx, m, "old")
	if err != nil {
		return "", err
	}
	return strings.Join(append([]string{to}, divergent...), "\n"), q.moveIfPermitted(ctx, m, checks, log, path.Join(to, kraftlog.Folder))
}

// moveIfPermitted is move for a file that a controller needs in order to vote.
func (q *Runner) moveIfPermitted(ctx context.Context, m member, checks []check, from, to string) error {
	if found, err := m.exists(ctx, from); err != nil || !found {
		return err
	}
	return q.disrupt(ctx, checks, func() error {
		if err := m.checkStopped(ctx); err != nil {
			return err
		}
		return m.move(ctx, from, to)
	})
}

// checkStopped fails if a node was started while its step waited for a permit.
func (m member) checkStopped(ctx context.Context) error {
	if running, err := nodectl.IsRunning(ctx, m.Node, m.disk); err != nil || !running {
		return err
	}
	return recovery.Refuse("%s was started during this step, so its metadata log was not changed: repeat the command", m.Name())
}

// listDivergentChanges lists the changes that only a rejoining node has. It reads them again,
// because the node may have run since the plan was shown.
func (q *Runner) listDivergentChanges(ctx context.Context, m member) ([]string, error) {
	if q.Plan.Verb == recovery.VerbRecover {
		return nil, nil
	}
	old, err := metadir.Folder(ctx, m.disk, m.dir())
	if err != nil || !old.HasLog() {
		return nil, err
	}
	history, err := q.leaderLog(ctx)
	if err != nil {
		return nil, err
	}
	divergent := recovery.OnlyIn(m.ID, old.Log, history)
	return append([]string{divergent.Note}, divergent.Changes...), nil
}

// makeDir creates a missing directory, owned by the node's user or else by the owner of the parent
// directory.
func (m member) makeDir(ctx context.Context, dir string) error {
	if err := m.run(ctx, "create a directory on", "mkdir", "-p", "-m", "700", "--", dir); err != nil {
		return err
	}
	return m.chownToNode(ctx, dir)
}

// chownToNode changes the owner of a file that root created for a node that runs as another user.
func (m member) chownToNode(ctx context.Context, file string) error {
	perms, err := nodectl.StatOwners(ctx, m.Node, m.disk, file, path.Dir(file))
	if err != nil || len(perms) < 2 || perms[0].UID != "0" {
		return err
	}
	if writerUID, _, err := nodectl.Query(ctx, m.Node, m.disk, []string{"id", "-u"}); err != nil || strings.TrimSpace(writerUID) != "0" {
		return err
	}
	to, err := nodectl.ResolveAccount(ctx, m.Node, m.disk)
	if to.UID == "" {
		to.UID, to.GID = perms[1].UID, perms[1].GID
	}
	if err != nil || to.IsRootOrUnknown() {
		return err
	}
	return m.run(ctx, "change the owner of a file of", "chown", to.UID+":"+to.GID, file)
}

func (q *Runner) copyLog(ctx context.Context, m member) error {
	source, err := q.readUnchangedLog(ctx, q.Plan.Source, q.Plan.Position)
	if err != nil {
		return err
	}
	log := path.Join(m.dir(), kraftlog.Folder)
	for _, dir := range []string{m.dir(), log} {
		if err := m.makeDir(ctx, dir); err != nil {
			return err
		}
	}
	for _, f := range source.Log.Files() {
		if err := m.disk.Put(ctx, path.Join(log, f.Name), f.Data); err != nil {
			return err
		}
	}
	_, err = q.readUnchangedLog(ctx, m.ID, q.Plan.Position)
	return err
}

// format restores or creates meta.properties in each directory. A node that replicates its metadata
// log needs nothing else. Unlike Kafka's storage tool, format sets no voters.
func (q *Runner) format(ctx context.Context, m member) (string, error) {
	for _, dir := range m.place.Dirs {
		meta := path.Join(dir, metadir.Meta)
		if err := m.move(ctx, path.Join(dir, metadir.HeldMeta), meta); err != nil {
			return "", err
		}
		if found, err := m.exists(ctx, meta); err != nil {
			return "", err
		} else if found {
			continue
		}
		if err := m.makeDir(ctx, dir); err != nil {
			return "", err
		}
		var id [16]byte
		_, _ = rand.Read(id[:]) // never fails
		id[0] &= 0x7f           // the encoded ID must not start with a dash
		text := fmt.Appendf(nil, "version=1\ncluster.id=%s\nnode.id=%d\ndirectory.id=%s\n", q.Plan.ClusterID, m.ID, kraftlog.Voter{Directory: id}.DirectoryID())
		if err := m.disk.Put(ctx, meta, text); err != nil {
			return "", err
		}
	}
	if len(m.Commands.Enable) > 0 {
		if err := m.run(ctx, "enable", m.Commands.Enable...); err != nil { // a failure must not leave the cluster without a leader
			return "it may not start at boot: " + err.Error(), nil
		}
	}
	return "", nil
}

// force makes the node the only voter. This is irreversible, so it first verifies all preconditions
// of the plan again.
func (q *Runner) force(ctx context.Context, m member) error {
	if f, err := m.readLogDir(ctx, m.dir()); err != nil || f.Log.Epoch >= q.Plan.Epoch {
		return err // nil if the step was already done
	}
	var seed quorum.Folder
	checkLogs := func(ctx context.Context) (err error) {
		for id, position := range q.Plan.Survivors {
			if id == m.ID {
				continue
			}
			if _, err := q.readUnchangedLog(ctx, id, position); err != nil {
				return err
			}
		}
		seed, err = q.readUnchangedLog(ctx, m.ID, q.Plan.Position)
		return err
	}
	return q.disrupt(ctx, []check{q.checkStillLeaderless, checkLogs, q.checkLostNodesDown}, func() error {
		if err := m.checkStopped(ctx); err != nil {
			return err
		}
		return q.makeSoleVoter(ctx, m, seed)
	})
}

func (q *Runner) makeSoleVoter(ctx context.Context, m member, f quorum.Folder) (err error) {
	if q.Plan.Dynamic {
		seed := q.voter(m)
		if seed.Directory, err = kraftlog.ParseDirectoryID(f.DirectoryID); err != nil {
			return fmt.Errorf("%s of %s: %w", metadir.Meta, m.Name(), err)
		}
		return q.appendSegment(ctx, m, f, kraftlog.SoleVoterBatch(f.Log.End, q.Plan.Epoch, time.Now(), f.Log.Voters(), seed))
	}
	voters := f.Listed // the voter list is updated together with the properties file
	if len(voters) == 0 {
		voters = []int32{m.ID}
	}
	if err := m.writeState(ctx, q.Plan.Epoch, voters); err != nil || !q.Plan.RaiseEpochs {
		return err
	}
	return q.appendSegment(ctx, m, f, kraftlog.LeaderChangeBatch(f.Log.End, q.Plan.Epoch, time.Now(), m.ID))
}

// appendSegment starts the new epoch in a separate segment, which is written atomically.
func (q *Runner) appendSegment(ctx context.Context, m member, f quorum.Folder, batches []byte) (err error) {
	if q.Plan.RaiseEpochs {
		if batches, err = f.Log.RaiseEpochs(batches, time.Now()); err != nil {
			return err
		}
	}
	log := path.Join(m.dir(), kraftlog.Folder)
	// Kafka would discard these files at startup, together with the new segment.
	for _, name := range slices.Backward(f.Log.Dropped) {
		if err := m.run(ctx, "truncate the metadata log of", "rm", "-f", "--", path.Join(log, name)); err != nil {
			return err
		}
	}
	if cut := f.Log.Cut; cut != nil && !slices.Contains(f.Log.Dropped, cut.File) {
		if err := m.run(ctx, "truncate the metadata log of", "dd", "if=/dev/null", "of="+path.Join(log, cut.File), "bs=1", fmt.Sprint("seek=", cut.At), "conv=fsync"); err != nil {
			return err
		}
	}
	if err := m.disk.Put(ctx, path.Join(log, kraftlog.SegmentName(f.Log.End)), batches); err != nil {
		return err
	}
	if f, err = m.readLogDir(ctx, m.dir()); err == nil && (f.Log.Epoch != q.Plan.Epoch || q.Plan.Dynamic && len(f.Log.Voters()) != 1) {
		return fmt.Errorf("verification failed: the metadata log of %s has %s and %d voters: check the disk", m.Name(), f.Position(), len(f.Log.Voters()))
	}
	return err
}
