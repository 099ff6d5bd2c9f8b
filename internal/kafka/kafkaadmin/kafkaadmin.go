// Package kafkaadmin sends the admin requests that change a cluster: leader elections,
// voter changes and feature upgrades. A feature upgrade cannot be undone.
package kafkaadmin

import (
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Cluster contains the addresses and credentials for connecting to a cluster.
type Cluster struct {
	Bootstrap []string  // host:port
	Login     []kgo.Opt // dialer and SASL user; nil means unauthenticated plaintext
}

// ClientOptions returns the options shared by all clients that write to the cluster. Metadata
// refresh and retry intervals are short, so that a measured stall reflects the cluster and not the
// client's backoff.
func (c Cluster) ClientOptions() []kgo.Opt {
	return append([]kgo.Opt{
		kgo.SeedBrokers(c.Bootstrap...),
		kgo.ClientID("migrator-canary"),
		kgo.DialTimeout(2 * time.Second),
		kgo.MetadataMinAge(100 * time.Millisecond),
		kgo.RetryBackoffFn(func(int) time.Duration { return 100 * time.Millisecond }),
		kgo.RequestTimeoutOverhead(5 * time.Second),
	}, c.Login...)
}

// NewClient returns a client that connects at its first request.
func (c Cluster) NewClient() (*kgo.Client, error) {
	client, err := kgo.NewClient(c.ClientOptions()...)
	if err != nil {
		return nil, fmt.Errorf("create an admin client for %v: %w", c.Bootstrap, err)
	}
	return client, nil
}
