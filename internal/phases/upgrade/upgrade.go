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

// Cluster contains the inputs for all decisions in this package.
type Cluster struct {
	Migration config.Migration
	State     record.State
	Snapshot  facts.Snapshot
}

// Need indicates whether a plan has work to do.
type Need int

// Values of Need. Unknown is never treated as done.
const (
	Unknown Need = iota
	Due
	None
)

// Needs determines whether an upgrade plan has work to do.
func (c Cluster) Needs(p catalog.Plan) Need {
	m := c.Migration
	requested := p.Name == catalog.Retire && c.State.Onward && !c.State.Finished
	if !m.Journey() && !requested {
		return None
	}
	tooLate := p.To == cluster.Initial && (m.Route == config.Express || c.Begun())
	if p.OnDemand || c.State.Did(p.Name) || tooLate {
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
		return c.checkFiles(m.Inventory().Nodes(), hasStaticVoters) // the plan may have stopped halfway
	}
	return dueIf(len(levels) > 0)
}

func dueIf(yes bool) Need {
	if yes {
		return Due
	}
	return None
}

// Begun reports whether controllers exist. They are formatted with the brokers' protocol version,
// which must not change afterward.
func (c Cluster) Begun() bool {
	return c.State.Phase.Index() > cluster.Initial.Index() || c.State.Did(string(cluster.Initial)) || c.Snapshot.Log.Known()
}

// Has reports whether a version is installed and running on a node. known is false if neither the
// node nor the journal shows it. other is the version that the rolling restart replaces.
func (c Cluster) Has(id int32, version, other string) (has, known bool) {
	installed, recorded := c.State.Nodes[id].Software, c.State.Nodes[id].Installed
	api, reachable := c.Snapshot.API[id].Get()
	switch {
	case reachable && api.Series != cluster.Series(version):
		return false, true
	case recorded:
		return installed == version, true
	case cluster.Series(version) == cluster.Series(other): // API versions do not distinguish patch releases
		return version == c.Migration.Kafka.Version, true
	default:
		return reachable, reachable
	}
}

// Rolled returns the nodes that restart to upgrade to a release series. Controllers are provisioned
// with 3.9, so only brokers restart for that series.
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
	return c.checkFiles(c.Migration.Inventory().Brokers, func(file []byte) bool {
		version, _ := configgen.EffectiveIBP(file, c.Migration.Kafka.Version) // versions before 3.0 are not recognized and get level 0
		level, _ := configgen.FeatureLevel(version)
		return level < BridgeLevel
	})
}

// needsMetadataVersion falls back to the brokers' protocol version, which becomes the controllers'
// initial metadata.version.
func (c Cluster) needsMetadataVersion() Need {
	if l, ok := c.Snapshot.Log.Get(); ok {
		return dueIf(l.Image.Features[cluster.MetadataVersion] < BridgeLevel)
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

// checkFiles returns Due if any node's properties file needs work.
func (c Cluster) checkFiles(nodes []cluster.Node, needs func(file []byte) bool) Need {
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

func hasStaticVoters(file []byte) bool {
	doc, err := configgen.Parse(file)
	return err != nil || slices.Contains(doc.Keys(), "controller.quorum.voters")
}
