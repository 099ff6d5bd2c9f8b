package recoveryrun

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/kafka/cluster"
)

// Each fixture is a recovery that failed in the second of its two steps. The fixtures are format 1
// journals written by different builds.
func TestResume_ContinuesAJournalOfFormat1(t *testing.T) {
	for _, fixture := range []string{"format1", "6685811", "1.2.0"} {
		t.Run(fixture, func(t *testing.T) { resumeFixture(t, "testdata/"+fixture) })
	}
}

func resumeFixture(t *testing.T, fixture string) {
	dir := filepath.Join(t.TempDir(), "payments")
	if err := os.CopyFS(dir, os.DirFS(fixture)); err != nil {
		t.Fatal(err)
	}
	if seen, err := LastSeen(dir); err != nil || seen.HighWatermark != 120 || len(seen.Voters) != 3 {
		t.Errorf("LastSeen returned %+v, %v", seen, err)
	}
	j, err := Open(dir, "operator")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = j.Close() }()
	if run := j.Last(); !run.Open() || !strings.Contains(run.Failure, "node 2") || run.Plan.Position.End != 120 {
		t.Fatalf("unexpected last run: %+v", run)
	}
	if _, err := Peek(dir); !errors.Is(err, journal.ErrLocked) {
		t.Errorf("Peek on an open journal returned %v, want ErrLocked", err)
	}
	var lines []string
	err = j.Resume(t.Context(), stoppedCluster(2), nil, func(line string) { lines = append(lines, line) })
	if err != nil || j.Last().Open() || !slices.Equal(lines, []string{"[2/2] stop controller 2"}) {
		t.Errorf("Resume: output %q, error %v", lines, err)
	}
}

// stoppedCluster returns a cluster with a single stopped controller.
func stoppedCluster(id int32) config.Migration {
	return config.Migration{Gates: config.Gates{StepTimeout: time.Minute}, Nodes: []config.Node{
		{Node: cluster.Node{ID: id, Host: "c"}, Access: config.Access{Kind: config.Local}, Commands: config.Commands{Running: []string{"false"}}}}}
}
