package simwire

import (
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/rehearse/simcluster"
)

// describeConfigs returns topic and broker configs.
func (b *brokers) describeConfigs(req *kmsg.DescribeConfigsRequest) body {
	resp := req.ResponseKind().(*kmsg.DescribeConfigsResponse)
	topics := b.c.Topics()
	for _, requested := range req.Resources {
		r := kmsg.NewDescribeConfigsResponseResource()
		r.ResourceType, r.ResourceName = requested.ResourceType, requested.ResourceName
		if requested.ResourceType == kmsg.ConfigResourceTypeTopic {
			describeTopic(&r, topics)
		} else {
			b.describeBroker(&r)
		}
		resp.Resources = append(resp.Resources, r)
	}
	return encodeResponse(resp)
}

func describeTopic(r *kmsg.DescribeConfigsResponseResource, topics simcluster.Topics) {
	if _, ok := topics.Topics[r.ResourceName]; !ok {
		r.ErrorCode = kerr.UnknownTopicOrPartition.Code
		return
	}
	addConfig(r, "min.insync.replicas", strconv.Itoa(topics.MinISR[r.ResourceName]), kmsg.ConfigSourceDefaultConfig)
	for key, value := range topics.Configs[r.ResourceName] {
		addConfig(r, key, value, kmsg.ConfigSourceDynamicTopicConfig)
	}
}

func (b *brokers) describeBroker(r *kmsg.DescribeConfigsResponseResource) {
	id, err := strconv.Atoi(r.ResourceName)
	list, ok := b.c.Settings(int32(id))
	if err != nil || !ok {
		r.ErrorCode = kerr.ClusterAuthorizationFailed.Code
		return
	}
	sources := map[string]kmsg.ConfigSource{"dynamic-broker": kmsg.ConfigSourceDynamicBrokerConfig,
		"dynamic-default": kmsg.ConfigSourceDynamicDefaultBrokerConfig, "static": kmsg.ConfigSourceStaticBrokerConfig}
	for _, s := range list {
		addConfig(r, s.Name, s.Value, sources[s.Source])
		if last := &r.Configs[len(r.Configs)-1]; s.Sensitive {
			last.IsSensitive, last.Value = true, nil
		}
	}
}

func addConfig(r *kmsg.DescribeConfigsResponseResource, key, value string, source kmsg.ConfigSource) {
	c := kmsg.NewDescribeConfigsResponseResourceConfig()
	c.Name, c.Value, c.Source = key, &value, source
	r.Configs = append(r.Configs, c)
}
