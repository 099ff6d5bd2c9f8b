package simnodes

import (
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
)

// ConfigEntry returns a described cluster as an entry of migrations.yaml, for the real binary.
func ConfigEntry(m config.Migration) map[string]any {
	var brokers, controllers []map[string]any
	for _, n := range m.Nodes {
		node := map[string]any{"id": n.ID, "host": n.Host, "access": map[string]any{"kind": config.Local}, "properties": n.Properties, "logs": n.Logs.Files,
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
	return map[string]any{"name": m.Name, "zookeeper": map[string]any{"connect": m.ZooKeeper.Connect},
		"kafka": map[string]any{"version": m.Kafka.Version, "bootstrap": m.Kafka.Bootstrap}, "brokers": brokers, "controllers": controllers,
		"gates": map[string]any{"poll_interval": "200ms", "good_polls": 1}, "soak": []any{map[string]any{"phase": "dual-write", "duration": "1s"}}}
}
