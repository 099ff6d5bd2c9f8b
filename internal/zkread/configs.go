package zkread

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"strings"

	"migrator/internal/base/lists"
	"migrator/internal/base/sanitize"
)

// Kinds of entity below /config.
const (
	TopicConfigs  = "topics"
	BrokerConfigs = "brokers"
	UserConfigs   = "users"
	ClientConfigs = "clients"
	IPConfigs     = "ips"
)

// DefaultEntity is the name of a kind's default entity.
const DefaultEntity = "<default>"

// TopicConfig reads a topic's overrides; present is false without a znode.
func (r *Reader) TopicConfig(ctx context.Context, topic string) (config map[string]string, present bool, err error) {
	return r.Config(ctx, TopicConfigs, topic)
}

// Config reads /config/<kind>/<name>, with the name as ZooKeeper spells it
// ("CN%3Dapp", "alice/clients/c1"). Values can be secrets (SCRAM, encoded
// passwords): show them redacted. Errors never quote them.
func (r *Reader) Config(ctx context.Context, kind, name string) (config map[string]string, present bool, err error) {
	path := "/config/" + kind + "/" + name
	n, err := r.fresh(ctx, path)
	if err != nil || !n.present {
		return nil, false, err
	}
	config, fault := decodeConfig(path, n.data)
	if fault != nil {
		return nil, true, fault
	}
	return config, true, nil
}

// Configs reads all entities of a kind, users' clients included, by the name
// that Config takes. What cannot be used is in a *PartialError.
func (r *Reader) Configs(ctx context.Context, kind string) (map[string]map[string]string, error) {
	names, err := r.Entities(ctx, kind)
	if err != nil {
		return nil, err
	}
	return r.ConfigsOf(ctx, kind, names)
}

// Entities lists the names that Config takes for a kind.
func (r *Reader) Entities(ctx context.Context, kind string) ([]string, error) {
	root := "/config/" + kind
	names, _, err := r.children(ctx, root)
	if err != nil || kind != UserConfigs {
		return names, err
	}
	pairs, err := r.clientsOfUsers(ctx, below(root, names))
	return append(names, lists.Map(pairs, func(path string) string { return path[len(root)+1:] })...), err
}

// ConfigsOf is Configs for the named entities.
func (r *Reader) ConfigsOf(ctx context.Context, kind string, names []string) (map[string]map[string]string, error) {
	root := "/config/" + kind
	out := make(map[string]map[string]string, len(names))
	err := r.scan(ctx, below(root, names), func(path string, n node) *NodeError {
		c, fault := decodeConfig(path, n.data)
		if fault == nil {
			out[path[len(root)+1:]] = c
		}
		return fault
	})
	return out, err
}

// clientsOfUsers returns the paths of the client IDs below these users' znodes.
func (r *Reader) clientsOfUsers(ctx context.Context, users []string) (paths []string, err error) {
	parents := make([]string, 0, len(users))
	for _, path := range users {
		parents = append(parents, path+"/clients")
	}
	clients, err := r.childrenOf(ctx, parents)
	for _, parent := range parents {
		paths = append(paths, below(parent, clients[parent])...)
	}
	return paths, err
}

// decodeConfig takes what Kafka takes: no data and no "config" mean no
// overrides. Its faults never show content, which may be a secret.
func decodeConfig(path string, data []byte) (map[string]string, *NodeError) {
	if len(data) == 0 {
		return map[string]string{}, nil
	}
	var v struct {
		Config map[string]*string `json:"config"`
	}
	if len(data) > maxJSON || json.Unmarshal(data, &v) != nil {
		return nil, &NodeError{Path: path, Reason: fmt.Sprintf("%d bytes that are not JSON of the form {\"version\":1,\"config\":{\"key\":\"value\"}}", len(data))}
	}
	out := make(map[string]string, len(v.Config))
	for key, value := range v.Config {
		if value == nil {
			return nil, &NodeError{Path: path, Reason: "key " + sanitize.Line(key) + " is null"}
		}
		out[key] = *value
	}
	return out, nil
}

// EntityName is the name that Kafka shows for a user, client or ip, whose znode
// is form-encoded (KAFKA-16222); ok is false for an encoding Kafka cannot read.
func EntityName(znode string) (name string, ok bool) {
	if znode == DefaultEntity {
		return znode, true
	}
	name, err := url.QueryUnescape(strings.TrimSpace(znode))
	return name, err == nil
}
