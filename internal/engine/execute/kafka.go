package execute

import (
	"context"
	"errors"

	"migrator/internal/config"
	"migrator/internal/kafka/canary"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kafkaadmin"
	"migrator/internal/kafka/kafkaread"
	"migrator/internal/remote/connect"
)

// Kafka has the requests that actions send. The packages kafkaadmin and canary describe them.
type Kafka interface {
	Quorum(ctx context.Context, controller int32) (facts.Quorum, error)
	WriteMetadata(context.Context) (canary.Marker, error)
	CreateTopic(ctx context.Context, topic string, partitions int32, replicas int16, minISR int) error
	DeleteTopic(ctx context.Context, topic string) error
	ElectPreferred(ctx context.Context, except []string) (kafkaadmin.Election, error)
	ReturnLeaders(ctx context.Context, except []string) (kafkaadmin.Election, error)
	ReturnLeadersPaced(ctx context.Context, except []string, drain func(context.Context) error) (kafkaadmin.Election, error)
	ReserveProducerIDs(ctx context.Context, brokers []int32) error
	RaiseFeature(ctx context.Context, feature string, level int16) error
	ValidateFeatures(ctx context.Context, levels map[string]int16) error
	AlterConfigs(context.Context, kafkaadmin.ConfigChange) error
	OpenLoggers() (Loggers, error)
	LogEnds(ctx context.Context, address string, partitions []*facts.Partition) (map[facts.PartitionKey]int64, error)
	// These four go to the active controller.
	AlterBroker(ctx context.Context, leader config.Node, broker int32, change map[string]*string) error
	RepeatRegistration(ctx context.Context, leader config.Node, record string) error
	UnregisterBroker(ctx context.Context, leader config.Node, broker int32) error
	CreateLockedUsers(ctx context.Context, leader config.Node, mechanism string, users []string) error
	Close()
}

// Loggers reads and sets the level of the brokers' request logger.
type Loggers interface {
	Level(ctx context.Context, broker int32) (string, error)
	SetLevel(ctx context.Context, broker int32, level string) error
	Close()
}

// kafkaClients sends the requests to a real cluster. It decides nothing.
type kafkaClients struct {
	*kafkaread.Controllers
	reader  *kafkaread.Brokers
	quorum  config.Quorum
	brokers kafkaadmin.Cluster
	writer  *canary.MetadataWriter
}

func openKafka(m config.Migration) (kafkaClients, error) {
	controllers, err := connect.Controllers(m)
	reader, readerErr := connect.Brokers(m.Kafka)
	brokers := connect.Canary(m.Kafka)
	writer := canary.NewMetadataWriter(brokers, m.Canary.Topic)
	return kafkaClients{controllers, reader, m.Quorum, brokers, writer}, errors.Join(err, readerErr)
}

func (k kafkaClients) Close() {
	k.writer.Close()
	k.reader.Close()
	k.Controllers.Close()
}

func (k kafkaClients) WriteMetadata(ctx context.Context) (canary.Marker, error) {
	return k.writer.Write(ctx)
}

func (k kafkaClients) CreateTopic(ctx context.Context, topic string, partitions int32, replicas int16, minISR int) error {
	return canary.CreateTopic(ctx, k.brokers, topic, partitions, replicas, minISR)
}

func (k kafkaClients) DeleteTopic(ctx context.Context, topic string) error {
	return canary.DeleteTopic(ctx, k.brokers, topic)
}

func (k kafkaClients) ElectPreferred(ctx context.Context, except []string) (kafkaadmin.Election, error) {
	return kafkaadmin.ElectPreferred(ctx, k.brokers, except)
}

func (k kafkaClients) ReturnLeaders(ctx context.Context, except []string) (kafkaadmin.Election, error) {
	return kafkaadmin.ReturnLeaders(ctx, k.brokers, except)
}

func (k kafkaClients) ReturnLeadersPaced(ctx context.Context, except []string, drain func(context.Context) error) (kafkaadmin.Election, error) {
	return kafkaadmin.ReturnLeadersPaced(ctx, k.brokers, except, drain)
}

func (k kafkaClients) ReserveProducerIDs(ctx context.Context, brokers []int32) error {
	return kafkaadmin.ReserveProducerIDs(ctx, k.brokers, brokers)
}

func (k kafkaClients) RaiseFeature(ctx context.Context, feature string, level int16) error {
	return kafkaadmin.RaiseFeature(ctx, k.brokers, feature, level)
}

func (k kafkaClients) ValidateFeatures(ctx context.Context, levels map[string]int16) error {
	return kafkaadmin.ValidateFeatures(ctx, k.brokers, levels)
}

func (k kafkaClients) AlterConfigs(ctx context.Context, change kafkaadmin.ConfigChange) error {
	return kafkaadmin.AlterConfigs(ctx, k.brokers, change)
}

func (k kafkaClients) OpenLoggers() (Loggers, error) { return kafkaadmin.OpenLoggers(k.brokers) }

func (k kafkaClients) LogEnds(ctx context.Context, address string, partitions []*facts.Partition) (map[facts.PartitionKey]int64, error) {
	return k.reader.LogEnds(ctx, address, partitions)
}

func (k kafkaClients) AlterBroker(ctx context.Context, leader config.Node, broker int32, change map[string]*string) error {
	return kafkaadmin.AlterBroker(ctx, connect.Leader(k.quorum, leader.Address()), broker, change)
}

func (k kafkaClients) RepeatRegistration(ctx context.Context, leader config.Node, record string) error {
	return kafkaadmin.RepeatRegistration(ctx, connect.Leader(k.quorum, leader.Address()), record)
}

func (k kafkaClients) UnregisterBroker(ctx context.Context, leader config.Node, broker int32) error {
	return kafkaadmin.UnregisterBroker(ctx, connect.Leader(k.quorum, leader.Address()), broker)
}

func (k kafkaClients) CreateLockedUsers(ctx context.Context, leader config.Node, mechanism string, users []string) error {
	return kafkaadmin.CreateLockedUsers(ctx, connect.Leader(k.quorum, leader.Address()), mechanism, users)
}
