package simwire

import (
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/rehearse/simcluster"
)

// configs answers what topics and brokers are set to.
func (b *brokers) configs(req *kmsg.DescribeConfigsRequest) body {
	resp := req.ResponseKind().(*kmsg.DescribeConfigsResponse)
	topics := b.c.Topics()
	for _, asked := range req.Resources {
		r := kmsg.NewDescribeConfigsResponseResource()
		r.ResourceType, r.ResourceName = asked.ResourceType, asked.ResourceName
		if asked.ResourceType == kmsg.ConfigResourceTypeTopic {
			describeTopic(&r, topics)
		} else {
			b.describeBroker(&r)
		}
		resp.Resources = append(resp.Resources, r)
	}
	return encoded(resp)
}

func describeTopic(r *kmsg.DescribeConfigsResponseResource, topics simcluster.Topics) {
	if _, ok := topics.Topics[r.ResourceName]; !ok {
		r.ErrorCode = kerr.UnknownTopicOrPartition.Code
		return
	}
	set(r, "min.insync.replicas", strconv.Itoa(topics.MinISR[r.ResourceName]), kmsg.ConfigSourceDefaultConfig)
	for key, value := range topics.Configs[r.ResourceName] {
		set(r, key, value, kmsg.ConfigSourceDynamicTopicConfig)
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
		set(r, s.Name, s.Value, sources[s.Source])
		if last := &r.Configs[len(r.Configs)-1]; s.Sensitive {
			last.IsSensitive, last.Value = true, nil
		}
	}
}

func set(r *kmsg.DescribeConfigsResponseResource, key, value string, source kmsg.ConfigSource) {
	c := kmsg.NewDescribeConfigsResponseResourceConfig()
	c.Name, c.Value, c.Source = key, &value, source
	r.Configs = append(r.Configs, c)
}
