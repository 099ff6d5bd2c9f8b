package kafkaread

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

// ProbeClientID is the client ID of SendDeprecated.
const ProbeClientID = "migrator-request-log-probe"

// SendDeprecated sends an empty request in a version that Kafka 4.x removed. If it appears
// in the broker's request log, so do those of other clients.
func (b *Brokers) SendDeprecated(ctx context.Context, address string) error {
	versions := kversion.Stable()
	versions.SetMaxKeyVersion(keyApiVersions, 4)
	versions.SetMaxKeyVersion(kmsg.DescribeConfigs.Int16(), 0)
	client, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(address), kgo.MaxVersions(versions), kgo.ClientID(ProbeClientID),
		kgo.DialTimeout(dialTimeout), kgo.RequestRetries(0)}, b.settings.login...)...)
	if err != nil {
		return fmt.Errorf("client for %s: %w", address, err)
	}
	defer client.Close()
	_, err = ask[*kmsg.DescribeConfigsResponse](ctx, &node{addr: address, client: client}, kmsg.NewPtrDescribeConfigsRequest())
	return err
}
