package steps

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/quorum/metadir"
	"migrator/internal/recovery"
	"migrator/internal/recovery/quorumread"
	"migrator/internal/remote/connect"
)

// setForkAside renames a stopped broker's data from a discarded history. It inspects the broker
// again, because leaders and ISRs may have changed since the plan was made. The metadata log is
// renamed last, because it marks the broker as forked.
func (q *Runner) setForkAside(ctx context.Context, m member) (string, error) {
	if err := q.stopForked(ctx, m); err != nil {
		return "", err
	}
	log := path.Join(m.dir(), kraftlog.Folder)
	if there, err := m.exists(ctx, log); err != nil || !there {
		return "", err
	}
	own, err := metadir.Folder(ctx, m.disk, m.dir())
	if err != nil {
		return "", err
	}
	replicas, err := q.forkedReplicas(ctx, m, own.Log)
	if err != nil {
		return "", err
	}
	if err := m.checkStopped(ctx); err != nil {
		return "", err
	}
	var id [16]byte
	_, _ = rand.Read(id[:]) // it never fails
	suffix := fmt.Sprintf(".%x-stray", id)
	lines := []string{"archived directories have the suffix " + suffix}
	for _, r := range replicas {
		if lines = append(lines, r.Text()); r.Keep != "" {
			continue
		}
		if err := m.move(ctx, r.Dir, strayName(r.Dir, suffix)); err != nil {
			return "", err
		}
	}
	if m.Role == cluster.Broker {
		err = m.move(ctx, log, strayName(log, suffix))
	}
	return strings.Join(lines, "\n"), err
}

// stopForked stops a broker without waiting for other replicas only while it is still forked.
// After an earlier attempt or a manual repair it is healthy, and the usual checks apply.
func (q *Runner) stopForked(ctx context.Context, m member) error {
	if m.Role == cluster.Controller {
		return q.stop(ctx, m, q.controllerChecks(m, recovery.SetForkAside))
	}
	brokers, err := connect.Brokers(q.Cluster.Kafka)
	if err != nil {
		return err
	}
	defer brokers.Close()
	var forked bool
	inspect := func(ctx context.Context) error {
		o, _, err := q.findLeader(ctx)
		if err != nil {
			return err
		}
		if forked = q.isStillForked(ctx, m.ID, o); forked {
			return nil
		}
		return ifRunning(m, q.checkTopicsVisible(brokers))(ctx)
	}
	safeToStop := ifRunning(m, func(ctx context.Context) error { return checkSafeToStop(ctx, brokers, m) })
	checkISR := func(ctx context.Context) error {
		if forked {
			return nil
		}
		return safeToStop(ctx)
	}
	return q.stop(ctx, m, func(bool) []check {
		return []check{inspect, ifRunning(m, q.checkGateCommand(m.ID)), q.checkLeader, checkISR}
	})
}

// strayName is Kafka's own name for a log that it keeps and does not use. The rename
// stays on one file system, and a broker rejects any other name in its log directory.
func strayName(dir, suffix string) string {
	const maxName = 255
	name := path.Base(dir)
	dash := strings.LastIndex(name, "-")
	topic, rest := name[:dash], name[dash:]+suffix
	return path.Join(path.Dir(dir), topic[:min(len(topic), maxName-len(rest))]+rest)
}

// forkedReplicas waits until every replica can be compared. The broker counts as in sync
// until the controller has fenced it.
func (q *Runner) forkedReplicas(ctx context.Context, m member, own *kraftlog.Stored) (replicas []recovery.ForkedReplica, err error) {
	brokers, err := connect.Brokers(q.Cluster.Kafka)
	if err != nil {
		return nil, err
	}
	defer brokers.Close()
	err = q.retryUntil(ctx, func() error {
		history, fenced, err := q.fenced(ctx, m.ID)
		if err != nil || !fenced {
			return cmp.Or(err, fmt.Errorf("%s is not fenced yet", m.Name()))
		}
		if replicas, err = quorumread.ForkedReplicas(ctx, brokers, m.disk, m.ID, m.place.Dirs, own, history); err != nil {
			return err
		}
		if i := slices.IndexFunc(replicas, func(r recovery.ForkedReplica) bool { return r.Pending }); i >= 0 {
			return errors.New(replicas[i].Text())
		}
		return nil
	})
	return replicas, err
}

// fenced asks the leader's log, because a forked broker would give a wrong answer.
func (q *Runner) fenced(ctx context.Context, broker int32) (history *kraftlog.Stored, fenced bool, err error) {
	if history, err = q.leaderLog(ctx); err != nil {
		return nil, false, err
	}
	image, err := history.ImageWithoutACLs()
	registration, registered := image.Brokers[broker]
	return history, !registered || registration.Fenced, err
}

// restartFork does not wait for other replicas: a broker with wrong metadata is no help to them.
func (q *Runner) restartFork(ctx context.Context, m member) (string, error) {
	var detail string
	warnings, err := q.withBrokerPolicy(ctx, m, true, func() (err error) {
		if detail, err = q.setForkAside(ctx, m); err != nil {
			return err
		}
		return q.startUnfenced(ctx, m)
	})
	return strings.TrimSpace(detail + "\n" + warnings), err
}

func (q *Runner) startUnfenced(ctx context.Context, m member) error {
	if err := q.start(ctx, m); err != nil {
		return err
	}
	return q.retryWhileRunning(ctx, []member{m}, func() error {
		if _, fenced, err := q.fenced(ctx, m.ID); err != nil || fenced {
			return cmp.Or(err, fmt.Errorf("%s is still fenced", m.Name()))
		}
		return nil
	})
}
