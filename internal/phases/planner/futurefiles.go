package planner

import (
	"slices"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

// FutureFile is a properties file that a later plan will write.
type FutureFile struct {
	Mode cluster.Mode
	File []byte // includes secrets
}

// FutureFiles returns the files that later plans write, by node. Each is rendered from the previous
// one. A file that cannot be rendered is omitted, because its plan cannot be built either.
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
			modes = modes[at+1:] // skip the modes that the node has already reached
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

// FilesFor returns the file with which each node first starts a Kafka release series. It omits
// nodes whose file cannot be rendered yet.
func FilesFor(m config.Migration, snap facts.Snapshot, series string, k *Memo) map[int32][]byte {
	future := FutureFiles(m, snap, k)
	out := map[int32][]byte{}
	for _, n := range m.Nodes {
		file, _ := snap.Files[n.ID].Get()
		content, mode, edit := file.Content, file.Mode, configgen.ForKafka4
		switch pending := future[n.ID]; {
		case series == cluster.Bridge && m.Route != config.Express:
			edit = configgen.PinProtocol
		case series == cluster.Bridge && len(pending) > 0:
			out[n.ID] = pending[0].File
			continue
		case len(pending) > 0:
			content, mode = pending[len(pending)-1].File, pending[len(pending)-1].Mode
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
