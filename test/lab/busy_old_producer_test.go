package lab_test

import (
	"context"
	"os"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"migrator/internal/config"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/rehearse/lab"
	"migrator/internal/remote/noderead"
)

// floodWithOldRequests sends Produce v2 to one broker as fast as it responds.
func floodWithOldRequests(t *testing.T, address string) {
	t.Helper()
	versions := kversion.Stable()
	versions.SetMaxKeyVersion(kmsg.Produce.Int16(), 2)
	client, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.MaxVersions(versions), kgo.ClientID("firehose"), kgo.DisableIdempotentWrite())
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	for range 4 {
		running.Go(func() {
			for ctx.Err() == nil {
				_, _ = client.SeedBrokers()[0].Request(ctx, kmsg.NewPtrProduceRequest()) // only the request's version matters
			}
		})
	}
	t.Cleanup(func() { cancel(); running.Wait(); client.Close() })
}

func TestOldClients_ABusyProducerCannotFillTheLogDisk(t *testing.T) {
	nightly(t)
	t.Parallel()
	y := withKafka4Upgrade(t, quick(), config.Documented)
	c := startCluster(t, lab.Options{})
	yaml := replaceText(t, c.MigrationsYAML(y), "watch_clients: 3s", "watch_clients: 15m")
	tr := upgrader{operator: newOperatorOf(t, c, y.Name, yaml)}
	tr.driveUntilOffered(catalog.Upgrade)
	oldCommitter(t, c)
	tr.driveUntilGateFails(gates.NoOldClients, "billing")
	levelsAre := func(want ...string) func() bool {
		return func() bool { return slices.Equal(tr.requestLogLevels(), want) }
	}

	if err := tr.serve.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	ended := <-tr.ended
	if tr.serve = nil; !levelsAre("WARN")() {
		t.Fatalf("after the service has stopped (%v), the levels are %v", ended, tr.requestLogLevels())
	}
	tr.start()
	tr.until("the loggers of the new service", time.Minute, levelsAre("INFO"))

	tr.must("pause", tr.name)
	floodWithOldRequests(t, c.Bootstrap()[0])
	tr.until("the logger of the flooded broker to be off", 3*time.Minute, levelsAre("WARN", "INFO"))
	info, err := os.Stat(c.LogPath(c.BrokerIDs()[0], "kafka-request.log"))
	if err != nil {
		t.Fatal(err)
	}
	if t.Logf("the request log has %d MiB", info.Size()>>20); info.Size() > 16*noderead.MaxRequestBytes {
		t.Error("the logger was turned off too late")
	}
	tr.must("resume", tr.name)
	tr.driveUntilGateFails(gates.NoOldClients, "firehose", "PRODUCE v2", "16 MiB")
	_, shown, _ := tr.run("status", tr.name)
	t.Log(shown)
}
