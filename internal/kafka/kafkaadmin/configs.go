package kafkaadmin

import (
	"context"
	"strconv"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/kafka/kafkaread"
)

// ConfigChange changes dynamic configs of one topic or broker.
type ConfigChange struct {
	Broker bool
	Name   string             // empty for the default of all brokers
	Values map[string]*string // nil deletes the config
}

// AlterConfigs makes the whole change or none of it.
func AlterConfigs(ctx context.Context, c Cluster, change ConfigChange) error {
	client, err := c.NewClient()
	if err != nil {
		return err
	}
	defer client.Close()
	kind := kmsg.ConfigResourceTypeTopic
	if change.Broker {
		kind = kmsg.ConfigResourceTypeBroker
	}
	return alter(ctx, client, kind, change.Name, change.Values)
}

// AlterBroker changes a broker's dynamic configs through the active controller, which also works
// while that broker is down or accepts no connection. A nil value deletes its key.
func AlterBroker(ctx context.Context, leader Cluster, broker int32, change map[string]*string) error {
	return sendToLeader(leader, func(b *kgo.Broker) error {
		return alter(ctx, b, kmsg.ConfigResourceTypeBroker, strconv.Itoa(int(broker)), change)
	})
}

func alter(ctx context.Context, to kmsg.Requestor, kind kmsg.ConfigResourceType, name string, change map[string]*string) error {
	resp, err := kafkaread.ConfigRequest(kind, name, change).RequestWith(ctx, to)
	if err != nil {
		return err
	}
	return kafkaread.ConfigError(resp)
}
