package survey

import (
	"context"
	"fmt"
	"time"

	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/planner"
	"migrator/internal/preflight/findings"
	"migrator/internal/remote"
)

// reuseTrial is long, because a trial creates pods and a cluster may wait for months. A change
// of the StatefulSet or of a file repeats it at once.
const reuseTrial = 24 * time.Hour

type triedEntrypoint struct {
	inputs string
	faults facts.Fact[[]string]
}

func (t triedEntrypoint) validFor() time.Duration {
	switch faults, known := t.faults.Get(); {
	case !known:
		return reuseFaulty
	case len(faults) > 0:
		return pauseFound
	}
	return reuseTrial
}

// entrypoints tries every future mode of the first broker in each StatefulSet. Its other pods have the same template.
func entrypoints(ctx context.Context, s *findings.Survey, memory *Cache, now time.Time) {
	if memory == nil {
		memory = new(Cache)
	}
	for i, set := range s.Sets {
		n := set.Nodes[0]
		seen, inspected := set.Seen.Get()
		file, _ := s.Snapshot.Files[n.ID].Get()
		clusterID, identified := s.Snapshot.ClusterID.Get()
		if n.Role != cluster.Broker || !inspected || seen.Unsupported != "" || !identified || !file.Exists || file.Mode != cluster.ZK {
			continue
		}
		files, inputs := [][]byte{file.Content}, fmt.Sprint(seen.Generation, file.SHA256)
		coming := memory.said.coming(s.Migration, s.Snapshot)[n.ID]
		if len(coming) == 0 || coming[len(coming)-1].Mode != cluster.KRaft {
			s.Sets[i].Entrypoint = facts.Unknown[[]string]("the broker's future properties files cannot be rendered", n.Name(), now)
			continue
		}
		for _, f := range coming {
			files, inputs = append(files, f.File), inputs+planner.Hash(f.File)
		}
		stored, _ := memory.entrypoints.Load(n.ID)
		last, _ := stored.(triedEntrypoint)
		if last.inputs != inputs || now.Sub(last.faults.Begun()) >= last.validFor() {
			source := "trial pods of the StatefulSet " + set.Name
			faults, err := remote.NewPod(n.Access.Pod, nil).Kube().TryEntrypoint(ctx, clusterID, files)
			if last = (triedEntrypoint{inputs, facts.Known(faults, source, now)}); err != nil {
				last.faults = facts.Unknown[[]string](sanitize.Cause(err.Error()), source, now)
			}
			memory.entrypoints.Store(n.ID, last)
		}
		s.Sets[i].Entrypoint = last.faults
	}
}
