package execute

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/engine/nodectl"
	"migrator/internal/kafka/cluster"
	"migrator/internal/remote"
)

const (
	// defaultSessionTimeout is Kafka's default for zookeeper.session.timeout.ms.
	defaultSessionTimeout = 18 * time.Second
	// sessionMargin allows for ZooKeeper expiring sessions late, for example after an election.
	sessionMargin       = 10 * time.Second
	sessionPollInterval = 500 * time.Millisecond
)

// awaitSessionExpiry delays the start of a broker until the ZooKeeper registration of its previous
// process is gone. After a kill, that znode remains until the session expires and would make the
// new process exit. The wait is limited to the session timeout plus a margin, because the start
// itself reveals any other problem.
func (e *Executor) awaitSessionExpiry(ctx context.Context, t Task, n config.Node, node remote.Node) {
	if n.Role != cluster.Broker || e.zk == nil {
		return
	}
	isRegistered := func() bool {
		limited, cancel := context.WithTimeout(ctx, nodectl.QueryLimit)
		defer cancel()
		registered, err := e.zk.Registered(limited, n.ID)
		return err == nil && registered
	}
	if !isRegistered() {
		return
	}
	if running, err := nodectl.IsRunning(ctx, n, node); err != nil || running { // the registration may belong to the current process
		return
	}
	limit := readSessionTimeout(ctx, n, node) + sessionMargin
	t.report(Progress{Text: fmt.Sprintf("broker %d will be started when ZooKeeper has expired the session of its previous process, within %s", n.ID, limit)})
	defer t.report(Progress{})
	for range sleep.PollFor(ctx, sessionPollInterval, limit) {
		if !isRegistered() {
			return
		}
	}
}

// readSessionTimeout returns a broker's ZooKeeper session timeout, capped at five minutes.
func readSessionTimeout(ctx context.Context, n config.Node, node remote.Node) time.Duration {
	limited, cancel := context.WithTimeout(ctx, nodectl.QueryLimit)
	defer cancel()
	file, err := node.ReadFile(limited, n.Properties)
	if err != nil {
		return defaultSessionTimeout
	}
	doc, err := configgen.Parse(file)
	if err != nil {
		return defaultSessionTimeout
	}
	text, _ := doc.Value("zookeeper.session.timeout.ms")
	ms, err := strconv.Atoi(text)
	if err != nil || ms <= 0 {
		return defaultSessionTimeout
	}
	return min(time.Duration(ms)*time.Millisecond, 5*time.Minute)
}
