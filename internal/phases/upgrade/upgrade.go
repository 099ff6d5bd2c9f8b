// Package upgrade decides which plans a cluster needs to get from an older Kafka
// version to 4.x, from the configuration, the journal and the facts. It is pure.
package upgrade

import (
	"slices"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/record"
)

// Cluster is all that is asked.
type Cluster struct {
	Migration config.Migration
	State     record.State
	Snapshot  facts.Snapshot
}

// Need is whether a plan has anything to do.
type Need int

// Needs. What cannot be told is never taken for done.
const (
	Unknown Need = iota
	Due
	None
)

// Needs judges a row of a journey.
func (c Cluster) Needs(p catalog.Plan) Need {
	m := c.Migration
	if !m.Journey() || p.OnDemand || c.State.Did(p.Name) || p.To == cluster.Initial && (m.Route == config.Express || c.Begun()) {
		return None
	}
	switch {
	case p.Name == catalog.Software, p.Name == catalog.Upgrade:
		return c.needsSoftware(p.Installs)
	case p.Name == catalog.Protocol:
		return c.needsProtocol()
	case p.Name == catalog.MetadataVersion:
		return c.needsMetadataVersion()
	case p.Name == catalog.Retire:
		return Due
	case m.Installs(cluster.Series4) == "", p.Name == catalog.DynamicQuorum && m.Quorum.Mode == configgen.DynamicQuorum:
		return None
	case !c.State.Did(catalog.Upgrade) && c.needsSoftware(cluster.Series4) == Due:
		return Due
	}
	levels, err := c.Raises(p.Name)
	if err != nil {
		return Unknown
	}
	if p.Name == catalog.DynamicQuorum && len(levels) == 0 {
		return c.inFiles(m.Inventory().Nodes(), namesVoters) // it may have ended half way
	}
	return due(len(levels) > 0)
}

func due(yes bool) Need {
	if yes {
		return Due
	}
	return None
}

// Begun says that there are controllers, formatted at the brokers' protocol version:
// that must stay from then on.
func (c Cluster) Begun() bool {
	return c.State.Phase.Index() > cluster.Initial.Index() || c.State.Did(string(cluster.Initial)) || c.Snapshot.Log.Known()
}

// Has says whether a node has a version in place and runs it; known is false where
// neither the node nor the journal tells. other is the version on the other side of the roll.
func (c Cluster) Has(id int32, version, other string) (has, known bool) {
	installed, ours := c.State.Software[id]
	api, answers := c.Snapshot.API[id].Get()
	switch {
	case answers && api.Series != cluster.Series(version):
		return false, true
	case ours:
		return installed == version, true
	case cluster.Series(version) == cluster.Series(other): // requests do not tell patches apart
		return version == c.Migration.Kafka.Version, true
	default:
		return answers, answers
	}
}

// Rolled are the nodes that are restarted for the software of a series: controllers
// begin with 3.9.
func (c Cluster) Rolled(series string) []cluster.Node {
	if series == cluster.Bridge {
		return c.Migration.Inventory().Brokers
	}
	return c.Migration.Inventory().Nodes()
}

func (c Cluster) needsSoftware(series string) Need {
	version, out := c.Migration.Installs(series), None
	if version == "" {
		return None
	}
	for _, n := range c.Rolled(series) {
		switch has, known := c.Has(n.ID, version, c.Migration.Before(series)); {
		case !known:
			out = Unknown
		case !has:
			return Due
		}
	}
	return out
}

func (c Cluster) needsProtocol() Need {
	return c.inFiles(c.Migration.Inventory().Brokers, func(file []byte) bool {
		version, _ := configgen.EffectiveIBP(file, c.Migration.Kafka.Version) // one before 3.0 has no name here
		level, _ := configgen.FeatureLevel(version)
		return level < BridgeLevel
	})
}

// needsMetadataVersion: controllers get the brokers' protocol version.
func (c Cluster) needsMetadataVersion() Need {
	if l, ok := c.Snapshot.Log.Get(); ok {
		return due(l.Image.Features[cluster.MetadataVersion] < BridgeLevel)
	}
	switch {
	case c.State.Did(catalog.Protocol), c.State.Did(catalog.Upgrade), !c.Begun() && c.Migration.Route != config.Express:
		return None
	case c.Begun():
		return Unknown
	default:
		return c.needsProtocol()
	}
}

// inFiles is due where one of the nodes' files needs work.
func (c Cluster) inFiles(nodes []cluster.Node, needs func(file []byte) bool) Need {
	out := None
	for _, n := range nodes {
		switch file, ok := c.Snapshot.Files[n.ID].Get(); {
		case !ok:
			out = Unknown
		case needs(file.Content):
			return Due
		}
	}
	return out
}

func namesVoters(file []byte) bool {
	doc, err := configgen.Parse(file)
	return err != nil || slices.Contains(doc.Keys(), "controller.quorum.voters")
}
