package config

import (
	"reflect"
	"slices"
)

// SameCluster reports whether two loads of a migration differ only in what a reload applies.
func (m Migration) SameCluster(other Migration) bool {
	return reflect.DeepEqual(m.fixedPart(), other.fixedPart())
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
