package wide

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/server/service"
)

// Limits for an idle migration, in requests per second, regardless of cluster size. test/lab uses
// real brokers to measure the requests that migrator's metadata writes cause indirectly.
const (
	maxZooKeeperRate = 20
	maxBrokerRate    = 5
)

func TestLargeCluster_LimitsIdleRequestRate(t *testing.T) {
	if os.Getenv("MIGRATOR_NIGHTLY") == "" {
		t.Skip("runs in `make nightly`, or with MIGRATOR_NIGHTLY=1")
	}
	for _, phase := range []cluster.Phase{cluster.Initial, cluster.Load, cluster.DualWrite} {
		t.Run(string(phase), func(t *testing.T) {
			_, front, m := startCluster(t, 60, 4, 200)
			runRehearsal(t, m, phase, false)
			m.Gates.PollInterval, m.Gates.GoodPolls = 2*time.Second, 3 // the defaults of migrations.yaml
			zooKeeper, brokers := measureIdleRates(t, m, front.Asked)
			t.Logf("60 brokers, requests per second: %.1f to ZooKeeper, %.1f to the busiest node", zooKeeper, brokers)
			if zooKeeper > maxZooKeeperRate || brokers > maxBrokerRate {
				t.Errorf("want at most %d requests per second to ZooKeeper and %d to any node", maxZooKeeperRate, maxBrokerRate)
			}
		})
	}
}

// measureIdleRates returns the requests per second of a service that is waiting for approval.
func measureIdleRates(t *testing.T, m config.Migration, requestCounts func() (int, map[int32]int)) (zooKeeper, busiest float64) {
	t.Helper()
	s, err := service.Open(service.Options{File: config.File{Migrations: []config.Migration{m}}, DataDir: t.TempDir(), Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx, nil) }()
	const span = time.Minute
	time.Sleep(20 * time.Second) // let the initial reads finish
	before, nodes := requestCounts()
	time.Sleep(span) // measurement window
	now, later := requestCounts()
	cancel()
	if err := <-ended; err != nil && !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
	for id, n := range later {
		busiest = max(busiest, float64(n-nodes[id])/span.Seconds())
	}
	return float64(now-before) / span.Seconds(), busiest
}
