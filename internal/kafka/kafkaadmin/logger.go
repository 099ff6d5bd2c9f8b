package kafkaadmin

import (
	"context"
	"errors"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// RequestLogger logs, at INFO, the requests whose versions Kafka 4.x removed.
const RequestLogger = "kafka.request.logger"

// Loggers reads and sets the level of RequestLogger on brokers.
type Loggers struct{ client *kgo.Client }

// OpenLoggers connects at the first request.
func OpenLoggers(cluster Cluster) (Loggers, error) {
	client, err := cluster.NewClient()
	return Loggers{client}, err
}

// Close ends the connections.
func (l Loggers) Close() { l.client.Close() }

// Level is the present level on a broker.
func (l Loggers) Level(ctx context.Context, broker int32) (string, error) {
	resource := kmsg.NewDescribeConfigsRequestResource()
	resource.ResourceType, resource.ResourceName, resource.ConfigNames = kmsg.ConfigResourceTypeBrokerLogger, strconv.Itoa(int(broker)), []string{RequestLogger}
	req := kmsg.NewPtrDescribeConfigsRequest()
	req.Resources = append(req.Resources, resource)
	resp, err := req.RequestWith(ctx, l.client)
	if err != nil {
		return "", err
	}
	for _, r := range resp.Resources {
		if err := kerr.ErrorForCode(r.ErrorCode); err != nil {
			return "", err
		}
		for _, c := range r.Configs {
			if c.Name == RequestLogger && c.Value != nil {
				return *c.Value, nil
			}
		}
	}
	return "", errors.New("it has no logger " + RequestLogger)
}

// SetLevel lasts until the broker restarts.
func (l Loggers) SetLevel(ctx context.Context, broker int32, level string) error {
	return alter(ctx, l.client, kmsg.ConfigResourceTypeBrokerLogger, strconv.Itoa(int(broker)), map[string]*string{RequestLogger: &level})
}
