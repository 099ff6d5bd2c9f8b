package execute

import (
	"context"
	"time"

	"migrator/internal/config"
	"migrator/internal/config/secrets"
	"migrator/internal/remote"
	"migrator/internal/remote/connect"
	"migrator/internal/zkread"
	"migrator/internal/zkread/znodebackup"
)

// Links are an executor's connections. The simulator replaces them, and nothing above them.
type Links struct {
	// Host opens the connection to a Kafka node or a ZooKeeper server.
	Host func(config.Node) (remote.Node, error)
	// Local is the service's own host, with additional environment variables.
	Local func(env []string) remote.Node
	// Listens reports whether a port is open.
	Listens   func(ctx context.Context, address string) (bool, error)
	ZooKeeper ZooKeeper
	Kafka     Kafka
}

// ZooKeeper is the part of zkread.Reader that actions use.
type ZooKeeper interface {
	znodebackup.Source
	Controller(context.Context) (zkread.Controller, error)
	ControllerEpoch(context.Context) (zkread.Epoch, error)
	Migration(context.Context) (zkread.Migration, error)
	Brokers(context.Context) ([]zkread.BrokerRegistration, error)
	Registered(ctx context.Context, broker int32) (bool, error)
	Topics(ctx context.Context, names []string) (map[string]zkread.Topic, error)
	PartitionStates(context.Context, map[string]zkread.Topic) (map[string]map[int32]zkread.PartitionState, error)
	Config(ctx context.Context, kind, name string) (config map[string]string, present bool, err error)
	MayDelete(ctx context.Context, path string) (bool, error)
	Servers(context.Context) ([]zkread.Server, error)
	Close()
}

// New returns an executor for the cluster of migrations.yaml. Nothing is contacted yet.
func New(m config.Migration, blobs Blobs, deps Deps) (*Executor, error) {
	zk, err := connect.Reader(m.ZooKeeper, 10*time.Second)
	if err != nil {
		return nil, err
	}
	kafka, err := openKafka(m)
	if err != nil {
		zk.Close()
		return nil, err
	}
	host := func(n config.Node) (remote.Node, error) { return remote.Open(n.Access) }
	return Over(Links{Host: host, Local: localHost, Listens: connect.Listens, ZooKeeper: zk, Kafka: kafka}, m, blobs, deps)
}

func localHost(env []string) remote.Node { return &remote.Local{Redact: secrets.Redact, Env: env} }
