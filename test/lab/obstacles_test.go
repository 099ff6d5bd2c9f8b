package lab_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/lab"
)

const (
	clientLogin  = "listener.name.client.plain.sasl.jaas.config"
	protocolsKey = "listener.security.protocol.map"
)

// TestDynamicSettingsThatStopABroker: a listener's login and its protocol stand
// in dynamic settings, legal in ZooKeeper mode. With either a broker dies on the
// way; preflight says what to do, and done so, all goes well.
func TestDynamicSettingsThatStopABroker(t *testing.T) {
	nightly(t)
	t.Parallel()
	jaas := `org.apache.kafka.common.security.plain.PlainLoginModule required username="b" password="b-secret" user_app="app-secret";`
	protocols := "PLAINTEXT:PLAINTEXT,CLIENT:SASL_PLAINTEXT"
	c := startCluster(t, lab.Options{MorePorts: 1, ExtraBroker: []string{
		"listeners=PLAINTEXT://127.0.0.1:{port},CLIENT://127.0.0.1:{port1}", "advertised.listeners=PLAINTEXT://127.0.0.1:{port},CLIENT://127.0.0.1:{port1}",
		protocolsKey + "=" + protocols, "sasl.enabled.mechanisms=PLAIN", "password.encoder.secret=encoder", clientLogin + "=" + jaas}})
	loginIsDynamicAlone(t, c, jaas)
	config := writeFile(t, c.MigrationsYAML(lab.YAMLOptions{Name: "payments", PollInterval: "200ms"}))
	refusedFor := func(key string, deletes bool) {
		t.Helper()
		blocks, _, _ := preflight(t.Context(), t, config)
		_, said, _ := runMigrator(t.Context(), t, "preflight", "payments", "--config", config)
		if !slices.Equal(blocks, []string{"MIG240"}) || !strings.Contains(said, key) || strings.Contains(said, "--delete-config "+key) != deletes || strings.Contains(said, "app-secret") {
			t.Fatalf("blocked by %v, and not for %s alone (with --delete-config: %t):\n%s", blocks, key, deletes, said)
		}
	}
	refusedFor(clientLogin, false)
	for _, id := range c.BrokerIDs() {
		file, err := os.ReadFile(c.PropertiesPath(id))
		if err != nil {
			t.Fatal(err)
		}
		write(t, c.PropertiesPath(id), string(file)+clientLogin+"="+jaas+"\n")
	}
	alterBroker(t, c, 1, kadm.SetConfig, protocolsKey, protocols)
	refusedFor(protocolsKey, true)
	alterBroker(t, c, 1, kadm.DeleteConfig, protocolsKey, "")
	if blocks, warnings, said := preflight(t.Context(), t, config); len(blocks)+len(warnings) > 0 {
		t.Fatalf("after both remedies: blocks %v, warnings %v\n%s", blocks, warnings, said)
	}
	op := newOperator(t, c, lab.YAMLOptions{Name: "payments", Soak: "5s", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "3m"})
	op.drive(8*time.Minute, complete(cluster.DualWrite))
	appLogsIn(t, c)
}

// loginIsDynamicAlone takes the login out of every file once it is a dynamic
// setting, and starts the brokers anew: in ZooKeeper mode that works.
func loginIsDynamicAlone(t *testing.T, c *lab.Cluster, jaas string) {
	t.Helper()
	for _, id := range c.BrokerIDs() {
		alterBroker(t, c, id, kadm.SetConfig, clientLogin, jaas)
		file, err := os.ReadFile(c.PropertiesPath(id))
		if err != nil {
			t.Fatal(err)
		}
		write(t, c.PropertiesPath(id), strings.Replace(string(file), clientLogin+"="+jaas+"\n", "", 1))
		name := fmt.Sprint(id)
		for _, act := range []func() error{
			func() error { return c.Stop(t.Context(), name) }, func() error { return c.Start(t.Context(), name) }, func() error { return c.Ready(t.Context(), name) },
		} {
			if err := act(); err != nil {
				t.Fatal(err)
			}
		}
	}
	appLogsIn(t, c)
}

// appLogsIn to every broker's own listener for clients.
func appLogsIn(t *testing.T, c *lab.Cluster) {
	t.Helper()
	ctx, cancel := within(t.Context(), time.Minute)
	defer cancel()
	for _, id := range c.BrokerIDs() {
		file, err := os.ReadFile(c.PropertiesPath(id))
		if err != nil {
			t.Fatal(err)
		}
		_, address, _ := strings.Cut(string(file), "CLIENT://")
		address, _, _ = strings.Cut(address, "\n")
		client, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.SASL(plain.Auth{User: "app", Pass: "app-secret"}.AsMechanism()))
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		poll(ctx, t, "a login at "+address, func() bool { return client.Ping(ctx) == nil })
	}
}

// alterBroker changes one broker's dynamic setting.
func alterBroker(t *testing.T, c *lab.Cluster, id int32, op kadm.IncrementalOp, key, value string) {
	t.Helper()
	ctx, cancel := within(t.Context(), time.Minute)
	defer cancel()
	admin := adminOf(t, c)
	poll(ctx, t, fmt.Sprintf("%s changed at broker %d", key, id), func() bool { // it may just have come back
		answers, err := admin.AlterBrokerConfigs(ctx, []kadm.AlterConfig{{Op: op, Name: key, Value: &value}}, id)
		return err == nil && firstOf(answers) == nil
	})
}
