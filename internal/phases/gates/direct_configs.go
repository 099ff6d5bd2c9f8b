package gates

import (
	"slices"

	"migrator/internal/kafka/kraftlog"
)

// DirectConfigs are the changes that a tool has made to the config znode of one topic or broker. They
// are applied together, because dual write replaces the whole znode after the first one.
type DirectConfigs struct {
	Of kraftlog.Entity
	// Znode is the znode's content in the scan, with kraftlog.Hidden for secrets.
	Znode map[string]string
	// Keys differ from the metadata log. One that Znode lacks was deleted. None is a secret.
	Keys []string
	// Differences describes each key with the values of both sides.
	Differences []string
}

// directConfigs leaves out an entity with a change that is unconfirmed, or that is still being written.
// It also leaves out one with a secret, which ZooKeeper has only in encrypted form.
func (p parityMemory) directConfigs(log kraftlog.Image) []DirectConfigs {
	var out []DirectConfigs
	unfit := map[kraftlog.Entity]bool{}
	for _, s := range p.streaks.possiblyDirect(log) { // sorted by entity
		of, key := s.id.subject.Entity, s.id.key
		if of.Kind != kraftlog.TopicConfig && of.Kind != kraftlog.BrokerConfig {
			continue
		}
		if !s.confirmed || s.pending || kraftlog.Conceal(key, "") == kraftlog.Hidden {
			unfit[of] = true
		}
		if len(out) == 0 || out[len(out)-1].Of != of {
			out = append(out, DirectConfigs{Of: of, Znode: p.last.zk[of]})
		}
		last := &out[len(out)-1]
		last.Keys, last.Differences = append(last.Keys, key), append(last.Differences, s.text)
	}
	return slices.DeleteFunc(out, func(c DirectConfigs) bool { return unfit[c.Of] })
}
