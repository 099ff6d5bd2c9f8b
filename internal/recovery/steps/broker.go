package steps

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"sync"

	"migrator/internal/base/sanitize"
	"migrator/internal/engine/nodectl"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kafkaread"
	"migrator/internal/recovery"
	"migrator/internal/remote/connect"
	"migrator/internal/remote/deliver"
)

// restart restarts a broker with the new controller list. The file is written while the broker is
// stopped, so a broker that already has the file is not stopped again.
func (q *Runner) restart(ctx context.Context, m member, step recovery.Step) (string, error) {
	written, err := m.hasPlannedFile(ctx, step)
	if err != nil {
		return "", err
	}
	return q.withBrokerPolicy(ctx, m, !written, func() error { return q.restartWithFile(ctx, m, step, written) })
}

func (q *Runner) restartWithFile(ctx context.Context, m member, step recovery.Step, written bool) error {
	brokers, err := connect.Brokers(q.Cluster.Kafka)
	if err != nil {
		return err
	}
	defer brokers.Close()
	if written {
		err = q.start(ctx, m)
	} else {
		// A voter that an earlier attempt has stopped may be the reason why there is no leader.
		if m.Role == cluster.Broker {
			if err := q.awaitLeader(ctx); err != nil {
				return err
			}
		}
		broker := m.withPlannedDirs()
		broker.Role = cluster.Broker // it has partitions even if it is also a voter
		if err := nodectl.RequireRestartable(ctx, q.Cluster, m.disk, broker, m.Commands.Stop); err != nil {
			return err
		}
		err = q.whileStopped(ctx, m, q.restartChecks(brokers, m), func() error { return q.replaceFile(ctx, m, step) })
	}
	if err != nil {
		return err
	}
	return q.retryWhileRunning(ctx, []member{m}, func() error {
		metadata, alive, err := probePeers(ctx, brokers, m.ID)
		if err != nil || !alive[m.ID] {
			return cmp.Or(err, fmt.Errorf("%s is not serving requests yet", m.Name()))
		}
		return recovery.CheckInSync(m.ID, metadata.Partitions)
	})
}

// whileStopped stops a node, changes it and starts it. The start also follows a failure, a timeout
// or an interrupt, because running with the old config is better than staying down.
func (q *Runner) whileStopped(ctx context.Context, m member, checks stopChecks, change func() error) error {
	err := q.stop(ctx, m, checks)
	stopping := errors.Is(err, errStopInterrupted)
	if err == nil {
		err = change()
	} else if !stopping {
		return err
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), q.Cluster.Gates.StepTimeout)
	defer cancel()
	if stopping {
		q.Waits(m.Name() + " is stopping, and will be started again before this command exits")
		if nodectl.Await(ctx, m.Node, m.disk, false, math.MaxInt64) != nil {
			return fmt.Errorf("%w; start %s if it exits", err, m.Name())
		}
	}
	return errors.Join(err, q.start(ctx, m))
}

// awaitLeader waits for a leader, without which a broker neither stops cleanly nor starts.
func (q *Runner) awaitLeader(ctx context.Context) error {
	return q.retryUntil(ctx, func() error { return q.checkLeader(ctx) })
}

func (q *Runner) checkLeader(ctx context.Context) error {
	_, _, err := q.findLeader(ctx)
	return err
}

// restartChecks are the checks for the rolling restart of a broker, which may also be a voter.
func (q *Runner) restartChecks(brokers *kafkaread.Brokers, m member) stopChecks {
	return func(sent bool) []check {
		checkQuorum := check(q.checkLeader)
		if m.Role == cluster.Controller {
			checkQuorum = q.checkRollingRestart(m.ID, sent)
		}
		checkISR := ifRunning(m, func(ctx context.Context) error { return checkSafeToStop(ctx, brokers, m) })
		if sent { // the stop in progress may itself fail gates.command, or leave no leader to list the topics
			return []check{checkQuorum, checkISR}
		}
		checkVolumes := func(ctx context.Context) error { return deliver.CheckRestart(ctx, m.disk, m.Node) }
		return []check{checkVolumes, ifRunning(m, q.checkTopicsVisible(brokers)), ifRunning(m, q.checkGateCommand(m.ID)), checkQuorum, checkISR}
	}
}

// ifRunning skips a check for a broker that is between two automatic restarts, and serves no client.
func ifRunning(m member, c check) check {
	return func(ctx context.Context) error {
		if running, err := nodectl.IsRunning(ctx, m.Node, m.disk); err != nil || !running {
			return err
		}
		return c(ctx)
	}
}

// checkSafeToStop verifies that the partitions of a broker stay available without it.
func checkSafeToStop(ctx context.Context, brokers *kafkaread.Brokers, m member) error {
	metadata, alive, err := probePeers(ctx, brokers, m.ID)
	if err != nil {
		return err
	}
	topics := map[string]bool{}
	for _, p := range metadata.Partitions {
		topics[p.Topic] = true
	}
	described, err := brokers.MinISR(ctx, slices.Sorted(maps.Keys(topics)))
	if err != nil {
		return err
	}
	minISR := map[string]int{}
	for topic, value := range described {
		minISR[topic] = value.Replicas
	}
	return recovery.CheckSafeToStop(m.ID, metadata.Partitions, minISR, alive)
}

// checkTopicsVisible verifies that migrator may describe all topics. Brokers omit unauthorized
// topics, so an unhealthy cluster could appear healthy.
func (q *Runner) checkTopicsVisible(brokers *kafkaread.Brokers) check {
	return q.recently("topics", func(ctx context.Context) error { return q.findHiddenTopics(ctx, brokers) })
}

func (q *Runner) findHiddenTopics(ctx context.Context, brokers *kafkaread.Brokers) error {
	log, err := q.leaderLog(ctx)
	if err != nil {
		return err
	}
	image, err := log.ImageWithoutACLs()
	if err != nil {
		return recovery.Refuse("the topics cannot be read from the leader's metadata log (%v): apply the controller list from the plan to the brokers manually, one at a time", err)
	}
	hidden, _, err := brokers.Hidden(ctx, slices.Sorted(maps.Keys(image.Topics)))
	if len(hidden) > 0 {
		return recovery.Refuse("migrator is not authorized to see %d topics, such as %s, so it cannot verify that a restart is safe: grant it Describe and DescribeConfigs on these topics", len(hidden), sanitize.Line(hidden[0]))
	}
	return err
}

// probePeers returns the partitions of a broker, and whether the broker and the other ISR members
// are reachable.
func probePeers(ctx context.Context, brokers *kafkaread.Brokers, id int32) (facts.Metadata, map[int32]bool, error) {
	metadata, err := brokers.Metadata(ctx)
	metadata.Partitions = slices.DeleteFunc(metadata.Partitions, func(p facts.Partition) bool { return !slices.Contains(p.Replicas, id) })
	peers, alive := map[int32]bool{id: true}, map[int32]bool{}
	for _, p := range metadata.Partitions {
		for _, peer := range p.ISR {
			peers[peer] = true
		}
	}
	ctx, cancel := context.WithTimeout(ctx, nodectl.QueryLimit)
	defer cancel()
	var mu sync.Mutex
	var group sync.WaitGroup
	for _, b := range metadata.Brokers {
		if peers[b.ID] {
			group.Go(func() {
				_, err := brokers.API(ctx, b.Host, b.Port)
				mu.Lock()
				defer mu.Unlock()
				alive[b.ID] = err == nil
			})
		}
	}
	group.Wait()
	return metadata, alive, err
}
