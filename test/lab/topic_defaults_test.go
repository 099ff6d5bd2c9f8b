package lab_test

import (
	"testing"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/lab"
)

// The tiered topic is valid only with the dynamic retention: Kafka's default is shorter than its
// local retention.
func TestCreateTopics_UsesTheBrokersTopicDefaults(t *testing.T) {
	nightly(t)
	t.Parallel()
	// Kafka's release has no storage plugin. Only the controller validates the topic, and it needs none.
	c := startCluster(t, lab.Options{ExtraBroker: []string{"log.cleanup.policy=compact", "message.max.bytes=5000000"},
		ExtraController: []string{"remote.log.storage.system.enable=true"}})
	k := &retentionChecker{t: t, c: c, admin: adminOf(t, c)}
	k.set("log.retention.ms", "2592000000")
	op := newOperator(t, c, lab.YAMLOptions{Name: "payments", Soak: "10s", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "3m"})
	op.drive(8*time.Minute, complete(cluster.Load))

	ctx, cancel := k.context()
	defer cancel()
	created, err := k.admin.CreateTopic(ctx, 1, 3, nil, "plain")
	if err != nil {
		t.Fatal(err)
	}
	for key, want := range map[string]string{"cleanup.policy": "compact", "max.message.bytes": "5000000", "retention.ms": "2592000000"} {
		if config := created.Configs[key]; config.MaybeValue() != want {
			t.Errorf("CreateTopics reports %s=%s, want %s", key, config.MaybeValue(), want)
		}
	}
	tiered := map[string]*string{"remote.storage.enable": new("true"), "cleanup.policy": new("delete"),
		"local.retention.ms": new("1209600000")}
	responses, err := k.admin.ValidateCreateTopics(ctx, 1, 3, tiered, "tiered")
	if r := responses["tiered"]; err != nil || r.Err != nil {
		t.Errorf("the tiered topic is rejected: %v, %v: %s", err, r.Err, r.ErrMessage)
	}
}
