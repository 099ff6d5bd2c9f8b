package execute

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/remote"
)

const (
	// kafkaSession is zookeeper.session.timeout.ms where a broker's file does not say it.
	kafkaSession = 18 * time.Second
	// sessionMargin is for a ZooKeeper that ends sessions late, as after an election.
	sessionMargin = 10 * time.Second
	sessionLook   = 500 * time.Millisecond
)

// awaitSessionExpiry waits, before a broker is started that registers in ZooKeeper, until the
// registration of its earlier life is gone. After a stop that ended in a kill it stays
// until its session times out, and the broker would die of it. Whatever else is wrong
// shows by the start itself, so this holds it no longer than that takes.
func (e *Executor) awaitSessionExpiry(ctx context.Context, t Task, n config.Node, node remote.Node) {
	if n.Role != cluster.Broker || e.zk == nil {
		return
	}
	there := func() bool {
		limited, cancel := context.WithTimeout(ctx, lookLimit)
		defer cancel()
		registered, err := e.zk.Registered(limited, n.ID)
		return err == nil && registered
	}
	if !there() {
		return
	}
	if running, err := isRunning(ctx, n, node); err != nil || running { // then it may be the entry of this life
		return
	}
	limit := sessionOf(ctx, n, node) + sessionMargin
	t.report(Progress{Text: fmt.Sprintf("broker %d will be started when ZooKeeper has expired the session of its previous process, within %s", n.ID, limit)})
	defer t.report(Progress{})
	tick, over := time.NewTicker(sessionLook), time.After(limit)
	defer tick.Stop()
	for there() {
		select {
		case <-ctx.Done():
			return
		case <-over:
			return
		case <-tick.C:
		}
	}
}

// sessionOf is how long ZooKeeper keeps the session of a broker that is gone.
func sessionOf(ctx context.Context, n config.Node, node remote.Node) time.Duration {
	limited, cancel := context.WithTimeout(ctx, lookLimit)
	defer cancel()
	file, err := node.ReadFile(limited, n.Properties)
	if err != nil {
		return kafkaSession
	}
	doc, err := configgen.Parse(file)
	if err != nil {
		return kafkaSession
	}
	text, _ := doc.Value("zookeeper.session.timeout.ms")
	ms, err := strconv.Atoi(text)
	if err != nil || ms <= 0 {
		return kafkaSession
	}
	return min(time.Duration(ms)*time.Millisecond, 5*time.Minute)
}
