package simcluster

import (
	"fmt"
	"slices"
	"time"

	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/remote"
)

func (n *node) fileFact(begun time.Time) facts.Fact[facts.File] {
	if n.file == nil {
		return facts.Known(facts.File{}, n.Properties, begun)
	}
	return facts.Known(n.file.described(), n.Properties, begun)
}

func (f *content) described() facts.File {
	return facts.File{Exists: true, SHA256: f.sha, Content: f.data, Mode: f.mode, InFlight: f.inFlight}
}

// keptFact are the copies beside a node's file.
func (c *Cluster) keptFact(id int32, begun time.Time) facts.Fact[[]facts.KeptFile] {
	n := c.nodes[id]
	source := "copies beside " + n.Properties
	if c.unreachable(id) {
		return facts.Unknown[[]facts.KeptFile]("connection timed out", source, begun)
	}
	found := []facts.KeptFile{}
	for _, f := range n.kept {
		found = append(found, facts.KeptFile{Path: remote.BackupPath(n.Properties, f.sha), File: f.described()})
	}
	return facts.Known(found, source, begun)
}

// keepCopy is what a write does before it replaces the file, once per content.
func (n *node) keepCopy() {
	if n.file != nil && !slices.ContainsFunc(n.kept, func(f *content) bool { return f.sha == n.file.sha }) {
		n.kept = append(n.kept, n.file)
	}
}

func (n *node) metaFact(begun time.Time) facts.Fact[[]facts.MetaProperties] {
	if err := n.diskError(); err != nil {
		return facts.Unknown[[]facts.MetaProperties](err.Error(), "meta.properties", begun)
	}
	m := facts.MetaProperties{Dir: "/data/kafka"}
	if n.Role == cluster.Controller {
		m.Dir = "/data/meta"
	}
	if n.file != nil && n.file == n.edited { // the observer reads the directories that the file names
		if dirs, err := configgen.LogDirs(n.file.data); err == nil && !slices.Contains(dirs, m.Dir) {
			return facts.Known([]facts.MetaProperties{{Dir: dirs[0]}}, "meta.properties", begun)
		}
	}
	if n.meta != nil {
		m.Exists, m.Version, m.ClusterID, m.NodeID, m.DirectoryID = true, n.meta.version, n.meta.clusterID, fmt.Sprint(n.meta.nodeID), n.meta.directoryID
	}
	return facts.Known([]facts.MetaProperties{m}, "meta.properties", begun)
}

// apiFact is a node's own answer to ApiVersions.
func (c *Cluster) apiFact(n *node, begun time.Time) facts.Fact[facts.API] {
	source := fmt.Sprintf("ApiVersions of node %d", n.ID)
	if !n.serves() || c.unreachable(n.ID) {
		return facts.Unknown[facts.API]("connection refused", source, begun)
	}
	level := c.quorum.level
	mode := n.proc.mode
	api := facts.API{Series: cluster.Series(n.proc.version), ZkMigrationReady: mode == cluster.ZKMigrating || mode == cluster.KRaftMigrating}
	if api.UpdateMetadata = mode == cluster.ZK || mode == cluster.ZKMigrating; !api.UpdateMetadata {
		api.DescribeQuorum, api.MetadataVersion, api.Finalized = true, &level, c.quorum.finalized()
	}
	if api.DescribeQuorum && c.cfg.Journey() {
		api.Supported = supported(n.proc.version)
	}
	return facts.Known(api, source, begun)
}
