// Package handover describes the nodes' files for configuration management. Its output
// never contains a secret: it names the keys whose values the other tool must fill in.
package handover

import (
	"fmt"
	"maps"
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
)

// Node is the file that one node is to have.
type Node struct {
	ID      int32             `json:"id"`
	Role    cluster.Role      `json:"role"`
	Host    string            `json:"host"`
	Path    string            `json:"path"`
	SHA256  string            `json:"sha256"`
	File    string            `json:"file"`
	Configs map[string]string `json:"configs"`
	Set     map[string]string `json:"set"`     // the configs that differ from the node's present file
	Removed []string          `json:"removed"` // and those that only the present file has
	Secrets []string          `json:"secrets"` // keys whose values are redacted

	parts []configgen.Part
}

// OfPlan returns the files that a plan leaves, by node.
func OfPlan(built planner.Built) map[int32][]byte {
	files := map[int32][]byte{}
	for _, step := range built.Plan.Steps {
		for _, a := range step.Actions {
			if a.Kind == plan.Write {
				files[*a.Node] = built.Contents[a.After]
			}
		}
	}
	return files
}

// Final returns the file of every node after the migration, and after the upgrade if there is one.
func Final(m config.Migration, snap facts.Snapshot) (map[int32][]byte, error) {
	memo := new(planner.Memo)
	future := planner.FutureFiles(m, snap, memo)
	files := map[int32][]byte{}
	for _, n := range m.Nodes {
		now, known := snap.Files[n.ID].Get()
		if !known {
			return nil, fmt.Errorf("%s of %s cannot be read: %s", n.Properties, n.Name(), snap.Files[n.ID].Cause())
		}
		last := planner.FutureFile{Mode: now.Mode, File: now.Content}
		if coming := future[n.ID]; len(coming) > 0 {
			last = coming[len(coming)-1]
		}
		if last.Mode != cluster.KRaft {
			return nil, fmt.Errorf("the final file of %s cannot be rendered: run %s for the cause", n.Name(), cmdline.For(m.Name, "migrator preflight").Code())
		}
		files[n.ID] = last.File
	}
	if m.Installs(cluster.Series4) != "" {
		maps.Copy(files, planner.FilesFor(m, snap, cluster.Series4, memo))
	}
	return files, nil
}

// Describe compares files with those that the nodes have now.
func Describe(m config.Migration, snap facts.Snapshot, files map[int32][]byte) ([]Node, error) {
	nodes := []Node{}
	for _, n := range m.Nodes {
		file, ok := files[n.ID]
		if !ok {
			continue
		}
		now, _ := snap.Files[n.ID].Get()
		one, err := describe(n, now.Content, file)
		if err != nil {
			return nil, fmt.Errorf("%s of %s: %w", n.Properties, n.Name(), err)
		}
		nodes = append(nodes, one)
	}
	return nodes, nil
}

func describe(n config.Node, before, after []byte) (Node, error) {
	delta, err := configgen.DeltaOf(before, after)
	if err != nil {
		return Node{}, err
	}
	out := Node{ID: n.ID, Role: n.Role, Host: n.Host, Path: n.Properties, SHA256: planner.Hash(after), Set: delta.Set, Removed: delta.Removed, Secrets: []string{}}
	out.Configs, _ = configgen.Values(after) // DeltaOf has parsed it
	out.parts, _ = configgen.Parts(after)
	for _, key := range slices.Sorted(maps.Keys(out.Configs)) {
		shown := configgen.Redact(key, out.Configs[key])
		if shown == out.Configs[key] {
			continue
		}
		out.Configs[key], out.Secrets = shown, append(out.Secrets, key)
		if _, set := out.Set[key]; set {
			out.Set[key] = shown
		}
	}
	for _, part := range out.parts {
		out.File += part.Text
		if part.SecretKey != "" {
			out.File += "[redacted]"
		}
	}
	return out, nil
}
