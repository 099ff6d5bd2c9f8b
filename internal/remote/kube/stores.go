package kube

import (
	"context"
	"fmt"
	"path"
)

// deploy/kubernetes/migrator.yaml mounts the Secret with migrator's own keystores at OwnStoresDir.
const (
	OwnStoresSecret = "migrator-tls"
	OwnStoresDir    = "/etc/migrator-tls"
)

// StoresSecret has the controllers' copies of the keystores that a chart builds in an init
// container. It does not depend on the chart, so a helm upgrade cannot keep a controller from starting.
func StoresSecret(controllerSet string) string { return controllerSet + "-tls" }

// Store is a keystore or truststore that exists only in the brokers' pods.
type Store struct {
	Path string // in the Kafka container
	Data []byte
}

// Key is the store's name in a Secret.
func (s Store) Key() string { return path.Base(s.Path) }

// GeneratedStores reads those of the files that are in an emptyDir.
func (n *Node) GeneratedStores(ctx context.Context, files []string) ([]Store, error) {
	w, err := n.workload(ctx)
	if err != nil {
		return nil, err
	}
	var out []Store
	paths := map[string]string{}
	for _, file := range files {
		s := Store{Path: file}
		if m, _ := w.mountOf(file); !w.spec().volume(m.Name).is("emptyDir") || paths[s.Key()] == file {
			continue
		}
		if other := paths[s.Key()]; other != "" {
			return nil, fmt.Errorf("the keystores %s and %s have the same file name, so one Secret cannot hold both: rename one", other, file)
		}
		if s.Data, err = n.output(ctx, `cat "$1"`, file); err != nil {
			return nil, err
		}
		out, paths[s.Key()] = append(out, s), file
	}
	return out, nil
}
