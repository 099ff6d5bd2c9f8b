package kafkaread

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/base/sanitize"
)

// BrokerConfigRequest changes the dynamic configs of one broker. A nil value deletes its key.
func BrokerConfigRequest(broker int32, change map[string]*string) *kmsg.IncrementalAlterConfigsRequest {
	resource := kmsg.NewIncrementalAlterConfigsRequestResource()
	resource.ResourceType, resource.ResourceName = kmsg.ConfigResourceTypeBroker, strconv.Itoa(int(broker))
	for _, key := range slices.Sorted(maps.Keys(change)) {
		config := kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: key, Op: kmsg.IncrementalAlterConfigOpSet, Value: change[key]}
		if config.Value == nil {
			config.Op = kmsg.IncrementalAlterConfigOpDelete
		}
		resource.Configs = append(resource.Configs, config)
	}
	return &kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{resource}}
}

// BrokerConfigError returns the result of a BrokerConfigRequest.
func BrokerConfigError(resp *kmsg.IncrementalAlterConfigsResponse) error {
	if len(resp.Resources) != 1 {
		return fmt.Errorf("the controller answered for %d brokers instead of one", len(resp.Resources))
	}
	result := resp.Resources[0]
	err := kerr.ErrorForCode(result.ErrorCode)
	if errors.Is(err, kerr.PolicyViolation) && result.ErrorMessage != nil {
		return fmt.Errorf("%w %s", err, sanitize.Line(*result.ErrorMessage))
	}
	return err
}

// ConfigRefusal returns why the active controller would reject a change of a broker's configs, or "". It changes nothing.
func (c *Controllers) ConfigRefusal(ctx context.Context, leader, broker int32, change map[string]*string) (string, error) {
	n, err := c.node(leader)
	if err != nil {
		return "", err
	}
	req := BrokerConfigRequest(broker, change)
	req.ValidateOnly = true
	resp, err := ask[*kmsg.IncrementalAlterConfigsResponse](ctx, n, req)
	if err != nil {
		return "", err
	}
	err = BrokerConfigError(resp)
	if errors.Is(err, kerr.PolicyViolation) || errors.Is(err, kerr.ClusterAuthorizationFailed) {
		return err.Error(), nil
	}
	return "", err
}
