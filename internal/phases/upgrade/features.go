package upgrade

import (
	"fmt"
	"maps"
	"slices"

	"migrator/internal/base/sanitize"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/release"
	"migrator/internal/phases/catalog"
)

// BridgeLevel is metadata.version 3.9-IV0, the newest that Kafka 3.9 can run with.
const BridgeLevel = 21

// Level is a feature with the level that it has and the one that it gets.
type Level struct {
	Feature  string
	From, To int16
}

// Raises are the features that a plan raises, metadata.version first: the others depend
// on it. Each goes as far as every node can, and no further than it was tried.
func (c Cluster) Raises(name string) ([]Level, error) {
	wanted := map[string][]Level{
		catalog.MetadataVersion: {{Feature: cluster.MetadataVersion, To: BridgeLevel}},
		catalog.Features:        {{Feature: cluster.MetadataVersion, To: release.NewestLevel}, {Feature: "group.version", To: 1}, {Feature: "transaction.version", To: 2}},
		catalog.DynamicQuorum:   {{Feature: cluster.KRaftVersion, To: 1}},
	}[name]
	for _, n := range c.Migration.Nodes {
		api, ok := c.Snapshot.API[n.ID].Get()
		switch {
		case !ok:
			return nil, fmt.Errorf("the features of %s are unknown: %s", n.Name(), c.Snapshot.API[n.ID].Cause())
		case name != catalog.MetadataVersion && api.Series != cluster.Series4:
			return nil, fmt.Errorf("%s does not run Kafka %s: upgrade it first", n.Name(), c.Migration.Installs(cluster.Series4))
		}
		for i, l := range wanted {
			wanted[i].From = max(l.From, api.Finalized[l.Feature])
			if name == catalog.Features {
				wanted[i].To = min(l.To, api.Supported[l.Feature])
			}
		}
	}
	return slices.DeleteFunc(wanted, func(l Level) bool { return l.From >= l.To }), nil
}

// DowngradeBlocker says why the nodes cannot get the software that they had before that of a
// series; empty: they can. unknown: only for want of facts.
func (c Cluster) DowngradeBlocker(series string) (why string, unknown bool) {
	version, former := c.Migration.Installs(series), c.Migration.Before(series)
	left := func(n cluster.Node) bool { has, known := c.Has(n.ID, former, version); return known && !has }
	switch {
	case version == "" || !slices.ContainsFunc(c.Rolled(series), left):
		return "no node has been upgraded from Kafka " + former, false
	case series == cluster.Series4:
		return c.featuresBlocker(former)
	case c.Begun():
		return "the migration has started: revert to initial first", false
	}
	switch c.inFiles(c.Rolled(series), func(file []byte) bool { return configgen.Outgrew(file, former) }) {
	case Due:
		return "inter.broker.protocol.version has been raised, and Kafka " + former + " does not support it", false
	case Unknown:
		return "inter.broker.protocol.version is unknown, because a broker's properties file cannot be read", true
	default:
		return "", false
	}
}

// featuresBlocker asks the log and the nodes: kraft.version is no record of features.
func (c Cluster) featuresBlocker(former string) (why string, unknown bool) {
	l, ok := c.Snapshot.Log.Get()
	if !ok {
		return "the finalized feature levels are unknown: " + c.Snapshot.Log.Cause(), true
	}
	levels := l.Image.Features
	if leader, _ := c.Snapshot.API[l.Leader].Get(); leader.Finalized[cluster.KRaftVersion] > 0 && c.Migration.Quorum.Mode != configgen.DynamicQuorum {
		return "the quorum is now dynamic, and Kafka cannot make it static again", false
	}
	for _, feature := range slices.Sorted(maps.Keys(levels)) {
		if feature != cluster.KRaftVersion && (feature != cluster.MetadataVersion || levels[feature] > BridgeLevel) {
			return fmt.Sprintf("%s has been raised to a level that Kafka %s does not support", sanitize.Line(feature), former), false
		}
	}
	return "", false
}
