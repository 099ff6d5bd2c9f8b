package manual

import (
	"os"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/simcluster"
	"migrator/test/simnodes"
	"migrator/test/simwire"
)

// stage is a simulated cluster behind sockets, files and commands of this machine, on
// which the manual's sessions are played.
func stage(t *testing.T) config.Migration {
	t.Helper()
	c := simcluster.New(simcluster.Options{Name: "payments", Seed: 1, Speed: 20, Soak: time.Second})
	front, err := simwire.Serve(c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(front.Close)
	nodes, err := simnodes.Make(c, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := nodes.Close(); err != nil {
			t.Error(err)
		}
	})
	m := c.Migration()
	front.Describe(&m)
	if err := nodes.Describe(&m); err != nil {
		t.Fatal(err)
	}
	return m
}

// write is the migrations.yaml of that cluster, as somebody would have filled it in.
func write(t *testing.T, m config.Migration, path string) {
	t.Helper()
	var brokers, controllers []map[string]any
	for _, n := range m.Nodes {
		one := map[string]any{"id": n.ID, "host": n.Host, "access": map[string]any{"kind": n.Access.Kind}, "properties": n.Properties, "logs": n.Logs.Files,
			"commands": map[string]any{"start": n.Commands.Start, "stop": n.Commands.Stop, "running": n.Commands.Running}}
		if n.Rack != "" {
			one["rack"] = n.Rack
		}
		if n.Role == cluster.Broker {
			brokers = append(brokers, one)
			continue
		}
		one["port"], one["log_dirs"] = n.Port, n.LogDirs
		one["commands"].(map[string]any)["format"], one["commands"].(map[string]any)["kill"] = n.Commands.Format, n.Commands.Kill
		var settings []map[string]any
		for _, s := range n.Settings {
			settings = append(settings, map[string]any{"key": s.Key, "value": s.Value})
		}
		one["settings"] = settings
		controllers = append(controllers, one)
	}
	text, err := yaml.Marshal(map[string]any{"migrations": []any{map[string]any{"name": m.Name, "zookeeper": map[string]any{"connect": m.ZooKeeper.Connect},
		"kafka": map[string]any{"version": m.Kafka.Version, "bootstrap": m.Kafka.Bootstrap}, "brokers": brokers, "controllers": controllers,
		"gates": map[string]any{"poll_interval": "200ms", "good_polls": 1}, "soak": []any{map[string]any{"phase": "dual-write", "duration": "1s"}}}}})
	if err == nil {
		err = os.WriteFile(path, text, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}
