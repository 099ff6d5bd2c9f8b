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

// At rest migrator asks a cluster at most so often a second, however large it is.
// What its metadata writes make brokers ask is measured on real ones, in test/lab.
const (
	mostAtZooKeeper = 20
	mostAtBroker    = 5
)

func TestALargeClusterAtRestIsAskedSeldom(t *testing.T) {
	if os.Getenv("MIGRATOR_NIGHTLY") == "" {
		t.Skip("runs in `make nightly`, or with MIGRATOR_NIGHTLY=1")
	}
	for _, phase := range []cluster.Phase{cluster.Initial, cluster.Load, cluster.DualWrite} {
		t.Run(string(phase), func(t *testing.T) {
			_, front, m := stand(t, 60, 4, 200)
			rehearsed(t, m, phase, false)
			m.Gates.PollInterval, m.Gates.GoodPolls = 2*time.Second, 3 // as migrations.yaml has them
			zooKeeper, brokers := atRest(t, m, front.Asked)
			t.Logf("60 brokers, requests a second: %.1f at ZooKeeper, %.1f at the busiest node", zooKeeper, brokers)
			if zooKeeper > mostAtZooKeeper || brokers > mostAtBroker {
				t.Errorf("want at most %d at ZooKeeper and %d at a node", mostAtZooKeeper, mostAtBroker)
			}
		})
	}
}

// atRest counts what a service asks a second that waits for a person.
func atRest(t *testing.T, m config.Migration, asked func() (int, map[int32]int)) (zooKeeper, busiest float64) {
	t.Helper()
	s, err := service.Open(service.Options{File: config.File{Migrations: []config.Migration{m}}, DataDir: t.TempDir(), Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx, nil) }()
	const span = time.Minute
	time.Sleep(20 * time.Second) // the first readings end
	before, nodes := asked()
	time.Sleep(span) // what is measured
	now, later := asked()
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
