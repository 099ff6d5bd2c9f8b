package quorumread

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"sync"
	"time"

	"migrator/internal/base/sanitize"
	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/config/secrets"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kafkaread"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/quorum"
	"migrator/internal/quorum/metadir"
	"migrator/internal/recovery"
	"migrator/internal/remote"
	"migrator/internal/remote/connect"
)

// Forks lists the brokers that have metadata from a history that a recovery discarded.
type Forks struct {
	Found []recovery.Fork
	// Unread are fenced brokers whose hosts could not be inspected.
	Unread []int32
}

// forkCheck is the last answer of Forks, which reads every broker's host.
type forkCheck struct {
	at    time.Time
	forks Forks
}

// Forks inspects the brokers of a working quorum, at most once a minute. A quorum that
// was never recovered has none, and costs nothing.
func (r *Reader) Forks(ctx context.Context, h quorum.Health) (Forks, error) {
	if !h.Verdict.Commits() || !recovery.IsRecoveredEpoch(h.Leader.Epoch) || len(r.cluster.Nodes) == 0 {
		return Forks{}, nil
	}
	if time.Since(r.forkCheck.at) < time.Minute {
		return r.forkCheck.forks, nil
	}
	machines := r.readHosts(ctx, func(n config.Node) bool { return n.Role == cluster.Broker || n.ID == h.Leader.ID })
	forks, err := r.findForks(ctx, recovery.Survey{Machines: machines}, h.Leader.ID, false)
	if err == nil {
		r.forkCheck = forkCheck{time.Now(), forks}
	}
	return forks, err
}

// surveyForks is Forks for a plan, which also lists the forked partitions.
func (r *Reader) surveyForks(ctx context.Context, s *recovery.Survey) error {
	leaders := s.Observation.Leaders()
	if len(leaders) == 0 || !recovery.IsRecoveredEpoch(leaders[0].Answer.Epoch) || !s.Machine(leaders[0].ID).Folder.HasLog() {
		return nil // a plan refuses a leader whose log was not read
	}
	forks, err := r.findForks(ctx, *s, leaders[0].ID, true)
	s.Forks = forks.Found
	return err
}

func (r *Reader) findForks(ctx context.Context, s recovery.Survey, leaderID int32, withReplicas bool) (Forks, error) {
	leader := s.Machine(leaderID)
	if !leader.Folder.HasLog() {
		return Forks{}, fmt.Errorf("the metadata log of %s was not read: %s", leader.Name(), cmp.Or(leader.Unread, leader.Folder.Damage, "it is not in "+leader.Folder.Dir))
	}
	history := leader.Folder.Log
	image, err := history.ImageWithoutACLs()
	if err != nil {
		return Forks{}, fmt.Errorf("the metadata log of %s: %w", leader.Name(), err)
	}
	brokers, err := connect.Brokers(r.cluster.Kafka)
	if err != nil {
		return Forks{}, err
	}
	defer brokers.Close()
	deviating, err := deviatingBrokers(ctx, brokers, leader, image)
	if err != nil {
		return Forks{}, err
	}
	snapshots := make([]string, len(s.Machines))
	forEachParallel(s.Machines, func(i int, m recovery.Host) {
		if disk, err := remote.OpenDisk(m.Access); err == nil && m.Role == cluster.Broker && m.Unread == "" {
			names, _ := disk.List(ctx, path.Join(m.Folder.Dir, kraftlog.Folder)) // the broker's metadata is compared as well
			snapshots[i] = recovery.ForkedSnapshot(kraftlog.Snapshots(names), history)
		}
	})
	var out Forks
	for i, m := range s.Machines { // one by one: a thousand logs would not fit into memory
		fork := recovery.Fork{Node: m.ID, Running: m.Running, Evidence: cmp.Or(deviating[m.ID], snapshots[i])}
		switch {
		case m.Role != cluster.Broker && !m.Combined(), m.OnZooKeeper():
			continue
		case m.Unread != "":
			if image.Brokers[m.ID].Fenced {
				out.Unread = append(out.Unread, m.ID)
			}
			continue
		case m.Combined() && (!withReplicas || !m.Folder.HasLog()):
			continue // the status evaluates it as a controller
		case m.Combined() && m.Running:
			fork.Evidence = recovery.ForkedLog(m.Folder.Log, history)
		case !m.Running:
			if err := inspectStopped(ctx, brokers, m, history, &fork, withReplicas); err != nil {
				return out, fmt.Errorf("inspect %s: %s", m.Name(), sanitize.Line(secrets.Redact(err.Error())))
			}
		}
		if fork.Evidence != "" {
			out.Found = append(out.Found, fork)
		}
	}
	return out, ctx.Err()
}

func inspectStopped(ctx context.Context, brokers *kafkaread.Brokers, m recovery.Host, history *kraftlog.Stored, fork *recovery.Fork, withReplicas bool) error {
	disk, err := remote.OpenDisk(m.Access)
	if err != nil {
		return err
	}
	own, err := metadir.Folder(ctx, disk, m.Folder.Dir)
	if err != nil {
		return err
	}
	if own.HasLog() {
		fork.Evidence = cmp.Or(recovery.ForkedLog(own.Log, history), fork.Evidence)
	} else if own.Damage != "" { // as after a start that truncated the log below its snapshot
		fork.Evidence = cmp.Or(fork.Evidence, own.Damage)
	}
	if fork.Evidence == "" || !withReplicas {
		return nil
	}
	if own.HasLog() && !m.Combined() {
		fork.Changes = recovery.OnlyIn(m.ID, own.Log, history).Changes
	}
	fork.Replicas, err = ForkedReplicas(ctx, brokers, disk, m.ID, m.Dirs, own.Log, history)
	return err
}

// deviatingBrokers compares the metadata that each broker serves with the leader's log. In-flight
// changes also differ, so a difference counts only if it persists in a second read, after the
// broker has applied everything in the first.
func deviatingBrokers(ctx context.Context, brokers *kafkaread.Brokers, leader recovery.Host, image kraftlog.Image) (map[int32]string, error) {
	limited, cancel := context.WithTimeout(ctx, 3*requestTimeout)
	defer cancel()
	metadata, err := brokers.Metadata(limited)
	if err != nil {
		return nil, nil // no broker answers, so none serves anything
	}
	first := deviations(ctx, brokers, metadata.Brokers, image, 0)
	if len(first) == 0 {
		return nil, nil
	}
	if err := sleep.For(ctx, 2*sampleInterval); err != nil {
		return nil, err
	}
	disk, err := remote.OpenDisk(leader.Access)
	if err != nil {
		return nil, err
	}
	again, err := metadir.Folder(ctx, disk, leader.Folder.Dir)
	if err != nil || !again.HasLog() {
		return nil, cmp.Or(err, fs.ErrNotExist)
	}
	later, err := again.Log.ImageWithoutACLs()
	suspects := slices.DeleteFunc(metadata.Brokers, func(b facts.MetadataBroker) bool { return first[b.ID] == nil })
	out := map[int32]string{}
	for id, second := range deviations(ctx, brokers, suspects, later, image.Offset+1) {
		if i := slices.IndexFunc(second, func(d string) bool { _, before := slices.BinarySearch(first[id], d); return before }); i >= 0 {
			out[id] = second[i]
		}
	}
	return out, errors.Join(err, ctx.Err())
}

// deviations asks the KRaft brokers that have applied the log up to an offset.
func deviations(ctx context.Context, brokers *kafkaread.Brokers, all []facts.MetadataBroker, image kraftlog.Image, applied int64) map[int32][]string {
	const atOnce, kept = 4, 100 // each response lists every partition
	out := map[int32][]string{}
	var mu sync.Mutex
	for some := range slices.Chunk(all, atOnce) {
		forEachParallel(some, func(_ int, b facts.MetadataBroker) {
			ctx, cancel := context.WithTimeout(ctx, 3*requestTimeout)
			defer cancel()
			if api, err := brokers.API(ctx, b.Host, b.Port); err != nil || !api.HasDescribeQuorum || api.Applied < applied {
				return
			}
			served, err := brokers.MetadataAt(ctx, b.Host, b.Port)
			if found := recovery.Deviations(served, image); err == nil && len(found) > 0 {
				mu.Lock()
				defer mu.Unlock()
				out[b.ID] = slices.Clone(found[:min(len(found), kept)])
			}
		})
	}
	return out
}
