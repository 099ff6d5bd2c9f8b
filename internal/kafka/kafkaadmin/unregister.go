package kafkaadmin

import (
	"context"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// UnregisterBroker asks the active controller, because brokers in migration mode do not
// forward this request. A broker that is not registered is no error.
func UnregisterBroker(ctx context.Context, leader Cluster, id int32) error {
	req := kmsg.NewPtrUnregisterBrokerRequest()
	req.BrokerID = id
	return sendToLeader(leader, func(b *kgo.Broker) error {
		resp, err := req.RequestWith(ctx, b)
		if err != nil {
			return err
		}
		return voterErr(resp.ErrorCode, resp.ErrorMessage, kerr.BrokerIDNotRegistered)
	})
}
