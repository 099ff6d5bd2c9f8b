package config

import (
	"reflect"
	"slices"
	"strings"
)

// Changes names the keys in which next differs, apart from those that a running migration can
// replace at any moment: notify, windows and the approvers.
func (m Migration) Changes(next Migration) []string {
	var keys []string
	a, b := reflect.ValueOf(m.fixedPart()), reflect.ValueOf(next.fixedPart())
	for i := range a.NumField() {
		if !reflect.DeepEqual(a.Field(i).Interface(), b.Field(i).Interface()) {
			keys = append(keys, keyOfField(a.Type().Field(i).Name))
		}
	}
	if m.hasRotatedSecret(next) {
		keys = append(keys, "a secret in settings")
	}
	return slices.Compact(keys)
}

// RendersOtherwise reports that next may give other properties files to the nodes that both list.
func (m Migration) RendersOtherwise(next Migration) bool {
	a, b := m.fixedPart(), next.fixedPart()
	return a.ZooKeeper.Connect != b.ZooKeeper.Connect || a.Quorum.Mode != b.Quorum.Mode || a.Quorum.Listener != b.Quorum.Listener || m.hasRotatedSecret(next) ||
		slices.ContainsFunc(a.Nodes, func(n Node) bool {
			other, listed := b.Node(n.ID)
			return listed && !reflect.DeepEqual(n.Settings, other.Settings)
		})
}

func keyOfField(name string) string {
	if key, ok := map[string]string{"QuorumOnly": "zookeeper", "Soaks": "soak", "Nodes": "brokers or controllers", "WatchClients": "upgrade", "RequireRehearsal": "require_rehearsal"}[name]; ok {
		return key
	}
	return strings.ToLower(name)
}

// hasRotatedSecret compares the values that both have read.
func (m Migration) hasRotatedSecret(next Migration) bool {
	for _, n := range m.Nodes {
		for i, s := range n.Settings {
			if s.Secret == nil {
				continue
			}
			other, _ := next.Node(n.ID)
			if i >= len(other.Settings) || other.Settings[i].Key != s.Key {
				continue // the nodes differ anyway
			}
			was, errWas := s.Text()
			now, errNow := other.Settings[i].Text()
			if errWas == nil && errNow == nil && was != now {
				return true
			}
		}
	}
	return false
}

func (m Migration) fixedPart() Migration {
	m.Notify, m.Approvers, m.Windows, m.RehearsalAt = Notify{}, nil, nil, Problem{}
	m.Nodes = slices.Clone(m.Nodes)
	for i := range m.Nodes {
		settings := slices.Clone(m.Nodes[i].Settings)
		for j, s := range settings {
			if s.Secret != nil { // the running service has read its value since
				settings[j].Secret = &LateSecret{From: s.Secret.From}
			}
		}
		m.Nodes[i].Settings = settings
	}
	return m
}
