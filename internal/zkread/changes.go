package zkread

import (
	"context"
	"strings"
)

// Changes are the parts of Kafka's metadata that were written.
type Changes struct {
	// Topics are those whose assignment, partition states or configs have changed.
	Topics map[string]bool
	// Settings is set for a change of any other config, a quota, a credential or an ACL.
	Settings bool
}

// Changes reports the writes since the last call. It fails if they are unknown, as on the first call.
func (r *Reader) Changes(ctx context.Context) (Changes, error) {
	const topicConfigs = "/config/" + TopicConfigs
	paths, err := r.wire.Changed(ctx, []string{topicsRoot, topicConfigs, "/config/" + BrokerConfigs, "/config/" + UserConfigs,
		"/config/" + ClientConfigs, "/config/" + IPConfigs, "/kafka-acl", "/kafka-acl-extended"})
	out := Changes{Topics: map[string]bool{}}
	for _, path := range paths {
		if strings.HasPrefix(path, topicsRoot+"/") || strings.HasPrefix(path, topicConfigs+"/") {
			out.Topics[strings.Split(path, "/")[3]] = true
		} else {
			out.Settings = true
		}
	}
	return out, err
}
