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

// ConfigRequest changes the dynamic configs of one resource. A nil value deletes its key.
func ConfigRequest(kind kmsg.ConfigResourceType, name string, change map[string]*string) *kmsg.IncrementalAlterConfigsRequest {
	resource := kmsg.IncrementalAlterConfigsRequestResource{ResourceType: kind, ResourceName: name}
	for _, key := range slices.Sorted(maps.Keys(change)) {
		config := kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: key, Op: kmsg.IncrementalAlterConfigOpSet, Value: change[key]}
		if config.Value == nil {
			config.Op = kmsg.IncrementalAlterConfigOpDelete
		}
		resource.Configs = append(resource.Configs, config)
	}
	return &kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{resource}}
}

// ConfigError returns the result of a ConfigRequest. Only a policy's message is kept: Kafka's own may quote other configs.
func ConfigError(resp *kmsg.IncrementalAlterConfigsResponse) error {
	if len(resp.Resources) != 1 {
		return fmt.Errorf("the response has %d results instead of one", len(resp.Resources))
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
	req := ConfigRequest(kmsg.ConfigResourceTypeBroker, strconv.Itoa(int(broker)), change)
	req.ValidateOnly = true
	resp, err := ask[*kmsg.IncrementalAlterConfigsResponse](ctx, n, req)
	if err != nil {
		return "", err
	}
	err = ConfigError(resp)
	if errors.Is(err, kerr.PolicyViolation) || errors.Is(err, kerr.ClusterAuthorizationFailed) {
		return err.Error(), nil
	}
	return "", err
}
