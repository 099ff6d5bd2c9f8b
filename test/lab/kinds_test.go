package lab_test

import (
	"context"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/lab"
)

// A client metrics subscription that is created during dual write would end dual write at the next
// failover. It raises an alarm, which clears when the subscription is deleted.
func TestClientMetrics_SubscriptionBlocksUntilDeleted(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{})
	op := newOperator(t, c, lab.YAMLOptions{Name: "payments", Soak: "1h", PollInterval: "500ms", GoodPolls: 1, StepTimeout: "3m"})
	op.drive(6*time.Minute, complete(cluster.Load))
	subscribe(t, c, "1000")
	op.blocksFor("zookeeper-kinds", "--delete --name slow")
	subscribe(t, c, "")
	op.until("deleting the subscription unblocks the migration", time.Minute, func() bool { return op.status().RunStatus != status.Blocked })
	op.forceElection() // the deleted subscription must not make the next controller fail
	op.showsGate("dual-write", "pass", "")
	op.showsGate("parity", "pass", "")
}

// subscribe sets the interval of the subscription "slow", or deletes it.
func subscribe(t *testing.T, c *lab.Cluster, interval string) {
	t.Helper()
	ctx, cancel := within(t.Context(), time.Minute)
	defer cancel()
	client, err := kgo.NewClient(kgo.SeedBrokers(c.Bootstrap()...))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	poll(ctx, t, "a controller accepts the subscription change", func() bool { return alterMetrics(ctx, client, interval) == nil })
}

func alterMetrics(ctx context.Context, client *kgo.Client, interval string) error {
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	resource, config := kmsg.NewIncrementalAlterConfigsRequestResource(), kmsg.NewIncrementalAlterConfigsRequestResourceConfig()
	resource.ResourceType, resource.ResourceName = 16, "slow"
	config.Name, config.Op = "interval.ms", kmsg.IncrementalAlterConfigOpDelete
	if interval != "" {
		config.Op, config.Value = kmsg.IncrementalAlterConfigOpSet, &interval
	}
	resource.Configs = append(resource.Configs, config)
	req.Resources = append(req.Resources, resource)
	resp, err := req.RequestWith(ctx, client)
	if err != nil {
		return err
	}
	return kerr.ErrorForCode(resp.Resources[0].ErrorCode)
}
