package kafkaread

import (
	"context"
	"errors"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// TopicView is what one broker knows of some topics.
type TopicView struct {
	Controller int32
	// Topics omits those that migrator may not describe. An unknown topic has no partitions.
	Topics map[string]TopicVersion
}

// TopicVersion identifies a state of a topic.
type TopicVersion struct {
	ID           string // empty if the broker reports none
	LeaderEpochs map[int32]int32
}

// TopicsAt reads one broker's metadata cache, which causes no request to ZooKeeper or a controller.
func (b *Brokers) TopicsAt(ctx context.Context, address string, topics []string) (TopicView, error) {
	n := b.node(address)
	resp, err := ask[*kmsg.MetadataResponse](ctx, n, metadataByName(topics))
	if err != nil {
		return TopicView{}, err
	}
	view := TopicView{Controller: resp.ControllerID, Topics: make(map[string]TopicVersion, len(resp.Topics))}
	for _, t := range resp.Topics {
		if t.Topic == nil || errors.Is(codeErr(t.ErrorCode), ErrNotAuthorized) {
			continue
		}
		version := TopicVersion{LeaderEpochs: make(map[int32]int32, len(t.Partitions))}
		if t.TopicID != [16]byte{} {
			version.ID = uuidText(t.TopicID)
		}
		for _, p := range t.Partitions {
			version.LeaderEpochs[p.Partition] = p.LeaderEpoch
		}
		view.Topics[*t.Topic] = version
	}
	return view, nil
}

// Avoid makes a broker the last choice for requests that any broker can serve.
func (b *Brokers) Avoid(address string) { b.markUnresponsive([]string{address}) }
