package execute

import (
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"migrator/internal/base/panics"
	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/engine/drill"
	"migrator/internal/engine/nodectl"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/zkread"
)

const (
	// quietPeriod is longer than the 300 ms in which an idle network thread closes one connection.
	quietPeriod = 400 * time.Millisecond
	// quietLimit bounds the wait for clients that stay connected, such as those on the inter-broker listener.
	quietLimit = 3 * time.Second
	// limitGrace is how long the limit outlasts the stop command. It ends before replica.lag.time.max.ms
	// and request.timeout.ms (30 s) do, if that command is slow or has no effect.
	limitGrace = 20 * time.Second
)

// disconnectClients keeps a ZooKeeper-mode leader from acknowledging records after its successors
// have stopped fetching. The runner removes the limit, whatever the outcome.
func (e *Executor) disconnectClients(ctx context.Context, t Task, n config.Node) error {
	ctx, cancel := context.WithTimeout(ctx, e.m.Gates.MaxFactAge*4/5) // the stop needs the rest of the permit's lifetime
	defer cancel()
	t.report(Progress{Text: "disconnecting its clients with a connection limit"})
	log, _ := t.Snapshot.Log.Get()
	for _, change := range log.ConnectionLimit(n.ID) {
		if err := t.Permit.Prepare(ctx); err != nil {
			return err
		}
		if err := e.alterBroker(ctx, n.ID, change); err != nil {
			return fmt.Errorf("set the connection limit that protects its records with acks=1: %w", err)
		}
		if e.passLogEnd(ctx) != nil {
			return fmt.Errorf("dual write has not delivered the connection limit within gates.max_fact_age (%s)", e.m.Gates.MaxFactAge)
		}
		e.awaitQuiet(ctx, t.Snapshot, n.ID)
	}
	t.report(Progress{Text: "stopping it with a connection limit, which is removed afterward"})
	time.AfterFunc(limitGrace, t.ReleaseLimit)
	return nil
}

// awaitQuiet waits until the successors' logs no longer grow. The leader itself accepts no request.
func (e *Executor) awaitQuiet(ctx context.Context, snap facts.Snapshot, leader int32) {
	ctx, cancel := context.WithTimeout(ctx, quietLimit)
	defer cancel()
	exposed, last := snap.LosesAtStop(leader), int64(-1)
	md, _ := snap.Metadata.Get()
	successors := slices.DeleteFunc(slices.Clone(md.Brokers), func(b facts.MetadataBroker) bool { return len(exposed[b.ID]) == 0 })
	for range sleep.Poll(ctx, quietPeriod) {
		var sum atomic.Int64
		var reads errgroup.Group
		for _, b := range successors {
			reads.Go(func() error {
				defer panics.Contain(ctx)
				ends, err := e.kafka.LogEnds(ctx, net.JoinHostPort(b.Host, strconv.Itoa(b.Port)), exposed[b.ID])
				for end := range maps.Values(ends) {
					sum.Add(end)
				}
				return err
			})
		}
		if reads.Wait() == nil && sum.Load() == last {
			return
		}
		last = sum.Load()
	}
}

// RemoveLimit restores the dynamic configs that a connection limit has replaced.
func (e *Executor) RemoveLimit(ctx context.Context, broker int32, undo map[string]*string) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second) // the next try may find another controller
	defer cancel()
	return e.alterBroker(ctx, broker, undo)
}

func (e *Executor) alterBroker(ctx context.Context, broker int32, change map[string]*string) error {
	id, _, err := e.leader(ctx, drill.AskAll)
	if err != nil {
		return fmt.Errorf("find the active controller: %w", err)
	}
	leader, _ := e.m.Node(id)
	return e.kafka.AlterBroker(ctx, leader, broker, change)
}

// awaitLimitRemoval holds a start in a ZooKeeper mode until dual write has removed the broker's limit
// there too. A broker in KRaft mode reads its configs from the metadata log.
func (e *Executor) awaitLimitRemoval(ctx context.Context, t Task, n config.Node) error {
	hasKRaftFile := t.Step.Mode == cluster.KRaft && t.Nodes[n.ID].File == t.Step.Writes(n.ID)
	if hasKRaftFile || t.Nodes[n.ID].Limit.Changed.IsZero() {
		return nil
	}
	for range sleep.PollFor(ctx, nodectl.PollInterval, e.m.Gates.StepTimeout) {
		configs, _, err := e.zk.Config(ctx, zkread.BrokerConfigs, strconv.Itoa(int(n.ID)))
		if err == nil && configs[cluster.LimitMarkKey] != cluster.LimitMark {
			return nil
		}
	}
	return fmt.Errorf("%s was not started, because ZooKeeper may still have its connection limit: check ZooKeeper and dual write", nodectl.Label(n))
}
