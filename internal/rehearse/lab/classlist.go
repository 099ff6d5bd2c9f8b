package lab

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"migrator/internal/kafka/cluster"
)

// Workload sends typical client requests to a cluster of two brokers.
type Workload func(ctx context.Context, bootstrap []string) error

// listClasses runs the workload in each mode in which labs use the version. Every
// process writes the list of its loaded classes into dir.
func listClasses(ctx context.Context, o Options, workload Workload, dir string) error {
	version, ok := cluster.ParseVersion(o.Version)
	if !ok {
		return fmt.Errorf("%q is not a Kafka version", o.Version)
	}
	o.Brokers, o.Controllers = 2, 1
	o.JVM = []string{"-XX:DumpLoadedClassList=" + filepath.Join(dir, "%p.list")}
	o.ZooKeeper = &ZooKeeperOptions{JVM: o.JVM}
	if !version.AtLeast(4, 0) {
		if err := runWorkload(ctx, o, workload); err != nil {
			return fmt.Errorf("in ZooKeeper mode: %w", err)
		}
	}
	if version.AtLeast(3, 9) { // labs upgrade older versions before they migrate them
		o.Bare = true
		if err := runWorkload(ctx, o, workload); err != nil {
			return fmt.Errorf("in KRaft mode: %w", err)
		}
	}
	return nil
}

func runWorkload(ctx context.Context, o Options, workload Workload) (err error) {
	c, err := Start(ctx, o)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	if o.Bare {
		if err := c.startInKRaftMode(ctx); err != nil {
			return err
		}
	}
	if err := workload(ctx, c.Bootstrap()); err != nil {
		return err
	}
	// A killed process leaves an incomplete list, and a broker needs the others to shut down.
	for _, k := range []kind{brokerKind, controllerKind, zookeeperKind} {
		for _, m := range c.membersOf(k) {
			err = errors.Join(err, c.Stop(ctx, m.Name))
		}
	}
	return err
}

// startInKRaftMode formats and starts a bare cluster with one controller.
func (c *Cluster) startInKRaftMode(ctx context.Context) error {
	listeners := map[kind]string{controllerKind: "CONTROLLER", brokerKind: "PLAINTEXT"}
	for _, m := range c.members {
		if m.Kind == zookeeperKind {
			continue
		}
		text := fmt.Sprintf(`process.roles=%s
node.id=%d
listeners=%s://%s:%d
log.dirs=%s
controller.listener.names=CONTROLLER
controller.quorum.voters=%d@%s
log.cleaner.dedupe.buffer.size=4194304
group.initial.rebalance.delay.ms=0
offsets.topic.num.partitions=2
offsets.topic.replication.factor=2
transaction.state.log.num.partitions=2
transaction.state.log.replication.factor=2
`, m.Kind, m.id, listeners[m.Kind], host, m.port, c.DataDir(m.id), c.ControllerIDs()[0], c.ControllerAddresses()[0])
		if err := os.WriteFile(c.PropertiesPath(m.id), []byte(text), 0o600); err != nil {
			return err
		}
		if _, err := c.Tool(ctx, m.Name, "kafka.tools.StorageTool", "format", "--cluster-id=AAAAAAAAAAAAAAAAAAAAAg", "--config", c.PropertiesPath(m.id)); err != nil {
			return err
		}
	}
	if err := c.startAll(ctx, controllerKind); err != nil {
		return err
	}
	return c.startAll(ctx, brokerKind)
}
