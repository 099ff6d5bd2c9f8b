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

// TestAClientMetricsSubscription: whoever makes one during dual write has it end at
// the next failover. It is an alarm, and gone with the subscription.
func TestAClientMetricsSubscription(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{})
	op := newOperator(t, c, lab.YAMLOptions{Name: "payments", Soak: "1h", PollInterval: "500ms", GoodPolls: 1, StepTimeout: "3m"})
	op.drive(6*time.Minute, complete(cluster.Load))
	subscribe(t, c, "1000")
	op.blocksFor("zookeeper-kinds", "--delete --name slow")
	subscribe(t, c, "")
	op.until("the block ends with the subscription", time.Minute, func() bool { return op.status().RunStatus != status.Blocked })
	op.forceElection() // with what is deleted the next controller has nothing to give up at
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
	poll(ctx, t, "a controller takes the subscription", func() bool { return alterMetrics(ctx, client, interval) == nil })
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
	answer, err := req.RequestWith(ctx, client)
	if err != nil {
		return err
	}
	return kerr.ErrorForCode(answer.Resources[0].ErrorCode)
}
