package kafkaadmin

import (
	"context"

	"github.com/twmb/franz-go/pkg/kgo"

	"migrator/internal/kafka/kafkaread"
)

// AlterBroker changes a broker's dynamic configs through the active controller, which also works
// while that broker is down or accepts no connection. A nil value deletes its key.
func AlterBroker(ctx context.Context, leader Cluster, broker int32, change map[string]*string) error {
	return sendToLeader(leader, func(b *kgo.Broker) error {
		resp, err := kafkaread.BrokerConfigRequest(broker, change).RequestWith(ctx, b)
		if err != nil {
			return err
		}
		return kafkaread.BrokerConfigError(resp)
	})
}
