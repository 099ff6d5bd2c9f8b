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

// startCluster exposes a simulated cluster through local sockets, files and commands, for the
// manual's sessions.
func startCluster(t *testing.T) config.Migration {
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

// writeConfig writes a complete migrations.yaml for the simulated cluster.
func writeConfig(t *testing.T, m config.Migration, path string) {
	t.Helper()
	var brokers, controllers []map[string]any
	for _, n := range m.Nodes {
		node := map[string]any{"id": n.ID, "host": n.Host, "access": map[string]any{"kind": n.Access.Kind}, "properties": n.Properties, "logs": n.Logs.Files,
			"commands": map[string]any{"start": n.Commands.Start, "stop": n.Commands.Stop, "running": n.Commands.Running}}
		if n.Rack != "" {
			node["rack"] = n.Rack
		}
		if n.Role == cluster.Broker {
			brokers = append(brokers, node)
			continue
		}
		node["port"], node["log_dirs"] = n.Port, n.LogDirs
		node["commands"].(map[string]any)["format"], node["commands"].(map[string]any)["kill"] = n.Commands.Format, n.Commands.Kill
		var settings []map[string]any
		for _, s := range n.Settings {
			settings = append(settings, map[string]any{"key": s.Key, "value": s.Value})
		}
		node["settings"] = settings
		controllers = append(controllers, node)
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
