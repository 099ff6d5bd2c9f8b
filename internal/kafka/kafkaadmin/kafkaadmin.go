// Package kafkaadmin sends the admin requests that change a cluster: leader elections,
// voter changes and feature upgrades. A feature upgrade cannot be undone.
package kafkaadmin

import (
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Cluster is where clients connect and how they get in.
type Cluster struct {
	Bootstrap []string  // host:port
	Login     []kgo.Opt // dialer and SASL user; nil = plaintext, nobody
}

// ClientOptions are the options of every client that writes to the cluster.
// clientOptions are shared by all clients. Metadata and retries are quick, so
// that a measured stall is the cluster's and not this client's patience.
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
