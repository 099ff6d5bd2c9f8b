package execute

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/quorum"
	"migrator/internal/quorum/quorumread"
	"migrator/internal/quorum/recovery"
	"migrator/internal/remote"
)

// readLogDir reads a folder that must hold a log.
func (m member) readLogDir(ctx context.Context, dir string) (quorum.Folder, error) {
	f, err := quorumread.Folder(ctx, m.disk, dir)
	if err == nil && !f.HasLog() {
		err = fmt.Errorf("%s of %s: %s", dir, m.Name(), cmp.Or(f.Damage, "it contains no metadata log"))
	}
	return f, err
}

// unchanged reads a node's log, which must be the one that the plan was made from.
func (q *Quorum) unchanged(ctx context.Context, id int32, want kraftlog.Position) (quorum.Folder, error) {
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

func (m member) has(ctx context.Context, file string) (bool, error) {
	info, err := m.disk.Stat(ctx, file)
	return info.Exists, err
}

// move renames what is there; what is not has been moved already.
func (m member) move(ctx context.Context, from, to string) error {
	if there, err := m.has(ctx, from); err != nil || !there {
		return err
	}
	if err := m.run(ctx, "move a file of", "mv", "-f", "--", from, to); err != nil {
		return err
	}
	return m.flush(ctx, from, to)
}

// flush writes back the file systems of these paths: the journal must not be ahead of a disk.
func (m member) flush(ctx context.Context, paths ...string) error {
	argv := []string{"sync", "-f"}
	for _, p := range paths {
		argv = append(argv, path.Dir(p))
	}
	if m.run(ctx, "sync", argv...) == nil {
		return nil
	}
	return m.run(ctx, "flush the disks of", "sync") // older tools know no -f
}

// shelf makes a new folder for a copy, so that no try ever writes over an earlier one.
func (q *Quorum) shelf(ctx context.Context, m member, what string) (string, error) {
	for try := 1; ; try++ {
		dir := path.Join(m.place.Keep, fmt.Sprintf("%s-%s-%d", q.Label, what, try))
		if taken, err := m.has(ctx, dir); err != nil {
			return "", err
		} else if !taken {
			return dir, m.run(ctx, "create a directory on", "mkdir", "-p", "-m", "700", "--", dir) // a log holds secrets
		}
	}
}

// backUp copies the metadata log with what belongs to it, and reads the copy back.
func (q *Quorum) backUp(ctx context.Context, m member) (string, error) {
	own, err := m.readLogDir(ctx, m.dir())
	if err != nil {
		return "", err
	}
	names, err := m.disk.List(ctx, m.dir())
	if err != nil {
		return "", err
	}
	to, err := q.shelf(ctx, m, "backup")
	if err != nil {
		return "", err
	}
	argv := []string{"cp", "-R", "-p", "-L", "--"}
	for _, name := range []string{kraftlog.Folder, quorumread.Meta, quorumread.HeldMeta, "bootstrap.checkpoint"} {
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
	if relation, _ := copied.Log.CompareLogs(own.Log); relation != kraftlog.Equal {
		return "", fmt.Errorf("the copy in %s has %s, but the original metadata log has %s: check the disk", to, copied.Position(), own.Position())
	}
	return to, m.flush(ctx, to)
}

// setAside takes meta.properties away first: Kafka does not start without it, so the node is never empty and able to vote.
func (q *Quorum) setAside(ctx context.Context, m member) (string, error) {
	// A stopped voter that keeps its log may be what the quorum needs after another failure.
	checks := q.controllerChecks(m, recovery.SetAside)(false)
	if err := q.moveIfPermitted(ctx, m, checks, path.Join(m.dir(), quorumread.Meta), path.Join(m.dir(), quorumread.HeldMeta)); err != nil {
		return "", err
	}
	log := path.Join(m.dir(), kraftlog.Folder)
	if there, err := m.has(ctx, log); err != nil || !there {
		return "", err
	}
	held, err := q.onlyIn(ctx, m)
	if err != nil {
		return "", err
	}
	to, err := q.shelf(ctx, m, "old")
	if err != nil {
		return "", err
	}
	return strings.Join(append([]string{to}, held...), "\n"), q.moveIfPermitted(ctx, m, checks, log, path.Join(to, kraftlog.Folder))
}

// moveIfPermitted is move for a file that a controller needs in order to vote.
func (q *Quorum) moveIfPermitted(ctx context.Context, m member, checks []check, from, to string) error {
	if there, err := m.has(ctx, from); err != nil || !there {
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
	if running, err := isRunning(ctx, m.Node, m.disk); err != nil || !running {
		return err
	}
	return recovery.Refuse("%s was started during this step, so its metadata log was not changed: repeat the command", m.Name())
}

// onlyIn lists once more what only a returning node holds: it may have run since the plan was shown.
func (q *Quorum) onlyIn(ctx context.Context, m member) ([]string, error) {
	if q.Plan.Verb == recovery.VerbRecover {
		return nil, nil
	}
	old, err := quorumread.Folder(ctx, m.disk, m.dir())
	if err != nil || !old.HasLog() {
		return nil, err
	}
	history, err := q.leaderLog(ctx)
	if err != nil {
		return nil, err
	}
	held := recovery.OnlyIn(m.ID, old.Log, history)
	return append([]string{held.Note}, held.Changes...), nil
}

// makeDir makes a missing folder for the user that the node runs as, or else for the owner of the one above.
func (m member) makeDir(ctx context.Context, dir string) error {
	if err := m.run(ctx, "create a directory on", "mkdir", "-p", "--", dir); err != nil {
		return err
	}
	return m.chownToNode(ctx, dir)
}

// chownToNode gives away what root made for a node that does not run as root.
func (m member) chownToNode(ctx context.Context, file string) error {
	seen, err := owners(ctx, m.Node, m.disk, file, path.Dir(file))
	if err != nil || len(seen) < 2 || seen[0].uid != "0" {
		return err
	}
	if me, _, err := answer(ctx, m.Node, m.disk, []string{"id", "-u"}); err != nil || strings.TrimSpace(me) != "0" {
		return err
	}
	to, err := runsAs(ctx, m.Node, m.disk)
	if to.uid == "" {
		to.uid, to.gid = seen[1].uid, seen[1].gid
	}
	if err != nil || to.free() {
		return err
	}
	return m.run(ctx, "change the owner of a file of", "chown", to.uid+":"+to.gid, file)
}

func (q *Quorum) copyLog(ctx context.Context, m member) error {
	source, err := q.unchanged(ctx, q.Plan.Source, q.Plan.Position)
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
	_, err = q.unchanged(ctx, m.ID, q.Plan.Position)
	return err
}

// format gives each folder its meta.properties: the one that it had, or a new one. That is all
// that a node needs which gets its log from others, and unlike Kafka's tool it names no voters.
func (q *Quorum) format(ctx context.Context, m member) (string, error) {
	for _, dir := range m.place.Dirs {
		meta := path.Join(dir, quorumread.Meta)
		if err := m.move(ctx, path.Join(dir, quorumread.HeldMeta), meta); err != nil {
			return "", err
		}
		if there, err := m.has(ctx, meta); err != nil {
			return "", err
		} else if there {
			continue
		}
		if err := m.makeDir(ctx, dir); err != nil {
			return "", err
		}
		var id [16]byte
		_, _ = rand.Read(id[:]) // it never fails
		id[0] &= 0x7f           // no text that begins with a dash
		text := fmt.Appendf(nil, "version=1\ncluster.id=%s\nnode.id=%d\ndirectory.id=%s\n", q.Plan.ClusterID, m.ID, kraftlog.Voter{Directory: id}.DirectoryID())
		if err := m.disk.Put(ctx, meta, text); err != nil {
			return "", err
		}
	}
	if len(m.Commands.Enable) > 0 {
		if err := m.run(ctx, "enable", m.Commands.Enable...); err != nil { // no reason to leave a cluster without a leader
			return "it may not start at boot: " + err.Error(), nil
		}
	}
	return "", nil
}

// force is the step without a way back, so all that the plan stands on is looked at once more.
func (q *Quorum) force(ctx context.Context, m member) error {
	if f, err := m.readLogDir(ctx, m.dir()); err != nil || f.Log.Epoch >= q.Plan.Epoch {
		return err // or it was done before
	}
	var seed quorum.Folder
	checkLogs := func(ctx context.Context) (err error) {
		for id, position := range q.Plan.Survivors {
			if id == m.ID {
				continue
			}
			if _, err := q.unchanged(ctx, id, position); err != nil {
				return err
			}
		}
		seed, err = q.unchanged(ctx, m.ID, q.Plan.Position)
		return err
	}
	return q.disrupt(ctx, []check{q.checkStillLeaderless, checkLogs, q.checkLostNodesDown}, func() error {
		if err := m.checkStopped(ctx); err != nil {
			return err
		}
		return q.makeSoleVoter(ctx, m, seed)
	})
}

func (q *Quorum) makeSoleVoter(ctx context.Context, m member, f quorum.Folder) (err error) {
	if q.Plan.Dynamic {
		seed := q.voter(m)
		if seed.Directory, err = kraftlog.ParseDirectoryID(f.DirectoryID); err != nil {
			return fmt.Errorf("%s of %s: %w", quorumread.Meta, m.Name(), err)
		}
		return q.appendSegment(ctx, m, f, kraftlog.SoleVoterBatch(f.Log.End, q.Plan.Epoch, time.Now(), f.Log.Voters(), seed))
	}
	voters := f.Listed // the list changes together with the file
	if len(voters) == 0 {
		voters = []int32{m.ID}
	}
	if err := m.writeState(ctx, q.Plan.Epoch, voters); err != nil || !q.Plan.RaiseEpochs {
		return err
	}
	return q.appendSegment(ctx, m, f, kraftlog.LeaderChangeBatch(f.Log.End, q.Plan.Epoch, time.Now(), m.ID))
}

// appendSegment begins the new epoch in a segment of its own, which is there whole or not at all.
func (q *Quorum) appendSegment(ctx context.Context, m member, f quorum.Folder, batches []byte) (err error) {
	if q.Plan.RaiseEpochs {
		if batches, err = f.Log.RaiseEpochs(batches, time.Now()); err != nil {
			return err
		}
	}
	log := path.Join(m.dir(), kraftlog.Folder)
	// Kafka would drop these at its start, and our segment with them.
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

// writeState writes the quorum-state of a static quorum, without leader or vote. Removing the file
// would not do: the node would lead at an epoch that brokers have left behind.
func (m member) writeState(ctx context.Context, epoch int32, voters []int32) error {
	var list []string
	for _, id := range voters {
		list = append(list, fmt.Sprintf(`{"voterId":%d}`, id))
	}
	return m.disk.Put(ctx, path.Join(m.dir(), kraftlog.Folder, quorumread.State), fmt.Appendf(nil,
		`{"clusterId":"","leaderId":-1,"leaderEpoch":%d,"votedId":-1,"appliedOffset":0,"currentVoters":[%s],"data_version":0}`, epoch, strings.Join(list, ",")))
}

// written says that the node has the step's file; one that is neither that nor the one before is refused.
func (m member) written(ctx context.Context, step recovery.Step) (bool, error) {
	now := ""
	if text, err := m.disk.ReadFile(ctx, m.Properties); err == nil {
		now = remote.Sum(text)
	} else if !errors.Is(err, fs.ErrNotExist) {
		return false, err
	}
	if now != step.Before && now != step.After {
		return false, recovery.Refuse("%s of %s has changed since the plan was built: restore it, or plan again with --replan", m.Properties, m.Name())
	}
	return now == step.After, nil
}

// configure writes a node's file, last, so that it tells that the whole step is done.
func (q *Quorum) configure(ctx context.Context, m member, step recovery.Step) error {
	done, err := m.written(ctx, step)
	if err == nil && !done {
		err = q.replaceFile(ctx, m, step)
	}
	if err != nil || step.Before != "" {
		return err
	}
	return m.chownToNode(ctx, m.Properties)
}

func (q *Quorum) replaceFile(ctx context.Context, m member, step recovery.Step) error {
	text, err := q.Blob(step.After)
	if err != nil {
		return err
	}
	f, err := quorumread.Identity(ctx, m.disk, m.dir())
	if err == nil && len(step.Voters) > 0 && f.Heard > 0 { // Kafka 3.7 does not start with another list than its quorum-state has
		if m.Role == cluster.Controller {
			f.Heard++ // only a later epoch may forget a vote
		}
		err = m.writeState(ctx, f.Heard, step.Voters)
	}
	if err == nil {
		err = q.deliver(ctx, m, text)
	}
	if err != nil {
		return err
	}
	return m.disk.WriteFile(ctx, m.Properties, text, remote.WriteOptions{Expect: remote.Expect{Absent: step.Before == "", SHA256: step.Before}})
}
