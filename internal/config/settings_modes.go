package config

import (
	"slices"
	"strings"

	"migrator/internal/kafka/cluster"
)

// settingModes are those in which migrator adds settings to a broker's file.
var settingModes = []cluster.Mode{cluster.ZKMigrating, cluster.KRaft}

// AppliesIn reports whether the setting is written in a mode.
func (s Setting) AppliesIn(mode cluster.Mode) bool {
	return len(s.Modes) == 0 || slices.Contains(s.Modes, mode)
}

// SettingsIn are the node's settings for one mode.
func (n Node) SettingsIn(mode cluster.Mode) []Setting {
	return slices.DeleteFunc(slices.Clone(n.Settings), func(s Setting) bool { return !s.AppliesIn(mode) })
}

// SettingValues are the distinct values that the node's settings give a key, in the order of the migration.
func (n Node) SettingValues(key string) (values []string) {
	for _, mode := range settingModes {
		for _, s := range slices.Backward(n.SettingsIn(mode)) {
			if s.Key == key {
				values = append(values, strings.TrimSpace(s.Value))
				break
			}
		}
	}
	return slices.Compact(values)
}

// overlaps reports whether two settings give a value to the same key in some mode.
func (s Setting) overlaps(other Setting) bool {
	return s.Key == other.Key && slices.ContainsFunc(settingModes, func(mode cluster.Mode) bool { return s.AppliesIn(mode) && other.AppliesIn(mode) })
}

// modes is nil for a setting of every mode.
func (c *checker) modes(at string, raw texts, role cluster.Role) []cluster.Mode {
	names, ok := c.list(at, raw.listed(), "[kraft]")
	switch {
	case !ok:
		return nil
	case role == cluster.Controller:
		c.add(at, "applies only to brokers, because a controller always runs in KRaft mode: remove it")
		return nil
	case len(names) == 0:
		c.add(at, "is empty: write [zk-migrating] or [kraft], or remove it")
	}
	var modes []cluster.Mode
	for _, name := range names {
		if mode := cluster.Mode(name); slices.Contains(settingModes, mode) {
			modes = append(modes, mode)
		} else {
			c.add(at, "%q is not a mode in which migrator adds settings: use zk-migrating or kraft", name)
		}
	}
	return modes
}

// checkKRaftValues rejects a setting that ends with migration mode. Each file is rendered from
// the one before, so its value would stay, and removing the key could disable an authorizer.
func (c *checker) checkKRaftValues(at string, n *Node) {
	inKRaft := n.SettingsIn(cluster.KRaft)
	for _, s := range n.Settings {
		if !strings.HasPrefix(s.Key, "zookeeper.") && !slices.ContainsFunc(inKRaft, func(o Setting) bool { return o.Key == s.Key }) {
			c.add(at, "%s is limited to zk-migrating: list it again with modes: [kraft] and its value for KRaft mode", s.Key)
		}
	}
}
