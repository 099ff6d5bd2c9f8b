package kafkaadmin

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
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
	resource := kmsg.IncrementalAlterConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: change.Name}
	if change.Broker {
		resource.ResourceType = kmsg.ConfigResourceTypeBroker
	}
	for key, value := range change.Values {
		config := kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: key, Op: kmsg.IncrementalAlterConfigOpSet, Value: value}
		if value == nil {
			config.Op = kmsg.IncrementalAlterConfigOpDelete
		}
		resource.Configs = append(resource.Configs, config)
	}
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	req.Resources = append(req.Resources, resource)
	resp, err := req.RequestWith(ctx, client)
	if err != nil {
		return err
	}
	if len(resp.Resources) != 1 {
		return errors.New("the response has no result")
	}
	if err := kerr.ErrorForCode(resp.Resources[0].ErrorCode); err != nil {
		return fmt.Errorf("Kafka rejected the change: %w", err) // the broker's own message may quote other configs
	}
	return nil
}
