package planner

import (
	"slices"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

// FutureFile is a file that a node is going to get.
type FutureFile struct {
	Mode cluster.Mode
	File []byte // with its secrets
}

// FutureFiles are those that later plans write, by node, each made from the one
// before. What cannot be made is left out: no plan can be made then.
func FutureFiles(m config.Migration, snap facts.Snapshot, k *Memo) map[int32][]FutureFile {
	b := Builder{In: Inputs{Migration: m, Snapshot: snap, Memo: k}}
	out := map[int32][]FutureFile{}
	for _, n := range m.Nodes {
		file, ok := snap.Files[n.ID].Get()
		if !ok || n.Role == cluster.Broker && !file.Exists {
			continue
		}
		modes := []cluster.Mode{cluster.ZKMigrating, cluster.KRaft}
		if n.Role == cluster.Controller {
			modes[0] = cluster.KRaftMigrating
		}
		if at := slices.Index(modes, file.Mode); file.Exists && at >= 0 {
			modes = modes[at+1:] // it has come so far already
		}
		before, content := file.SHA256, file.Content
		for _, mode := range modes {
			next, err := b.RenderFrom(n, mode, before, content)
			if err != nil {
				break
			}
			before, content = next.After, next.File
			out[n.ID] = append(out[n.ID], FutureFile{mode, content})
		}
	}
	return out
}

// FilesFor are the files with which nodes first start a series of Kafka. A node whose file
// cannot be rendered yet is left out.
func FilesFor(m config.Migration, snap facts.Snapshot, series string, k *Memo) map[int32][]byte {
	future := FutureFiles(m, snap, k)
	out := map[int32][]byte{}
	for _, n := range m.Nodes {
		file, _ := snap.Files[n.ID].Get()
		content, mode, edit := file.Content, file.Mode, configgen.ForKafka4
		switch coming := future[n.ID]; {
		case series == cluster.Bridge && m.Route != config.Express:
			edit = configgen.PinProtocol
		case series == cluster.Bridge && len(coming) > 0:
			out[n.ID] = coming[0].File
			continue
		case len(coming) > 0:
			content, mode = coming[len(coming)-1].File, coming[len(coming)-1].Mode
		}
		if content == nil || edit == configgen.ForKafka4 && (series == cluster.Bridge || mode != cluster.KRaft) {
			continue
		}
		if edited, err := k.render(rendering{node: n.ID, edit: edit, before: Hash(content)}, n, content, configgen.Settings{KafkaVersion: m.Kafka.Version}); err == nil {
			out[n.ID] = edited.File
		}
	}
	return out
}
