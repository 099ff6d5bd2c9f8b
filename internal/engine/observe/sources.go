package observe

import (
	"context"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kafkaread"
	"migrator/internal/remote"
	"migrator/internal/remote/noderead"
)

// sources are the readers as a round needs them: one function for each
// question, each obeying its context and answering in facts.
type sources struct {
	zk          zookeeperSource
	brokers     brokersSource
	controllers controllersSource
	nodes       nodesSource
	close       func() error
}

type zookeeperSource struct {
	clusterID     func(context.Context) (string, error)
	holder        func(context.Context) (facts.Holder, error)
	epoch         func(context.Context) (facts.ZKEpoch, error)
	migration     func(context.Context) (facts.MigrationZnode, error)
	registered    func(context.Context) ([]facts.Registration, error)
	ensemble      func(context.Context) ([]facts.ZKMember, error)
	sessions      func(context.Context) ([]string, error) // of others, by address
	deleting      func(context.Context) ([]string, error)
	placeholder   func(context.Context) (bool, error)
	guards        func(context.Context) ([]string, error)
	deletingSince func(ctx context.Context, topics []string) (map[string]time.Time, error)
	topic         func(ctx context.Context, name string) (map[string]string, error) // its configuration
	names         func(context.Context) ([]string, error)                           // of all topics
	topics        func(ctx context.Context, complete bool) (facts.ZKTopics, error)
	topicConfigs  func(context.Context) (topicConfigs, error)
	commits       func(context.Context) (facts.ZKCommits, error)
	size          func(context.Context) (facts.ZKSize, error)
	dynamic       func(context.Context) (map[string]map[string]*string, error) // settings of brokers
	notices       func(context.Context) (int, error)                           // of changed settings
	refused       func(context.Context, facts.Snapshot) ([]string, error)      // writes of a way back
}

type brokersSource struct {
	metadata       func(context.Context) (facts.Metadata, error)
	hidden         func(ctx context.Context, topics []string) (hidden, absent []string, err error)
	absentAt       func(ctx context.Context, host string, port int, topics []string) ([]string, error)
	topicsAt       func(ctx context.Context, address string, topics []string) (kafkaread.TopicView, error)
	aclsAt         func(ctx context.Context, address string) (map[string]bool, error)
	avoid          func(address string)
	minISR         func(ctx context.Context, topics []string) (minISRs, error)
	reassigning    func(context.Context) ([]facts.Reassignment, error)
	logSizes       func(ctx context.Context, host string, port int, partitions map[string][]int32) (map[string]map[int32]int64, error)
	api            func(ctx context.Context, id int32, address string) (facts.API, error)
	named          func(ctx context.Context, address string) ([]int32, error)
	settings       func(ctx context.Context, id int32, address string) ([]facts.Setting, error)
	logDirs        func(ctx context.Context, address string) ([]string, error)
	scram          func(ctx context.Context, address string, users []string) (facts.ScramUsers, error)
	endOffsets     func(ctx context.Context, address string, partitions []*facts.Partition) ([]kafkaread.PartitionOffset, error)
	readable       func(ctx context.Context, address string) (map[string]bool, error)
	remoteRanges   func(context.Context, string, []*facts.Partition) (kafkaread.RemoteRanges, error)
	logEnds        func(context.Context, string, []*facts.Partition) (map[facts.PartitionKey]int64, error)
	producers      func(context.Context, string, []*facts.Partition) (map[facts.PartitionKey]kafkaread.Producers, error)
	groups         func(ctx context.Context, address string, wanted, critical func(string) bool) (map[string]*kafkaread.Group, error)
	sendDeprecated func(ctx context.Context, address string) error
}

type controllersSource struct {
	quorum   func(ctx context.Context, id int32) (facts.Quorum, error)
	api      func(ctx context.Context, id int32) (facts.API, error)
	log      func(ctx context.Context, leader int32, q facts.Quorum) (facts.Log, error)
	settings func(ctx context.Context, id int32) ([]facts.Setting, error)
	forget   func() // what was read of the log

	configRefusal func(ctx context.Context, leader, broker int32, change map[string]*string) (string, error)
}

type nodesSource struct {
	open   func(config.Node) (remote.Node, error)
	mode   func(file []byte, role cluster.Role) (cluster.Mode, error)
	dirs   func(file []byte) ([]string, error)
	meta   func(ctx context.Context, machine remote.Node, dirs []string) ([]facts.MetaProperties, error)
	follow func(machine remote.Node, logs config.Logs, from []noderead.FileCursor) (follower, error)
}
