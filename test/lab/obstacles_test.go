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

// A listener's JAAS config and security protocol are dynamic configs, which is valid in ZooKeeper
// mode. Either one would crash a broker during the migration. The migration succeeds after
// preflight's remedies are applied.
func TestPreflight_BlocksFatalDynamicConfigs(t *testing.T) {
	nightly(t)
	t.Parallel()
	jaas := `org.apache.kafka.common.security.plain.PlainLoginModule required username="b" password="b-secret" user_app="app-secret";`
	protocols := "PLAINTEXT:PLAINTEXT,CLIENT:SASL_PLAINTEXT"
	c := startCluster(t, lab.Options{MorePorts: 1, ExtraBroker: []string{
		"listeners=PLAINTEXT://127.0.0.1:{port},CLIENT://127.0.0.1:{port1}", "advertised.listeners=PLAINTEXT://127.0.0.1:{port},CLIENT://127.0.0.1:{port1}",
		protocolsKey + "=" + protocols, "sasl.enabled.mechanisms=PLAIN", "password.encoder.secret=encoder", clientLogin + "=" + jaas}})
	moveJAASToDynamicConfig(t, c, jaas)
	config := writeFile(t, c.MigrationsYAML(lab.YAMLOptions{Name: "payments", PollInterval: "200ms"}))
	expectBlockedBy := func(key string, deletes bool) {
		t.Helper()
		blocks, _, _ := preflight(t.Context(), t, config)
		_, output, _ := runMigrator(t.Context(), t, "preflight", "payments", "--config", config)
		if !slices.Equal(blocks, []string{"MIG240"}) || !strings.Contains(output, key) || strings.Contains(output, "--delete-config "+key) != deletes || strings.Contains(output, "app-secret") {
			t.Fatalf("blocked by %v, want only MIG240 for %s (with --delete-config: %t):\n%s", blocks, key, deletes, output)
		}
	}
	expectBlockedBy(clientLogin, false)
	for _, id := range c.BrokerIDs() {
		file, err := os.ReadFile(c.PropertiesPath(id))
		if err != nil {
			t.Fatal(err)
		}
		write(t, c.PropertiesPath(id), string(file)+clientLogin+"="+jaas+"\n")
	}
	alterBroker(t, c, 1, kadm.SetConfig, protocolsKey, protocols)
	expectBlockedBy(protocolsKey, true)
	alterBroker(t, c, 1, kadm.DeleteConfig, protocolsKey, "")
	if blocks, warnings, output := preflight(t.Context(), t, config); len(blocks)+len(warnings) > 0 {
		t.Fatalf("after both remedies: blocks %v, warnings %v\n%s", blocks, warnings, output)
	}
	op := newOperator(t, c, lab.YAMLOptions{Name: "payments", Soak: "5s", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "3m"})
	op.drive(8*time.Minute, complete(cluster.DualWrite))
	checkClientLogin(t, c)
}

// moveJAASToDynamicConfig sets the JAAS config dynamically, removes it from every properties file,
// and restarts the brokers. This works in ZooKeeper mode.
func moveJAASToDynamicConfig(t *testing.T, c *lab.Cluster, jaas string) {
	t.Helper()
	for _, id := range c.BrokerIDs() {
		alterBroker(t, c, id, kadm.SetConfig, clientLogin, jaas)
		file, err := os.ReadFile(c.PropertiesPath(id))
		if err != nil {
			t.Fatal(err)
		}
		write(t, c.PropertiesPath(id), strings.Replace(string(file), clientLogin+"="+jaas+"\n", "", 1))
		name := fmt.Sprint(id)
		for _, action := range []func() error{
			func() error { return c.Stop(t.Context(), name) }, func() error { return c.Start(t.Context(), name) }, func() error { return c.Ready(t.Context(), name) },
		} {
			if err := action(); err != nil {
				t.Fatal(err)
			}
		}
	}
	checkClientLogin(t, c)
}

// checkClientLogin verifies that an application can authenticate on every broker's client listener.
func checkClientLogin(t *testing.T, c *lab.Cluster) {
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
		poll(ctx, t, "a client authenticates to "+address, func() bool { return client.Ping(ctx) == nil })
	}
}

// alterBroker changes a per-broker dynamic config.
func alterBroker(t *testing.T, c *lab.Cluster, id int32, op kadm.IncrementalOp, key, value string) {
	t.Helper()
	ctx, cancel := within(t.Context(), time.Minute)
	defer cancel()
	admin := adminOf(t, c)
	poll(ctx, t, fmt.Sprintf("%s is changed on broker %d", key, id), func() bool { // the broker may have just restarted
		responses, err := admin.AlterBrokerConfigs(ctx, []kadm.AlterConfig{{Op: op, Name: key, Value: &value}}, id)
		return err == nil && firstOf(responses) == nil
	})
}
