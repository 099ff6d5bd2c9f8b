package survey

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/preflight/findings"
)

func TestStorage_ReportsABrokersReadableMetadataLog(t *testing.T) {
	for _, c := range []struct {
		dir, log fs.FileMode
		shared   bool
	}{{0o755, 0o755, true}, {0o750, 0o755, true}, {0o700, 0o755, false}, {0o755, 0o700, false}} {
		dir := t.TempDir()
		log := filepath.Join(dir, kraftlog.Folder)
		if err := errors.Join(os.Mkdir(log, 0), os.Chmod(log, c.log), os.Chmod(dir, c.dir)); err != nil {
			t.Fatal(err)
		}
		var s findings.Survey
		dirs := facts.Known([]facts.MetaProperties{{Dir: dir}}, "test", s.Snapshot.Begun)
		s.Snapshot.Meta = map[int32]facts.Fact[[]facts.MetaProperties]{1: dirs}
		broker := config.Node{Node: cluster.Node{ID: 1, Role: cluster.Broker}, Access: config.Access{Kind: config.Local}}
		if storage, known := lookAt(t.Context(), broker, s).Storage[dir].Get(); !known || storage.Shared != c.shared {
			t.Errorf("modes %v and %v: %+v, known %v", c.dir, c.log, storage, known)
		}
	}
}
